package dev.stator.router.request.lag;

import dev.stator.model.Bytes;
import dev.stator.model.capacity.CapacityUnits;
import dev.stator.model.expression.ProjectionEvaluator;
import dev.stator.model.index.IndexRow;
import dev.stator.model.index.SecondaryIndex;
import dev.stator.model.item.ItemWriter;
import dev.stator.model.item.Items;
import dev.stator.model.item.PageWeight;
import dev.stator.model.key.ItemCollection;
import dev.stator.model.key.ItemOrder;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.Keyspace;
import dev.stator.proto.item.PageFilter;
import dev.stator.proto.item.RangePage;
import dev.stator.proto.item.RangeRead;
import dev.stator.router.support.memory.RequestMemory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reads one page of a table or index as it was before some writes. It merges the stored rows of
 * unchanged items with the earlier rows of changed ones. Limits, filters and projections must see
 * the merged rows, so they are evaluated here instead of on the storage nodes.
 */
public final class LaggingRangeRead {
  private final ItemOrder order;
  private final RangeRead read;
  private final PageFilter filter;
  private final Map<Bytes, ItemHistory.Entry> changed;
  private final RequestMemory memory;
  private final @Nullable SecondaryIndex index;
  private final @Nullable Bytes sortKey;
  private final List<Bytes> items = new ArrayList<>();
  private int count;
  private int scanned;
  private long scannedBytes;
  private long fetchedBytes;
  private long weight;
  private @Nullable Bytes lastItem;

  /**
   * @param changed the earlier states by the row keys of their items
   */
  public LaggingRangeRead(
      ItemOrder order,
      RangeRead read,
      Map<Bytes, ItemHistory.Entry> changed,
      RequestMemory memory) {
    this.order = order;
    this.read = read;
    this.filter = new PageFilter(read.filter());
    this.changed = changed;
    this.memory = memory;
    this.index = order.index() == null ? null : new SecondaryIndex(order);
    var key = order.table().sortKey();
    this.sortKey = key == null ? null : Bytes.utf8(key.name());
  }

  /**
   * Returns the page. It can be called only once.
   *
   * @param storage reads the current rows, and charges them to the request's memory
   */
  public RangePage run(Function<RangeRead, RangePage> storage) {
    var pending = earlierItems();
    var rest = read.range();
    while (rest != null && !isFull()) {
      var stored = storage.apply(unfiltered(rest));
      memory.release(stored.itemBytes());
      for (var item : stored.items()) {
        if (!changed.containsKey(Keyspace.baseRow(order.table(), item))) {
          pending.put(order.row(item), item);
        }
      }
      var end = stored.more() ? order.row(stored.items().getLast()) : null;
      var complete = end == null ? pending : pending.headMap(end, true);
      while (!complete.isEmpty() && !isFull()) {
        evaluate(complete.pollFirstEntry().getValue());
      }
      rest = end == null ? null : ItemCollection.behind(end, rest, read.backwards());
    }
    var lastKey = lastItem == null ? null : keyOf(lastItem);
    return new RangePage(
        items, count, scanned, scannedBytes, fetchedBytes, weight, lastKey, null, isFull());
  }

  /** Returns the earlier items in the range, by row key in the read's direction. */
  private NavigableMap<Bytes, Bytes> earlierItems() {
    var earlier = new TreeMap<Bytes, Bytes>();
    for (var entry : changed.values()) {
      var item = entry.item();
      var row = item == null ? null : row(item);
      if (row != null && read.range().contains(row.key())) {
        earlier.put(row.key(), item);
      }
    }
    return read.backwards() ? earlier.descendingMap() : earlier;
  }

  private RangeRead unfiltered(KeyRange range) {
    int itemsMax =
        Math.clamp((long) read.itemsMax() - scanned + changed.size(), 1, Integer.MAX_VALUE);
    return new RangeRead(
        read.tableId(),
        range,
        read.backwards(),
        itemsMax,
        read.bytesMax(),
        read.consistent(),
        /* filter= */ null,
        /* projection= */ null,
        /* countOnly= */ false,
        read.index(),
        read.fetches());
  }

  /** Returns null if the item is not in the index. */
  private @Nullable IndexRow row(Bytes item) {
    var baseRow = Keyspace.baseRow(order.table(), item);
    return index == null ? new IndexRow(baseRow, item, Items.size(item)) : index.row(baseRow, item);
  }

  private void evaluate(Bytes item) {
    var row = Objects.requireNonNull(row(item));
    long fetched = read.fetches() ? CapacityUnits.wholeUnitBytes(Items.size(item)) : 0;
    scanned++;
    scannedBytes += row.size();
    fetchedBytes += fetched;
    weight += PageWeight.of(row.item(), row.size(), sortKey) + fetched;
    lastItem = item;
    var visible = read.fetches() ? item : row.item();
    boolean accepted = filter.accepts(visible);
    weight += filter.extraWeight();
    if (!accepted) {
      return;
    }
    count++;
    if (!read.countOnly()) {
      var returned =
          read.projection() == null
              ? Bytes.wrap(visible.toArray())
              : ProjectionEvaluator.project(read.projection(), visible);
      memory.use(returned.length());
      items.add(returned);
    }
  }

  private boolean isFull() {
    return scanned >= read.itemsMax() || weight >= read.bytesMax();
  }

  private Bytes keyOf(Bytes item) {
    var key = new ItemWriter().beginItem();
    for (var attribute : order.position()) {
      key.name(attribute.name())
          .value(Objects.requireNonNull(Items.attribute(item, attribute.name())));
    }
    return key.endItem().take();
  }
}
