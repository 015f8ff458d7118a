package dev.stator.router.request.compile;

import dev.stator.expression.KeyPathRules;
import dev.stator.model.Bytes;
import dev.stator.model.capacity.Limits;
import dev.stator.model.cluster.TableDescriptor;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.error.RequestException;
import dev.stator.model.expression.Condition;
import dev.stator.model.expression.Projection;
import dev.stator.model.key.ItemCollection;
import dev.stator.model.key.ItemOrder;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.Keyspace;
import dev.stator.model.key.RelativeKeys;
import dev.stator.model.table.IndexSchema;
import dev.stator.model.table.TableSchema;
import dev.stator.proto.item.RangeRead;
import dev.stator.router.request.legacy.LegacyCondition;
import dev.stator.router.request.plan.RangePlan;
import dev.stator.router.request.plan.ReadScope;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Builds the plans for queries and scans. The methods throw {@link RequestException} if their input
 * does not fit the table.
 */
public final class RangeCompiler {
  private static final KeyRange BEFORE_ALL_KEYS =
      new KeyRange(Bytes.EMPTY, Bytes.wrap(new byte[1]));

  private RangeCompiler() {}

  /**
   * @param keys one condition for each key attribute; see {@link KeyConditionExtractor}
   */
  public static RangePlan.Query query(
      TableRecord table, List<LegacyCondition> keys, boolean backwards, RangeOptions options) {
    rejectVectorIndex(table, options.indexName(), "Query");
    var order = order(table, options);
    var range = QueryRange.of(order, keys, options.startKey(), backwards);
    KeyPathRules.rejectNested(table.schema(), options.projection());
    KeyPathRules.rejectKeys(
        order, options.filter(), options.legacyFilter() ? "QueryFilter" : "Filter Expression");
    IndexProjectionRules.checkFilter(order, options.filter());
    IndexProjectionRules.checkSelected(order, options);
    rejectNestedFilter(order, options);
    return new RangePlan.Query(
        table, order, read(order, range, backwards, options), scope(order, keys, options));
  }

  /** The key conditions are valid, so they have one equality for each partition key attribute. */
  private static ReadScope scope(
      ItemOrder order, List<LegacyCondition> keys, RangeOptions options) {
    var attributes = new ArrayList<String>(keys.size());
    keys.forEach(key -> attributes.add(key.attribute()));
    var partitionKey = new ArrayList<Bytes>(1);
    for (var attribute : order.partitionKeys()) {
      partitionKey.add(keys.get(attributes.lastIndexOf(attribute.name())).values().getFirst());
    }
    return options.scope(List.of(partitionKey));
  }

  /**
   * Builds the read of a range that the caller has derived from key conditions. The filter may name
   * key attributes, and the start key is ignored.
   */
  public static RangeRead readOfRange(
      TableRecord table, KeyRange range, boolean backwards, RangeOptions options) {
    var order = order(table, options);
    IndexProjectionRules.checkFilter(order, options.filter());
    IndexProjectionRules.checkSelected(order, options);
    rejectNestedFilter(order, options);
    return read(order, range, backwards, options);
  }

  /** Returns the rows of a collection that satisfy a range condition on its next sort key. */
  public static KeyRange sortKeyRange(ItemCollection collection, LegacyCondition condition) {
    return QueryRange.sortKeyRange(collection, condition);
  }

  public static RangePlan.Scan scan(TableRecord table, ScanSegment segment, RangeOptions options) {
    rejectVectorIndex(table, options.indexName(), "Scan");
    var order = order(table, options);
    IndexProjectionRules.checkSelected(order, options);
    var startKey = options.startKey();
    var startRow = startKey == null ? null : StartKeyRules.rowOfScan(order, startKey);
    var ranges = Keyspace.segmentRanges(order.rows(), segment.number(), segment.total());
    if (startRow != null) {
      ranges = after(startRow, ranges, segment);
    }
    KeyPathRules.rejectNested(table.schema(), options.projection());
    rejectNestedFilter(order, options);
    return new RangePlan.Scan(
        table, order, read(order, KeyRange.ALL, false, options), ranges, options.scope(List.of()));
  }

  /**
   * Builds the read of a filtered export, by the rules of Query or Scan. Its range has {@linkplain
   * RelativeKeys relative keys}, and is never empty.
   *
   * @param keys null to read the whole table
   */
  public static RangeRead export(
      TableDescriptor table,
      @Nullable List<LegacyCondition> keys,
      @Nullable Condition filter,
      @Nullable Projection projection) {
    var schema =
        new TableSchema(
            Keyspace.TABLE_ID_MIN, 1, table.name(), table.partitionKey(), table.sortKey());
    var order = ItemOrder.of(schema);
    var range = KeyRange.ALL;
    if (keys != null) {
      var ranges = RelativeKeys.relativeRanges(schema, QueryRange.of(order, keys, null, false));
      range = ranges.isEmpty() ? BEFORE_ALL_KEYS : ranges.getFirst();
      KeyPathRules.rejectKeys(order, filter, "Filter Expression");
    }
    KeyPathRules.rejectNested(schema, projection);
    KeyPathRules.rejectNested(order, filter);
    var options =
        new RangeOptions(null, true, null, projection, filter, false, Integer.MAX_VALUE, null);
    return read(order, range, false, options);
  }

  /** A legacy filter has only top-level attributes, and can be very large. */
  private static void rejectNestedFilter(ItemOrder order, RangeOptions options) {
    if (!options.legacyFilter()) {
      KeyPathRules.rejectNested(order, options.filter());
    }
  }

  /** Only SearchVectors reads a vector index. */
  public static void rejectVectorIndex(
      TableRecord table, @Nullable String indexName, String operation) {
    if (indexName != null && table.schema().vectorIndex(indexName) != null) {
      throw RequestException.validation(operation + " operation not supported on this index type.");
    }
  }

  private static ItemOrder order(TableRecord table, RangeOptions options) {
    var name = options.indexName();
    if (name == null) {
      return ItemOrder.of(table.schema());
    }
    var index = index(table.schema(), name);
    if (!index.local() && options.consistent()) {
      throw RequestException.validation(
          "Consistent reads are not supported on global secondary indexes");
    }
    if (table.builds(index)) {
      throw RequestException.validation(
          "Cannot read from backfilling global secondary index: " + name);
    }
    return ItemOrder.of(table.schema(), index);
  }

  private static IndexSchema index(TableSchema schema, String name) {
    for (var index : schema.indexes()) {
      if (index.name().equals(name)) {
        return index;
      }
    }
    throw RequestException.validation("The table does not have the specified index: " + name);
  }

  /** Returns the part of a segment's ranges after a row, which must be in the segment. */
  public static List<KeyRange> after(Bytes row, List<KeyRange> ranges, ScanSegment segment) {
    for (int i = 0; i < ranges.size(); i++) {
      var range = ranges.get(i);
      if (range.contains(row)) {
        var remaining = new ArrayList<>(ranges.subList(i, ranges.size()));
        remaining.set(0, new KeyRange(ItemCollection.behind(row), range.end()));
        return remaining;
      }
    }
    throw StartKeyRules.invalid(
        "Invalid ExclusiveStartKey. Please use ExclusiveStartKey with correct Segment. TotalSegments: "
            + segment.total()
            + " Segment: "
            + segment.number());
  }

  private static RangeRead read(
      ItemOrder order, KeyRange range, boolean backwards, RangeOptions options) {
    return new RangeRead(
        order.table().tableId(),
        range,
        backwards,
        options.itemsMax(),
        Limits.PAGE_BYTES_MAX,
        options.consistent(),
        options.filter(),
        options.projection(),
        options.countOnly(),
        order.number(),
        IndexProjectionRules.fetches(order, options));
  }
}
