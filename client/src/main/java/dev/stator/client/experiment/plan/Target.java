package dev.stator.client.experiment.plan;

/**
 * The processes that a step affects.
 *
 * @param name of the table, process, zone or region; empty for the other kinds
 */
public record Target(Kind kind, String name) {
  public enum Kind {
    /** The leader of the partition with the table's lowest keys. */
    LEADER,
    /** Another running voter of that partition. */
    FOLLOWER,
    PROCESS,
    ZONE,
    REGION,
    CONTROL_PLANE_LEADER,
    CONTROL_PLANE,
    ALL
  }

  public String text() {
    return switch (kind) {
      case LEADER -> "leader of " + name;
      case FOLLOWER -> "follower of " + name;
      case PROCESS -> name;
      case ZONE -> "zone " + name;
      case REGION -> "region " + name;
      case CONTROL_PLANE_LEADER -> "control plane leader";
      case CONTROL_PLANE -> "control plane";
      case ALL -> "all processes";
    };
  }
}
