package dev.stator.replication.simulation;

import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;

/**
 * A virtual thread whose continuations run on a given executor. Virtual threads that it starts
 * inherit the executor. The JDK has no public API for this, so the JVM needs {@value #JVM_OPTION}.
 *
 * <p>A continuation throws if the thread has failed, or if it waits in a way that the seed does not
 * control: with a real timeout, or for a monitor.
 */
final class SimulatedThread {
  private static final String JVM_OPTION = "--add-opens=java.base/java.lang=ALL-UNNAMED";

  private @Nullable Thread thread;
  private @Nullable Throwable failure;

  private SimulatedThread() {}

  static Thread start(String name, Runnable task, Executor executor) {
    var state = new SimulatedThread();
    var builder =
        builder(continuation -> executor.execute(() -> state.run(continuation)))
            .name(name)
            .uncaughtExceptionHandler((_, e) -> state.failure = e);
    // The JDK retains a directly started thread until it ends, and the threads of a crashed process
    // never end. A thread of an executor can be garbage collected together with the executor.
    var owner = Executors.newThreadPerTaskExecutor(body -> state.thread = builder.unstarted(body));
    owner.execute(task);
    owner.shutdown();
    return Objects.requireNonNull(state.thread);
  }

  private void run(Runnable continuation) {
    continuation.run();
    var started = Objects.requireNonNull(thread);
    if (failure != null) {
      throw new IllegalStateException(
          "The thread " + started.getName() + " failed: " + failure, failure);
    }
    var state = started.getState();
    if (state == Thread.State.TIMED_WAITING || state == Thread.State.BLOCKED) {
      var e =
          new IllegalStateException(
              "The thread " + started.getName() + " waits outside the simulation: " + state);
      e.setStackTrace(started.getStackTrace());
      throw e;
    }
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
