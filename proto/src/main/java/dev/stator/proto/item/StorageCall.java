package dev.stator.proto.item;

import dev.stator.model.Bytes;
import dev.stator.model.key.KeyRange;
import dev.stator.model.stream.SequenceNumber;
import dev.stator.model.stream.ShardId;
import dev.stator.proto.vector.VectorSearch;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What a router asks of a replica. */
public sealed interface StorageCall {
  long partitionId();

  /** Whether the call reads items for a client. */
  default boolean readsItems() {
    return this instanceof Get
        || this instanceof GetMany
        || this instanceof Range
        || this instanceof Observe
        || this instanceof SearchVectors
        || (this instanceof Limited(var call) && call.readsItems());
  }

  /**
   * Returns what shares a stream fairly with others: the table, or the partition if the call would
   * have to be decoded to find its table.
   */
  default long tenant() {
    return switch (this) {
      case Get get -> get.tableId;
      case GetMany get -> get.tableId;
      case Range range -> range.read.tableId();
      case SearchVectors call -> call.search.tableId();
      case Limited limited -> limited.call.tenant();
      default -> partitionId();
    };
  }

  /** Proposes a command, encoded as the log will store it. */
  record Write(long partitionId, Bytes command) implements StorageCall {}

  /** Reads one item by its row key. */
  record Get(long partitionId, int tableId, Bytes rowKey, boolean consistent)
      implements StorageCall {}

  /**
   * Reads items of one table that the replica has in memory. The reply may omit any key, which the
   * caller then reads with {@link Get}. Capacity limits do not apply.
   *
   * @param rowKeys at least one; the reply is Moved if the partition does not hold the first
   */
  record GetMany(long partitionId, int tableId, List<Bytes> rowKeys, boolean consistent)
      implements StorageCall {
    public static final int CLUSTER_VERSION_MIN = 4;

    public GetMany {
      rowKeys = List.copyOf(rowKeys);
    }

    /** Returns the call that reads only the key at a position. */
    public Get get(int position) {
      return new Get(partitionId, tableId, rowKeys.get(position), consistent);
    }
  }

  /**
   * Reads items in the order of their keys, as far as this partition holds the range.
   *
   * @param check only for a consistent read without capacity limits
   */
  record Range(long partitionId, RangeRead read, @Nullable VersionCheck check)
      implements StorageCall {
    public Range(long partitionId, RangeRead read) {
      this(partitionId, read, null);
    }
  }

  /**
   * The version of the follower in the caller's process.
   *
   * @param confirmed if false, a leader with this version answers {@link StorageReply.Unchanged}
   *     instead of a page. If true, it has done so, and the follower returns the page if it still
   *     has this version
   */
  record VersionCheck(ReplicaVersion version, boolean confirmed) {}

  /**
   * Asks how many items of a table the partition holds, and how large they are.
   *
   * @param from a row key that the partition is expected to hold
   */
  record Count(long partitionId, int tableId, Bytes from) implements StorageCall {}

  /**
   * Waits until every item change up to a version has reached the partitions that hold its global
   * index rows.
   *
   * @param range the items' range, all of which the partition is expected to hold
   * @param version from {@link dev.stator.model.write.Outcome.Applied#version}
   */
  record AwaitShipped(long partitionId, KeyRange range, long version) implements StorageCall {}

  /**
   * Asks for the shards of a table's stream that cover, or covered, keys of this partition.
   *
   * @param label of the stream
   * @param from a row key that the partition is expected to hold
   * @param floorMin the partition first raises its {@link StorageReply.Shards#floor} to this
   */
  record Shards(long partitionId, int tableId, String label, Bytes from, long floorMin)
      implements StorageCall {
    public Shards(long partitionId, int tableId, String label, Bytes from) {
      this(partitionId, tableId, label, from, 0);
    }
  }

  /** Reads a shard's changes from a position on. The partition is expected to hold the shard. */
  record Changes(
      long partitionId, ShardId shard, SequenceNumber from, int changesMax, long bytesMax)
      implements StorageCall {}

  /** Reads an item with strong consistency, for a read transaction. */
  record Observe(long partitionId, Bytes rowKey, boolean withItem) implements StorageCall {}

  /**
   * Reads one page of a global table's items and tombstones with strong consistency. If the table
   * has another incarnation, the reply is Written with a rejection.
   *
   * @param range row keys within one slice; the partition is taken to hold its start
   * @param tombstonesOnly scans only the tombstones, and returns those that the floor has passed
   * @param above otherwise, returns only what a region with this floor may lack
   * @param bytesMax and ends the page with the row that reaches this size
   */
  record ReplicaScan(
      long partitionId,
      int tableId,
      long incarnation,
      KeyRange range,
      boolean tombstonesOnly,
      long above,
      int bytesMax)
      implements StorageCall {}

  /**
   * Searches a vector index, as far as this partition holds the ranges. A replica that is too stale
   * for an eventually consistent read answers Unavailable.
   */
  record SearchVectors(long partitionId, VectorSearch search) implements StorageCall {}

  /**
   * Asks a replica for the state of its own copy of a vector index.
   *
   * @param from a row key that the partition is expected to hold
   */
  record VectorStatus(long partitionId, int tableId, long indexId, Bytes from)
      implements StorageCall {}

  /**
   * A call to which the replica applies the partition's capacity limits, so that the reply can be
   * {@link StorageReply.Throttled}. Only item reads, item writes and prepares are ever throttled.
   */
  record Limited(StorageCall call) implements StorageCall {
    public Limited {
      if (call instanceof Limited) {
        throw new IllegalArgumentException("The call is already limited");
      }
    }

    @Override
    public long partitionId() {
      return call.partitionId();
    }
  }
}
