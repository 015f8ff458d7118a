package dev.stator.rpc.health;

import dev.stator.runtime.health.FindingLimits;
import dev.stator.runtime.lifecycle.BackgroundLoop;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Surveys the cluster from a control plane member, for the console, the metrics and the timeline.
 * It works only while one of them has recently asked, and all callers share one survey.
 * Thread-safe.
 */
public final class HealthMonitor implements AutoCloseable {
  private static final Duration INTERVAL = Duration.ofSeconds(10);

  /** How long surveys continue after a request. It covers any usual scrape interval. */
  private static final Duration INTEREST = Duration.ofMinutes(5);

  /** A report of this age is returned without a new survey. */
  private static final Duration FRESH = Duration.ofSeconds(2);

  /** Exceeds the interval plus a survey in which calls time out. */
  private static final Duration AGE_MAX = Duration.ofSeconds(45);

  private final Source source;
  private final Supplier<Duration> intervalMin;
  private final LongSupplier nanoTime;
  private final BackgroundLoop loop = BackgroundLoop.virtual("health", this::runRound);
  private @Nullable HealthReport latest;
  private long surveyedNanos;
  private long askedNanos;
  private boolean surveying;
  private boolean singleRequested;

  /** Surveys the cluster. */
  public interface Source {
    HealthReport survey() throws InterruptedException;
  }

  HealthMonitor(Source source, LongSupplier nanoTime) {
    this(source, () -> Duration.ZERO, nanoTime);
  }

  /**
   * @param intervalMin returns the least time between surveys, which grows with the cluster
   */
  public HealthMonitor(Source source, Supplier<Duration> intervalMin, LongSupplier nanoTime) {
    this.intervalMin = intervalMin;
    this.source = source;
    this.nanoTime = nanoTime;
    this.askedNanos = nanoTime.getAsLong() - INTEREST.toNanos();
  }

  public void start() {
    loop.start();
  }

  /**
   * Returns the latest report, or null if none is recent enough. Unless that report is fresh, this
   * starts a survey and waits at most {@code timeout} for it.
   */
  public synchronized @Nullable HealthReport report(Duration timeout) {
    askedNanos = nanoTime.getAsLong();
    awaitFresh(timeout);
    return hasReportWithin(AGE_MAX) ? latest : null;
  }

  /** Returns a fresh report, or null if the survey fails or hangs. It causes no further surveys. */
  public synchronized @Nullable HealthReport reportOnce() {
    singleRequested = true;
    awaitFresh(AGE_MAX);
    singleRequested = false;
    return hasReportWithin(INTERVAL) ? latest : null;
  }

  private void awaitFresh(Duration timeout) {
    if (!hasReportWithin(FRESH) && !surveying) {
      loop.wake();
    }
    long deadlineNanos = System.nanoTime() + timeout.toNanos();
    try {
      while (!hasReportWithin(FRESH) && deadlineNanos - System.nanoTime() > 0) {
        TimeUnit.NANOSECONDS.timedWait(this, deadlineNanos - System.nanoTime());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private boolean hasReportWithin(Duration age) {
    return latest != null
        && nanoTime.getAsLong() - surveyedNanos < age.plus(intervalMin.get()).toNanos();
  }

  private Duration runRound() throws InterruptedException {
    synchronized (this) {
      if (!singleRequested && nanoTime.getAsLong() - askedNanos >= INTEREST.toNanos()) {
        return INTEREST;
      }
      surveying = true;
    }
    HealthReport report = null;
    try {
      report = new HealthReport(FindingLimits.apply(source.survey().problems()));
      return INTERVAL.plus(intervalMin.get());
    } finally {
      finish(report);
    }
  }

  private synchronized void finish(@Nullable HealthReport report) {
    surveying = false;
    latest = report;
    surveyedNanos = nanoTime.getAsLong();
    notifyAll();
  }

  @Override
  public void close() {
    loop.close();
  }
}
