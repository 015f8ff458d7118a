/**
 * Prepares the tables of a workload and sends its requests. Start at {@link
 * dev.stator.client.experiment.workload.run.WorkloadRun}.
 */
@NullMarked
package dev.stator.client.experiment.workload.run;

import org.jspecify.annotations.NullMarked;
