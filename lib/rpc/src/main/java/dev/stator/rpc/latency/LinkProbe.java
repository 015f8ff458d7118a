package dev.stator.rpc.latency;

import dev.stator.runtime.lifecycle.BackgroundLoop;
import dev.stator.runtime.observe.RaftTimings;
import java.io.IOException;
import java.time.Duration;
import java.util.OptionalLong;

/**
 * Pings one peer. Only the time above the link's shortest round trip is a delay, so distance is
 * not. A failed ping does not count, because elections handle a peer that is down or cut off.
 * Thread-safe.
 */
final class LinkProbe implements AutoCloseable {
  private static final Duration INTERVAL = Duration.ofMillis(250);

  /** After a late reply, pings are frequent enough to meet a loss of 5% in most seconds. */
  private static final Duration FAST_INTERVAL = Duration.ofMillis(25);

  private static final int FAST_PINGS = 120;

  /** TCP retransmits after 200 ms or more. */
  private static final long LATE_NANOS = 180_000_000;

  /** The shortest round trip expires after one to two such periods, because routes change. */
  private static final long PERIOD_SAMPLES = Duration.ofHours(6).toSeconds();

  private final BackgroundLoop loop;
  private final DelayWindow window = new DelayWindow();
  private long shortestNanos = Long.MAX_VALUE;
  private long periodShortestNanos = Long.MAX_VALUE;
  private long samples;
  private long longestNanos = -1;
  private int silentSamples = DelayWindow.SAMPLES;
  private int fastPings;

  LinkProbe(RaftTimings raft, String peer) {
    this.loop = new BackgroundLoop("link-probe:" + peer, () -> ping(raft, peer));
  }

  LinkProbe start() {
    loop.start();
    return this;
  }

  private Duration ping(RaftTimings raft, String peer) {
    long startNanos = System.nanoTime();
    try {
      raft.ping(peer);
      return answered(System.nanoTime() - startNanos);
    } catch (IOException unreachable) {
      return INTERVAL;
    }
  }

  /** Records a round trip, and returns the time until the next ping. */
  synchronized Duration answered(long nanos) {
    shortestNanos = Math.min(shortestNanos, nanos);
    periodShortestNanos = Math.min(periodShortestNanos, nanos);
    longestNanos = Math.max(longestNanos, nanos);
    fastPings = nanos - shortestNanos >= LATE_NANOS ? FAST_PINGS : Math.max(0, fastPings - 1);
    return fastPings > 0 ? FAST_INTERVAL : INTERVAL;
  }

  /** Ends a second. Returns the sustained delay, unless the peer does not answer. */
  synchronized OptionalLong sampleMicros(long ignoredNanos) {
    if (longestNanos >= 0) {
      window.add(longestNanos - shortestNanos - ignoredNanos);
      silentSamples = 0;
      if (++samples % PERIOD_SAMPLES == 0) {
        shortestNanos = periodShortestNanos;
        periodShortestNanos = Long.MAX_VALUE;
      }
    } else if (silentSamples < DelayWindow.SAMPLES) {
      silentSamples++;
    }
    longestNanos = -1;
    return silentSamples < DelayWindow.SAMPLES
        ? OptionalLong.of(window.sustainedMicros())
        : OptionalLong.empty();
  }

  @Override
  public void close() {
    loop.close();
  }
}
