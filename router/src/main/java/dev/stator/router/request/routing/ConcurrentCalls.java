package dev.stator.router.request.routing;

import dev.stator.model.error.RequestException;
import dev.stator.proto.item.StorageCall;
import dev.stator.proto.item.StorageReply;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.LongFunction;
import java.util.function.Supplier;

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
        retry(unanswered, completion);
      }
    } catch (InterruptedException e) {
      throw RetryBackoff.interrupted();
    }
  }

  private void retry(List<Integer> positions, Completion completion) throws InterruptedException {
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      var running = new ArrayList<Future<?>>(positions.size());
      for (int position : positions) {
        running.add(threads.submit(() -> completion.complete(position, calls.get(position))));
      }
      for (var call : running) {
        call.get();
      }
    } catch (ExecutionException e) {
      throw e.getCause() instanceof RequestException failure
          ? failure
          : new IllegalStateException("A concurrent call failed", e);
    }
  }
}
