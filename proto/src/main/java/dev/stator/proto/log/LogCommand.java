package dev.stator.proto.log;

import dev.stator.model.Bytes;
import dev.stator.model.bulkput.RecordIds;
import dev.stator.model.bulkput.SettledRecords;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.key.KeyRange;
import dev.stator.model.settings.ScrubSettings;
import dev.stator.model.settings.StreamShardSettings;
import dev.stator.model.stream.SequenceNumber;
import dev.stator.model.stream.ShardId;
import dev.stator.model.table.IndexCount;
import dev.stator.model.table.TableSchema;
import dev.stator.model.table.VectorIndex;
import dev.stator.model.write.ItemWrite;
import dev.stator.model.write.SdkAttempt;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * One command of a partition's log.
 *
 * @param requestId 16 bytes that identify the write for deduplication, or empty for none
 * @param notAfterMillis the command is rejected once the partition's clock passes this time; 0 for
 *     no deadline
 * @param rangeEpoch the epoch that a range command expects; item commands are checked by key
 *     instead
 * @param attempt which attempt of an SDK call an item write belongs to
 * @param entryItemBytesMax an item write is skipped if the earlier writes of its entry have read
 *     and written this many bytes of items; 0 for no limit
 * @param recordIds null unless the command is a write of a bulk put that uses receipts
 */
public record LogCommand(
    Bytes requestId,
    long notAfterMillis,
    long rangeEpoch,
    SdkAttempt attempt,
    int entryItemBytesMax,
    Body body,
    @Nullable RecordIds recordIds) {
  /** The size of the largest command that the log accepts. */
  public static final int BYTES_MAX = 1 << 20;

  /** The {@link #entryItemBytesMax} that routers set. It bounds the memory and time of apply. */
  public static final int ENTRY_ITEM_BYTES_MAX = 4 << 20;

  /** A command without record IDs. */
  public LogCommand(
      Bytes requestId,
      long notAfterMillis,
      long rangeEpoch,
      SdkAttempt attempt,
      int entryItemBytesMax,
      Body body) {
    this(requestId, notAfterMillis, rangeEpoch, attempt, entryItemBytesMax, body, null);
  }

  /** A command with an unknown attempt and no entry limit. */
  public LogCommand(Bytes requestId, long notAfterMillis, long rangeEpoch, Body body) {
    this(requestId, notAfterMillis, rangeEpoch, SdkAttempt.UNKNOWN, 0, body);
  }

  /** Like {@link Body#minSemanticsVersion}, for the whole command. */
  public int minSemanticsVersion() {
    return Math.max(
        body.minSemanticsVersion(), recordIds == null ? 1 : SettledRecords.SINCE_VERSION);
  }

  /** What a command does. */
  public sealed interface Body
      permits RaiseSemanticsVersion,
          WriteItem,
          PutItems,
          TrimReceipts,
          SetTable,
          DropTable,
          SetTableAccess,
          Verify,
          StopOutvoted,
          PrepareSplit,
          Split,
          SplitDone,
          CancelSplit,
          MergeBegin,
          MergeRows,
          MergeOutcomes,
          MergeCommit,
          MergeCancel,
          MergeSettled,
          Freeze,
          Unfreeze,
          Retire,
          Expire,
          TrimStreams,
          RollShards,
          RaiseShardFloor,
          FeedCommand,
          SkipSequenceNumbers,
          ListExpiries,
          IndexRows,
          IndexesShipped,
          Reindex,
          RepairIndex,
          LoadRows,
          ReplicaCommand,
          TransactionCommand {
    /** Whether no client waits for the command, so that it can wait for an entry to share. */
    default boolean background() {
      return false;
    }

    /** Whether the command frees a transaction's locks or token. Load never causes its refusal. */
    default boolean completesTransaction() {
      return false;
    }

    /** Whether a node with a nearly full disk refuses the command when a router sends it. */
    default boolean addsData() {
      return true;
    }

    /** Returns the item writes that the command evaluates, for admission and backpressure. */
    default List<ItemWrite> writes() {
      return List.of();
    }

    /** Returns the IDs of the tables whose items the command writes. */
    default IntStream writtenTables() {
      return writes().stream().mapToInt(ItemWrite::tableId);
    }

    /**
     * The lowest semantics version of a partition that applies this command. A new command
     * overrides this, so that it has no effect until all replicas can apply it.
     */
    default int minSemanticsVersion() {
      return 1;
    }
  }

  /** Raises the partition's semantics version. A version that is not higher has no effect. */
  public record RaiseSemanticsVersion(int version) implements Body {}

  /**
   * The barrier of a key revocation. While a table is inaccessible, apply never needs its data key.
   *
   * @param mapVersion of the cluster map that asked for the change; the highest wins
   */
  public record SetTableAccess(int tableId, boolean accessible, long mapVersion) implements Body {
    @Override
    public int minSemanticsVersion() {
      return 2;
    }
  }

  /**
   * Skips the stream sequence numbers of this many entries. A recovery logs it, because consumers
   * may have seen the numbers of lost entries.
   */
  public record SkipSequenceNumbers(long entries) implements Body {
    @Override
    public int minSemanticsVersion() {
      return 2;
    }
  }

  /** Deletes the receipts of bulk put records, and rejects these records from now on. */
  public record TrimReceipts(int tableId, SettledRecords settled) implements Body {
    @Override
    public int minSemanticsVersion() {
      return SettledRecords.SINCE_VERSION;
    }
  }

  public record WriteItem(ItemWrite write) implements Body {
    @Override
    public List<ItemWrite> writes() {
      return List.of(write);
    }
  }

  /**
   * Stores a table's schema, replacing an older version.
   *
   * @param mapVersion the version of the cluster map that the schema comes from; 0 in logs of
   *     earlier releases
   * @param timedShardIds switches the partition to time-based shard IDs. The semantics version
   *     cannot do that, because logs of version 3 exist whose shards have index-based IDs
   */
  public record SetTable(TableSchema schema, long mapVersion, boolean timedShardIds)
      implements Body {
    public SetTable(TableSchema schema, long mapVersion) {
      this(schema, mapVersion, false);
    }

    public SetTable(TableSchema schema) {
      this(schema, 0);
    }

    /** Returns the command for a schema of the given cluster map. */
    public static SetTable of(TableSchema schema, ClusterImage image) {
      boolean timed =
          schema.stream() != null && image.clusterVersion() >= StreamShardSettings.SINCE_VERSION;
      var derived = schema.derived().mapVectorIndexes(index -> index.withBackfilling(false));
      return new SetTable(schema.with(derived), image.version(), timed);
    }

    @Override
    public int minSemanticsVersion() {
      if (!schema.vectorIndexes().isEmpty()) {
        return VectorIndex.SINCE_VERSION;
      }
      if (timedShardIds) {
        return StreamShardSettings.SINCE_VERSION;
      }
      return schema.replica() == null ? 1 : 2;
    }
  }

  /**
   * Deletes a table's rows and rejects later writes to it.
   *
   * @param mapVersion the version of the cluster map that requested the drop; 0 in logs of earlier
   *     releases
   */
  public record DropTable(int tableId, long mapVersion) implements Body {
    public DropTable(int tableId) {
      this(tableId, 0);
    }
  }

  /**
   * Makes every replica compute a digest of its rows at this entry.
   *
   * @param verifyId negative for a scrub, which reads at a limited rate
   */
  public record Verify(long verifyId) implements Body {}

  /**
   * Stops the replica on a node when it reaches this entry, and changes no state. The node proposes
   * it if it cannot record on its own disk that the replica was outvoted.
   */
  public record StopOutvoted(String nodeId) implements Body {
    @Override
    public int minSemanticsVersion() {
      return ScrubSettings.COPIES_SINCE_VERSION;
    }
  }

  /**
   * Starts tracking count changes at and after a key, so that a split there need not count rows
   * during apply.
   */
  public record PrepareSplit(long jobId, Bytes at) implements Body {}

  /**
   * Gives the keys from {@code at} on to a new partition. Must be alone in its entry.
   *
   * @param at the child's first row key
   * @param voters node IDs; must equal the partition's voters
   * @param fencedTerm the term in which the proposer fenced reads of the child's range; the command
   *     has no effect in another term
   * @param tallyIndex the index of the PrepareSplit entry whose delta is added to the counts
   * @param counts the child's counts by table as of that entry
   */
  public record Split(
      long jobId,
      Bytes at,
      long childId,
      List<String> voters,
      long fencedTerm,
      long tallyIndex,
      List<TableCount> counts)
      implements Body {
    public Split {
      voters = List.copyOf(voters);
      counts = List.copyOf(counts);
    }
  }

  /** Records that a majority of the child's voters holds its base. */
  public record SplitDone(long childId) implements Body {}

  /**
   * Keeps the splits with child IDs up to this one from taking effect. The outcome is Stale if this
   * child has already been split off.
   */
  public record CancelSplit(long childId) implements Body {
    public static final int SINCE_VERSION = 3;

    @Override
    public int minSemanticsVersion() {
      return SINCE_VERSION;
    }
  }

  /**
   * Starts a merge with the right neighbour, whose rows later commands copy.
   *
   * @param openers the partitions that opened the shards whose records the neighbour holds
   */
  public record MergeBegin(long jobId, PartitionRecord neighbour, List<Long> openers)
      implements Body {
    public MergeBegin {
      openers = List.copyOf(openers);
    }
  }

  /**
   * Copies one part of the neighbour's range.
   *
   * @param n the number of copy commands applied for the job so far; with any other value the
   *     command has no effect
   */
  public record MergeRows(long jobId, long n, CopiedPart part) implements Body {}

  /**
   * Copies deduplication records of the frozen neighbour.
   *
   * @param outcomes encoded like a row of outcomes
   */
  public record MergeOutcomes(long jobId, long n, Bytes outcomes) implements Body {
    /** The first byte of a page of bulk put receipts. Other pages hold deduplication records. */
    public static final byte RECEIPTS_FORMAT = 0x40;

    public static boolean holdsReceipts(Bytes page) {
      return !page.isEmpty() && page.get(0) == RECEIPTS_FORMAT;
    }

    @Override
    public int minSemanticsVersion() {
      return holdsReceipts(outcomes) ? SettledRecords.SINCE_VERSION : 1;
    }
  }

  /**
   * Extends the partition's range by that of its frozen neighbour. Must be alone in its entry.
   *
   * @param digest the digest over all parts of the neighbour; the command has no effect unless the
   *     copy matches it
   * @param obsoleteTables tables whose definitions a split left in this partition, although their
   *     keys are the neighbour's, and which the neighbour no longer has
   */
  public record MergeCommit(
      long jobId, long n, Bytes digest, CopiedFacts facts, List<Integer> obsoleteTables)
      implements Body {
    public MergeCommit {
      obsoleteTables = List.copyOf(obsoleteTables);
    }

    public MergeCommit(long jobId, long n, Bytes digest, CopiedFacts facts) {
      this(jobId, n, digest, facts, List.of());
    }
  }

  /**
   * Cancels a merge that is not committed.
   *
   * @param neighbour if present, a merge that has not begun is recorded as cancelled too, so that
   *     it cannot begin later
   */
  public record MergeCancel(long jobId, String why, @Nullable PartitionRecord neighbour)
      implements Body {
    public static final int NEIGHBOUR_SINCE_VERSION = 3;

    public MergeCancel(long jobId, String why) {
      this(jobId, why, null);
    }

    @Override
    public int minSemanticsVersion() {
      return neighbour == null ? 1 : NEIGHBOUR_SINCE_VERSION;
    }
  }

  /** Records that the neighbour has been notified of the merge's result. */
  public record MergeSettled(long jobId) implements Body {}

  /**
   * Makes the partition reject commands, because it is about to be merged into its left neighbour.
   * Must be alone in its entry.
   *
   * @param fencedTerm the term in which the proposer fenced its reads; the command has no effect in
   *     another term
   */
  public record Freeze(long jobId, long survivorId, long fencedTerm) implements Body {}

  /** Ends a freeze, because the survivor's log has cancelled the merge. */
  public record Unfreeze(long jobId) implements Body {}

  /** Records that the survivor now holds the partition's range. */
  public record Retire(long jobId, PartitionRecord survivor) implements Body {}

  /**
   * Deletes items on behalf of TTL. Each is deleted only if it is still expired when the command is
   * applied.
   */
  public record Expire(List<Expiring> items) implements Body {
    public Expire {
      items = List.copyOf(items);
    }
  }

  /**
   * Deletes stream records that are older than the retention period. The proposer reads the clock.
   *
   * @param closedBeforeMillis shards that were closed before this time are deleted whole
   * @param shards the trim positions of other shards
   */
  public record TrimStreams(long closedBeforeMillis, List<ShardTrim> shards) implements Body {
    public TrimStreams {
      shards = List.copyOf(shards);
    }
  }

  /**
   * Closes those of the shards that are open, and opens one child for each. It also switches the
   * partition to time-based shard IDs, even if the list is empty.
   */
  public record RollShards(List<ShardId> shards) implements Body {
    public RollShards {
      shards = List.copyOf(shards);
    }

    @Override
    public int minSemanticsVersion() {
      return StreamShardSettings.SINCE_VERSION;
    }
  }

  /** Makes all future descendants of a stream's open shards get numbers above {@code floor}. */
  public record RaiseShardFloor(int tableId, String label, long floor) implements Body {
    @Override
    public int minSemanticsVersion() {
      return StreamShardSettings.SINCE_VERSION;
    }
  }

  /**
   * An item that the proposer found to be expired.
   *
   * @param seconds the expiry time that the item must still have, since 1970
   */
  public record Expiring(Bytes rowKey, long seconds) {}

  /**
   * Adds a table's next existing items to the expiry index. Must be alone in its entry.
   *
   * @param rows the most rows to scan
   * @param bytes the most bytes to scan
   */
  public record ListExpiries(int tableId, int rows, int bytes) implements Body {}

  /**
   * @param before the sequence number of the first record to keep
   * @param intactFrom the position after the last stream record that is deleted, or {@link
   *     SequenceNumber#FIRST} if only feed records are. It does not affect shards of format 2
   */
  public record ShardTrim(ShardId shard, SequenceNumber before, SequenceNumber intactFrom) {
    public ShardTrim(ShardId shard, SequenceNumber before) {
      this(shard, before, before);
    }
  }

  /**
   * Applies a source partition's changes to the global index rows in this partition.
   *
   * @param rows in the order of the source's changes
   */
  public record IndexRows(IndexSource source, List<IndexRowChange> rows) implements Body {
    public IndexRows {
      rows = List.copyOf(rows);
    }
  }

  /**
   * The sender of index rows. The rows have no effect unless it is later than every earlier sender
   * for any part of its range.
   *
   * @param range the source partition's range
   * @param term the term in which the sender leads the source
   * @param sequence increases with every command from the sender
   * @param through the stamp up to which all changes of the source have been sent here, including
   *     this command
   */
  public record IndexSource(
      KeyRange range, long rangeEpoch, long term, long sequence, long through) {}

  /**
   * A put or delete of one global index row.
   *
   * @param stamp the source's clock at the change
   * @param version the item's version
   * @param item the projected item, or null to delete the row
   * @param size DynamoDB's size of the projected item
   */
  public record IndexRowChange(
      Bytes key, long stamp, long version, @Nullable Bytes item, int size) {}

  /**
   * Records that the index changes up to this log index and ordinal have been propagated.
   *
   * @param deferred the exceptions. The later changes of each slice move to a queue of its own
   * @param fencedTerm the only term in which the command has an effect, or 0 for any. Only the logs
   *     of earlier releases have a term here
   */
  public record IndexesShipped(long index, int ordinal, List<SliceCursor> deferred, long fencedTerm)
      implements Body {
    public static final int DEFERRAL_SINCE_VERSION = 3;
    private static final int FENCE_SINCE_VERSION = 3;

    public IndexesShipped {
      deferred = List.copyOf(deferred);
    }

    public IndexesShipped(long index, int ordinal) {
      this(index, ordinal, List.of());
    }

    public IndexesShipped(long index, int ordinal, List<SliceCursor> deferred) {
      this(index, ordinal, deferred, 0);
    }

    @Override
    public int minSemanticsVersion() {
      return Math.max(
          deferred.isEmpty() ? 1 : DEFERRAL_SINCE_VERSION,
          fencedTerm == 0 ? 1 : FENCE_SINCE_VERSION);
    }
  }

  /** The position up to which the index changes of one slice of a table have been propagated. */
  public record SliceCursor(int sliceId, long index, int ordinal) {}

  /** Backfills a global index with the next items. Must be alone in its entry. */
  public record Reindex(int indexId, int itemsMax) implements Body {}

  /** A row as it is stored. */
  public record CopiedRow(Bytes key, Bytes value) {}

  /**
   * A partition's rows in one part of its range.
   *
   * @param end the first key after the part, or null for the end of the keyspace
   * @param digest the SHA-256 of the rows
   */
  public record CopiedPart(Bytes start, @Nullable Bytes end, Bytes digest, List<CopiedRow> rows) {
    public CopiedPart {
      rows = List.copyOf(rows);
    }
  }

  /**
   * The state of a frozen partition other than its rows.
   *
   * @param outcomes the number of its deduplication records
   * @param indexSources the latest senders of its index rows
   * @param unshipped whether it has index changes that are not propagated yet
   * @param shards its stream shards, in their stored encoding
   * @param sequence the first index that its sequence numbers have not used
   * @param changeBytes the approximate size of its stream records
   * @param semanticsVersion must equal that of the surviving partition
   * @param feedConsumers its change feed consumers, in their stored encoding
   * @param feedShards their cursors in each shard, in their stored encoding
   * @param stampBounds the floor and minimum stamp of its global tables, in their stored encoding
   * @param skewPeriods the periods in which its clock was wrong, in their stored encoding
   */
  public record CopiedFacts(
      long clock,
      long outcomes,
      List<TableCount> counts,
      List<TableSchema> tables,
      List<Integer> droppedTables,
      List<IndexSource> indexSources,
      boolean unshipped,
      List<Bytes> shards,
      long sequence,
      long changeBytes,
      int semanticsVersion,
      List<Bytes> feedConsumers,
      List<Bytes> feedShards,
      List<Bytes> stampBounds,
      Bytes skewPeriods) {
    public CopiedFacts {
      feedConsumers = List.copyOf(feedConsumers);
      feedShards = List.copyOf(feedShards);
      stampBounds = List.copyOf(stampBounds);
      shards = List.copyOf(shards);
      indexSources = List.copyOf(indexSources);
      counts = List.copyOf(counts);
      tables = List.copyOf(tables);
      droppedTables = List.copyOf(droppedTables);
    }

    public CopiedFacts withStampBounds(List<Bytes> other) {
      return new CopiedFacts(
          clock,
          outcomes,
          counts,
          tables,
          droppedTables,
          indexSources,
          unshipped,
          shards,
          sequence,
          changeBytes,
          semanticsVersion,
          feedConsumers,
          feedShards,
          other,
          skewPeriods);
    }

    public CopiedFacts withShards(List<Bytes> otherShards, long otherSequence) {
      return new CopiedFacts(
          clock,
          outcomes,
          counts,
          tables,
          droppedTables,
          indexSources,
          unshipped,
          otherShards,
          otherSequence,
          changeBytes,
          semanticsVersion,
          feedConsumers,
          feedShards,
          stampBounds,
          skewPeriods);
    }
  }

  /**
   * The number of a table's items, and the sum of DynamoDB's sizes of them.
   *
   * @param indexes the counts of its local indexes, in schema order
   */
  public record TableCount(int tableId, long items, long bytes, List<IndexCount> indexes) {
    public TableCount {
      indexes = List.copyOf(indexes);
    }
  }

  /** Returns a command without a request ID, deadline or epoch. */
  public static LogCommand of(Body body) {
    return new LogCommand(Bytes.EMPTY, 0, 0, body);
  }
}
