package dev.stator.runtime.concurrent;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeoutException;
import java.util.random.RandomGenerator;

/**
 * The source of time, timed waits, threads and randomness for code that also runs in the
 * deterministic simulator. Servers use {@link #SYSTEM}. Thread-safe.
 *
 * <p>Such code may wait without a timeout on anything in {@code java.util.concurrent}, and may use
 * {@link Parallel}. It must not wait while it holds a monitor, because the JVM decides when a
 * thread that is blocked on a monitor continues.
 */
public interface Scheduler {
  Scheduler SYSTEM = new SystemScheduler();

  /** Returns monotonic time, like {@link System#nanoTime}. */
  long nanoTime();

  long currentTimeMillis();

  /** Returns a generator for the calling thread. Not for secrets. */
  RandomGenerator random();

  /** Starts a virtual thread. */
  Thread start(String name, Runnable task);

  /** Starts an unnamed virtual thread, which costs less. For work that each request causes. */
  void execute(Runnable task);

  /** Starts a daemon platform thread, for a task that computes or blocks in native code. */
  Thread startPlatform(String name, Runnable task);

  /**
   * Runs disk work in parallel with the caller, which may wait for it while holding a monitor. The
   * task must not wait for another thread, because the simulator runs it in the calling thread.
   */
  void fork(String name, Runnable task);

  /** Runs a short task after a delay. The task must not block. */
  void schedule(Duration delay, Runnable task);

  void sleep(Duration duration) throws InterruptedException;

  /** Waits like {@link java.util.concurrent.locks.LockSupport#parkNanos(long)}. */
  void parkNanos(long nanos);

  /** Waits for a result. A timeout does not affect the future. */
  <T> T get(CompletableFuture<T> future, Duration timeout)
      throws InterruptedException, ExecutionException, TimeoutException;

  /** Waits for a permit, and returns false after the timeout. */
  boolean tryAcquire(Semaphore semaphore, Duration timeout) throws InterruptedException;

  /** Returns the future, which fails with a {@link TimeoutException} after the timeout. */
  <T> CompletableFuture<T> orTimeout(CompletableFuture<T> future, Duration timeout);
}
