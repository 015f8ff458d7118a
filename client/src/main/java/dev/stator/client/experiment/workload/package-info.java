/**
 * Reads workload files, which describe the data and requests of an application. Start at {@link
 * dev.stator.client.experiment.workload.WorkloadFile}.
 */
@NullMarked
package dev.stator.client.experiment.workload;

import org.jspecify.annotations.NullMarked;
