package dev.stator.replication.ratis.leader;

import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.apache.ratis.protocol.RaftPeerId;
import org.jspecify.annotations.Nullable;

/**
 * Batches the work of followers that no client waits for, while the leader is short of CPU.
 * Thread-safe.
 *
 * <p>In a group of three voters, an entry is committed when the leader and one follower have it.
 * The <i>preferred</i> follower is the one that acknowledged the newest entry first. It gets each
 * entry at once. The other gets at most one request per interval, so that one fsync serves several
 * entries. If the preferred follower stalls, the other overtakes it with its next request and
 * becomes the preferred one. A stall therefore delays commits by at most one interval.
 *
 * <p>Both followers learn the commit index once per interval, and apply the entries together.
 *
 * <p>While the leader's groups take turns, each has few rounds, and the interval is longer so that
 * it still spans several.
 *
 * <p>This class only delays requests. Ratis still decides what is committed.
 */
public final class FollowerPacing {
  static final long INTERVAL_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(5);
  static final long INTERVAL_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(40);
  static final long CONTENDED_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
  private static final int ROUND_TRIPS_PER_INTERVAL = 8;
  private static final int AVERAGED_ROUND_TRIPS = 8;

  private final BooleanSupplier cpuShortage;
  private final BooleanSupplier contended;
  private volatile @Nullable RaftPeerId preferred;
  private volatile long roundTripNanos;
  private long newestTerm;
  private long newestIndex;

  /**
   * @param contended whether groups wait for their turn
   */
  public FollowerPacing(BooleanSupplier cpuShortage, BooleanSupplier contended) {
    this.contended = contended;
    this.cpuShortage = cpuShortage;
  }

  /** Records that a voter has stored the log of {@code term}'s leader through {@code index}. */
  public synchronized void acknowledged(
      RaftPeerId follower, long term, long index, long elapsedNanos) {
    if (term > newestTerm || (term == newestTerm && index > newestIndex)) {
      newestTerm = term;
      newestIndex = index;
      preferred = follower;
      long sample = Math.min(elapsedNanos, INTERVAL_NANOS_MAX);
      roundTripNanos += (sample - roundTripNanos) / AVERAGED_ROUND_TRIPS;
    }
  }

  /** Returns the shortest time between two requests that bring entries to a follower. */
  public long entryIntervalNanos(RaftPeerId follower) {
    var first = preferred;
    return first == null || first.equals(follower) ? 0 : commitIntervalNanos();
  }

  /** Returns the shortest time between two requests with entries that raise the commit index. */
  public long commitIntervalNanos() {
    long shared = contendedIntervalNanos();
    if (shared > 0) {
      return shared;
    }
    return cpuShortage.getAsBoolean()
        ? Math.clamp(
            ROUND_TRIPS_PER_INTERVAL * roundTripNanos, INTERVAL_NANOS_MIN, INTERVAL_NANOS_MAX)
        : 0;
  }

  /** Returns the interval while groups wait for their turn, and otherwise 0. */
  public long contendedIntervalNanos() {
    return contended.getAsBoolean() ? CONTENDED_INTERVAL_NANOS : 0;
  }
}
