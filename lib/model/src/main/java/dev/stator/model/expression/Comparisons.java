package dev.stator.model.expression;

import dev.stator.model.Bytes;
import dev.stator.model.item.ItemReader;
import dev.stator.model.item.ValueType;
import java.util.Arrays;

/** The operations of a condition whose cost grows with the size of a value. Not thread-safe. */
abstract sealed class Comparisons permits DirectComparisons, IndexedComparisons {
  /** Arrays are compared at least this many bytes at a time. */
  static final int COMPARED_BYTES_PER_STEP = 8;

  static final int ELEMENT_STEPS = 8;

  private long steps;

  /** See {@link ConditionEvaluator#steps}. */
  final long steps() {
    return steps;
  }

  void spend(long more) {
    steps += more;
  }

  /** Whether two encoded values are equal, ignoring the order of map entries. */
  abstract boolean equal(Bytes left, Bytes right);

  /**
   * Whether a string or binary contains some bytes, or a list or set contains an element.
   *
   * @param whole an encoded value
   * @param part an encoded value for a list, and otherwise the content of one
   */
  abstract boolean contains(Bytes whole, Bytes part);

  /** Returns the number of leading bytes that are equal. */
  int commonLength(Bytes left, Bytes right) {
    int common = commonLength(left, 0, right);
    spend(common / COMPARED_BYTES_PER_STEP);
    return common;
  }

  static int commonLength(Bytes left, int leftFrom, Bytes right) {
    int length = Math.min(left.length() - leftFrom, right.length());
    int leftStart = left.arrayOffset() + leftFrom;
    int rightStart = right.arrayOffset();
    int mismatch =
        Arrays.mismatch(
            left.array(),
            leftStart,
            leftStart + length,
            right.array(),
            rightStart,
            rightStart + length);
    return mismatch < 0 ? length : mismatch;
  }

  final boolean sameBytes(Bytes left, Bytes right) {
    return left.length() == right.length() && commonLength(left, right) == left.length();
  }

  /** Compares as unsigned bytes. */
  final int order(Bytes left, Bytes right) {
    int common = commonLength(left, right);
    return common == left.length() || common == right.length()
        ? left.length() - right.length()
        : Byte.compareUnsigned(left.get(common), right.get(common));
  }

  /** DynamoDB measures a string in UTF-16 code units, not in bytes or code points. */
  int utf16Length(Bytes utf8) {
    spend(utf8.length());
    int length = 0;
    for (int i = 0; i < utf8.length(); i++) {
      int lead = utf8.get(i) & 0xff;
      if (lead < 0x80 || lead >= 0xc0) {
        length += lead >= 0xf0 ? 2 : 1;
      }
    }
    return length;
  }

  /** Reads the next element of a list or set, in the form that {@link #contains} looks for. */
  static Bytes nextElement(Bytes container, ItemReader reader) {
    if (container.get(0) == ValueType.LIST) {
      return reader.readValue();
    }
    reader.readElement();
    return reader.content();
  }

  static boolean isText(Bytes value) {
    return value.get(0) == ValueType.STRING || value.get(0) == ValueType.BINARY;
  }
}
