package dev.stator.storage.partition;

import dev.stator.model.Bytes;
import dev.stator.proto.log.LogCommand;
import dev.stator.proto.log.LogCommand.CopiedFacts;
import dev.stator.storage.row.CoreFamilies;
import dev.stator.storage.row.StoredPosition;
import dev.stator.storage.store.PartitionStore;
import dev.stator.storage.table.StoredCount;
import dev.stator.storage.table.TableRows;
import java.util.List;

/** Collects what the features of a frozen partition report to the survivor of a merge. */
public final class MergeFactsBuilder {
  private final StoredPosition position;
  private long pagedRecords;
  private List<LogCommand.IndexSource> indexSources = List.of();
  private List<Bytes> shards = List.of();
  private List<Bytes> feedConsumers = List.of();
  private List<Bytes> feedShards = List.of();
  private List<Bytes> stampBounds = List.of();
  private long nextSequence;
  private long queueBytes;

  public MergeFactsBuilder(StoredPosition position) {
    this.position = position;
  }

  /** Returns the last entry that the partition has applied. */
  public StoredPosition position() {
    return position;
  }

  /** Adds to the number of records that {@link MergeHooks.WithPages} exports. */
  public void addPagedRecords(long count) {
    pagedRecords += count;
  }

  /** Adds to the bytes that a merge copies besides the items. */
  public void addCopiedBytes(long bytes) {
    queueBytes += bytes;
  }

  public void indexSources(List<LogCommand.IndexSource> sources) {
    indexSources = sources;
  }

  public void streams(List<Bytes> encodedShards, long firstUnusedSequence, long recordBytes) {
    shards = encodedShards;
    nextSequence = firstUnusedSequence;
    queueBytes += recordBytes;
  }

  public void feed(List<Bytes> encodedConsumers, List<Bytes> encodedShards) {
    feedConsumers = encodedConsumers;
    feedShards = encodedShards;
  }

  public void stampBounds(List<Bytes> encoded) {
    stampBounds = encoded;
  }

  /**
   * Adds the core's facts.
   *
   * @param backlog whether a family that must be empty has rows
   */
  public CopiedFacts build(PartitionStore store, boolean backlog) {
    byte[] skewPeriods = store.get(Bytes.wrap(CoreFamilies.CLOCK_SKEW.key()));
    return new CopiedFacts(
        position.clock(),
        pagedRecords,
        StoredCount.toCommand(TableRows.counts(store)),
        List.copyOf(TableRows.schemas(store).values()),
        List.copyOf(TableRows.droppedTables(store)),
        indexSources,
        backlog,
        shards,
        nextSequence,
        queueBytes,
        store.semanticsVersion(),
        feedConsumers,
        feedShards,
        stampBounds,
        skewPeriods == null ? Bytes.EMPTY : Bytes.wrap(skewPeriods));
  }
}
