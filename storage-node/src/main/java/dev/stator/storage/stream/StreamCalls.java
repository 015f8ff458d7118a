package dev.stator.storage.stream;

import dev.stator.model.Bytes;
import dev.stator.model.stream.SequenceNumber;
import dev.stator.model.stream.Shard;
import dev.stator.model.stream.ShardId;
import dev.stator.proto.item.ChangePage;
import dev.stator.proto.item.StorageCall;
import dev.stator.proto.item.StorageReply;
import dev.stator.storage.partition.PartitionStateMachine;
import dev.stator.storage.read.PartitionReader;
import dev.stator.storage.serving.CallHandler;
import dev.stator.storage.serving.Partition;
import dev.stator.storage.serving.PartitionReads;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Answers the calls that list shards and read their records. All of them are strongly consistent.
 */
public final class StreamCalls implements CallHandler {
  private final PartitionReads reads;
  private final PartitionStateMachine state;
  private final CallHandler next;

  public StreamCalls(Partition partition, CallHandler next) {
    this.reads = partition.reads();
    this.state = partition.state();
    this.next = next;
  }

  @Override
  public CompletableFuture<StorageReply> call(StorageCall call) {
    return switch (call) {
      case StorageCall.Shards shards -> reads.consistentDiskRead(() -> localShards(shards));
      case StorageCall.Changes changes -> changes(changes);
      default -> next.call(call);
    };
  }

  private StorageReply localShards(StorageCall.Shards call) {
    var shards = shards(state, call.tableId(), call.label(), call.from());
    return shards == null ? reads.moved() : new StorageReply.Shards(shards.value(), shards.range());
  }

  /**
   * Returns the current and former shards of the partition's keys, or null if {@code from} is not
   * in its range.
   */
  public static PartitionReader.@Nullable InRange<List<Shard>> shards(
      PartitionStateMachine state, int tableId, String label, Bytes from) {
    var feature = state.features().get(StreamFeature.class);
    return state
        .reader()
        .readWithRange(
            from,
            store -> {
              var shards = new ArrayList<Shard>();
              for (var id : feature.shardIndex().of(tableId)) {
                try (var cursor = new ShardCursor(store, id)) {
                  var shard = cursor.shard();
                  if (shard != null && !shard.feedOnly() && shard.isOf(tableId, label)) {
                    shards.add(describe(shard, cursor));
                  }
                }
              }
              return List.copyOf(shards);
            });
  }

  /** A closed shard ends right after its last record, if its records are here. */
  private static Shard describe(StoredShard shard, ShardCursor cursor) {
    if (shard.open() || !shard.held()) {
      return shard.toShard();
    }
    var last = cursor.last();
    // Records before the trim position can still be stored for the change feed.
    var end = last == null || last.compareTo(shard.trimmed()) < 0 ? shard.trimmed() : last.next();
    return shard.closed(end, shard.closedAt()).toShard();
  }

  /** Reads the first records like a single row. A read that needs more continues as a scan. */
  private CompletableFuture<StorageReply> changes(StorageCall.Changes call) {
    int briefChanges = Math.min(call.changesMax(), ShardReader.BRIEF_CHANGES);
    long briefBytes = Math.min(call.bytesMax(), ShardReader.BRIEF_BYTES);
    var first =
        reads.consistentDiskRead(
            () -> localChanges(call.shard(), call.from(), briefChanges, briefBytes));
    return first.thenCompose(reply -> {
      if (reply instanceof StorageReply.Changes(var page) && page.more()) {
        int rest = call.changesMax() - page.changes().size();
        long restBytes = call.bytesMax() - page.sizes();
        if (rest > 0 && restBytes > 0) {
          return continueAfter(page, call.shard(), rest, restBytes);
        }
      }
      return first;
    });
  }

  private CompletableFuture<StorageReply> continueAfter(
      ChangePage first, ShardId shard, int changesMax, long bytesMax) {
    Supplier<StorageReply> rest =
        () -> reads.guarded(() -> localChanges(shard, first.next(), changesMax, bytesMax));
    return reads
        .continueAsScan(first.bytes(), () -> reads.consistentRead(rest))
        .thenApply(reply ->
            reply instanceof StorageReply.Changes(var more)
                    && more.follows(first)
                    && more.sizes() <= bytesMax
                ? new StorageReply.Changes(first.and(more))
                : new StorageReply.Changes(first));
  }

  private StorageReply localChanges(
      ShardId shard, SequenceNumber from, int changesMax, long bytesMax) {
    try (var cursor = state.reader().openUnlessFrozen(store -> new ShardCursor(store, shard))) {
      if (cursor == null) {
        return reads.moved();
      }
      reads.countServed();
      // An untrusted clock must not look like an older release, which sends 0.
      long deletionMillis = Math.max(1, state.deletionMillis());
      return new StorageReply.Changes(
          ShardReader.page(cursor, from, changesMax, bytesMax).withDeletionMillis(deletionMillis));
    }
  }
}
