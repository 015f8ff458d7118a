package dev.stator.model.item;

import dev.stator.model.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * How much an item counts towards the 1 MB page limit of a Query or Scan.
 *
 * <p>DynamoDB does not fill pages by the documented item size, but by a stored size that can be
 * inferred from where its pages end. An attribute name takes one byte, strings and numbers include
 * their lengths, and every 3 KB of an item add 18 bytes and another copy of the sort key. Long
 * names would let such a page exceed 1 MB of items, so an item counts at least its documented size.
 */
public final class PageWeight {
  private static final int SEGMENT_BYTES = 3072;
  private static final int SEGMENT_OVERHEAD = 18;
  private static final int ITEM_OVERHEAD = 2;
  private static final int ONE_LENGTH_BYTE_MAX = 127;
  private static final int TWO_LENGTH_BYTES_MAX = 16_383;

  private final byte[] array;
  private int stored;

  private PageWeight(byte[] array) {
    this.array = array;
  }

  /**
   * @param size DynamoDB's size of the item
   * @param sortKey name of the table's sort key, if it has one
   */
  public static int of(Bytes item, int size, @Nullable Bytes sortKey) {
    byte[] array = item.array();
    int count = Varint.readLength(array, item.arrayOffset());
    var walk = new PageWeight(array);
    walk.addValues(item.arrayOffset() + Varint.size(count), count, true);
    int stored = count + walk.stored;
    int sortKeySize = 0;
    var key = sortKey == null ? null : Items.attribute(item, sortKey);
    if (key != null) {
      sortKeySize = Items.valueSize(key);
      stored -= 1 + sortKeySize + (key.get(0) == ValueType.STRING ? lengthBytes(sortKeySize) : 1);
    }
    int segments = 1 + (1 + stored) / SEGMENT_BYTES;
    return Math.max(size, ITEM_OVERHEAD + stored + segments * (SEGMENT_OVERHEAD + sortKeySize));
  }

  /**
   * Returns at least {@link #of}, without reading the item. An encoded byte weighs at most 2, as a
   * boolean in a list does. Further copies of the longest sort key add a third of that.
   */
  public static long upperBound(Bytes item) {
    return 3L * item.length() + ITEM_OVERHEAD + SEGMENT_OVERHEAD;
  }

  /**
   * Adds the stored sizes of values, and returns the position after them. It runs for every scanned
   * value, so it keeps the position in a local variable instead of an {@link ItemReader}.
   */
  private int addValues(int start, int count, boolean named) {
    int at = start;
    int sum = 0;
    for (int i = 0; i < count; i++) {
      if (named) {
        int length = Varint.readLength(array, at);
        at += Varint.size(length) + length;
      }
      byte type = array[at++];
      if (type <= ValueType.BINARY) {
        int length = Varint.readLength(array, at);
        at += Varint.size(length);
        sum +=
            switch (type) {
              case ValueType.STRING -> length + lengthBytes(length);
              case ValueType.NUMBER -> NumberCodec.size(array[at], length) + 1;
              default -> length + 1;
            };
        at += length;
      } else if (type <= ValueType.NOTHING) {
        sum += type == ValueType.NOTHING ? 0 : 1;
      } else {
        at = addContainer(type, at);
      }
    }
    stored += sum;
    return at;
  }

  private int addContainer(byte type, int lengthAt) {
    int at = lengthAt + Integer.BYTES;
    int count = Varint.readLength(array, at);
    if (type == ValueType.LIST || type == ValueType.MAP) {
      stored += 3 + (type == ValueType.MAP ? 2 * count : count);
      return addValues(at + Varint.size(count), count, type == ValueType.MAP);
    }
    int end = at + Varint.fixed32(array, lengthAt);
    stored += Items.valueSize(Bytes.wrap(array, lengthAt - 1, end - lengthAt + 1)) + count + 1;
    return end;
  }

  private static int lengthBytes(int length) {
    if (length <= ONE_LENGTH_BYTE_MAX) {
      return 1;
    }
    return length <= TWO_LENGTH_BYTES_MAX ? 2 : 3;
  }
}
