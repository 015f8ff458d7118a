package dev.stator.storage.globaltable;

import dev.stator.proto.item.StorageCall;
import dev.stator.proto.item.StorageReply;
import dev.stator.rpc.node.CallContext;
import dev.stator.storage.serving.CallHandler;
import dev.stator.storage.serving.Partition;
import dev.stator.storage.serving.ReadPool;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/** Answers the scans of a global table's replica, on the leader's threads for long reads. */
public final class ReplicaCalls implements CallHandler {
  private final Partition partition;
  private final CallHandler next;

  public ReplicaCalls(Partition partition, CallHandler next) {
    this.partition = partition;
    this.next = next;
  }

  @Override
  public CompletableFuture<StorageReply> call(StorageCall call, CallContext context) {
    if (!(call instanceof StorageCall.ReplicaScan scan)) {
      return next.call(call, context);
    }
    var source = new ReadPool.Source(scan.tableId(), ReadPool.Kind.BACKGROUND, context);
    return partition.reads().continueAsScan(source, 0, true, () -> scan(scan));
  }

  private StorageReply scan(StorageCall.ReplicaScan scan) {
    return Objects.requireNonNullElseGet(
        ReplicaScanner.scan(partition.state().reader(), scan), partition.reads()::moved);
  }
}
