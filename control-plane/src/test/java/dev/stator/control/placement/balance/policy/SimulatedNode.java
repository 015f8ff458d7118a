package dev.stator.control.placement.balance.policy;

/** A storage node of a {@link SimulatedCluster}. */
final class SimulatedNode {
  final String id;
  final String zone;
  boolean up = true;
  boolean draining;
  boolean unfitToLead;

  /** Every move to the node fails. */
  boolean faulty;

  long lastHeartbeatMillis;
  double cpuBusy;
  int replicasMax = 128;
  long diskBytes = 1_000_000_000_000L;

  /** Disk space that other programs use. */
  long foreignBytes;

  SimulatedNode(String id, String zone) {
    this.id = id;
    this.zone = zone;
  }
}
