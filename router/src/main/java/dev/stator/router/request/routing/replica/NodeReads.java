package dev.stator.router.request.routing.replica;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** The recent results of the reads that a router sent to one node. Thread-safe. */
final class NodeReads {
  private static final long PROBE_INTERVAL_NANOS = Duration.ofMillis(100).toNanos();
  private static final long COMPARISON_INTERVAL_NANOS = Duration.ofSeconds(1).toNanos();

  /** A probe is followed by this many times its read's duration without one. */
  private static final int PROBE_REST_FACTOR = 10;

  private static final int SLOW_READS_MIN = 3;
  private static final long SLOW_WINDOW_NANOS = Duration.ofSeconds(10).toNanos();
  private static final long RELAPSE_NANOS = Duration.ofMinutes(1).toNanos();
  private static final int GOOD_PROBES_MIN = 8;
  private static final int GOOD_PROBES_MAX = 128;

  /** Bounds the refusals to about 300 KB. */
  private static final int REFUSALS_MAX = 4_096;

  final AtomicInteger inFlight = new AtomicInteger();

  /** The partitions whose replica has refused a read, and when to probe each. */
  private final Map<Long, Long> refusals = new ConcurrentHashMap<>();

  private final AtomicBoolean probing = new AtomicBoolean();
  private final AtomicLong nextComparisonNanos;
  private volatile boolean slow;
  private volatile long servedNanos;
  private volatile long nextProbeNanos;

  private int slowReads;
  private long windowStartNanos;
  private long lastSlowNanos;
  private long recoveredNanos;
  private int goodProbes;
  private int goodProbesNeeded;

  NodeReads(long nowNanos) {
    nextComparisonNanos = new AtomicLong(nowNanos);
    nextProbeNanos = nowNanos;
    recoveredNanos = nowNanos - RELAPSE_NANOS;
    windowStartNanos = recoveredNanos;
    lastSlowNanos = recoveredNanos;
    servedNanos = recoveredNanos;
  }

  boolean isSlow() {
    return slow;
  }

  boolean hasServedSince(long nanos) {
    return servedNanos - nanos > 0;
  }

  boolean refuses(long partitionId) {
    return !refusals.isEmpty() && refusals.containsKey(partitionId);
  }

  void refused(long partitionId, long nowNanos) {
    if (refusals.size() >= REFUSALS_MAX) {
      refusals.clear();
    }
    refusals.put(partitionId, nowNanos + PROBE_INTERVAL_NANOS);
  }

  void served(long partitionId, long nowNanos) {
    servedNanos = nowNanos;
    if (!refusals.isEmpty()) {
      refusals.remove(partitionId);
    }
  }

  /** Records that another replica answered the same read much sooner. */
  synchronized void wasSlower(long sentNanos, long nowNanos) {
    // Reads that overlap count once, because a single pause delays all of them.
    if (slow || sentNanos - lastSlowNanos < 0) {
      return;
    }
    lastSlowNanos = nowNanos;
    nextComparisonNanos.set(nowNanos);
    if (nowNanos - windowStartNanos > SLOW_WINDOW_NANOS) {
      windowStartNanos = nowNanos;
      slowReads = 0;
    }
    if (++slowReads >= SLOW_READS_MIN) {
      boolean relapse = nowNanos - recoveredNanos < RELAPSE_NANOS;
      goodProbesNeeded =
          relapse ? Math.min(2 * goodProbesNeeded, GOOD_PROBES_MAX) : GOOD_PROBES_MIN;
      goodProbes = 0;
      slowReads = 0;
      slow = true;
    }
  }

  /** Returns whether the caller should repeat a slow read of this node on another one. */
  boolean tryStartComparison(long readNanos, long nowNanos) {
    long due = nextComparisonNanos.get();
    long rest = Math.max(COMPARISON_INTERVAL_NANOS, PROBE_REST_FACTOR * readNanos);
    return !slow && nowNanos - due >= 0 && nextComparisonNanos.compareAndSet(due, nowNanos + rest);
  }

  /** If this returns true, the caller must send a probe and then call {@link #probed}. */
  boolean tryStartProbe(long partitionId, long nowNanos) {
    Long refusedUntil = refusals.isEmpty() ? null : refusals.get(partitionId);
    boolean due =
        refusedUntil != null
            ? nowNanos - refusedUntil >= 0
            : slow && nowNanos - nextProbeNanos >= 0;
    return due && !probing.get() && probing.compareAndSet(false, true);
  }

  /**
   * @param readNanos how long another replica took for the same read
   */
  synchronized void probed(boolean prompt, long readNanos, long nowNanos) {
    goodProbes = prompt ? goodProbes + 1 : 0;
    if (slow && goodProbes >= goodProbesNeeded) {
      slow = false;
      recoveredNanos = nowNanos;
    }
    nextProbeNanos = nowNanos + Math.max(PROBE_INTERVAL_NANOS, PROBE_REST_FACTOR * readNanos);
    probing.set(false);
  }
}
