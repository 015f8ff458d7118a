package dev.stator.model.cluster;

/** The range of the replica limit that each storage node derives from its machine. */
public final class ReplicasPerNode {
  /** The lowest derived limit, and the limit of a node that has reported none. */
  public static final int DEFAULT = 128;

  /** The highest limit. Each replica has its own threads and RocksDB instance. */
  public static final int MAX = 1_024;

  private ReplicasPerNode() {}

  /** Returns the part of a limit that routine work may fill. The rest is for rebuilds. */
  public static int withoutReserve(int limit) {
    return Math.max(1, limit * 9 / 10);
  }
}
