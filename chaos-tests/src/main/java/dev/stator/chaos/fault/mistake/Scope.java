package dev.stator.chaos.fault.mistake;

import dev.stator.chaos.fault.Topology;
import java.util.List;

/** The machines on which a mistake is made at the same time. */
public enum Scope {
  /** The last storage node. A {@code stator server} must be one that {@code --join} omits. */
  NODE,
  /** The first control plane member, or the first server in {@code --join}. */
  MEMBER,
  /** The first router, with separate roles. */
  ROUTER,
  /** All storage nodes, with separate roles. */
  NODES,
  ALL;

  /** Returns no machine if the topology lacks this scope. */
  List<String> machines(Topology topology) {
    String node = topology.storageNames().getLast();
    return switch (this) {
      case NODE -> topology.controlPlaneNames().contains(node) ? List.of() : List.of(node);
      case MEMBER -> topology.controlPlaneNames().subList(0, 1);
      case ROUTER -> topology.combined() ? List.of() : topology.routerNames().subList(0, 1);
      case NODES -> topology.combined() ? List.of() : topology.storageNames();
      case ALL -> topology.names();
    };
  }
}
