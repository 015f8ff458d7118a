/**
 * Measures the latencies that storage nodes and control plane members report, and detects pauses of
 * routers. Start at {@link dev.stator.rpc.latency.LatencyMonitor}.
 */
@NullMarked
package dev.stator.rpc.latency;

import org.jspecify.annotations.NullMarked;
