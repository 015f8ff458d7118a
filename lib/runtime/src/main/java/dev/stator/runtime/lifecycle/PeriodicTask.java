package dev.stator.runtime.lifecycle;

import dev.stator.runtime.health.UnexpectedExceptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A task for a scheduled executor, which would silently stop repeating a task that throws. As in
 * {@link BackgroundLoop}, an exception is reported, and an {@link Error} fails the liveness check.
 */
public record PeriodicTask(Runnable task) implements Runnable {
  private static final Logger LOG = LoggerFactory.getLogger(PeriodicTask.class);

  @Override
  public void run() {
    var thread = Thread.currentThread();
    try {
      task.run();
    } catch (RuntimeException e) {
      UnexpectedExceptions.check(thread.getName(), e);
      LOG.warn("A periodic task of the thread {} failed and will run again", thread.getName(), e);
    } catch (Error e) {
      thread
          .getUncaughtExceptionHandler()
          .uncaughtException(thread, new EssentialTask.FailedException(e));
    }
  }
}
