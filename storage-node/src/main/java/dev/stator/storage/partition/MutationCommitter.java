package dev.stator.storage.partition;

import dev.stator.model.Bytes;
import dev.stator.model.table.TableSchema;
import dev.stator.model.write.ItemWrite;
import dev.stator.model.write.Outcome;
import dev.stator.model.write.VectorMetering;
import dev.stator.storage.row.CoreFamilies;
import dev.stator.storage.row.RowFormat;
import dev.stator.storage.row.RowFormat.Row;
import dev.stator.storage.table.StoredCount;
import dev.stator.storage.table.TableCounters;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The one path by which an item changes. It writes the item, its count and every feature's rows
 * into the entry's batch.
 */
public final class MutationCommitter {
  private static final int TABLE_UNITS_VERSION = 4;

  private final List<PartitionFeature> features;
  private final TableCounters counters;

  MutationCommitter(FeatureSet features, TableCounters counters) {
    this.features = features.all();
    this.counters = counters;
  }

  /** Asks every feature what the change would do. Writes nothing. */
  public MutationPlan plan(Mutation mutation, ApplyContext entry) {
    return plan(mutation, null, entry);
  }

  /**
   * Plans one of several changes that will be applied together.
   *
   * @param collectionGrowth shared by their plans, so that a collection's limit counts all of them
   */
  public MutationPlan plan(
      Mutation mutation, @Nullable Map<Bytes, Long> collectionGrowth, ApplyContext entry) {
    var plan = new MutationPlan(collectionGrowth);
    for (var feature : features) {
      feature.onMutation(mutation, plan, entry);
    }
    plan.vectorIndexes(
        VectorMetering.of(mutation.table(), mutation.itemBefore(), mutation.itemAfter()),
        Math.max(
            tableUnits(mutation.table(), mutation.before(), entry),
            tableUnits(mutation.table(), mutation.after(), entry)));
    return plan;
  }

  /** Returns the outcome of a write whose condition is false for {@code before}. */
  public static Outcome conditionFailed(
      TableSchema table, ItemWrite write, @Nullable Row before, ApplyContext entry) {
    return new Outcome.ConditionFailed(
        before != null && write.returns().onConditionFailure() ? before.item() : null,
        before == null ? 0 : before.size(),
        tableUnits(table, before, entry));
  }

  /** Returns 0 if the units follow from the size. Outcomes are stored, so this needs version 4. */
  private static int tableUnits(TableSchema table, @Nullable Row row, ApplyContext entry) {
    return row == null
            || table.vectorIndexes().isEmpty()
            || entry.semanticsVersion() < TABLE_UNITS_VERSION
        ? 0
        : VectorMetering.tableUnits(table, row.item(), row.size());
  }

  /** Applies the change, unless the returned plan has a refusal. */
  public MutationPlan commit(Mutation mutation, ApplyContext entry) {
    var plan = plan(mutation, entry);
    if (plan.refusal() != null) {
      return plan;
    }
    if (mutation.changesItem()) {
      entry.writeRow(CoreFamilies.ITEM, mutation.key(), mutation.after());
    }
    writeEffects(mutation, plan, entry);
    return plan;
  }

  /**
   * Inserts a loaded item, which the caller knows to be absent. Its row need not be declared,
   * because no other kind of command reads a table that is being loaded.
   */
  public void load(
      TableSchema table, Bytes key, Bytes item, Mutation.Cause cause, ApplyContext entry) {
    var mutation = Mutation.put(table, key, null, item, cause, entry);
    var plan = plan(mutation, entry);
    byte[] value = RowFormat.encode(mutation.version(), mutation.sizeAfter(), item);
    entry.batch().put(CoreFamilies.ITEM, key.toArray(), value);
    writeEffects(mutation, plan, entry);
  }

  private void writeEffects(Mutation mutation, MutationPlan plan, ApplyContext entry) {
    entry.useVersion(mutation.version());
    entry.rowChanged(mutation.key(), mutation.version());
    plan.runWrites();
    int items = (mutation.after() == null ? 0 : 1) - (mutation.before() == null ? 0 : 1);
    counters.add(
        mutation.key(),
        mutation.table().tableId(),
        new StoredCount(
            items, mutation.sizeAfter() - mutation.sizeBefore(), plan.localIndexGrowth()));
  }
}
