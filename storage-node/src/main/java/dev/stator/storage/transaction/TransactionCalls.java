package dev.stator.storage.transaction;

import dev.stator.model.Bytes;
import dev.stator.model.transaction.Observation;
import dev.stator.proto.item.StorageCall;
import dev.stator.proto.item.StorageReply;
import dev.stator.rpc.node.CallContext;
import dev.stator.storage.partition.PartitionStateMachine;
import dev.stator.storage.partition.Refusals;
import dev.stator.storage.read.RowResult;
import dev.stator.storage.serving.CallHandler;
import dev.stator.storage.serving.Partition;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Answers the reads of read transactions. They never wait for a lock. */
public final class TransactionCalls implements CallHandler {
  private final Partition partition;
  private final CallHandler next;

  public TransactionCalls(Partition partition, CallHandler next) {
    this.partition = partition;
    this.next = next;
  }

  @Override
  public CompletableFuture<StorageReply> call(StorageCall call, CallContext context) {
    return call instanceof StorageCall.Observe observe
        ? partition
            .reads()
            .consistentDiskRead(
                partition.reads().sourceOf(observe.rowKey(), context), () -> observe(observe))
        : next.call(call, context);
  }

  private StorageReply observe(StorageCall.Observe call) {
    var seen = observe(partition.state(), call.rowKey(), call.withItem());
    if (seen == null) {
      return partition.reads().moved();
    }
    // Partitions drop a table at different times, so its missing items are not part of any
    // snapshot.
    if (seen.size() == 0 && !partition.state().reader().hasTableOf(call.rowKey())) {
      return new StorageReply.Written(Refusals.NO_SUCH_TABLE);
    }
    partition.reads().countServed();
    return new StorageReply.Observed(seen);
  }

  /**
   * Returns null if the key is not in the range. The order of the reads matters: the clock, then
   * the lock, the item and its deletion time. So the item is at least as new as the clock, and a
   * lock that is gone has left its write.
   */
  public static @Nullable Observation observe(
      PartitionStateMachine state, Bytes key, boolean withItem) {
    long asOf = state.applied().clock();
    var range = state.range();
    var lock = state.store().get(TransactionRows.LOCK.key(key), StoredLock::decode);
    // A merge that ends between the two reads would let the lock come from an unfinished copy.
    if (range == null
        || !range.contains(key)
        || !(state.reader().read(key, true) instanceof RowResult.Found(var row))
        || !range.equals(state.range())) {
      return null;
    }
    boolean locked =
        lock != null
            && lock.effect() != StoredLock.Effect.NONE
            && lock.effect() != StoredLock.Effect.RESTAMP;
    return row == null
        ? new Observation(
            null, 0, TransactionFeature.of(state).deletions().lastDeletion(key), asOf, locked)
        : new Observation(withItem ? row.item() : null, row.size(), row.version(), asOf, locked);
  }
}
