package dev.stator.replication.simulation;

import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A virtual thread whose continuations run on a given executor. Virtual threads that it starts
 * inherit the executor. The JDK has no public API for this, so the JVM needs {@value #JVM_OPTION}.
 *
 * <p>The JDK and the stores have threads of their own. If the thread waits for one of them, on a
 * monitor or with a real timeout, the whole simulation waits too, so the schedule is not affected.
 * This does not hold for the threads that inherit the executor.
 */
final class SimulatedThread {
  private static final String JVM_OPTION = "--add-opens=java.base/java.lang=ALL-UNNAMED";

  private static final long REAL_WAIT_SECONDS_MAX = 20;

  private final Executor executor;
  private final Semaphore realWakeups = new Semaphore(0);
  private volatile boolean running;
  private @Nullable Runnable ownContinuation;
  private @Nullable Thread thread;
  private @Nullable Throwable failure;

  private SimulatedThread(Executor executor) {
    this.executor = executor;
  }

  static Thread start(String name, Runnable task, Executor executor) {
    var state = new SimulatedThread(executor);
    var builder =
        builder(state::submit).name(name).uncaughtExceptionHandler((_, e) -> state.failure = e);
    // The JDK retains a directly started thread until it ends, and the threads of a crashed process
    // never end. A thread of an executor can be garbage collected together with the executor.
    var owner = Executors.newThreadPerTaskExecutor(body -> state.thread = builder.unstarted(body));
    owner.execute(task);
    owner.shutdown();
    return Objects.requireNonNull(state.thread);
  }

  /** The JDK submits the same object whenever a thread can continue, first when it starts. */
  private void submit(Runnable continuation) {
    if (ownContinuation == null) {
      ownContinuation = continuation;
    }
    if (!continuation.equals(ownContinuation)) {
      executor.execute(continuation);
    } else if (running) {
      realWakeups.release();
    } else {
      executor.execute(() -> run(continuation));
    }
  }

  /** Runs the thread until it ends or waits for the simulation. Throws if it has failed. */
  private void run(Runnable continuation) {
    var started = Objects.requireNonNull(thread);
    running = true;
    continuation.run();
    while (started.isAlive() && started.getState() != Thread.State.WAITING) {
      awaitRealWakeup(started);
      continuation.run();
    }
    running = false;
    if (failure != null) {
      throw new IllegalStateException("The thread " + started.getName() + " failed", failure);
    }
  }

  private void awaitRealWakeup(Thread started) {
    try {
      if (realWakeups.tryAcquire(REAL_WAIT_SECONDS_MAX, TimeUnit.SECONDS)) {
        return;
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    var stuck =
        new IllegalStateException(
            "The thread " + started.getName() + " waits outside the simulation");
    stuck.setStackTrace(started.getStackTrace());
    throw stuck;
  }

  private static Thread.Builder builder(Executor executor) {
    try {
      var constructor = Thread.ofVirtual().getClass().getDeclaredConstructor(Executor.class);
      if (!constructor.trySetAccessible()) {
        throw new IllegalStateException("The simulator needs the JVM option " + JVM_OPTION);
      }
      return constructor.newInstance(executor);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("This JDK does not support a custom thread scheduler", e);
    }
  }
}
