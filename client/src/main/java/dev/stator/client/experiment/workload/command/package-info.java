/** The command {@code stator workload}. */
@NullMarked
package dev.stator.client.experiment.workload.command;

import org.jspecify.annotations.NullMarked;
