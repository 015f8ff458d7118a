/** {@code stator results}: shows, merges and compares stored results. */
@NullMarked
package dev.stator.client.experiment.result.command;

import org.jspecify.annotations.NullMarked;
