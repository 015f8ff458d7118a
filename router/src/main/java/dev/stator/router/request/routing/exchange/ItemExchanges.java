package dev.stator.router.request.routing.exchange;

import dev.stator.rpc.node.ItemExchange;
import org.jspecify.annotations.Nullable;

/** The exchange with each node. */
public interface ItemExchanges {
  /** The exchange with a node, or null when the cluster's map has no such node. Never blocks. */
  @Nullable ItemExchange with(String nodeId);

  /** Like {@link #with}, but may return null for a node in another process, and not connect. */
  default @Nullable ItemExchange withoutConnecting(String nodeId) {
    return with(nodeId);
  }

  /** Whether the node is silent, often late, or reached through a relay. Never blocks. */
  default boolean shouldAvoid(String nodeId) {
    return false;
  }

  /** Returns the zone from which calls are sent, or null if it is unknown. */
  default @Nullable String ownZone() {
    return null;
  }

  /** Whether calls reach the node through another node. */
  default boolean isRelayed(String nodeId) {
    return false;
  }
}
