package dev.stator.proto.item;

import dev.stator.model.Bytes;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result of a {@link RangeRead}.
 *
 * @param items the encoded items that match the filter, after projection
 * @param count how many items match the filter
 * @param scanned how many items were evaluated
 * @param scannedBytes the total DynamoDB size of the evaluated items or index entries, which
 *     determines the cost
 * @param fetchedBytes the size of the items fetched from the table for an index read, each rounded
 *     up to whole read units
 * @param weight what counts towards the read's {@code bytesMax}: the {@link
 *     dev.stator.model.item.PageWeight}s of the evaluated items, plus {@code fetchedBytes}. It can
 *     be lower if the read has reached its {@code itemsMax}
 * @param lastKey the encoded key attributes of the last item evaluated, or null if there was none
 * @param resume where the unread part begins: forwards from this row key, or backwards below it.
 *     Null if the whole range was read
 * @param more whether DynamoDB would return a LastEvaluatedKey: the read reached a limit, even at
 *     the range's last item, or part of the range is unread
 */
public record RangePage(
    List<Bytes> items,
    int count,
    int scanned,
    long scannedBytes,
    long fetchedBytes,
    long weight,
    @Nullable Bytes lastKey,
    @Nullable Bytes resume,
    boolean more) {

  /** The page of an empty range. */
  public static final RangePage EMPTY = new RangePage(List.of(), 0, 0, 0, 0, 0, null, null, false);

  /** A page that needed no fetches from the table. */
  public RangePage(
      List<Bytes> items,
      int count,
      int scanned,
      long scannedBytes,
      long weight,
      @Nullable Bytes lastKey,
      @Nullable Bytes resume,
      boolean more) {
    this(items, count, scanned, scannedBytes, 0, weight, lastKey, resume, more);
  }

  public RangePage {
    items = List.copyOf(items);
  }

  /** Concatenates this page and the next. */
  public RangePage and(RangePage next) {
    var all = items;
    if (items.isEmpty()) {
      all = next.items;
    } else if (!next.items.isEmpty()) {
      all = new ArrayList<>(items.size() + next.items.size());
      all.addAll(items);
      all.addAll(next.items);
    }
    return new RangePage(
        all,
        count + next.count,
        scanned + next.scanned,
        scannedBytes + next.scannedBytes,
        fetchedBytes + next.fetchedBytes,
        weight + next.weight,
        next.lastKey != null ? next.lastKey : lastKey,
        next.resume,
        next.more);
  }

  /** Returns this page marked as the last one. */
  public RangePage last() {
    return new RangePage(
        items, count, scanned, scannedBytes, fetchedBytes, weight, lastKey, null, false);
  }

  /** The bytes of the items as they are returned. */
  public long itemBytes() {
    long bytes = 0;
    for (var item : items) {
      bytes += item.length();
    }
    return bytes;
  }
}
