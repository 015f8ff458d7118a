package dev.stator.model.stream;

import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Identifies a shard. A child's ID sorts after its parent's.
 *
 * @param number the creation time in milliseconds since 1970, or more if the order requires that.
 *     Before version 3 it was based on the log index, see {@link #opened}
 * @param partitionId the partition that opened the shard. It holds the records, unless it was
 *     merged into another
 */
public record ShardId(long number, long partitionId) implements Comparable<ShardId> {
  private static final Pattern TEXT = Pattern.compile("shardId-(\\d{20})-([0-9a-f]{8,16})");

  private static final int ORDINAL_BITS = 16;

  /**
   * Returns an index-based ID.
   *
   * @param index of the log entry that opens it, as {@link SequenceNumber} counts
   * @param ordinal among the shards that this entry opens
   */
  public static ShardId opened(long index, int ordinal, long partitionId) {
    return new ShardId(index << ORDINAL_BITS | ordinal, partitionId);
  }

  /** Returns the first position after the entry that opened a shard with an index-based ID. */
  public SequenceNumber opening() {
    return SequenceNumber.of((number >>> ORDINAL_BITS) + 1);
  }

  @Override
  public int compareTo(ShardId that) {
    int byNumber = Long.compare(number, that.number);
    return byNumber != 0 ? byNumber : Long.compareUnsigned(partitionId, that.partitionId);
  }

  @Override
  public String toString() {
    return String.format(Locale.ROOT, "shardId-%020d-%08x", number, partitionId);
  }

  /** Returns null if the text is not a valid shard ID. */
  public static @Nullable ShardId parse(String text) {
    var matcher = TEXT.matcher(text);
    if (!matcher.matches()) {
      return null;
    }
    try {
      var id =
          new ShardId(
              Long.parseLong(matcher.group(1)), Long.parseUnsignedLong(matcher.group(2), 16));
      return id.toString().equals(text) ? id : null;
    } catch (NumberFormatException e) {
      return null;
    }
  }
}
