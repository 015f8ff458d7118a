package dev.stator.control.placement.balance.policy.state;

import dev.stator.control.placement.balance.policy.model.NodeState;
import org.jspecify.annotations.Nullable;

/**
 * What the policy remembers of a node.
 *
 * @param up whether the node was sending heartbeats in the last round
 * @param changedMillis when the node was first seen, went silent or came back
 * @param retryDelay delays further moves and transfers to the node after one failed
 * @param cpuAverage the moving average of its machine's CPU use
 */
record NodeHistory(boolean up, long changedMillis, RetryDelay retryDelay, double cpuAverage) {
  /**
   * Shorter than the control plane's own limit. The nodes of a zone fail a few seconds apart, and
   * the last one must not be chosen to replace the first.
   */
  private static final long HEARTBEAT_GAP_MILLIS_MAX = 5_000;

  private static final double CPU_WINDOW_MILLIS = 6_000;

  /**
   * @param elapsedMillis since the previous round
   */
  static NodeHistory next(
      @Nullable NodeHistory previous, NodeState node, long nowMillis, long elapsedMillis) {
    boolean up = node.alive() && node.silentMillis() < HEARTBEAT_GAP_MILLIS_MAX;
    if (previous == null) {
      return new NodeHistory(up, nowMillis, RetryDelay.NONE, node.machineCpuBusy());
    }
    double weight = Math.min(1, elapsedMillis / CPU_WINDOW_MILLIS);
    return new NodeHistory(
        up,
        previous.up == up ? previous.changedMillis : nowMillis,
        previous.retryDelay,
        previous.cpuAverage + weight * (node.machineCpuBusy() - previous.cpuAverage));
  }

  NodeHistory withRetryDelay(RetryDelay delay) {
    return new NodeHistory(up, changedMillis, delay, cpuAverage);
  }
}
