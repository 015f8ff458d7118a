package dev.stator.replication.ratis.leader;

import dev.stator.replication.transport.PeerClient;
import java.util.concurrent.TimeUnit;

/**
 * Decides when the next request to one follower is due, how many entries it may have, and when its
 * reply is overdue. The caller passes the time.
 *
 * <p>Only the thread that holds the right to send ({@link LaneSender#tryAcquire}) may change it.
 * Any thread may read it.
 */
public final class AppendSchedule {
  /** The shortest wait of a commit for an entry to carry it. */
  public static final long SOON_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  /** Small entries take several times their size on the follower's heap. */
  static final int REQUEST_ENTRIES_MAX = 128;

  /** Slow requests mean a busy machine, so a commit waits longer for an entry to carry it. */
  private static final int ROUND_TRIPS_BEFORE_NUDGE = 8;

  /** A request that fails sooner has not timed out. */
  private static final long PROMPT_FAILURE_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** Longer than a follower waits for memory before it refuses a request. */
  private static final long OVERDUE_NANOS = TimeUnit.MILLISECONDS.toNanos(2_250);

  private int entriesMax = REQUEST_ENTRIES_MAX;
  private long commitDueNanos;
  private volatile long entriesDueNanos;
  private volatile long nudgeAtNanos;
  private volatile long entriesSentNanos;

  /** The size of the entries that await a reply, or 0. */
  private volatile long unansweredBytes;

  public AppendSchedule(long nowNanos) {
    commitDueNanos = nowNanos;
    entriesDueNanos = nowNanos;
    nudgeAtNanos = nowNanos;
    entriesSentNanos = nowNanos;
  }

  /**
   * An unanswered request is repeated without later entries. If it timed out during a slow fsync,
   * more entries would need another one, and time out too.
   */
  public int entriesMax() {
    return entriesMax;
  }

  public void entriesSent(int count, long bytes, long nowNanos) {
    entriesMax = count;
    entriesSentNanos = nowNanos;
    unansweredBytes = bytes;
  }

  public void unsent() {
    unansweredBytes = 0;
  }

  public void failed(long nowNanos) {
    unansweredBytes = 0;
    if (nowNanos - entriesSentNanos < PROMPT_FAILURE_NANOS) {
      entriesMax = REQUEST_ENTRIES_MAX;
    }
  }

  /**
   * @param contendedNanos see {@link FollowerPacing#contendedIntervalNanos}
   */
  public void replied(boolean toEntries, long sentNanos, long nowNanos, long contendedNanos) {
    unansweredBytes = 0;
    if (toEntries) {
      entriesMax = REQUEST_ENTRIES_MAX;
    }
    long soon = Math.max(SOON_NANOS, contendedNanos);
    nudgeAtNanos = nowNanos + Math.max(soon, ROUND_TRIPS_BEFORE_NUDGE * (nowNanos - sentNanos));
  }

  /**
   * Whether entries are unanswered for longer than a slow link needs for them.
   *
   * @param peerBytes the size of all groups' requests to the same peer
   */
  public boolean isOverdue(long peerBytes, long nowNanos) {
    long own = unansweredBytes;
    long transferNanos = Math.max(own, peerBytes) * PeerClient.NANOS_PER_BYTE;
    return own > 0 && nowNanos - entriesSentNanos > OVERDUE_NANOS + transferNanos;
  }

  /** Returns how long a new commit index still waits for an entry to carry it. */
  public long nudgeInNanos(long nowNanos) {
    return nudgeAtNanos - nowNanos;
  }

  /** Makes new entries wait for a batch; see {@link FollowerPacing}. */
  public void pauseEntriesUntil(long nanos) {
    entriesDueNanos = nanos;
  }

  public long entriesDueInNanos(long nowNanos) {
    return entriesDueNanos - nowNanos;
  }

  /** Keeps paced requests from raising the commit index. */
  public void pauseCommitUntil(long nanos) {
    commitDueNanos = nanos;
  }

  public boolean isCommitDue(long nowNanos) {
    return nowNanos - commitDueNanos >= 0;
  }
}
