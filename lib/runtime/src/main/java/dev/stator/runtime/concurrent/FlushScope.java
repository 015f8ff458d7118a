package dev.stator.runtime.concurrent;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;

/**
 * Lets a thread that handles a batch flush each queue once, at the end of the batch. The code that
 * fills a queue calls {@link #defer}, and need not know who handles the batch.
 */
public final class FlushScope {
  private static final ScopedValue<List<Runnable>> DEFERRED = ScopedValue.newInstance();

  private static final List<Runnable> OUTSIDE = List.of();

  private FlushScope() {}

  /**
   * Runs a task as if this thread handled no batch. A simulation needs that when it runs steps of
   * other processes in the middle of a batch.
   */
  public static void runOutside(Runnable task) {
    ScopedValue.where(DEFERRED, OUTSIDE).run(task);
  }

  /**
   * Runs {@code batch} and then its deferred flushes, in the order of their first deferral. Every
   * flush runs, even if the batch or an earlier flush throws. The batch must not wait for the
   * effect of a flush.
   */
  public static void run(Runnable batch) {
    run(batch, Runnable::run);
  }

  /**
   * Like {@link #run(Runnable)}, but passes each flush to {@code executor}, because it can block.
   */
  public static void run(Runnable batch, Executor executor) {
    var flushes = new ArrayList<Runnable>(2);
    try {
      ScopedValue.where(DEFERRED, flushes).run(batch);
    } finally {
      runFrom(flushes, 0, executor);
    }
  }

  private static void runFrom(List<Runnable> flushes, int first, Executor executor) {
    int next = first;
    try {
      while (next < flushes.size()) {
        executor.execute(flushes.get(next++));
      }
    } finally {
      if (next < flushes.size()) {
        runFrom(flushes, next, executor);
      }
    }
  }

  /**
   * Runs {@code flush} once at the end of the current thread's batch, however often the same object
   * is passed.
   *
   * @return false if the thread handles no batch, so that the caller must flush now
   */
  @SuppressWarnings("ReferenceEquality") // A batch's own list can also be empty.
  public static boolean defer(Runnable flush) {
    var flushes = DEFERRED.orElse(OUTSIDE);
    if (flushes == OUTSIDE) {
      return false;
    }
    if (!flushes.contains(flush)) {
      flushes.add(flush);
    }
    return true;
  }
}
