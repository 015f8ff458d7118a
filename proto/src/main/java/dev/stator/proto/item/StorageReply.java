package dev.stator.proto.item;

import dev.stator.model.Bytes;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.error.OverloadCause;
import dev.stator.model.key.KeyRange;
import dev.stator.model.stream.Shard;
import dev.stator.model.table.IndexCount;
import dev.stator.model.transaction.Observation;
import dev.stator.model.write.Outcome;
import dev.stator.proto.log.ReplicaCommand.StampedRow;
import dev.stator.proto.vector.VectorIndexStatus;
import dev.stator.proto.vector.VectorMatches;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What a replica answers. */
public sealed interface StorageReply {
  /** The command was applied, with this outcome. */
  record Written(Outcome outcome) implements StorageReply {}

  /**
   * @param item the encoded item, or null when there is none
   * @param size DynamoDB's size of the item, 0 when there is none
   */
  record Found(@Nullable Bytes item, int size, long version) implements StorageReply {}

  /** The answer to {@link StorageCall.GetMany}, with a result for each key that was read. */
  record FoundMany(List<Result> results) implements StorageReply {
    /** Makes the caller read each key separately. */
    public static final FoundMany NONE = new FoundMany(List.of());

    /** The result for the call's key at a position. */
    public record Result(int position, Found found) {}

    public FoundMany {
      results = List.copyOf(results);
    }
  }

  /** The items of a range. */
  record Ranged(RangePage page) implements StorageReply {}

  /** The leader has the version of a {@link StorageCall.VersionCheck}, and serves the range. */
  record Unchanged() implements StorageReply {}

  /**
   * The counts of a table in one partition.
   *
   * @param bytes the total DynamoDB size of the items
   * @param indexes the counts of its local indexes, in the order of their definition
   * @param range the partition's range when it counted. A count of the whole table continues after
   *     it
   */
  record Counted(long items, long bytes, List<IndexCount> indexes, KeyRange range)
      implements StorageReply {
    public Counted {
      indexes = List.copyOf(indexes);
    }

    /** The counts of a table without local indexes. */
    public Counted(long items, long bytes, KeyRange range) {
      this(items, bytes, List.of(), range);
    }
  }

  /** The awaited changes have reached the global indexes. */
  record Shipped() implements StorageReply {}

  /**
   * Shards of a table's stream.
   *
   * @param range the partition's range when it answered. A listing of the whole table continues
   *     after it
   * @param floor all future descendants of these shards have higher numbers; 0 if the partition's
   *     version cannot guarantee that
   */
  record Shards(List<Shard> shards, KeyRange range, long floor) implements StorageReply {
    public Shards {
      shards = List.copyOf(shards);
    }

    public Shards(List<Shard> shards, KeyRange range) {
      this(shards, range, 0);
    }

    /** Whether the partition has a floor that is lower than a shard number. */
    public boolean hasFloorBelow(long number) {
      return floor != 0 && floor < number;
    }
  }

  /**
   * The answer to {@link StorageCall.ReplicaScan}.
   *
   * @param rows in key order
   * @param scannedRows the number of rows that were read, including those that were left out
   * @param resume the row key at which the rest of the range starts, or null at its end
   */
  record ReplicaRows(
      List<StampedRow> rows, int scannedRows, long scannedBytes, @Nullable Bytes resume)
      implements StorageReply {
    public ReplicaRows {
      rows = List.copyOf(rows);
    }
  }

  /** The answer to {@link StorageCall.SearchVectors}. */
  record Matched(VectorMatches found) implements StorageReply {}

  /** The answer to {@link StorageCall.VectorStatus}. */
  record VectorStatus(VectorIndexStatus status) implements StorageReply {}

  /** This replica is still building the vector index, or does not know it. Another may answer. */
  record IndexIncomplete() implements StorageReply {}

  /** Changes of a shard. */
  record Changes(ChangePage page) implements StorageReply {}

  /**
   * The call had no effect: the key is not, or no longer, in the partition's range.
   *
   * @param known where this replica knows parts of its former range to be; they have a higher
   *     rangeEpoch than the partition had when it held them
   */
  record Moved(List<PartitionRecord> known) implements StorageReply {
    public Moved {
      known = List.copyOf(known);
    }
  }

  /** The call had no effect: ask the leader, whose node id is given when known. */
  record NotLeader(@Nullable String leader) implements StorageReply {}

  /**
   * Nothing happened, because the node has no room for the call.
   *
   * @param reason a message for the client if waiting will not help; empty for a full queue
   */
  record Overloaded(String reason, OverloadCause cause) implements StorageReply {
    public Overloaded(String reason) {
      this(reason, OverloadCause.NODE_BUSY);
    }

    public Overloaded() {
      this("");
    }
  }

  /** The command may or may not be applied; retry it only with the same request ID. */
  record Unknown(@Nullable String leader) implements StorageReply {}

  /** The call had no effect: this node has no such partition. */
  record NoPartition() implements StorageReply {}

  /** A read cannot be served by this replica now. */
  record Unavailable(String why) implements StorageReply {}

  /**
   * The answer to {@link StorageCall.Observe}. If the table is gone, the answer is Written with a
   * rejection.
   */
  record Observed(Observation observation) implements StorageReply {}

  /**
   * This attempt of a {@link StorageCall.Limited} call had no effect, because a partition is over
   * its capacity limit.
   *
   * @param indexId the global index whose partition is over the limit, or 0 for the table's
   */
  record Throttled(boolean write, int tableId, int indexId) implements StorageReply {}
}
