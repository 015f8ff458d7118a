package dev.stator.replication.ratis.election;

import dev.stator.replication.ratis.message.ProgressReport;

/**
 * Work that a replica waits for. An equal value at a later time means that it made no progress.
 *
 * @param position changes whenever the stage makes progress
 */
public record Stall(Stage stage, long position) {
  /** Where the work waits. */
  public enum Stage {
    /** The leader has yet to log, fsync or commit an entry. */
    LOG,
    /** The leader has fsynced an entry that its followers lack. */
    REPLICATION,
    /** A committed entry is not applied. The position is the applied index. */
    APPLY
  }

  /** Whether a follower that has answered promptly is free of this stall. */
  public boolean isAbsentOn(ProgressReport follower) {
    return follower.fsynced() && (stage != Stage.APPLY || follower.appliedIndex() > position);
  }
}
