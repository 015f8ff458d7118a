package dev.stator.admin.advisor;

import dev.stator.model.history.Throttles;

/** The reasons for throttling, each with its explanation and remedy. */
enum ThrottleCause {
  PROVISIONED(
      "provisioned capacity",
      "Raise the provisioned capacity, enable auto scaling, or switch the table to on-demand mode."),
  ON_DEMAND_MAXIMUM(
      "the on-demand maximum",
      "Raise or remove OnDemandThroughput, unless it is meant to limit this load."),
  KEY_RANGE(
      "a partition limit or the warm throughput",
      "If a few keys take the load, spread it over more keys. Otherwise let the balancer split the"
          + " partition, or raise WarmThroughput before an on-demand table's load more than doubles."),
  NODE_BUSY(
      "an overloaded storage node",
      "Find the busy node or partition with 'stator top'. Add nodes, or send fewer requests at a"
          + " time. If no node is busy, the client's error message names the cause."),
  INDEX_LAG(
      "index backpressure",
      "The table's indexes fell too far behind. For global indexes, check that their partitions"
          + " have leaders and are not hot, or project fewer attributes. For vector indexes, add"
          + " cores or nodes. Otherwise slow down the writes."),
  DISK_FULL(
      "a full disk",
      "Find the node with 'stator doctor'. Enlarge its disk, add a node, or delete data."),
  ROUTER_MEMORY(
      "a router's memory limit",
      "Give the routers more memory, add routers, or send fewer large requests at a time."),
  ROUTER_BUSY(
      "an overloaded router",
      "The cores of a router's machine were busy. Add routers or cores, or send fewer requests.");

  private final String description;
  private final String advice;

  ThrottleCause(String description, String advice) {
    this.description = description;
    this.advice = advice;
  }

  /** Completes "Throttled by". */
  String description() {
    return description;
  }

  String advice() {
    return advice;
  }

  long count(Throttles throttles) {
    return switch (this) {
      case PROVISIONED -> throttles.provisioned();
      case ON_DEMAND_MAXIMUM -> throttles.onDemandMaximum();
      case KEY_RANGE -> throttles.keyRange();
      case NODE_BUSY -> throttles.nodeBusy();
      case INDEX_LAG -> throttles.indexLag();
      case DISK_FULL -> throttles.diskFull();
      case ROUTER_MEMORY -> throttles.routerMemory();
      case ROUTER_BUSY -> throttles.routerBusy();
    };
  }

  /** Whether the cause is a limit of the table or index, and not a shortage in the cluster. */
  boolean isCapacityLimit() {
    return this == PROVISIONED || this == ON_DEMAND_MAXIMUM || this == KEY_RANGE;
  }
}
