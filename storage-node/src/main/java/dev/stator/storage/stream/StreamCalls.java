package dev.stator.storage.stream;

import static dev.stator.replication.ReplicatedLog.ANY_TERM;

import dev.stator.model.Bytes;
import dev.stator.model.settings.StreamShardSettings;
import dev.stator.model.stream.SequenceNumber;
import dev.stator.model.stream.Shard;
import dev.stator.model.stream.ShardId;
import dev.stator.proto.item.ChangePage;
import dev.stator.proto.item.StorageCall;
import dev.stator.proto.item.StorageReply;
import dev.stator.proto.log.CommandCodec;
import dev.stator.proto.log.LogCommand;
import dev.stator.rpc.node.CallContext;
import dev.stator.storage.partition.PartitionStateMachine;
import dev.stator.storage.serving.CallHandler;
import dev.stator.storage.serving.Partition;
import dev.stator.storage.serving.PartitionReads;
import dev.stator.storage.serving.ReadPool;
import dev.stator.storage.store.PartitionStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Answers the calls that list shards and read their records. All of them are strongly consistent.
 */
public final class StreamCalls implements CallHandler {
  private final Partition partition;
  private final PartitionReads reads;
  private final PartitionStateMachine state;
  private final CallHandler next;

  public StreamCalls(Partition partition, CallHandler next) {
    this.partition = partition;
    this.reads = partition.reads();
    this.state = partition.state();
    this.next = next;
  }

  @Override
  public CompletableFuture<StorageReply> call(StorageCall call, CallContext context) {
    return switch (call) {
      case StorageCall.Shards shards -> shards(shards, context);
      case StorageCall.Changes changes -> changes(changes, context);
      default -> next.call(call, context);
    };
  }

  /** Lists the shards. If the floor is too low, it is raised and they are listed again. */
  private CompletableFuture<StorageReply> shards(StorageCall.Shards call, CallContext context) {
    var first = readShards(call, context);
    return first.thenCompose(
        reply -> isFloorTooLow(reply, call) ? raiseFloorAndRead(call, context) : first);
  }

  /** The second read shows whether the command took effect. If not, the router repeats the call. */
  private CompletableFuture<StorageReply> raiseFloorAndRead(
      StorageCall.Shards call, CallContext context) {
    var raise = new LogCommand.RaiseShardFloor(call.tableId(), call.label(), call.floorMin());
    return partition
        .log()
        .propose(ANY_TERM, CommandCodec.encode(LogCommand.of(raise)).toArray())
        .thenCompose(_ -> readShards(call, context))
        .thenApply(reply ->
            isFloorTooLow(reply, call)
                ? new StorageReply.Unavailable(
                    "the floor of the stream's shard numbers could not be raised")
                : reply);
  }

  private static boolean isFloorTooLow(StorageReply reply, StorageCall.Shards call) {
    return reply instanceof StorageReply.Shards shards && shards.hasFloorBelow(call.floorMin());
  }

  private CompletableFuture<StorageReply> readShards(StorageCall.Shards call, CallContext context) {
    return reads.consistentDiskRead(
        new ReadPool.Source(call.tableId(), ReadPool.Kind.QUERY, context),
        () -> {
          var shards = shards(state, call.tableId(), call.label(), call.from());
          return shards == null ? reads.moved() : shards;
        });
  }

  /**
   * Returns the current and former shards of the partition's keys, or null if {@code from} is not
   * in its range.
   */
  public static StorageReply.@Nullable Shards shards(
      PartitionStateMachine state, int tableId, String label, Bytes from) {
    var index = state.features().get(StreamFeature.class).shardIndex();
    var read = state.reader().readWithRange(from, store -> list(store, index, tableId, label));
    if (read == null) {
      return null;
    }
    boolean hasFloor = state.semanticsVersion() >= StreamShardSettings.SINCE_VERSION;
    return new StorageReply.Shards(
        read.value().shards(), read.range(), hasFloor ? read.value().floor() : 0);
  }

  private record Listing(List<Shard> shards, long floor) {}

  /** Reads from one snapshot, so that a closed shard never appears without its child. */
  private static Listing list(PartitionStore store, ShardIndex index, int tableId, String label) {
    var shards = new ArrayList<Shard>();
    long floor = Long.MAX_VALUE;
    try (var rows =
        store.cursor(StreamRows.SHARD, StreamRows.SHARD.key(), StreamRows.SHARD.end())) {
      for (var id : index.of(tableId)) {
        byte[] value = rows.get(StreamRows.shardKey(id));
        var shard = value == null ? null : StoredShard.decode(value);
        if (shard == null || shard.feedOnly() || !shard.isOf(tableId, label)) {
          continue;
        }
        if (shard.open()) {
          floor = Math.min(floor, shard.childFloor());
        }
        shards.add(describe(store, shard));
      }
    }
    return new Listing(List.copyOf(shards), floor);
  }

  /** A closed shard ends right after its last record, if its records are here. */
  private static Shard describe(PartitionStore store, StoredShard listed) {
    if (listed.open() || !listed.held()) {
      return listed.toShard();
    }
    try (var cursor = new ShardCursor(store, listed.id())) {
      var shard = Objects.requireNonNullElse(cursor.shard(), listed);
      var last = cursor.last();
      // Records before the trim position can still be stored for the change feed.
      var end = last == null || last.compareTo(shard.trimmed()) < 0 ? shard.trimmed() : last.next();
      return shard.closed(end, shard.closedAt()).toShard();
    }
  }

  /** Reads the first records like a single row. A read that needs more continues as a scan. */
  private CompletableFuture<StorageReply> changes(StorageCall.Changes call, CallContext context) {
    var source = new ReadPool.Source(call.shard(), ReadPool.Kind.SCAN, context);
    int briefChanges = Math.min(call.changesMax(), ShardReader.BRIEF_CHANGES);
    long briefBytes = Math.min(call.bytesMax(), ShardReader.BRIEF_BYTES);
    var first =
        reads.consistentDiskRead(
            source, () -> localChanges(call.shard(), call.from(), briefChanges, briefBytes));
    return first.thenCompose(reply -> {
      if (reply instanceof StorageReply.Changes(var page) && page.more()) {
        int rest = call.changesMax() - page.changes().size();
        long restBytes = call.bytesMax() - page.sizes();
        if (rest > 0 && restBytes > 0) {
          return continueAfter(source, page, call.shard(), rest, restBytes);
        }
      }
      return first;
    });
  }

  private CompletableFuture<StorageReply> continueAfter(
      ReadPool.Source source, ChangePage first, ShardId shard, int changesMax, long bytesMax) {
    Supplier<StorageReply> rest = () -> localChanges(shard, first.next(), changesMax, bytesMax);
    return reads
        .continueAsScan(source, first.bytes(), true, rest)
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
