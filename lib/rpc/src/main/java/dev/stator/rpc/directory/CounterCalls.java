package dev.stator.rpc.directory;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/** Timeouts for the calls of a starting process to the peers of its {@link DirectoryCounters}. */
final class CounterCalls {
  /** Delays a start only if most peers accept a connection and then do not answer. */
  static final long TIMEOUT_SECONDS = 5;

  private CounterCalls() {}

  /**
   * Waits until most calls have been answered, or all have ended.
   *
   * @param calls the result of each is whether it was answered
   */
  static void awaitMajority(List<CompletableFuture<Boolean>> calls) {
    var majority = new CompletableFuture<Void>();
    var answers = new AtomicInteger();
    var counted =
        calls.stream()
            .map(call ->
                call.thenAccept(answered -> {
                  if (answered && answers.incrementAndGet() > calls.size() / 2) {
                    majority.complete(null);
                  }
                }))
            .toArray(CompletableFuture<?>[]::new);
    var _ = CompletableFuture.anyOf(majority, CompletableFuture.allOf(counted)).join();
  }
}
