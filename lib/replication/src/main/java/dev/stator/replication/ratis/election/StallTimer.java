package dev.stator.replication.ratis.election;

import java.time.Duration;

/**
 * Decides when one {@link Stall} has lasted long enough for a leader to resign. Thread-safe.
 *
 * <p>The followers must be free of the stall twice: at first, and again when it has lasted three
 * times as long and at least two election timeouts. So work that is slow everywhere changes no
 * leader. Time is counted in ticks, so that a pause of the process is not a stall.
 */
public final class StallTimer {
  private static final int TICKS_PER_TIMEOUT = 4;
  private static final int FIRST_COMPARISON_TICKS = 2;
  private static final int STALLED_TICKS = 2 * TICKS_PER_TIMEOUT;

  /** The largest entry may take 16 seconds on a slow link, and as long from any other leader. */
  private static final int REPLICATION_TICKS = 20 * TICKS_PER_TIMEOUT;

  /** The earliest time at which overdue entries count as lost. */
  private static final int LOST_ENTRIES_TICKS = 3 * TICKS_PER_TIMEOUT;

  private static final int GRACE_TICKS_MAX = 10 * TICKS_PER_TIMEOUT;

  /** A prompt answer takes at most this fraction of the stall's duration. */
  private static final int ANSWER_DIVISOR = 4;

  private final Stall stall;
  private int ticks;
  private int dueTicks;
  private boolean followersWereBetter;

  public StallTimer(Stall stall) {
    this.stall = stall;
    this.dueTicks =
        stall.stage() == Stall.Stage.REPLICATION ? REPLICATION_TICKS : FIRST_COMPARISON_TICKS;
  }

  /**
   * Counts the election timeout as at least a second, because healthy disks have shorter stalls.
   */
  public static Duration tickInterval(Duration electionTimeout) {
    return Duration.ofMillis(Math.max(1_000, electionTimeout.toMillis()) / TICKS_PER_TIMEOUT);
  }

  public Stall stall() {
    return stall;
  }

  public synchronized void tick() {
    ticks++;
  }

  public synchronized int ticks() {
    return ticks;
  }

  public synchronized boolean isStalled() {
    return ticks >= STALLED_TICKS;
  }

  public synchronized boolean isComparisonDue() {
    return ticks >= dueTicks;
  }

  /** Whether the leader should resign if its overdue entries have not reached prompt followers. */
  public synchronized boolean mayHaveLostEntries() {
    return stall.stage() == Stall.Stage.REPLICATION && ticks >= LOST_ENTRIES_TICKS;
  }

  /** Returns how long a follower may take to answer. */
  public synchronized int answerTicks() {
    return Math.max(1, ticks / ANSWER_DIVISOR);
  }

  /** Records that a due comparison favoured the followers. Returns whether to resign. */
  public synchronized boolean followersAreBetter() {
    if (followersWereBetter) {
      return true;
    }
    followersWereBetter = true;
    dueTicks = Math.max(STALLED_TICKS, ticks + Math.min(2 * ticks, GRACE_TICKS_MAX));
    return false;
  }
}
