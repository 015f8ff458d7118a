package dev.stator.storage.read;

import dev.stator.model.Bytes;
import dev.stator.model.capacity.CapacityUnits;
import dev.stator.model.expression.ProjectionEvaluator;
import dev.stator.model.item.ItemWriter;
import dev.stator.model.item.Items;
import dev.stator.model.key.ItemOrder;
import dev.stator.model.key.Keyspace;
import dev.stator.model.table.KeyAttribute;
import dev.stator.model.table.TableSchema;
import dev.stator.proto.item.PageFilter;
import dev.stator.proto.item.RangePage;
import dev.stator.proto.item.RangeRead;
import dev.stator.storage.row.RowFormat;
import dev.stator.storage.row.StoreException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Executes one step of a {@link RangeRead}: scans rows, evaluates their items and returns where to
 * resume. A step ends at a limit of the read, at the end of the partition's range, or when its time
 * or memory budget is used up. The caller then continues with another step.
 */
public final class RangeReader {
  /**
   * The limits of one step, after which other reads get their turn.
   *
   * @param rowsMax the most rows to scan
   * @param bytesMax the most bytes of values to scan
   * @param nanosMax the longest time to scan
   * @param brief whether the rows may stay in the block cache
   */
  public record StepLimits(int rowsMax, long bytesMax, long nanosMax, boolean brief) {
    /** For the threads that serve point reads. */
    public static final StepLimits BRIEF =
        new StepLimits(100, 128 << 10, TimeUnit.MILLISECONDS.toNanos(1), true);

    /** For the scan threads. */
    public static final StepLimits LONG =
        new StepLimits(Integer.MAX_VALUE, 4 << 20, TimeUnit.MILLISECONDS.toNanos(20), false);

    /** For the scan threads, while the caller's replies are queued. */
    public static final StepLimits CONGESTED =
        new StepLimits(LONG.rowsMax, 32 << 10, LONG.nanosMax, false);
  }

  /**
   * After this many consecutive rows of other indexes, a seek is cheaper than stepping over more.
   */
  private static final int SKIPPED_ROWS_MAX = 4;

  private final RangeRead read;
  private final RangeRows source;
  private final StepLimits limits;

  /** Null if the table or index is unknown here, in which case it has no rows here. */
  private final @Nullable ItemOrder order;

  private final StepWeight weight;
  private final PageFilter filter;
  private final @Nullable ProjectionEvaluator projection;
  private final List<Bytes> items = new ArrayList<>();
  private int count;
  private int scanned;
  private long scannedBytes;
  private long fetchedBytes;
  private int rowsRead;
  private long bytesRead;
  private @Nullable Bytes lastItem;

  public RangeReader(RangeRead read, RangeRows source, StepLimits limits) {
    this.read = read;
    this.filter = new PageFilter(read.filter());
    this.projection = read.projection() == null ? null : new ProjectionEvaluator(read.projection());
    this.source = source;
    this.limits = limits;
    this.order = source.table() == null ? null : order(source.table(), read.index());
    var key = order == null ? null : order.table().sortKey();
    this.weight = new StepWeight(key == null ? null : Bytes.utf8(key.name()));
  }

  private static @Nullable ItemOrder order(TableSchema table, int index) {
    if (index == 0) {
      return ItemOrder.of(table);
    }
    boolean local = index > 0 && index <= table.localIndexes().size();
    return local || table.globalIndex(index) != null ? ItemOrder.of(table, index) : null;
  }

  /** Scans the rows and returns the page. It can be called only once. */
  public RangePage page() {
    if (order == null) {
      return page(resumeAfterPartition());
    }
    requireInOrder(order);
    var table = order.table();
    boolean families = table.hasLocalIndexes() && !order.global();
    long until = System.nanoTime() + limits.nanosMax();
    int skipped = 0;
    var rows = source.rows();
    while (rows.next()) {
      rowsRead++;
      if (!families || Keyspace.family(table, rows.key()) == read.index()) {
        evaluate(read(rows.value()));
        skipped = 0;
      } else {
        skipped++;
      }
      if (boundReached() || stepDone(until)) {
        return page(resumeAfter(rows.key()));
      }
      if (skipped >= SKIPPED_ROWS_MAX && !read.backwards()) {
        rows.skipTo(order.nextRows(rows.key()));
        skipped = 0;
      }
    }
    return page(rows.tired() ? resumeAfterLastItem(order) : resumeAfterPartition());
  }

  private void requireInOrder(ItemOrder order) {
    int sliceId = Keyspace.sliceId(read.range().start());
    var end = Keyspace.tableEnd(sliceId);
    var asked = read.range().end();
    boolean within = end == null || (asked != null && asked.compareTo(end) <= 0);
    if (!order.rows().own(sliceId) || !within) {
      throw new IllegalArgumentException("The range is not one of the table: " + read.range());
    }
  }

  /**
   * Returns the row's item. For an index row, it fetches the table's item if the read asks for
   * that.
   */
  private Bytes read(byte[] value) {
    bytesRead += value.length;
    var row = RowFormat.decode(value);
    scannedBytes += row.size();
    weight.addItem(row.item(), row.size());
    if (!read.fetches()) {
      return row.item();
    }
    var table = Objects.requireNonNull(source.table());
    byte[] fetched = source.rows().get(Keyspace.baseRow(table, row.item()));
    if (fetched == null) {
      throw new StoreException("an index row without its item");
    }
    bytesRead += fetched.length;
    var item = RowFormat.decode(fetched);
    long bytes = CapacityUnits.wholeUnitBytes(item.size());
    fetchedBytes += bytes;
    weight.addBytes(bytes);
    return item.item();
  }

  private void evaluate(Bytes item) {
    scanned++;
    lastItem = item;
    boolean accepted = filter.accepts(item);
    weight.addBytes(filter.extraWeight());
    if (!accepted) {
      return;
    }
    count++;
    if (!read.countOnly()) {
      items.add(projection == null ? item : projection.project(item));
    }
  }

  private boolean boundReached() {
    return scanned >= read.itemsMax() || weight.reaches(read.bytesMax());
  }

  private boolean stepDone(long until) {
    return rowsRead >= limits.rowsMax()
        || bytesRead >= limits.bytesMax()
        || System.nanoTime() >= until;
  }

  private RangePage page(@Nullable Bytes resume) {
    var lastKey = order == null || lastItem == null ? null : keyOf(order, lastItem);
    return new RangePage(
        items,
        count,
        scanned,
        scannedBytes,
        fetchedBytes,
        scanned >= read.itemsMax() ? weight.lowerBound() : weight.exact(),
        lastKey,
        resume,
        resume != null || boundReached());
  }

  /** Returns where to resume after a row, or null if the range ends there. */
  private @Nullable Bytes resumeAfter(byte[] rowKey) {
    if (read.backwards()) {
      var key = Bytes.wrap(rowKey);
      return key.equals(read.range().start()) ? null : key;
    }
    var successor = Bytes.wrap(Arrays.copyOf(rowKey, rowKey.length + 1));
    return Objects.equals(successor, read.range().end()) ? null : successor;
  }

  /**
   * Returns where a scan without a skip limit resumes: after the last item, or at the start of this
   * step.
   */
  private @Nullable Bytes resumeAfterLastItem(ItemOrder order) {
    if (lastItem != null) {
      return resumeAfter(order.row(lastItem).toArray());
    }
    return read.backwards() ? read.range().end() : read.range().start();
  }

  /**
   * Returns where to resume after this partition's part of the range, or null if the range ends
   * there.
   */
  private @Nullable Bytes resumeAfterPartition() {
    if (read.backwards()) {
      var start = source.reach().start();
      return start.equals(read.range().start()) ? null : start;
    }
    var end = source.reach().end();
    return Objects.equals(end, read.range().end()) ? null : end;
  }

  private static Bytes keyOf(ItemOrder order, Bytes item) {
    var key = new ItemWriter().beginItem();
    order.position().forEach(attribute -> append(attribute, item, key));
    return key.endItem().take();
  }

  private static void append(KeyAttribute attribute, Bytes item, ItemWriter key) {
    var value = Items.attribute(item, attribute.name());
    if (value == null) {
      throw new IllegalStateException("An item without its key attribute " + attribute.name());
    }
    key.name(attribute.name()).value(value);
  }
}
