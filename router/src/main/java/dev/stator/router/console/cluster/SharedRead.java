package dev.stator.router.console.cluster;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Shares one slow read among all callers. At most one read runs at a time, and only on demand. If
 * it takes too long, callers get the previous result or a fallback while it continues. Thread-safe.
 */
final class SharedRead<T> {
  private final Callable<T> read;
  private final Supplier<T> fallback;
  private final Supplier<Timing> timing;
  private @Nullable CompletableFuture<T> running;
  private long startedNanos;
  private @Nullable T latest;
  private long finishedNanos;
  private boolean outdated;

  /**
   * @param fresh how long a result is returned without a new read
   * @param timeout how long after the start of a read callers still wait for it
   * @param retention how long a result is kept in memory
   */
  record Timing(Duration fresh, Duration timeout, Duration retention) {
    static final Timing DEFAULT =
        new Timing(Duration.ofMillis(900), Duration.ofSeconds(3), Duration.ofSeconds(6));

    /** Returns the timing for a read that takes longer, and should run less often. */
    Timing extendedBy(Duration extra) {
      return new Timing(
          fresh.plus(extra),
          timeout.plus(extra.multipliedBy(3)),
          retention.plus(extra.multipliedBy(3)));
    }
  }

  SharedRead(Callable<T> read, Supplier<T> fallback, Timing timing) {
    this(read, fallback, () -> timing);
  }

  SharedRead(Callable<T> read, Supplier<T> fallback, Supplier<Timing> timing) {
    this.read = read;
    this.fallback = fallback;
    this.timing = timing;
  }

  T get() {
    CompletableFuture<T> result;
    long waitNanos;
    synchronized (this) {
      if (latest != null
          && !outdated
          && System.nanoTime() - finishedNanos < timing.get().fresh.toNanos()) {
        return latest;
      }
      result = running == null ? start() : running;
      waitNanos = startedNanos + timing.get().timeout.toNanos() - System.nanoTime();
    }
    try {
      return result.get(waitNanos, TimeUnit.NANOSECONDS);
    } catch (TimeoutException e) {
      return latestOrFallback();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return latestOrFallback();
    } catch (ExecutionException e) {
      throw new IllegalStateException("Cannot read the cluster's state", e.getCause());
    }
  }

  /** Makes the next caller read again if the latest result is known to be outdated. */
  synchronized void invalidateIf(Predicate<T> isOutdated) {
    outdated |= latest != null && isOutdated.test(latest);
  }

  private CompletableFuture<T> start() {
    outdated = false;
    var result = new CompletableFuture<T>();
    running = result;
    startedNanos = System.nanoTime();
    Thread.ofVirtual().name("console-read").start(() -> run(result));
    return result;
  }

  private void run(CompletableFuture<T> result) {
    try {
      T value = read.call();
      finish(value);
      result.complete(value);
    } catch (Exception | Error e) {
      finish(null);
      result.completeExceptionally(e);
    }
  }

  private synchronized void finish(@Nullable T value) {
    running = null;
    latest = value;
    finishedNanos = System.nanoTime();
    long resultNanos = finishedNanos;
    CompletableFuture.delayedExecutor(timing.get().retention.toNanos(), TimeUnit.NANOSECONDS)
        .execute(() -> expire(resultNanos));
  }

  private synchronized void expire(long resultNanos) {
    if (finishedNanos == resultNanos) {
      latest = null;
    }
  }

  private T latestOrFallback() {
    synchronized (this) {
      if (latest != null) {
        return latest;
      }
    }
    return fallback.get();
  }
}
