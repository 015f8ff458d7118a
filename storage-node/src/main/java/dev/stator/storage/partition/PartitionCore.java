package dev.stator.storage.partition;

import dev.stator.storage.partition.prefetch.PrefetchKeys;
import dev.stator.storage.range.RangeOwnership;
import dev.stator.storage.read.PartitionReader;
import dev.stator.storage.row.StoredRange;
import dev.stator.storage.store.PartitionStore;
import dev.stator.storage.table.PartitionTables;
import dev.stator.storage.table.TableCounters;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * The core's state for one open store, and what it offers to features. Used by the apply thread
 * only.
 */
public final class PartitionCore {
  private final PartitionStore store;
  private final FeatureSet features;
  private final PartitionReader reader;
  private final PartitionTables tables;
  private final TableCounters counters;
  private final MutationCommitter mutations;
  private final ItemWriteApplier itemWrites;
  private final TableApplier tableApplier;
  private final PrefetchKeys prefetchKeys;
  private final ClosedVersions closedVersions = new ClosedVersions();
  private @Nullable FeatureSet parent;
  private RangeOwnership ownership = RangeOwnership.NONE;
  private boolean unpublished;

  PartitionCore(PartitionStore store, FeatureSet features, PartitionReader reader) {
    this.store = store;
    this.features = features;
    this.reader = reader;
    this.tables = PartitionTables.load(store);
    store.resolveTablesWith(tables::ownerId);
    this.prefetchKeys = new PrefetchKeys(tables);
    this.counters = TableCounters.load(store);
    this.mutations = new MutationCommitter(features, counters);
    this.itemWrites = new ItemWriteApplier(tables, mutations);
    this.tableApplier = new TableApplier(tables, counters, features);
  }

  /** Registers the core's commands and opens the features. */
  void open(CommandTable commands, @Nullable FeatureSet parentFeatures) throws IOException {
    itemWrites.register(commands);
    tableApplier.register(commands);
    commands.atEntryEnd(entry -> {
      counters.finish(entry.batch());
      tables.finish();
    });
    parent = parentFeatures;
    for (var feature : features.all()) {
      feature.open(this, commands);
    }
    parent = null;
  }

  /**
   * While the features of a new child open, returns those of its parent's replica on this node.
   * Otherwise null.
   */
  public @Nullable FeatureSet parent() {
    return parent;
  }

  public PartitionStore store() {
    return store;
  }

  public FeatureSet features() {
    return features;
  }

  public PartitionReader reader() {
    return reader;
  }

  public PartitionTables tables() {
    return tables;
  }

  public TableCounters counters() {
    return counters;
  }

  public MutationCommitter mutations() {
    return mutations;
  }

  public ItemWriteApplier itemWrites() {
    return itemWrites;
  }

  public TableApplier tableApplier() {
    return tableApplier;
  }

  public PrefetchKeys prefetchKeys() {
    return prefetchKeys;
  }

  public ClosedVersions closedVersions() {
    return closedVersions;
  }

  public RangeOwnership ownership() {
    return ownership;
  }

  /**
   * Changes the ownership for apply, and for reads once the entry is committed. This ends a fence.
   */
  public void setOwnership(RangeOwnership changed) {
    ownership = changed;
    unpublished = true;
  }

  /** Records whether the partition is the left side of a merge. Reads do not depend on this. */
  public void setMerging(boolean merging) {
    ownership = ownership.withMerging(merging);
  }

  /** Whether the current entry has called {@link #setOwnership}. */
  public boolean ownershipChanged() {
    return unpublished;
  }

  void publish(@Nullable StoredRange range) {
    reader.publish(store, range, tables, ownership);
    unpublished = false;
  }
}
