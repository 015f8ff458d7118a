/**
 * Records a benchmark over time. Start at {@link
 * dev.stator.client.experiment.timeline.TimelineRecorder}.
 */
@NullMarked
package dev.stator.client.experiment.timeline;

import org.jspecify.annotations.NullMarked;
