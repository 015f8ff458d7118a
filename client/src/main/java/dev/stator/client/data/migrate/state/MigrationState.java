package dev.stator.client.data.migrate.state;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The content of the state file. Every position is recorded after the target acknowledged the
 * writes before it, so resuming from an older state only repeats work.
 *
 * @param streamArn null in a scan-only migration
 * @param scanStartMillis by the source's clock; 0 in a scan-only migration and in a file of an
 *     earlier release
 * @param shards every shard seen so far, by ID
 * @param complete whether the cut-over is done, after which the target is never written again
 * @param reverse the migration of later changes back to the source, or null. It is saved together
 *     with {@code complete}, so the two directions never run at once. A file without it stays
 *     readable by earlier releases
 */
public record MigrationState(
    int format,
    Table source,
    Table target,
    @Nullable String streamArn,
    long scanStartMillis,
    List<Segment> segments,
    Map<String, ShardPosition> shards,
    long appliedChanges,
    boolean complete,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable MigrationState reverse) {
  static final int FORMAT = 1;

  /**
   * A table to which the state is bound. The address is only for messages, and may change.
   *
   * @param identity differs for a table that was deleted and created again
   */
  public record Table(String address, String name, String identity) {}

  /**
   * The progress of one scan segment.
   *
   * @param lastKey the key after which to continue, in DynamoDB JSON; null at the start
   */
  public record Segment(@Nullable String lastKey, long items, boolean finished) {}

  /**
   * Where to continue in a shard.
   *
   * @param applied true to continue after the sequence number, false to continue at it
   * @param millis no record after the sequence number is older; 0 if unknown
   * @param cursor continues at the same record, but after the empty pages that were already read
   */
  public record ShardPosition(
      @Nullable String parent,
      String sequenceNumber,
      boolean applied,
      boolean finished,
      long millis,
      @Nullable Cursor cursor) {
    public ShardPosition after(String appliedNumber, long recordMillis) {
      return new ShardPosition(parent, appliedNumber, true, finished, recordMillis, null);
    }

    public ShardPosition at(String nextNumber, long recordMillis) {
      return new ShardPosition(parent, nextNumber, false, finished, recordMillis, null);
    }

    public ShardPosition with(@Nullable Cursor other) {
      return new ShardPosition(parent, sequenceNumber, applied, finished, millis, other);
    }

    public ShardPosition finish() {
      return finishAt(millis);
    }

    /**
     * @param endMillis no record of a child shard is older
     */
    public ShardPosition finishAt(long endMillis) {
      return new ShardPosition(parent, sequenceNumber, applied, true, endMillis, null);
    }
  }

  /**
   * A shard iterator, which expires after 15 minutes.
   *
   * @param readThroughMillis the time, by the source's clock, before which it has no more records
   */
  public record Cursor(String iterator, long readThroughMillis) {}

  /** Returns the state before the first item is copied. */
  public static MigrationState initial(
      Table source,
      Table target,
      @Nullable String streamArn,
      long scanStartMillis,
      int segments,
      Map<String, ShardPosition> shards) {
    var unread = Collections.nCopies(segments, new Segment(null, 0, false));
    return new MigrationState(
        FORMAT, source, target, streamArn, scanStartMillis, unread, shards, 0, false, null);
  }

  MigrationState withReverse(MigrationState other) {
    return new MigrationState(
        format,
        source,
        target,
        streamArn,
        scanStartMillis,
        segments,
        shards,
        appliedChanges,
        complete,
        other);
  }

  public long copiedItems() {
    return segments.stream().mapToLong(Segment::items).sum();
  }

  public long finishedSegments() {
    return segments.stream().filter(Segment::finished).count();
  }
}
