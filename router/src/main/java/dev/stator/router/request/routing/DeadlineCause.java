package dev.stator.router.request.routing;

import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.error.ErrorCode;
import dev.stator.model.error.OverloadCause;
import dev.stator.model.error.RequestException;
import dev.stator.router.support.memory.RequestMemory;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Collects the reasons why a call has no answer, and chooses its error at the deadline. It assumes
 * that the call had no effect: {@link RetryLoop#run} decides that. Belongs to the request's thread.
 */
final class DeadlineCause {
  private final StorageClient client;
  private final long startNanos;
  private final long deadlineNanos;
  private @Nullable OverloadCause lastOverload;
  private boolean indexIncomplete;
  private boolean keyMoved;

  DeadlineCause(StorageClient client, long startNanos, long deadlineNanos) {
    this.client = client;
    this.startNanos = startNanos;
    this.deadlineNanos = deadlineNanos;
  }

  void overloaded(OverloadCause cause) {
    lastOverload = cause;
  }

  @Nullable OverloadCause lastOverload() {
    return lastOverload;
  }

  void indexIncomplete() {
    indexIncomplete = true;
  }

  void keyMoved() {
    keyMoved = true;
  }

  /**
   * @param partition null if the key has none
   * @param laterStep whether the call continues a read
   */
  RequestException error(
      @Nullable PartitionRecord partition, boolean write, boolean laterStep, RequestMemory memory) {
    if (indexIncomplete) {
      return new RequestException(
          ErrorCode.SERVICE_UNAVAILABLE,
          "A partition is rebuilding the vector index. Try again later.");
    }
    if (laterStep
        && deadlineNanos - startNanos
            < TimeUnit.MILLISECONDS.toNanos(client.limits.deadlineMillis()) / 2) {
      return throttled(OverloadCause.NODE_BUSY); // slow but successful steps took most of the time
    }
    if (lastOverload != null) {
      return throttled(lastOverload);
    }
    return partition != null && !keyMoved && isLeaderBusy(partition, write, memory)
        ? throttled(OverloadCause.NODE_BUSY)
        : new RequestException(
            ErrorCode.SERVICE_UNAVAILABLE, "No replica of the partition could answer in time.");
  }

  /**
   * Whether the leader has served other requests instead of this one. A very slow log or stream
   * rejects writes like a stalled one. A read can also time out on a faulty disk, so it needs other
   * signs of overload.
   */
  private boolean isLeaderBusy(PartitionRecord partition, boolean write, RequestMemory memory) {
    var permit = memory.permit();
    if (permit != null && permit.isUnderLoad()) {
      return client.leaders.hadLeaderSince(partition, startNanos);
    }
    long halfwayNanos = startNanos + (deadlineNanos - startNanos) / 2;
    return write && client.leaders.hadLeaderSince(partition, halfwayNanos);
  }

  static RequestException throttled(OverloadCause cause) {
    return RequestException.overloaded(
        cause, "The partition has more requests waiting than it can take. Try again later.");
  }
}
