package dev.stator.replication;

/** The relation of a replica's log to those of its group's voters. */
public enum LogComparison {
  /** A voter has committed everything that the replica is known to have committed. */
  CONTAINED,
  /** The replica may have acknowledged entries that the voters have replaced. */
  CONFLICTING,
  /** No voter has answered, or only voters that lag behind the replica. */
  UNKNOWN
}
