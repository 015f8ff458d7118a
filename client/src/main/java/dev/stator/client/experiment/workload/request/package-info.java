/**
 * Compiles the requests of a workload to bytes with gaps for its values. Start at {@link
 * dev.stator.client.experiment.workload.request.RequestReader}.
 */
@NullMarked
package dev.stator.client.experiment.workload.request;

import org.jspecify.annotations.NullMarked;
