/**
 * {@code stator bench --burst}: offers more load than a server can take, and measures goodput and
 * recovery. Start at {@link dev.stator.client.experiment.bench.burst.BurstPlan}.
 */
@NullMarked
package dev.stator.client.experiment.bench.burst;

import org.jspecify.annotations.NullMarked;
