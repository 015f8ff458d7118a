package dev.stator.rpc.node;

import dev.stator.proto.item.CallBatchCodec;
import dev.stator.proto.item.NumberedCall;
import dev.stator.proto.item.ReplyBatchCodec;
import dev.stator.proto.item.StorageCall;
import dev.stator.proto.item.StorageReply;
import dev.stator.proto.wire.CallBatch;
import dev.stator.proto.wire.ItemServiceGrpc;
import dev.stator.proto.wire.ReplyBatch;
import io.grpc.Channel;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Calls a storage node for administration and background work, with one stream per batch. Calls
 * block until the deadline at most. Thread-safe.
 */
public final class ItemClient {
  private final ItemServiceGrpc.ItemServiceStub stub;
  private final Duration deadline;

  public ItemClient(Channel channel, Duration deadline) {
    this.stub = ItemServiceGrpc.newStub(channel);
    this.deadline = deadline;
  }

  /** Returns the node's reply, or {@link StorageReply.Unavailable} if there is none. */
  public StorageReply call(StorageCall call) throws InterruptedException {
    return callAll(List.of(call)).getFirst();
  }

  /** Like {@link #call}, for calls that are sent in one message. The replies have their order. */
  public List<StorageReply> callAll(List<StorageCall> batch) throws InterruptedException {
    var numbered = new ArrayList<NumberedCall>(batch.size());
    var replies = new ArrayList<CompletableFuture<StorageReply>>(batch.size());
    for (var call : batch) {
      replies.add(new CompletableFuture<>());
      numbered.add(new NumberedCall(replies.size(), call));
    }
    var calls =
        stub.withDeadlineAfter(deadline.toMillis(), TimeUnit.MILLISECONDS)
            .exchange(new Replies(replies));
    calls.onNext(CallBatchCodec.toMessage(numbered));
    try {
      return awaitAll(replies, deadline);
    } finally {
      end(calls);
    }
  }

  /** Waits for replies. One that fails or is late becomes {@link StorageReply.Unavailable}. */
  public static List<StorageReply> awaitAll(
      List<CompletableFuture<StorageReply>> replies, Duration timeout) throws InterruptedException {
    long deadlineNanos = System.nanoTime() + timeout.toNanos();
    var results = new ArrayList<StorageReply>(replies.size());
    // Replies mostly complete in order, so this order wakes the thread once.
    for (var reply : replies.reversed()) {
      try {
        results.add(reply.get(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS));
      } catch (ExecutionException | TimeoutException e) {
        results.add(new StorageReply.Unavailable(String.valueOf(e)));
      }
    }
    return results.reversed();
  }

  private static void end(StreamObserver<CallBatch> calls) {
    try {
      calls.onCompleted();
    } catch (IllegalStateException e) {
      // the stream has already failed, and the reply reports that
    }
  }

  /** Completes the replies of calls that are numbered from 1. */
  private record Replies(List<CompletableFuture<StorageReply>> replies)
      implements StreamObserver<ReplyBatch> {
    @Override
    public void onNext(ReplyBatch batch) {
      for (var each : ReplyBatchCodec.fromMessage(batch)) {
        replies.get((int) each.number() - 1).complete(each.reply());
      }
    }

    @Override
    public void onError(Throwable broken) {
      replies.forEach(reply -> reply.completeExceptionally(broken));
    }

    @Override
    public void onCompleted() {
      onError(new IOException("the node ended the stream"));
    }
  }
}
