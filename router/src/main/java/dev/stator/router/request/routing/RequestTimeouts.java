package dev.stator.router.request.routing;

import dev.stator.runtime.concurrent.Scheduler;
import dev.stator.runtime.health.UnexpectedExceptions;
import dev.stator.runtime.lifecycle.EssentialTask;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Waits for futures with a coarse timeout. Thread-safe.
 *
 * <p>Nearly every reply arrives within milliseconds, so a timer for each wait would almost never
 * fire, yet cost a tenth of a read's CPU in the router. Instead, one thread ticks twice per timeout
 * and ends the waits that it saw at the previous tick. A wait therefore times out after between
 * half and all of the timeout.
 *
 * <p>The same thread checks the conditions of longer waits, four times per timeout. Their threads
 * stay parked, however many there are. Without any wait, the thread does not tick.
 */
final class RequestTimeouts implements AutoCloseable {
  private final Scheduler scheduler;
  private final long tickNanos;
  private final Thread timer;
  private volatile Queue<Wait> arrivals = new ConcurrentLinkedQueue<>();
  private final Queue<LongWait> longWaits = new ConcurrentLinkedQueue<>();
  private volatile boolean closed;
  private volatile boolean idle;

  RequestTimeouts(long timeoutMillis, Scheduler scheduler) {
    this.scheduler = scheduler;

    tickNanos = TimeUnit.MILLISECONDS.toNanos(timeoutMillis) / 2;
    timer = scheduler.start("request-timeouts", new EssentialTask(this::tick));
  }

  /** One thread that waits for one answer. */
  private static final class Wait implements BiConsumer<Object, @Nullable Throwable> {
    private final Thread waiting = Thread.currentThread();
    private volatile boolean ended;

    @Override
    public void accept(Object answer, @Nullable Throwable failure) {
      end();
    }

    void end() {
      if (!ended) {
        ended = true;
        LockSupport.unpark(waiting);
      }
    }
  }

  /**
   * Blocks until the future is done or the timeout passes.
   *
   * @return whether it is done, normally or exceptionally
   */
  boolean await(CompletableFuture<?> future) throws InterruptedException {
    if (!future.isDone()) {
      var wait = new Wait();
      enter(wait);
      var _ = future.whenComplete(wait);
      if (closed) {
        return future.isDone();
      }
      while (!wait.ended) {
        LockSupport.park(wait);
        if (Thread.interrupted()) {
          throw new InterruptedException();
        }
      }
    }
    return future.isDone();
  }

  /** Blocks until the future is done or the deadline passes. This wait has its own timer. */
  void awaitUntil(CompletableFuture<?> future, long deadlineNanos) throws InterruptedException {
    try {
      var _ = scheduler.get(future, Duration.ofNanos(deadlineNanos - scheduler.nanoTime()));
    } catch (ExecutionException | TimeoutException e) {
      // The caller checks the future.
    }
  }

  /** The lock keeps the condition from running after its thread has continued. */
  private static final class LongWait {
    final CompletableFuture<Void> ended = new CompletableFuture<>();
    private @Nullable BooleanSupplier condition;

    LongWait(BooleanSupplier condition) {
      this.condition = condition;
    }

    /** Returns whether the wait has ended. */
    synchronized boolean check() {
      try {
        if (condition == null || (!ended.isDone() && condition.getAsBoolean())) {
          ended.complete(null);
        }
      } catch (RuntimeException e) {
        UnexpectedExceptions.check("request-timeouts", e);
        ended.completeExceptionally(e);
      }
      return ended.isDone();
    }

    synchronized void leave() {
      condition = null;
    }
  }

  /**
   * Blocks until a condition holds or an event occurs.
   *
   * @param condition must not block, and must hold eventually. It may use the waiting thread's
   *     state
   * @param events receives an action that ends the wait
   */
  void awaitCondition(BooleanSupplier condition, Consumer<Runnable> events) {
    if (condition.getAsBoolean()) {
      return;
    }
    var wait = new LongWait(condition);
    events.accept(() -> wait.ended.complete(null));
    longWaits.add(wait);
    wakeIfIdle();
    try {
      if (closed) {
        throw RetryBackoff.shuttingDown();
      }
      wait.ended.get();
    } catch (InterruptedException e) {
      throw RetryBackoff.interrupted();
    } catch (ExecutionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(e);
    } finally {
      wait.leave();
    }
  }

  /**
   * Repeats if the timer swapped the queue meanwhile, because it may already have processed the old
   * one.
   */
  @SuppressWarnings("ReferenceEquality") // the queue compares by identity
  private void enter(Wait wait) {
    Queue<Wait> queue;
    do {
      queue = arrivals;
      queue.add(wait);
    } while (queue != arrivals);
    wakeIfIdle();
  }

  private void wakeIfIdle() {
    if (idle) {
      idle = false;
      LockSupport.unpark(timer);
    }
  }

  /** Sets the flag before it checks the queues, so that no new wait is missed. */
  private void parkWhileIdle() {
    idle = true;
    while (!closed && idle && arrivals.isEmpty() && longWaits.isEmpty()) {
      LockSupport.park(this);
    }
    idle = false;
  }

  /** A late {@link #wakeIfIdle} must not shorten a tick. */
  private void pause(long nanos) {
    long endNanos = scheduler.nanoTime() + nanos;
    for (long left = nanos; left > 0 && !closed; left = endNanos - scheduler.nanoTime()) {
      scheduler.parkNanos(left);
    }
  }

  private void tick() {
    Queue<Wait> seen = new ConcurrentLinkedQueue<>();
    while (!closed) {
      if (seen.isEmpty()) {
        parkWhileIdle();
      }
      int checks = longWaits.isEmpty() ? 1 : 2;
      for (int i = 0; i < checks; i++) {
        pause(tickNanos / checks);
        longWaits.removeIf(LongWait::check);
      }
      seen.forEach(Wait::end);
      seen = arrivals;
      arrivals = new ConcurrentLinkedQueue<>();
    }
    seen.forEach(Wait::end);
    arrivals.forEach(Wait::end);
    longWaits.forEach(wait -> wait.ended.completeExceptionally(RetryBackoff.shuttingDown()));
  }

  @Override
  public void close() {
    closed = true;
    LockSupport.unpark(timer);
  }
}
