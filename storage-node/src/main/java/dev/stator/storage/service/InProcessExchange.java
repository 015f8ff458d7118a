package dev.stator.storage.service;

import dev.stator.proto.item.ReplicaVersion;
import dev.stator.proto.item.StorageCall;
import dev.stator.proto.item.StorageReply;
import dev.stator.rpc.node.CallContext;
import dev.stator.rpc.node.ItemExchange;
import dev.stator.runtime.concurrent.FlushScope;
import dev.stator.runtime.health.UnexpectedExceptions;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The data path from a router to the node in its own process, when other nodes have replicas too.
 *
 * <p>The caller never waits for this node's log or disk, so that it can time out and ask another
 * replica. As in {@link ExchangeStream}, reads start on the caller's thread and other calls on
 * their own. Calls and replies count against the memory of the router's request.
 */
public final class InProcessExchange implements ItemExchange {
  private final ItemExchange node;

  public InProcessExchange(ItemExchange node) {
    this.node = node;
  }

  @Override
  public CompletableFuture<StorageReply> call(StorageCall call) {
    return call(call, CallContext.NONE);
  }

  @Override
  public CompletableFuture<StorageReply> call(StorageCall call, CallContext context) {
    var reply = new CompletableFuture<StorageReply>();
    Runnable start = () -> start(call, context, reply);
    if (call.readsItems()) {
      FlushScope.run(start, Thread::startVirtualThread); // A lease renewal appends to the log.
    } else {
      Thread.startVirtualThread(() -> FlushScope.run(start));
    }
    return reply;
  }

  @Override
  public long voterTerm(long partitionId, String leader) {
    return node.voterTerm(partitionId, leader);
  }

  @Override
  public @Nullable ReplicaVersion followerVersion(long partitionId) {
    return node.followerVersion(partitionId);
  }

  private void start(StorageCall call, CallContext context, CompletableFuture<StorageReply> reply) {
    try {
      node.call(call, context)
          .whenComplete(
              (answer, failure) -> reply.complete(failure == null ? answer : failed(failure)));
    } catch (RuntimeException | Error e) {
      reply.complete(failed(e));
    }
  }

  private static StorageReply failed(Throwable failure) {
    UnexpectedExceptions.check("partition-call", failure);
    return new StorageReply.Unknown(null);
  }
}
