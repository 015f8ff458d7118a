package dev.stator.router.request.http.socket;

import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/** Passes tasks to event loops that may have been shut down. */
public final class EventLoops {
  private EventLoops() {}

  /** Returns false if the event loop has been shut down, which also closed its channels. */
  public static boolean tryExecute(Executor eventLoop, Runnable task) {
    try {
      eventLoop.execute(task);
      return true;
    } catch (RejectedExecutionException e) {
      return false;
    }
  }
}
