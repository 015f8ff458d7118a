package dev.stator.storage.dedup;

import dev.stator.runtime.memory.MemoryAccount;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds the stored row that holds the outcome for a request ID, and lists the rows in log order.
 *
 * <p>The index keeps only a 40-bit fingerprint of each ID, so the caller confirms a match by
 * reading the row. It consists of segments that are filled in turn and freed whole, so no table is
 * ever rehashed. A new segment has room for a third of the live IDs. Results do not depend on
 * segment sizes, nor on whether a segment is on the heap or spilled. Not thread-safe.
 */
final class OutcomeIndex implements AutoCloseable {
  static final long ABSENT = -1;

  private static final int SEGMENT_IDS_MIN = 512;
  private static final int SEGMENT_ROWS_MIN = 256;
  private static final int SEGMENT_IDS_MAX = 1 << 20;

  private final MemoryAccount account;
  private final Path spillFolder;
  private final List<OutcomeSegment> oldestFirst = new ArrayList<>();

  /** The newest segment, unless it is shared. */
  private @Nullable OutcomeSegment writable;

  /** How many rows of the oldest segment have been removed. */
  private int removedRows;

  OutcomeIndex(MemoryAccount account, Path spillFolder) {
    this.account = account;
    this.spillFolder = spillFolder;
  }

  static long fingerprint(long idUpper, long idLower) {
    long mixed = (idUpper ^ Long.rotateLeft(idLower, 32)) * 0x9E3779B97F4A7C15L;
    mixed = (mixed ^ mixed >>> 32) * 0xD6E8FEB86659FD93L;
    return mixed >>> (Long.SIZE - OutcomeSegment.FINGERPRINT_BITS);
  }

  /** Returns the log index of the newest row with this fingerprint that matches, or ABSENT. */
  long find(long fingerprint, LongPredicate matches) {
    LongPredicate liveMatch = logIndex -> !isRemoved(logIndex) && matches.test(logIndex);
    for (int i = oldestFirst.size() - 1; i >= 0; i--) {
      long logIndex = oldestFirst.get(i).find(fingerprint, liveMatch);
      if (logIndex != ABSENT) {
        return logIndex;
      }
    }
    return ABSENT;
  }

  /** Appends a row. The caller then calls {@link #add} at most {@code ids} times. */
  void addRow(long logIndex, long untilMillis, int ids) {
    var segment = writable;
    if (segment == null || !segment.hasRoomForRow(ids)) {
      segment = newSegment(ids);
      oldestFirst.add(segment);
      writable = segment;
    }
    segment.addRow(logIndex, untilMillis);
  }

  /**
   * Adds an ID to the newest row.
   *
   * @param superseded tells whether an older row holds no other ID with this fingerprint
   */
  void add(long fingerprint, LongPredicate superseded) {
    Objects.requireNonNull(writable)
        .add(fingerprint, logIndex -> isRemoved(logIndex) || superseded.test(logIndex));
  }

  /**
   * Removes the oldest row unless it expires between the given times. Returns its index or ABSENT.
   */
  long removeExpired(long nowMillis, long latestMillis) {
    if (oldestFirst.isEmpty()) {
      return ABSENT;
    }
    var oldest = oldestFirst.getFirst();
    long untilMillis = oldest.untilMillis(removedRows);
    if (untilMillis >= nowMillis && untilMillis <= latestMillis) {
      return ABSENT;
    }
    long logIndex = oldest.logIndex(removedRows++);
    if (removedRows == oldest.rows()) {
      oldestFirst.removeFirst().release();
      removedRows = 0;
      if (oldestFirst.isEmpty()) {
        writable = null;
      }
    }
    return logIndex;
  }

  /** Returns an independent index with the same rows. The two share their current segments. */
  OutcomeIndex fork() {
    return copyTo(new OutcomeIndex(account, spillFolder));
  }

  /** Gives an empty index the same rows, by sharing the current segments. */
  OutcomeIndex copyTo(OutcomeIndex empty) {
    writable = null;
    oldestFirst.forEach(OutcomeSegment::retain);
    empty.oldestFirst.addAll(oldestFirst);
    empty.removedRows = removedRows;
    return empty;
  }

  private boolean isRemoved(long logIndex) {
    return logIndex < oldestFirst.getFirst().logIndex(removedRows);
  }

  private OutcomeSegment newSegment(int firstRowIds) {
    long liveIds = 0;
    long liveRows = 0;
    int removed = removedRows;
    for (var segment : oldestFirst) {
      long rows = (long) segment.rows() - removed;
      liveRows += rows;
      liveIds += segment.ids() * rows / segment.rows();
      removed = 0;
    }
    int ids = Math.max(firstRowIds, Math.clamp(liveIds / 3, SEGMENT_IDS_MIN, SEGMENT_IDS_MAX));
    int rows = Math.clamp(Math.max(liveRows / 3, ids / 8), SEGMENT_ROWS_MIN, ids);
    return new OutcomeSegment(
        ids, rows, longs -> SegmentBuffer.allocate(longs, account, spillFolder));
  }

  @Override
  public void close() {
    oldestFirst.forEach(OutcomeSegment::release);
    oldestFirst.clear();
    writable = null;
    removedRows = 0;
  }
}
