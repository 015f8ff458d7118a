package dev.stator.model.bulkput;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * A set of the records of one bulk put, by their {@linkplain #number numbers}.
 *
 * @param ranges sorted and combined by the constructor, which also omits empty ones
 */
public record RecordRanges(List<Range> ranges) {
  public static final RecordRanges NONE = new RecordRanges(List.of());
  public static final RecordRanges ALL = new RecordRanges(List.of(new Range(0, Long.MAX_VALUE)));

  private static final int INDEX_BITS = 44;

  /** The records with {@code from <= number < to}. */
  public record Range(long from, long to) {}

  public RecordRanges {
    var combined = new ArrayList<Range>();
    for (var next : ranges.stream().sorted(Comparator.comparingLong(Range::from)).toList()) {
      if (!combined.isEmpty() && next.from <= combined.getLast().to) {
        var last = combined.removeLast();
        combined.add(new Range(last.from, Math.max(last.to, next.to)));
      } else if (next.from < next.to) {
        combined.add(next);
      }
    }
    ranges = List.copyOf(combined);
  }

  /**
   * Returns the number that identifies a record within its job.
   *
   * @param object the position of its object among all objects of the job
   * @param index the position of the record in that object
   */
  public static long number(int object, long index) {
    return ((long) object << INDEX_BITS) + index;
  }

  /** Reads the result of {@link #bounds}. */
  public static RecordRanges ofBounds(List<Long> bounds) {
    var ranges = new ArrayList<Range>();
    for (int i = 1; i < bounds.size(); i += 2) {
      ranges.add(new Range(bounds.get(i - 1), bounds.get(i)));
    }
    return new RecordRanges(ranges);
  }

  /** Returns the start and the end of each range. */
  public List<Long> bounds() {
    return ranges.stream().flatMap(range -> Stream.of(range.from, range.to)).toList();
  }

  public boolean contains(long number) {
    for (var range : ranges) {
      if (number < range.to) {
        return number >= range.from;
      }
    }
    return false;
  }

  public RecordRanges union(RecordRanges other) {
    return new RecordRanges(Stream.concat(ranges.stream(), other.ranges.stream()).toList());
  }
}
