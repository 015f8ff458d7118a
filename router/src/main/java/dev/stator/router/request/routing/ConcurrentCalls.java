package dev.stator.router.request.routing;

import dev.stator.proto.item.StorageCall;
import dev.stator.proto.item.StorageReply;
import dev.stator.runtime.concurrent.Parallel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntConsumer;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Calls to partitions that run concurrently. Belongs to the request's thread.
 *
 * <p>The first attempts need no threads: the request's thread sends them all and waits once. Only
 * calls that must be retried, or that are slow, get a thread each.
 */
final class ConcurrentCalls {
  private final RequestTimeouts timeouts;
  private final List<Call> calls = new ArrayList<>();
  private final List<CompletableFuture<?>> firstAttempts = new ArrayList<>();

  /** Completes one call on any thread. */
  interface Completion {
    /**
     * @param reply retries until there is a reply, and throws like {@link RetryLoop#run}
     */
    void complete(int position, Supplier<StorageReply> reply);
  }

  private record Call(RetryLoop loop, LongFunction<StorageCall> message)
      implements Supplier<StorageReply> {
    @Override
    public StorageReply get() {
      return loop.run(message, true);
    }
  }

  ConcurrentCalls(RequestTimeouts timeouts) {
    this.timeouts = timeouts;
  }

  /** Sends the first attempt of a call. */
  void start(RetryLoop loop, LongFunction<StorageCall> message) {
    calls.add(new Call(loop, message));
    firstAttempts.add(loop.start(message));
  }

  /**
   * Completes every call. If a completion throws, this throws too, and leaves no thread running.
   */
  void await(Completion completion) {
    try {
      timeouts.await(CompletableFuture.allOf(firstAttempts.toArray(CompletableFuture<?>[]::new)));
      var unanswered = new ArrayList<Integer>(0);
      for (int i = 0; i < calls.size(); i++) {
        if (calls.get(i).loop.isAnswered()) {
          completion.complete(i, calls.get(i));
        } else {
          unanswered.add(i);
        }
      }
      if (!unanswered.isEmpty()) {
        runAll(
            unanswered.size(),
            i -> completion.complete(unanswered.get(i), calls.get(unanswered.get(i))));
      }
    } catch (InterruptedException e) {
      throw RetryBackoff.interrupted();
    }
  }

  /** Runs each task on its own thread. When all have ended, throws the first one's failure. */
  static void runAll(int count, IntConsumer task) {
    try {
      var _ =
          Parallel.map(
              IntStream.range(0, count).boxed().toList(),
              i -> {
                task.accept(i);
                return i;
              });
    } catch (InterruptedException e) {
      throw RetryBackoff.interrupted();
    }
  }
}
