package dev.stator.model.stream;

import dev.stator.model.item.BoundedNumbers;
import java.math.BigInteger;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The position of a change in its shard, derived from the log of the shard's partition. Numbers
 * keep increasing across a split, because the child's log continues after the split entry. After a
 * merge, the survivor continues from the higher number of the two partitions.
 *
 * @param index the log index, plus the partition's offset from merges
 * @param ordinal the position among the changes of that entry
 */
public record SequenceNumber(long index, int ordinal) implements Comparable<SequenceNumber> {
  /** Before every change. */
  public static final SequenceNumber FIRST = new SequenceNumber(0, 0);

  /**
   * Before every change too, but accepted by GetShardIterator. Unlike TRIM_HORIZON, it makes the
   * request fail if any record of the shard was trimmed.
   */
  public static final SequenceNumber SHARD_START = new SequenceNumber(0, 1);

  /** After every change. */
  public static final SequenceNumber LAST = new SequenceNumber(Long.MAX_VALUE, 0);

  private static final int TEXT_CHARS_MIN = 21;
  private static final int TEXT_CHARS_MAX = 40;
  private static final long ORDINALS = 1_000_000;

  /** Before all changes of an entry. */
  public static SequenceNumber of(long index) {
    return new SequenceNumber(index, 0);
  }

  /** The next sequence number. */
  public SequenceNumber next() {
    return new SequenceNumber(index, ordinal + 1);
  }

  /** The previous number within the same entry, or this number if it is the entry's first. */
  SequenceNumber previous() {
    return new SequenceNumber(index, Math.max(0, ordinal - 1));
  }

  @Override
  public int compareTo(SequenceNumber that) {
    int byIndex = Long.compare(index, that.index);
    return byIndex != 0 ? byIndex : Integer.compare(ordinal, that.ordinal);
  }

  /** A decimal number: the entry's index, and six digits of the ordinal. */
  public String text() {
    return String.format(Locale.ROOT, "%019d%06d", index, ordinal);
  }

  /** Parses a number of any length that DynamoDB allows. Returns null if the text is invalid. */
  public static @Nullable SequenceNumber parse(String text) {
    if (text.length() < TEXT_CHARS_MIN || text.length() > TEXT_CHARS_MAX) {
      return null;
    }
    for (int i = 0; i < text.length(); i++) {
      if (text.charAt(i) < '0' || text.charAt(i) > '9') {
        return null;
      }
    }
    var parts = BoundedNumbers.integer(text).divideAndRemainder(BigInteger.valueOf(ORDINALS));
    return parts[0].bitLength() >= Long.SIZE
        ? LAST
        : new SequenceNumber(parts[0].longValue(), parts[1].intValue());
  }
}
