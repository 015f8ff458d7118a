package dev.stator.rpc.latency;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects a long pause of this machine that none of its clocks shows. Between two replies, a peer's
 * monotonic clock has then advanced further than this machine's. Neither a delayed reply nor a jump
 * of a wall clock has that effect. Thread-safe.
 */
public final class HiddenPauseMonitor {
  private static final Logger LOG = LoggerFactory.getLogger(HiddenPauseMonitor.class);

  /**
   * A peer's clocks at some time between a request and its reply.
   *
   * @param instance differs after the peer restarts, and is 0 if it does not report its clocks
   * @param sentNanos when the request was sent, by this machine's monotonic clock
   */
  public record Reading(long instance, long peerNanos, long peerMillis, long sentNanos) {}

  private record Pause(long detectedNanos, long peerMillis, long endNanos) {}

  private final LongSupplier nanoTime;
  private final Map<String, Reading> latest = new HashMap<>();
  private volatile @Nullable Pause pause;

  public HiddenPauseMonitor(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  public synchronized void received(String peer, Reading reading) {
    var earlier = latest.get(peer);
    if (earlier == null || earlier.instance != reading.instance) {
      latest.put(peer, reading);
    } else if (reading.peerNanos - earlier.peerNanos > 0) {
      latest.put(peer, reading);
      long now = nanoTime.getAsLong();
      long hiddenNanos = (reading.peerNanos - earlier.peerNanos) - (now - earlier.sentNanos);
      if (hiddenNanos >= PauseMonitor.LONG_PAUSE_NANOS) {
        if (peerMillisAfterPause() == 0) {
          LOG.warn(
              "This machine was paused for {} s, which its clocks do not show. Writes that were sent earlier are rejected",
              TimeUnit.NANOSECONDS.toSeconds(hiddenNanos));
        }
        pause =
            new Pause(now, reading.peerMillis, now + PauseMonitor.lateRequestsNanos(hiddenNanos));
      }
    }
  }

  /**
   * Returns the peer's wall clock while requests that were sent during a hidden pause may still
   * arrive, and otherwise 0. This machine's wall clock may still be behind.
   */
  public long peerMillisAfterPause() {
    var last = pause;
    if (last == null) {
      return 0;
    }
    long now = nanoTime.getAsLong();
    return now - last.endNanos < 0
        ? last.peerMillis + TimeUnit.NANOSECONDS.toMillis(now - last.detectedNanos)
        : 0;
  }
}
