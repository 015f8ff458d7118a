package dev.stator.model.expression;

import dev.stator.model.Bytes;
import dev.stator.model.item.ItemReader;
import dev.stator.model.item.Items;
import dev.stator.model.item.ValueEquality;
import dev.stator.model.item.ValueType;

/**
 * Compares values without preparation, which is fastest for ordinary conditions. It gives up after
 * a number of steps that is linear in the item and the condition.
 */
final class DirectComparisons extends Comparisons {
  private static final int STEPS_PER_BYTE = 16;

  /** Lets a long condition on a small item finish without an index. */
  private static final int STEPS_PER_TERM = 256;

  private static final int UNORDERED_STEPS_PER_BYTE = 8;

  /** Thrown by any operation that exceeds the limit. */
  static final class LimitExceededException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private LimitExceededException() {
      super(null, null, false, false);
    }
  }

  private long stepsMax;

  DirectComparisons(Bytes item) {
    stepsMax = (long) STEPS_PER_BYTE * item.length();
  }

  @Override
  void spend(long more) {
    super.spend(more);
    if (steps() > stepsMax) {
      throw new LimitExceededException();
    }
  }

  @Override
  boolean equal(Bytes left, Bytes right) {
    if (left.length() != right.length() || left.get(0) != right.get(0)) {
      return false;
    }
    if (sameBytes(left, right)) {
      return true;
    }
    if (left.get(0) != ValueType.MAP && left.get(0) != ValueType.LIST) {
      return false;
    }
    spend((long) UNORDERED_STEPS_PER_BYTE * left.length());
    return ValueEquality.sameValue(left, right);
  }

  @Override
  boolean contains(Bytes whole, Bytes part) {
    stepsMax += STEPS_PER_TERM;
    if (isText(whole)) {
      return hasSubstring(Items.scalar(whole), part);
    }
    boolean list = whole.get(0) == ValueType.LIST;
    var reader = new ItemReader(whole);
    for (int rest = reader.enter(); rest > 0; rest--) {
      spend(ELEMENT_STEPS);
      var element = nextElement(whole, reader);
      if (list ? equal(element, part) : sameBytes(element, part)) {
        return true;
      }
    }
    return false;
  }

  private boolean hasSubstring(Bytes text, Bytes part) {
    if (part.isEmpty()) {
      return true;
    }
    int last = text.length() - part.length();
    spend(Math.max(0, last));
    byte first = part.get(0);
    for (int at = 0; at <= last; at++) {
      if (text.get(at) == first) {
        int common = commonLength(text, at, part);
        if (common == part.length()) {
          return true;
        }
        spend(ELEMENT_STEPS + common / COMPARED_BYTES_PER_STEP);
      }
    }
    return false;
  }
}
