package dev.stator.replication.ratis.monitor;

import dev.stator.replication.LogPosition;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Measures how far a replica is behind its leader, in time and in entries. Thread-safe.
 *
 * <p>Under constant writes a follower has never applied the latest commit index. The tracker
 * therefore keeps one announced index until the replica has applied it, and then takes the next.
 *
 * <p>A new leader does not know the true commit index before its first entry commits, so an
 * announcement counts only once the replica has applied an entry of that leader's term.
 */
public final class LagTracker {
  /** The time limit for a current replica to apply what its leader has announced. */
  public static final Duration APPLY_DELAY_MAX = Duration.ofSeconds(3);

  private record Announcement(long term, long commitIndex, long nanos) {}

  private final Supplier<LogPosition> applied;
  private final LongSupplier nanoClock;
  private @Nullable Announcement pending;
  private volatile @Nullable Announcement latest;
  private volatile @Nullable Announcement reached;

  public LagTracker(Supplier<LogPosition> applied, LongSupplier nanoClock) {
    this.applied = applied;
    this.nanoClock = nanoClock;
  }

  /** Records the commit index of the leader of {@code term}, which may be this replica. */
  public synchronized void announced(long term, long commitIndex) {
    if (latest == null || term >= latest.term()) {
      latest = new Announcement(term, commitIndex, nanoClock.getAsLong());
      advance();
    }
  }

  /** See {@link dev.stator.replication.ReplicatedLog#lag}. */
  public synchronized @Nullable Duration lag() {
    advance();
    return reached == null ? null : Duration.ofNanos(nanoClock.getAsLong() - reached.nanos());
  }

  /** See {@link dev.stator.replication.ReplicatedLog#timeBehind}. */
  public synchronized @Nullable Duration timeBehind() {
    var lag = lag();
    return lag != null || pending == null
        ? lag
        : Duration.ofNanos(nanoClock.getAsLong() - pending.nanos());
  }

  /** Returns the age of the latest announcement, or {@link Long#MAX_VALUE}. Takes no lock. */
  public long silenceMillis() {
    var announcement = latest;
    return announcement == null
        ? Long.MAX_VALUE
        : TimeUnit.NANOSECONDS.toMillis(nanoClock.getAsLong() - announcement.nanos());
  }

  /**
   * Whether the latest announcement is recent and nearly applied, and the {@link #lag} exceeds
   * {@code ageMillisMax} by at most {@link #APPLY_DELAY_MAX}. Usually takes no lock.
   */
  public boolean isCurrent(long ageMillisMax, long unappliedEntriesMax) {
    var announcement = latest;
    return announcement != null
        && nanoClock.getAsLong() - announcement.nanos()
            <= TimeUnit.MILLISECONDS.toNanos(ageMillisMax)
        && isNearlyApplied(announcement.term(), announcement.commitIndex(), unappliedEntriesMax)
        && (hasShortLag(ageMillisMax) || (lag() != null && hasShortLag(ageMillisMax)));
  }

  private boolean hasShortLag(long ageMillisMax) {
    var known = reached;
    return known != null
        && nanoClock.getAsLong() - known.nanos() - APPLY_DELAY_MAX.toNanos()
            <= TimeUnit.MILLISECONDS.toNanos(ageMillisMax);
  }

  /** Compares the applied position with the commit index of the leader of {@code term}. */
  public boolean isNearlyApplied(long term, long commitIndex, long unappliedEntriesMax) {
    var position = applied.get();
    return position.term() >= term && commitIndex - position.index() <= unappliedEntriesMax;
  }

  private void advance() {
    if (isApplied(latest)) {
      reached = latest;
      pending = null;
    } else if (isApplied(pending)) {
      reached = pending;
      pending = latest;
    } else if (pending == null) {
      pending = latest;
    }
  }

  private boolean isApplied(@Nullable Announcement announcement) {
    return announcement != null
        && isNearlyApplied(announcement.term(), announcement.commitIndex(), 0);
  }
}
