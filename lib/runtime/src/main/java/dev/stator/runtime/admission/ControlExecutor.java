package dev.stator.runtime.admission;

import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;

/**
 * Runs each heartbeat or health check on a new platform thread. The virtual thread scheduler is
 * neither fair nor preemptive, so requests can keep a new virtual thread from starting.
 *
 * <p>Beyond a limit, tasks do get virtual threads, so that silent peers can neither exhaust the
 * process's threads nor block later tasks. Thread-safe.
 */
public final class ControlExecutor implements Executor {
  static final int PLATFORM_THREADS_MAX = 32;

  private final String threadName;
  private final Semaphore platformThreads = new Semaphore(PLATFORM_THREADS_MAX);

  public ControlExecutor(String threadName) {
    this.threadName = threadName;
  }

  @Override
  public void execute(Runnable task) {
    if (platformThreads.tryAcquire()) {
      Thread.ofPlatform().daemon().name(threadName).start(() -> runAndRelease(task));
    } else {
      Thread.ofVirtual().name(threadName).start(task);
    }
  }

  private void runAndRelease(Runnable task) {
    try {
      task.run();
    } finally {
      platformThreads.release();
    }
  }
}
