package dev.stator.replication.simulation;

import dev.stator.runtime.concurrent.Scheduler;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

/**
 * Runs blocking code in a {@link Simulation}. Each thread is a virtual thread that runs inside
 * {@link Simulation#step} until it waits, so only one runs at a time. The seed decides how long a
 * runnable thread is delayed.
 *
 * <p>A scheduler belongs to one run of a process. Its threads and timers wait while the process is
 * paused, and never continue after a crash.
 */
public final class SimulatedScheduler implements Scheduler {
  /** The wall-clock time at which a simulation starts. */
  public static final long EPOCH_MILLIS = 1_700_000_000_000L;

  private static final long SHORT_DELAY_NANOS_MAX = 100_000;

  /** Long enough for several elections. */
  private static final long LONG_DELAY_NANOS_MAX = 500_000_000;

  private static final int LONG_DELAY_ONE_IN = 100;
  private static final long PAUSE_CHECK_NANOS = 10_000_000;

  private final Simulation simulation;
  private final SimulatedProcess process;
  private final long generation;

  private SimulatedScheduler(Simulation simulation, SimulatedProcess process) {
    this.simulation = simulation;
    this.process = process;
    this.generation = process.generation();
  }

  /** Returns a scheduler for a process that has been started. */
  public static SimulatedScheduler of(Simulation simulation, String nodeId) {
    return new SimulatedScheduler(simulation, simulation.process(nodeId));
  }

  /** Returns a scheduler for a process that never crashes or pauses, such as a client. */
  public static SimulatedScheduler external(Simulation simulation) {
    var process = new SimulatedProcess("external", simulation.random());
    process.start();
    return new SimulatedScheduler(simulation, process);
  }

  @Override
  public long nanoTime() {
    return process.moment(simulation.nowNanos()).monotonic();
  }

  @Override
  public long currentTimeMillis() {
    return EPOCH_MILLIS + simulation.nowNanos() / 1_000_000;
  }

  @Override
  public RandomGenerator random() {
    return simulation.random();
  }

  @Override
  public Thread start(String name, Runnable task) {
    return SimulatedThread.start(process.id + "/" + name, task, this::resume);
  }

  @Override
  public void execute(Runnable task) {
    var _ = start("task", task);
  }

  @Override
  public Thread startPlatform(String name, Runnable task) {
    return start(name, task);
  }

  @Override
  public void fork(String name, Runnable task) {
    task.run();
  }

  private void resume(Runnable continuation) {
    boolean isLong = simulation.rough() && random().nextInt(LONG_DELAY_ONE_IN) == 0;
    later(random().nextLong(isLong ? LONG_DELAY_NANOS_MAX : SHORT_DELAY_NANOS_MAX), continuation);
  }

  @Override
  public void schedule(Duration delay, Runnable task) {
    later(delay.toNanos(), task);
  }

  private void later(long nanos, Runnable task) {
    simulation.later(
        Math.clamp(nanos, 1, Long.MAX_VALUE / 2),
        () -> {
          if (process.generation() != generation) {
            return;
          }
          if (process.runs()) {
            task.run();
          } else {
            later(PAUSE_CHECK_NANOS, task);
          }
        });
  }

  @Override
  public void sleep(Duration duration) throws InterruptedException {
    parkUntil(() -> false, duration);
  }

  @Override
  public void parkNanos(long nanos) {
    var thread = waitingThread();
    later(nanos, () -> LockSupport.unpark(thread));
    LockSupport.park();
  }

  @Override
  public <T> T get(CompletableFuture<T> future, Duration timeout)
      throws InterruptedException, ExecutionException, TimeoutException {
    if (!future.isDone()) {
      var thread = waitingThread();
      var _ = future.whenComplete((_, _) -> LockSupport.unpark(thread));
      parkUntil(future::isDone, timeout);
    }
    if (!future.isDone()) {
      throw new TimeoutException();
    }
    return future.get();
  }

  private void parkUntil(BooleanSupplier condition, Duration timeout) throws InterruptedException {
    var thread = waitingThread();
    var ended = new AtomicBoolean();
    schedule(
        timeout,
        () -> {
          if (!ended.getAndSet(true)) {
            LockSupport.unpark(thread);
          }
        });
    while (!ended.get() && !condition.getAsBoolean() && !thread.isInterrupted()) {
      LockSupport.park();
    }
    ended.set(true);
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
  }

  /** A semaphore has no callback, so the timeout interrupts the wait. */
  @Override
  public boolean tryAcquire(Semaphore semaphore, Duration timeout) throws InterruptedException {
    var thread = waitingThread();
    var ended = new AtomicBoolean();
    schedule(
        timeout,
        () -> {
          if (!thread.isInterrupted() && !ended.getAndSet(true)) {
            thread.interrupt();
          }
        });
    try {
      semaphore.acquire();
      return true;
    } catch (InterruptedException e) {
      if (!ended.get()) {
        throw e;
      }
      return false;
    } finally {
      if (ended.getAndSet(true)) {
        var _ = Thread.interrupted();
      }
    }
  }

  @Override
  public <T> CompletableFuture<T> orTimeout(CompletableFuture<T> future, Duration timeout) {
    schedule(
        timeout,
        () -> {
          if (!future.isDone()) {
            future.completeExceptionally(new TimeoutException());
          }
        });
    return future;
  }

  private static Thread waitingThread() {
    var thread = Thread.currentThread();
    if (!thread.isVirtual()) {
      throw new IllegalStateException("Only a thread that the scheduler started can wait");
    }
    return thread;
  }
}
