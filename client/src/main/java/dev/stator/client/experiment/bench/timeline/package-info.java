/**
 * Records a benchmark over time. Start at {@link
 * dev.stator.client.experiment.bench.timeline.TimelineRecorder}.
 */
@NullMarked
package dev.stator.client.experiment.bench.timeline;

import org.jspecify.annotations.NullMarked;
