package dev.stator.runtime.lifecycle;

import dev.stator.runtime.concurrent.Scheduler;
import dev.stator.runtime.health.UnexpectedExceptions;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repeats a task on its own thread until it is closed. An exception is logged and passed to {@link
 * UnexpectedExceptions}, and the task runs again. An {@link Error} ends the loop and fails the
 * liveness check. {@link OverdueTasks} shows a task that is blocked or keeps failing. Thread-safe.
 */
public final class BackgroundLoop implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(BackgroundLoop.class);
  private static final Duration DELAY_AFTER_FAILURE = Duration.ofMillis(500);

  private final Semaphore wakeups = new Semaphore(0);
  private final Supplier<Thread> starter;
  private final Scheduler scheduler;
  private volatile @Nullable Thread thread;
  private volatile Duration firstDelay = Duration.ZERO;
  private volatile boolean retries = true;
  private volatile boolean hasDeadline = true;
  private volatile boolean closed;

  /** The work of a loop. Only the loop's thread calls it. */
  public interface Task {
    /** Returns the delay until the next run. An interrupt ends the loop. */
    Duration run() throws InterruptedException;

    /** Called before a run that {@link BackgroundLoop#wake} has requested. */
    default void woken() {}

    /** Called once, when the loop ends for any reason. */
    default void stopped() {}
  }

  /** Creates a loop on a platform thread. */
  public BackgroundLoop(String name, Task task) {
    this(Scheduler.SYSTEM, name, task);
  }

  public BackgroundLoop(Scheduler scheduler, String name, Task task) {
    this(scheduler, scheduler::startPlatform, name, task);
  }

  private BackgroundLoop(
      Scheduler scheduler, BiFunction<String, Runnable, Thread> threads, String name, Task task) {
    this.scheduler = scheduler;
    this.starter = () -> threads.apply(name, new EssentialTask(() -> repeat(name, task)));
  }

  /** Creates a loop on a virtual thread, for a task that mostly waits for the network. */
  public static BackgroundLoop virtual(String name, Task task) {
    return virtual(Scheduler.SYSTEM, name, task);
  }

  public static BackgroundLoop virtual(Scheduler scheduler, String name, Task task) {
    return new BackgroundLoop(scheduler, scheduler::start, name, task);
  }

  /**
   * Lets an exception also end the loop and fail the liveness check. For a task that handles its
   * expected failures itself, so that any other is a defect that a retry would hide.
   */
  public BackgroundLoop withoutRetries() {
    retries = false;
    return this;
  }

  /** For a task whose run lasts as long as a connection, and so is never overdue. */
  public BackgroundLoop withoutDeadline() {
    hasDeadline = false;
    return this;
  }

  public void start() {
    thread = starter.get();
  }

  /** Starts the loop with a delay before the first run. */
  public void startAfter(Duration delay) {
    firstDelay = delay;
    start();
  }

  /** Ends the current delay, or the next one if the task is running. Never blocks. */
  public void wake() {
    if (wakeups.availablePermits() == 0) {
      wakeups.release();
    }
  }

  private void repeat(String name, Task task) {
    // The loop can be closed before start() has assigned the field.
    thread = Thread.currentThread();
    try (var deadline = new OverdueTasks.Deadline(name, firstDelay)) {
      if (hasDeadline && scheduler.equals(Scheduler.SYSTEM)) { // a simulation has its own time
        deadline.export();
      }
      await(firstDelay, task);
      while (!closed) {
        await(runOnce(name, task, deadline), task);
      }
    } catch (InterruptedException e) {
      LOG.debug("The background task {} has stopped", name);
    } finally {
      task.stopped();
    }
  }

  private Duration runOnce(String name, Task task, OverdueTasks.Deadline deadline)
      throws InterruptedException {
    try {
      deadline.dueNow();
      var delay = task.run();
      deadline.dueAfter(delay);
      return delay;
    } catch (RuntimeException e) {
      if (!closed) {
        if (!retries) {
          throw e;
        }
        UnexpectedExceptions.check(name, e);
        LOG.warn("The background task {} failed and will run again", name, e);
      }
      return DELAY_AFTER_FAILURE;
    }
  }

  /** Checks {@code closed} first, because the task may have cleared the interrupt. */
  private void await(Duration delay, Task task) throws InterruptedException {
    if (!closed && scheduler.tryAcquire(wakeups, delay)) {
      wakeups.drainPermits();
      task.woken();
    }
  }

  public boolean isClosed() {
    return closed;
  }

  /** Waits until the loop has ended. */
  public void join() throws InterruptedException {
    var started = thread;
    if (started != null) {
      started.join();
    }
  }

  /** Interrupts the task, and does not wait for it. The task may call this too. */
  @Override
  public void close() {
    closed = true;
    var started = thread;
    if (started != null) {
      started.interrupt();
    }
  }
}
