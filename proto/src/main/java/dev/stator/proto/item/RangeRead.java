package dev.stator.proto.item;

import dev.stator.model.expression.Condition;
import dev.stator.model.expression.Projection;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.Keyspace;
import org.jspecify.annotations.Nullable;

/**
 * A read of a table's items in row key order.
 *
 * <p>DynamoDB ends a page when, before an item, the items evaluated so far have reached the Limit
 * or 1 MB ({@link dev.stator.model.capacity.Limits#PAGE_BYTES_MAX} of {@link
 * dev.stator.model.item.PageWeight}). The item that crosses 1 MB is therefore included, and a page
 * that reaches a limit has a LastEvaluatedKey even if nothing follows. Items that the filter drops
 * also count, and a costly filter adds weight ({@link PageFilter}).
 *
 * @param tableId the table
 * @param range row keys within one slice
 * @param backwards whether to read from the last row to the first
 * @param itemsMax the most items to evaluate, at least 1
 * @param bytesMax no further item is evaluated once the evaluated items have this total weight
 * @param filter items that do not match are evaluated but not returned; null to return all
 * @param projection the attributes to return, or null for all
 * @param countOnly whether to return only the number of items
 * @param index the number of a local index, the ID of a global index, or 0 for the table
 * @param fetches whether attributes that the index does not project are read from the table
 */
public record RangeRead(
    int tableId,
    KeyRange range,
    boolean backwards,
    int itemsMax,
    long bytesMax,
    boolean consistent,
    @Nullable Condition filter,
    @Nullable Projection projection,
    boolean countOnly,
    int index,
    boolean fetches) {

  /** A read of the table, not of an index. */
  public RangeRead(
      int tableId,
      KeyRange range,
      boolean backwards,
      int itemsMax,
      long bytesMax,
      boolean consistent,
      @Nullable Condition filter,
      @Nullable Projection projection,
      boolean countOnly) {
    this(
        tableId,
        range,
        backwards,
        itemsMax,
        bytesMax,
        consistent,
        filter,
        projection,
        countOnly,
        0,
        false);
  }

  /** Whether the range is within the rows of one partition key, as far as their token shows. */
  public boolean isQuery() {
    var end = range.end();
    return end != null
        && end.length() >= Keyspace.FIXED_PREFIX
        && range.start().startsWith(end.slice(0, Keyspace.FIXED_PREFIX));
  }

  /** Returns the same read with strong consistency. */
  public RangeRead asConsistent() {
    return new RangeRead(
        tableId,
        range,
        backwards,
        itemsMax,
        bytesMax,
        true,
        filter,
        projection,
        countOnly,
        index,
        fetches);
  }

  /** Returns the same read with a result that has only counts. */
  public RangeRead asCount() {
    return new RangeRead(
        tableId,
        range,
        backwards,
        itemsMax,
        bytesMax,
        consistent,
        filter,
        null,
        true,
        index,
        fetches);
  }

  public RangeRead withItemsMax(int other) {
    return with(range, other, bytesMax);
  }

  /** Returns the same read with another filter. */
  public RangeRead withFilter(Condition other) {
    return new RangeRead(
        tableId,
        range,
        backwards,
        itemsMax,
        bytesMax,
        consistent,
        other,
        projection,
        countOnly,
        index,
        fetches);
  }

  /** The same read of another range, with other bounds. */
  public RangeRead with(KeyRange otherRange, int otherItemsMax, long otherBytesMax) {
    return new RangeRead(
        tableId,
        otherRange,
        backwards,
        otherItemsMax,
        otherBytesMax,
        consistent,
        filter,
        projection,
        countOnly,
        index,
        fetches);
  }

  /**
   * Returns the rest of this read after one of its pages, or null if a limit is reached or the
   * range is complete.
   */
  public @Nullable RangeRead behind(RangePage page) {
    int itemsLeft = itemsMax - page.scanned();
    long bytesLeft = bytesMax - page.weight();
    var resume = page.resume();
    if (resume == null || itemsLeft <= 0 || bytesLeft <= 0) {
      return null;
    }
    var rest = backwards ? new KeyRange(range.start(), resume) : new KeyRange(resume, range.end());
    return with(rest, itemsLeft, bytesLeft);
  }
}
