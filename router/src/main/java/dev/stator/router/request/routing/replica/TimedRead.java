package dev.stator.router.request.routing.replica;

import dev.stator.proto.item.StorageCall;
import dev.stator.proto.item.StorageReply;
import dev.stator.rpc.node.CallContext;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** One read on one node. It counts as in flight until it ends, even after its request has. */
final class TimedRead {
  final String node;
  final NodeReads reads;
  final StorageCall call;
  final long sentNanos;
  private final LongSupplier nanoClock;

  // Published by the write of ended.
  private long endNanos;
  private boolean served;
  private volatile boolean ended;

  TimedRead(String node, NodeReads reads, StorageCall call, LongSupplier nanoClock) {
    this.node = node;
    this.reads = reads;
    this.call = call;
    this.nanoClock = nanoClock;
    this.sentNanos = nanoClock.getAsLong();
  }

  /** Returns a future that completes like {@code reply}, after the result has been recorded. */
  CompletableFuture<StorageReply> track(
      CompletableFuture<StorageReply> reply, CallContext context) {
    reads.inFlight.incrementAndGet();
    return reply.whenComplete((result, _) -> end(result, context));
  }

  private void end(@Nullable StorageReply reply, CallContext context) {
    reads.inFlight.decrementAndGet();
    endNanos = nanoClock.getAsLong();
    served =
        reply instanceof StorageReply.Found
            || reply instanceof StorageReply.FoundMany
            || reply instanceof StorageReply.Ranged
            || reply instanceof StorageReply.Matched;
    if (served) {
      reads.served(call.partitionId(), endNanos);
    } else if (!(reply instanceof StorageReply.Moved) && !context.isAbandoned()) {
      reads.refused(call.partitionId(), endNanos);
    }
    ended = true;
  }

  boolean hasEnded() {
    return ended;
  }

  boolean isServed() {
    return ended && served;
  }

  long endNanos() {
    return endNanos;
  }

  long nanos() {
    return endNanos - sentNanos;
  }
}
