package dev.stator.deploy.warmup;

import dev.stator.runtime.lifecycle.BackgroundLoop;
import java.time.Duration;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a new process unready while it repeats some work, until the JIT compiler has little left to
 * do. Otherwise the first large reads would run many times slower, and be throttled.
 *
 * <p>It runs only while the other routers can take the traffic, as in a rolling restart. After an
 * outage, a slow server is better than none.
 */
public final class WarmUp implements AutoCloseable {
  static final Duration DURATION_MAX = Duration.ofSeconds(20);

  /** The compiler has settled if it has worked for less than a tenth of such a window. */
  static final Duration WINDOW = Duration.ofSeconds(2);

  /**
   * How long a process with a cluster map waits for the status of the other routers. It covers
   * three heartbeats that time out. A control plane that refuses connections causes no wait.
   */
  static final Duration DECISION_TIMEOUT = Duration.ofSeconds(7);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(10);
  private static final Logger LOG = LoggerFactory.getLogger(WarmUp.class);

  /** Whether a warm-up is worth its delay. */
  public enum Need {
    /** The process has no cluster map yet, and is not ready anyway. */
    NO_MAP,
    UNKNOWN,
    YES,
    NO
  }

  private final Supplier<Need> need;
  private final Runnable work;
  private final LongSupplier compilationNanos;
  private final LongSupplier nanoClock;
  private final BackgroundLoop loop = new BackgroundLoop("warm-up", this::run);
  private volatile boolean ended;
  private volatile boolean started;
  private volatile long startNanos;

  // Only the loop's thread uses these.
  private long mapNanos;
  private long steps;
  private long windowStartNanos;
  private long compiledBeforeWindow;

  /**
   * @param work one short step, without effects on the cluster or its metrics
   * @param compilationNanos the JIT compiler's total time
   */
  public WarmUp(
      Supplier<Need> need, Runnable work, LongSupplier compilationNanos, LongSupplier nanoClock) {
    this.need = need;
    this.work = work;
    this.compilationNanos = compilationNanos;
    this.nanoClock = nanoClock;
    this.mapNanos = nanoClock.getAsLong();
  }

  public void start() {
    loop.start();
  }

  public @Nullable String notReadyBecause() {
    // A step reads the disk, so it can block beyond the limit.
    return ended || isOverdue(nanoClock.getAsLong()) || need.get() == Need.NO_MAP
        ? null
        : "warming up, if other routers are ready";
  }

  private boolean isOverdue(long now) {
    return started && now - startNanos >= DURATION_MAX.toNanos();
  }

  /** Takes one step, and returns the delay until the next. */
  Duration run() {
    boolean continues = false;
    try {
      continues = step();
    } finally {
      if (!continues) {
        close(); // Also after an exception, which the loop reports.
      }
    }
    return steps == 0 ? POLL_INTERVAL : Duration.ZERO;
  }

  private boolean step() {
    long now = nanoClock.getAsLong();
    return switch (need.get()) {
      case NO_MAP -> {
        mapNanos = now;
        yield true;
      }
      case UNKNOWN -> awaitsDecision(now);
      case NO -> false;
      case YES -> warm(now);
    };
  }

  private boolean awaitsDecision(long now) {
    if (now - mapNanos < DECISION_TIMEOUT.toNanos()) {
      return true;
    }
    LOG.info("Skipping the warm-up, because most control plane members do not answer");
    return false;
  }

  private boolean warm(long now) {
    if (steps++ == 0) {
      LOG.info(
          "Warming up for at most {} s, because other routers are ready", DURATION_MAX.toSeconds());
      startNanos = now;
      started = true;
      startWindow(now);
    }
    work.run();
    if (now - windowStartNanos >= WINDOW.toNanos()) {
      if (compilationNanos.getAsLong() - compiledBeforeWindow < WINDOW.toNanos() / 10) {
        return false;
      }
      startWindow(now);
    }
    return !isOverdue(now);
  }

  private void startWindow(long now) {
    windowStartNanos = now;
    compiledBeforeWindow = compilationNanos.getAsLong();
  }

  @Override
  public void close() {
    ended = true;
    loop.close();
  }
}
