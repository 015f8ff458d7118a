package dev.stator.model.feed;

import dev.stator.model.key.KeyRange;
import dev.stator.model.stream.SequenceNumber;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result of reading the unacknowledged records that one partition holds for a consumer. It
 * describes one state of the partition.
 *
 * @param lost why the consumer has missed changes here, or null if it has not
 * @param closedVersion no change of a key in {@code range} with a commit version up to this follows
 *     this state
 * @param applied the first sequence number after this state
 * @param read the positions that the reader reached, except in open shards without new records
 * @param elsewhere the ends of closed shards with earlier changes of keys in {@code range}, whose
 *     records another partition may still hold
 * @param truncated whether the reader stopped at its size limit before the end of this state
 */
public record FeedReport(
    long partitionId,
    KeyRange range,
    @Nullable String lost,
    long closedVersion,
    SequenceNumber applied,
    List<FeedCursor> read,
    List<FeedCursor> elsewhere,
    boolean truncated) {
  public FeedReport {
    read = List.copyOf(read);
    elsewhere = List.copyOf(elsewhere);
  }

  /** Returns the value of {@code lost} in a partition that does not have the consumer. */
  public static String notRegistered(String consumer) {
    return "the consumer " + consumer + " is not registered";
  }

  /** Returns a sentence that describes the gap, or null if there is none. */
  public @Nullable String gap() {
    return lost == null
        ? null
        : "The change feed of partition " + partitionId + " has a gap: " + lost + ".";
  }

  /** Whether this state of a closed shard's holder is later than the shard's end. */
  public boolean isAfter(FeedCursor end) {
    return applied.compareTo(end.next()) > 0;
  }

  /** Whether the consumer has acknowledged all of a closed shard that this partition holds. */
  public boolean hasReleased(FeedCursor end) {
    return lost == null
        && isAfter(end)
        && read.stream().noneMatch(cursor -> cursor.shard().equals(end.shard()));
  }
}
