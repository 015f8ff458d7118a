package dev.stator.router.request.compile;

import dev.stator.expression.KeyPathRules;
import dev.stator.model.Bytes;
import dev.stator.model.capacity.Limits;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.error.RequestException;
import dev.stator.model.expression.Projection;
import dev.stator.model.expression.UpdateExpression;
import dev.stator.model.item.ItemWriter;
import dev.stator.model.item.Items;
import dev.stator.model.key.IndexKeys;
import dev.stator.model.key.Keyspace;
import dev.stator.model.vector.VectorChecks;
import dev.stator.model.write.ItemWrite;
import dev.stator.model.write.UpdateSize;
import dev.stator.router.request.plan.BatchPlan;
import dev.stator.router.request.plan.GetPlan;
import dev.stator.router.request.plan.WriteOptions;
import dev.stator.router.request.plan.WritePlan;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Builds the plans for reading and writing items by key. Keys and items are encoded items. Every
 * method throws {@link RequestException} if its input does not fit the table.
 */
public final class ItemCompiler {
  private ItemCompiler() {}

  public static GetPlan get(
      TableRecord table, Bytes key, boolean consistent, @Nullable Projection projection) {
    var rowKey = Keyspace.rowOfKey(table.schema(), key);
    KeyPathRules.rejectNested(table.schema(), projection);
    return new GetPlan(table, key, rowKey, consistent, projection);
  }

  /** Builds the reads of a batch for one table. All keys are checked before the projection. */
  public static List<GetPlan> batchGets(
      TableRecord table, List<Bytes> keys, boolean consistent, @Nullable Projection projection) {
    var plans = new ArrayList<GetPlan>(keys.size());
    for (var key : keys) {
      plans.add(
          new GetPlan(table, key, Keyspace.rowOfKey(table.schema(), key), consistent, projection));
    }
    KeyPathRules.rejectNested(table.schema(), projection);
    return plans;
  }

  public static WritePlan put(TableRecord table, Bytes item, WriteOptions options) {
    checkSize(item);
    return putOfValidSize(table, item, options);
  }

  /**
   * Builds a put of a batch, which has another message for a wrong key.
   *
   * @param item has passed {@link #checkSize}, which a batch runs before it resolves any table
   */
  public static WritePlan batchPut(TableRecord table, Bytes item) {
    if (!Keyspace.hasKeyTypes(table.schema(), item)) {
      throw RequestException.validation("The provided key element does not match the schema");
    }
    return putOfValidSize(table, item, WriteOptions.NONE);
  }

  public static void checkSize(Bytes item) {
    if (Items.size(item) > Limits.ITEM_BYTES_MAX) {
      throw RequestException.validation(ItemWriter.TOO_LARGE);
    }
  }

  private static WritePlan putOfValidSize(TableRecord table, Bytes item, WriteOptions options) {
    var rowKey = Keyspace.baseRow(table.schema(), item);
    IndexKeys.checkItem(table.schema(), item);
    VectorChecks.checkItem(table.schema(), item);
    KeyPathRules.rejectNested(table.schema(), options.condition());
    return new WritePlan(table, item, rowKey, new ItemWrite.Operation.Put(item), options);
  }

  public static WritePlan update(
      TableRecord table, Bytes key, UpdateExpression update, WriteOptions options) {
    var rowKey = Keyspace.rowOfKey(table.schema(), key);
    UpdateKeyRules.check(update, table.schema());
    KeyPathRules.rejectNested(table.schema(), options.condition());
    UpdateSize.check(update);
    return new WritePlan(table, key, rowKey, new ItemWrite.Operation.Update(key, update), options);
  }

  public static WritePlan delete(TableRecord table, Bytes key, WriteOptions options) {
    var rowKey = Keyspace.rowOfKey(table.schema(), key);
    KeyPathRules.rejectNested(table.schema(), options.condition());
    return new WritePlan(table, key, rowKey, new ItemWrite.Operation.Delete(), options);
  }

  /** Builds a ConditionCheck, which is valid only in a transaction. */
  public static WritePlan check(TableRecord table, Bytes key, WriteOptions options) {
    var rowKey = Keyspace.rowOfKey(table.schema(), key);
    KeyPathRules.rejectNested(table.schema(), options.condition());
    return new WritePlan(table, key, rowKey, new ItemWrite.Operation.Check(), options);
  }

  /** Combines writes into a batch. No two may write the same item. */
  public static BatchPlan.Write batchWrite(List<WritePlan> writes) {
    var rowKeys = HashSet.<Bytes>newHashSet(writes.size());
    for (var write : writes) {
      if (!rowKeys.add(write.rowKey())) {
        throw RequestException.validation("Provided list of item keys contains duplicates");
      }
    }
    return new BatchPlan.Write(writes);
  }
}
