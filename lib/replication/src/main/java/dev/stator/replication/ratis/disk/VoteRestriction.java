package dev.stator.replication.ratis.disk;

import dev.stator.replication.LogPosition;

/**
 * What a replica remembers of the entries that it has discarded (INV-9).
 *
 * @param required the replica votes only for a log, including its own, that reaches this position.
 *     No discarded entry that may have been committed is later
 * @param fsynced the log is known to have been fsynced through this position, so it was damaged.
 *     {@link LogPosition#NONE} if an interrupted write explains the discarded bytes
 */
public record VoteRestriction(LogPosition required, LogPosition fsynced) {
  public static final VoteRestriction NONE =
      new VoteRestriction(LogPosition.NONE, LogPosition.NONE);

  /** For a replica that may have acknowledged any entry, in any term. */
  static final VoteRestriction UNBOUNDED =
      new VoteRestriction(new LogPosition(Long.MAX_VALUE, Long.MAX_VALUE), LogPosition.NONE);

  public boolean allows(LogPosition lastEntry) {
    return lastEntry.compareTo(required) >= 0;
  }

  VoteRestriction and(VoteRestriction other) {
    return new VoteRestriction(required.max(other.required), fsynced.max(other.fsynced));
  }

  /** Returns the restriction, given that no committed entry is later than {@code position}. */
  public VoteRestriction atMost(LogPosition position) {
    return new VoteRestriction(required.min(position), fsynced.min(position));
  }
}
