package dev.stator.router.request.pipeline;

import dev.stator.model.error.ErrorCode;
import dev.stator.model.error.RequestException;
import dev.stator.router.request.plan.WriteResult;
import dev.stator.rpc.control.ControlPlaneUnavailableException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Executes the writes of a batch concurrently. */
final class BatchWriter {
  private BatchWriter() {}

  /**
   * Returns the result of each write, in order; null for a write that was not processed.
   *
   * @param executePart executes the write at a position
   * @param conflicted receives the position of each write whose item a transaction has locked
   * @throws RequestException if a write was rejected, or if none could be processed
   */
  static List<WriteResult.@Nullable Applied> write(
      int count, IntFunction<WriteResult> executePart, IntConsumer conflicted) {
    var results = new ArrayList<WriteResult.@Nullable Applied>(count);
    RequestException unprocessed = null;
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      var running =
          IntStream.range(0, count)
              .mapToObj(position -> threads.submit(() -> executePart.apply(position)))
              .toList();
      for (var write : running) {
        try {
          results.add(applied(await(write)));
        } catch (RequestException e) {
          if (!e.code().retryable()) {
            throw e;
          }
          if (e.code() == ErrorCode.TRANSACTION_CONFLICT) {
            conflicted.accept(results.size()); // A batch never fails with this error.
          } else if (unprocessed == null || e.code() == ErrorCode.INTERNAL_SERVER_ERROR) {
            // Throttling would claim that nothing was written, so an unknown outcome takes
            // precedence.
            unprocessed = e;
          } else {
            unprocessed = unprocessed.withReasonsOf(e);
          }
          results.add(null);
        }
      }
    }
    if (unprocessed != null && results.stream().allMatch(Objects::isNull)) {
      throw unprocessed;
    }
    return results;
  }

  private static WriteResult.Applied applied(WriteResult result) {
    return switch (result) {
      case WriteResult.Applied applied -> applied;
      case WriteResult.Rejected(var error, var message, _) ->
          throw new RequestException(error, message);
      case WriteResult.ConditionFailed _ -> throw ItemWrites.unknownOutcome();
    };
  }

  private static WriteResult await(Future<WriteResult> write) {
    try {
      return write.get();
    } catch (ExecutionException e) {
      switch (e.getCause()) {
        case RequestException rejected -> throw rejected;
        case ControlPlaneUnavailableException unavailable -> throw unavailable;
        case null, default -> throw new IllegalStateException("A write of a batch failed", e);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new RequestException(ErrorCode.SERVICE_UNAVAILABLE, "The router is shutting down.");
    }
  }
}
