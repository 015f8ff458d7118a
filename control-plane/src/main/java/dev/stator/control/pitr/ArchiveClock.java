package dev.stator.control.pitr;

import dev.stator.control.capture.Capture;
import dev.stator.control.capture.Round;
import dev.stator.control.pitr.chain.ChainHead;
import dev.stator.control.pitr.chain.Cuts;
import dev.stator.control.pitr.chain.ManifestChain.Tip;
import dev.stator.control.pitr.chain.TimeMark;
import dev.stator.model.cluster.ClusterImage;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Converts the versions of one archive's rounds and bases to instants. One round calls it at a
 * time, and {@link #baseMillis} can be called from any thread.
 *
 * <p>A version normally contains the time of its write. But versions never go back, so they stay
 * ahead after a wrong clock has been corrected, and a cut at the true time would omit acknowledged
 * writes. While any partition of the table is ahead, each round therefore starts with a barrier: it
 * reads the time, and raises all of the table's partitions to their highest version. Once the feed
 * is complete up to that version, the chain is closed at that time and stores a {@link TimeMark}.
 */
final class ArchiveClock {
  /** A closed time that is further ahead shows that the clocks have gone back. */
  static final long RESET_MILLIS_MIN = 7_000;

  /** Versions from correct clocks are less far ahead. */
  private static final long LEAD_MILLIS_MAX = 2_000;

  /**
   * What a round adds to the chain, apart from its files.
   *
   * @param closedMillis 0 if the closed time does not advance
   */
  record Progress(long closedMillis, @Nullable TimeMark mark) {
    static final Progress NONE = new Progress(0, null);
  }

  private record Barrier(long millis, long version) {}

  private final PitrCluster cluster;

  /** Rounds need barriers until the time reaches this value. */
  private final AtomicLong aheadUntilMillis = new AtomicLong();

  private @Nullable Barrier current;

  /** An earlier barrier that the feed has not reached, because of an unfinished transaction. */
  private @Nullable Barrier pending;

  private long reachedVersion;

  /** Whether the chain may have changes after its last mark. An idle table stores no marks. */
  private boolean hasUnmarkedChanges = true;

  ArchiveClock(PitrCluster cluster, ChainHead head) {
    this.cluster = cluster;
    var mark = head.mark();
    if (mark != null) {
      reachedVersion = mark.version();
      aheadUntilMillis.set(Cuts.closedMillis(mark.version()));
    }
  }

  /** Whether the chain has times in the future, so that it must continue in a new span. */
  boolean needsReset(Tip tip) {
    var base = tip.state().latestBase();
    long latest = Math.max(tip.head().closedMillis(), base == null ? 0 : base.fromMillis());
    var time = cluster.time();
    return supportsMarks() && time.isConfirmed() && latest > time.nowMillis() + RESET_MILLIS_MIN;
  }

  private boolean supportsMarks() {
    return cluster.image().clusterVersion() >= ClusterImage.CLOCK_RESET_SINCE_VERSION;
  }

  /** Returns the first instant that a base can restore, given the highest version in it. */
  long baseMillis(long version, long closedMillis) {
    long now = cluster.nowMillis();
    return observe(version, now) ? Math.max(now, closedMillis) + 1 : Cuts.firstMillisAfter(version);
  }

  /** Returns whether the version is ahead. */
  private boolean observe(long version, long nowMillis) {
    long millis = Cuts.closedMillis(version);
    boolean ahead = millis > nowMillis + LEAD_MILLIS_MAX;
    if (ahead) {
      aheadUntilMillis.accumulateAndGet(millis, Math::max);
    }
    return ahead;
  }

  /** Runs a round, after a barrier if one is needed. Without that barrier, it is incomplete. */
  Round capture(Capture capture) throws InterruptedException {
    IOException failure = null;
    current = null;
    try {
      current = barrier(capture);
    } catch (IOException e) {
      failure = e;
    }
    var round = cluster.capture(capture);
    return failure == null || round.failure() != null
        ? round
        : new Round(round.files(), 0, failure, round.feed());
  }

  private @Nullable Barrier barrier(Capture capture) throws IOException, InterruptedException {
    var time = cluster.time();
    if (time.nowMillis() >= aheadUntilMillis.get() || !time.isConfirmed()) {
      return null;
    }
    if (!supportsMarks()) {
      throw new IOException(
          "A partition's clock is ahead, so new changes cannot be restored yet. Run `stator upgrade finalize`.");
    }
    return new Barrier(time.nowMillis(), cluster.currentVersion(capture.subscription()));
  }

  /** Returns the progress of the round that {@link #capture} has just returned. */
  Progress progress(Round round, long closedMillis) {
    long now = cluster.nowMillis();
    observe(Math.max(round.closed(), round.feed().closedVersionMax()), now);
    hasUnmarkedChanges |= !round.files().isEmpty();
    if (now >= aheadUntilMillis.get()) {
      pending = null;
      return new Progress(Cuts.closedMillis(round.closed()), null);
    }
    boolean complete = isReached(current, round);
    var reached = complete ? current : isReached(pending, round) ? pending : null;
    if (reached != null || pending == null) {
      pending = complete ? null : current;
    }
    if (reached == null || reached.millis() <= closedMillis || reached.millis() > now) {
      return Progress.NONE;
    }
    var mark =
        hasUnmarkedChanges
            ? new TimeMark(closedMillis, reachedVersion, reached.millis(), reached.version())
            : null;
    reachedVersion = reached.version();
    hasUnmarkedChanges = !complete || !round.files().isEmpty();
    return new Progress(reached.millis(), mark);
  }

  private static boolean isReached(@Nullable Barrier barrier, Round round) {
    return barrier != null
        && round.closed() >= Math.max(barrier.version(), Cuts.versionAt(barrier.millis()));
  }
}
