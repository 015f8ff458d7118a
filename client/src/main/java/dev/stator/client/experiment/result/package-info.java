/**
 * Records what the clients of a load observe, for each access pattern, and checks it against
 * expectations. Start at {@link dev.stator.client.experiment.result.ResultRecorder}. All counts are
 * those of the requests that were really sent: only reports apply the scale factor.
 */
@NullMarked
package dev.stator.client.experiment.result;

import org.jspecify.annotations.NullMarked;
