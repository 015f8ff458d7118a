package dev.stator.rpc.directory;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

/** Timeouts for the calls of a starting process to the peers of its {@link DirectoryCounters}. */
final class CounterCalls {
  /** Delays a start only while peers neither answer nor refuse the connection. */
  static final long TIMEOUT_SECONDS = 5;

  /** The result of a call. */
  enum Answer {
    NONE,
    /**
     * The peer has not heard from an earlier process of this directory since its own start. It may
     * have been down, or have been restored from the same snapshot.
     */
    RESTARTED_PEER,
    /** The peer has kept running since it heard from an earlier process of this directory. */
    RUNNING_PEER
  }

  private CounterCalls() {}

  /**
   * Waits until all calls have ended, or most have been answered and one of those by a {@link
   * Answer#RUNNING_PEER}.
   */
  static void awaitMajority(List<CompletableFuture<Answer>> calls) {
    var majority = new CompletableFuture<Void>();
    var answers = new CopyOnWriteArrayList<Answer>();
    var counted =
        calls.stream()
            .map(call ->
                call.thenAccept(answer -> {
                  if (answer != Answer.NONE) {
                    answers.add(answer);
                  }
                  if (answers.size() > calls.size() / 2 && answers.contains(Answer.RUNNING_PEER)) {
                    majority.complete(null);
                  }
                }))
            .toArray(CompletableFuture<?>[]::new);
    var _ = CompletableFuture.anyOf(majority, CompletableFuture.allOf(counted)).join();
  }
}
