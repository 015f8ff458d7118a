package dev.stator.control.core.reconcile;

import dev.stator.proto.node.OrderResult;
import dev.stator.runtime.concurrent.Scheduler;
import java.time.Duration;
import java.util.function.Supplier;

/** Repeats an idempotent order to a node until the node has finished it. */
public final class PolledOperation {
  /** How long one step polls before it yields to other work. */
  public static final Duration STEP_MAX = Duration.ofSeconds(5);

  public static final Duration POLL_INTERVAL = Duration.ofMillis(10);

  private PolledOperation() {}

  /** Receives a short progress message for the operator after each poll. */
  public interface Progress {
    void note(String progress) throws InterruptedException;
  }

  /**
   * Returns the first answer other than {@link OrderResult.Working}, or the last one of this step.
   */
  public static OrderResult poll(
      Scheduler scheduler, Supplier<OrderResult> order, Progress progress)
      throws InterruptedException {
    long deadline = scheduler.nanoTime() + STEP_MAX.toNanos();
    while (true) {
      var result = order.get();
      if (!(result instanceof OrderResult.Working(var status))
          || scheduler.nanoTime() >= deadline) {
        return result;
      }
      progress.note(status);
      scheduler.sleep(POLL_INTERVAL);
    }
  }
}
