package dev.stator.chaos.availability;

import java.util.Locale;

/** A fault that leaves every process running. */
enum GrayFault {
  ALL_DISKS_SLOW(Target.ALL_DISKS, Effect.VERY_SLOW_DISK),
  DISK_STALL(Target.NODE, Effect.STALLED_WRITES),
  DISK_SLOW(Target.NODE, Effect.SLOW_DISK),
  READ_STALL(Target.NODE, Effect.STALLED_READS),
  READ_SLOW(Target.NODE, Effect.SLOW_READS),
  STUTTER(Target.NODE, Effect.STUTTER),
  PACKET_LOSS(Target.NODE, Effect.PACKET_LOSS),
  ROUTER_LINK(Target.NODE_AND_ROUTER, Effect.CUT),
  PEER_LINK(Target.TWO_NODES, Effect.CUT),
  CONTROL_LINK(Target.NODE_AND_CONTROL_LEADER, Effect.CUT),
  CONTROL_DISK_STALL(Target.CONTROL_LEADER, Effect.STALLED_WRITES),
  CONTROL_DISK_SLOW(Target.CONTROL_LEADER, Effect.SLOW_DISK),
  CONTROL_STUTTER(Target.CONTROL_LEADER, Effect.STUTTER),
  CONTROL_PACKET_LOSS(Target.CONTROL_LEADER, Effect.PACKET_LOSS),
  ROUTER_PAUSE(Target.OTHER_ROUTER, Effect.PAUSE),
  ROUTER_STUTTER(Target.OTHER_ROUTER, Effect.STUTTER);

  /** The affected machines. The first node is the leader for most of the load. */
  enum Target {
    ALL_DISKS,
    NODE,
    TWO_NODES,
    /** The router is the one that receives the measured load. */
    NODE_AND_ROUTER,
    NODE_AND_CONTROL_LEADER,
    CONTROL_LEADER,
    OTHER_ROUTER
  }

  final Target target;
  final Effect effect;

  GrayFault(Target target, Effect effect) {
    this.target = target;
    this.effect = effect;
  }

  /** etcd has only one role, and reads through mmap, which cannot be delayed. */
  boolean appliesToEtcd() {
    return this == ALL_DISKS_SLOW || this == DISK_STALL || this == DISK_SLOW;
  }

  /** Returns the name on the command line. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
