package dev.stator.storage.lsi;

import dev.stator.model.Bytes;
import dev.stator.model.index.IndexDelta;
import dev.stator.model.index.SecondaryIndex;
import dev.stator.model.key.CollectionBounds;
import dev.stator.model.table.TableSchema;
import dev.stator.storage.partition.ApplyContext;
import dev.stator.storage.partition.CommandTable;
import dev.stator.storage.partition.MergeHooks;
import dev.stator.storage.partition.Mutation;
import dev.stator.storage.partition.MutationPlan;
import dev.stator.storage.partition.PartitionCore;
import dev.stator.storage.partition.PartitionFeature;
import dev.stator.storage.partition.Refusals;
import dev.stator.storage.partition.SplitHooks;
import dev.stator.storage.partition.environment.Initializer;
import dev.stator.storage.partition.environment.ReplicaEnvironment;
import dev.stator.storage.row.CoreFamilies;
import dev.stator.storage.row.RowFamily;
import dev.stator.storage.row.RowFormat;
import dev.stator.storage.store.PartitionStore;
import dev.stator.storage.store.StoreBatch;
import dev.stator.storage.table.IndexCache;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Maintains local index rows, and enforces the size limit of item collections.
 *
 * <p>These rows change in the batch that changes the item, so a read of an index sees what a read
 * of the table sees. They lie in the item's collection, in the core's ITEM family, so they split,
 * merge and are dropped with it.
 */
public final class LsiFeature implements PartitionFeature {

  private final long collectionBytesMax;

  /** The sizes that the current entry has written. The store does not show them yet. */
  private final Map<Bytes, Long> writtenSizes = new HashMap<>();

  private PartitionStore store;
  private IndexCache indexes;

  public LsiFeature(ReplicaEnvironment environment) {
    this.collectionBytesMax = environment.collectionBytesMax();
  }

  @Override
  public List<RowFamily> rowFamilies() {
    return List.of();
  }

  @Override
  @Initializer
  public void open(PartitionCore core, CommandTable commands) {
    store = core.store();
    indexes = new IndexCache(SecondaryIndex::local);
    writtenSizes.clear();
    commands.atEntryEnd(_ -> writtenSizes.clear());
    core.prefetchKeys().registerForItems(LsiFeature::addPrefetchKeys);
  }

  private static void addPrefetchKeys(TableSchema table, Bytes itemKey, Set<Bytes> keys) {
    if (table.hasLocalIndexes()) {
      keys.add(CollectionBounds.sizeRow(table, itemKey));
    }
  }

  @Override
  public void onMutation(Mutation mutation, MutationPlan plan, ApplyContext entry) {
    var table = mutation.table();
    if (!table.hasLocalIndexes()) {
      return;
    }
    var deltas = indexes.deltas(table, mutation.key(), mutation.itemBefore(), mutation.itemAfter());
    var sizeKey = CollectionBounds.sizeRow(table, mutation.key());
    long growth =
        mutation.sizeAfter()
            - mutation.sizeBefore()
            + deltas.stream().mapToLong(delta -> delta.growth().bytes()).sum();
    long bytesAfter = collectionBytes(sizeKey) + plan.addCollectionGrowth(sizeKey, growth);
    // A collection that is already too large may still shrink.
    if (growth > 0 && bytesAfter > collectionBytesMax && mutation.cause().isRefusable()) {
      plan.refuse(Refusals.COLLECTION_TOO_LARGE);
    }
    plan.localIndexes(deltas, bytesAfter);
    plan.write(() -> {
      deltas.forEach(delta -> write(delta, mutation.version(), entry.batch()));
      if (growth != 0) {
        writeCollectionBytes(sizeKey, bytesAfter, entry.batch());
      }
    });
  }

  @Override
  public void onSchemaChange(
      @Nullable TableSchema before, @Nullable TableSchema after, ApplyContext entry) {}

  @Override
  public void onTableDrop(int tableId, ApplyContext entry) {
    indexes.remove(tableId);
  }

  @Override
  public SplitHooks splitHooks() {
    return SplitHooks.NONE;
  }

  @Override
  public MergeHooks mergeHooks() {
    return MergeHooks.NONE;
  }

  @Override
  public void close() {}

  private static void write(IndexDelta delta, long version, StoreBatch batch) {
    var removed = delta.removed();
    if (removed != null) {
      batch.delete(CoreFamilies.ITEM, removed.key().toArray());
    }
    var written = delta.written();
    if (written != null) {
      batch.put(
          CoreFamilies.ITEM,
          written.key().toArray(),
          RowFormat.encode(version, written.size(), written.item()));
    }
  }

  private long collectionBytes(Bytes sizeKey) {
    var written = writtenSizes.get(sizeKey);
    if (written != null) {
      return written;
    }
    byte[] value = store.get(sizeKey);
    return value == null ? 0 : CollectionSize.decode(value);
  }

  private void writeCollectionBytes(Bytes sizeKey, long bytes, StoreBatch batch) {
    writtenSizes.put(sizeKey, bytes);
    if (bytes == 0) {
      batch.delete(CoreFamilies.ITEM, sizeKey.toArray());
    } else {
      batch.put(CoreFamilies.ITEM, sizeKey.toArray(), CollectionSize.encode(bytes));
    }
  }
}
