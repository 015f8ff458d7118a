package dev.stator.rpc.latency;

import dev.stator.runtime.clock.Moment;
import dev.stator.runtime.health.Finding;
import dev.stator.runtime.lifecycle.BackgroundLoop;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Supplier;

/**
 * Detects long or repeated pauses of a router, which has no {@link LatencyMonitor}. Thread-safe.
 */
public final class PauseMonitor implements AutoCloseable {
  private static final Duration INTERVAL = Duration.ofMillis(200);
  private static final Duration WINDOW = Duration.ofSeconds(20);
  private static final int PAUSES_MIN = 3;

  /** Requests that have waited for less are covered by deduplication. */
  static final long LONG_PAUSE_NANOS = Duration.ofSeconds(5).toNanos();

  /** The longest interval between two retransmissions of TCP on Linux. */
  private static final long RETRANSMISSION_NANOS_MAX = Duration.ofMinutes(2).toNanos();

  private record Pause(long endNanos, long nanos) {}

  private final Supplier<Moment> clock;
  private final ArrayDeque<Pause> pauses = new ArrayDeque<>();
  private final BackgroundLoop loop = new BackgroundLoop("pause-monitor", this::sample);
  private Moment sampled;
  private long lateRequestsEndNanos;

  public PauseMonitor(Supplier<Moment> clock) {
    this.clock = clock;
    this.sampled = clock.get();
    this.lateRequestsEndNanos = sampled.monotonic();
  }

  public void start() {
    loop.start();
  }

  /** Takes its own lateness as a pause. Returns the delay until the next sample. */
  synchronized Duration sample() {
    var moment = clock.get();
    long now = moment.monotonic();
    long late = lateNanos(moment);
    if (late >= INTERVAL.toNanos()) {
      pauses.add(new Pause(now, late));
    }
    if (late >= LONG_PAUSE_NANOS) {
      long end = now + lateRequestsNanos(late);
      lateRequestsEndNanos = end - lateRequestsEndNanos > 0 ? end : lateRequestsEndNanos;
    }
    pauses.removeIf(pause -> now - pause.endNanos() > WINDOW.toNanos());
    sampled = moment;
    return INTERVAL;
  }

  /** If the whole machine was paused, TCP's backoff can delay requests for as long again. */
  static long lateRequestsNanos(long pauseNanos) {
    return LONG_PAUSE_NANOS + Math.min(pauseNanos, RETRANSMISSION_NANOS_MAX);
  }

  /**
   * Whether requests that were sent during a long pause may still arrive. Does not wait for the
   * next sample, because requests resume at the same time as the sampling thread.
   */
  public synchronized boolean followsLongPause() {
    var now = clock.get();
    return lateNanos(now) >= LONG_PAUSE_NANOS || now.monotonic() - lateRequestsEndNanos < 0;
  }

  /**
   * Boot time includes a suspend of the machine, which stops the monotonic clock. The wall clock is
   * not used, because a jump would make the router reject every write.
   */
  private long lateNanos(Moment now) {
    return now.bootTime() - sampled.bootTime() - INTERVAL.toNanos();
  }

  public synchronized List<Finding> findings() {
    if (pauses.size() < PAUSES_MIN
        || pauses.stream().mapToLong(Pause::nanos).sum() < WINDOW.toNanos() / 4) {
      return List.of();
    }
    return List.of(
        Finding.Check.LATENCY.warning(
            List.of(),
            "The process pauses repeatedly, for over a quarter of the time. Its requests are slow.",
            "Take it out of the load balancer, and check its CPU limit, swap and garbage collection."));
  }

  @Override
  public void close() {
    loop.close();
  }
}
