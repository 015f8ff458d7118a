/**
 * The generated values of a workload. Start at {@link
 * dev.stator.client.experiment.workload.value.Value}.
 */
@NullMarked
package dev.stator.client.experiment.workload.value;

import org.jspecify.annotations.NullMarked;
