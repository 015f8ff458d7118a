package dev.stator.rpc.health;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Starts a call to each of many processes. Starting all at once would make them time out while the
 * caller decodes the replies. Calls that hang delay each further call only briefly.
 */
public final class StaggeredCalls {
  /**
   * The caller's other requests queue after these replies. Each wait that times out adds a slot.
   */
  private static final int INITIAL_SLOTS = 8;

  private static final long DELAY_MILLIS_MAX = 20;

  private StaggeredCalls() {}

  /** Returns once all calls have started. */
  public static <T, R> List<CompletableFuture<R>> start(List<T> targets, Function<T, R> call)
      throws InterruptedException {
    var slots = new Semaphore(INITIAL_SLOTS);
    var results = new ArrayList<CompletableFuture<R>>();
    for (var target : targets) {
      var _ = slots.tryAcquire(DELAY_MILLIS_MAX, TimeUnit.MILLISECONDS);
      results.add(
          CompletableFuture.supplyAsync(() -> call.apply(target), Thread::startVirtualThread)
              .whenComplete((_, _) -> slots.release()));
    }
    return results;
  }
}
