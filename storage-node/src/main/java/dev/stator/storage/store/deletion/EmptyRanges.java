package dev.stator.storage.store.deletion;

import dev.stator.model.Bytes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Remembers key ranges that have tombstones but no rows, such as the head of a table that is used
 * as a queue. A forward Query that starts in one seeks to its end. Removing the tombstones instead
 * would take a flush and a compaction for every few thousand messages. Thread-safe.
 *
 * <p>Invariant: a range has no row in the store or in the batch that is being written. A put
 * therefore shortens its range before it becomes visible.
 *
 * <p>A reader's snapshot can be older or newer than the ranges that it sees. It therefore registers
 * a {@link Seek} before it takes the snapshot. The seek records the lowest key that is put from
 * then on, including by a write in progress, and neither skips nor reports anything beyond that
 * key.
 */
public final class EmptyRanges {
  static final int BYTES_MAX = 64 << 10;
  private static final int RANGE_OVERHEAD_BYTES = 96;

  /** The end of a range that no seek has measured yet. */
  private static final byte[] UNMEASURED = {};

  /** The exclusive end of each range, by its start. The ranges are disjoint. */
  private final TreeMap<byte[], byte[]> ranges = new TreeMap<>(Arrays::compareUnsigned);

  private final List<Seek> seeks = new ArrayList<>();
  private List<byte[]> keysBeingPut = List.of();
  private int bytes;
  private volatile boolean used;

  /**
   * Reports many tombstones at the start of a scan, so that the next scan measures them. Returns
   * false if that is unlikely to help, because they have been measured before or there is no room.
   */
  public synchronized boolean track(Bytes start, Bytes end) {
    byte[] from = start.toArray();
    if (startOfRangeAt(from) != null) {
      return true; // a concurrent scan has reported them
    }
    used = true;
    boolean isNew = ranges.subMap(from, end.toArray()).isEmpty();
    put(from, UNMEASURED);
    return isNew && !ranges.isEmpty();
  }

  /** Registers a forward scan before it takes its snapshot. Returns null if no range applies. */
  public @Nullable Seek beginSeek(Bytes start, Bytes end) {
    return used ? register(start.toArray(), end) : null;
  }

  private synchronized @Nullable Seek register(byte[] start, Bytes end) {
    byte[] rangeStart = startOfRangeAt(start);
    if (rangeStart == null) {
      return null;
    }
    var seek = new Seek(start, endOf(rangeStart), end.toArray());
    keysBeingPut.forEach(seek::recordPut);
    seeks.add(seek);
    return seek;
  }

  /** Called before a batch is written. The list must not change until {@link #endWrite}. */
  public synchronized void beginWrite(List<byte[]> putKeys) {
    keysBeingPut = putKeys;
    for (int i = 0; used && i < putKeys.size(); i++) {
      byte[] key = putKeys.get(i);
      byte[] start = ranges.floorKey(key);
      if (start != null && isBefore(key, endOf(start))) {
        put(start, key);
      }
      for (int j = 0; j < seeks.size(); j++) {
        seeks.get(j).recordPut(key);
      }
    }
  }

  public synchronized void endWrite() {
    keysBeingPut = List.of();
  }

  /** Returns the start of the range that contains the key or ends at it, or null. */
  private byte @Nullable [] startOfRangeAt(byte[] key) {
    byte[] start = ranges.floorKey(key);
    return start == null || isBefore(max(start, endOf(start)), key) ? null : start;
  }

  private byte[] endOf(byte[] start) {
    return Objects.requireNonNull(ranges.get(start));
  }

  /** Adds a range, and joins it with those that it overlaps. */
  private void add(byte[] from, byte[] to) {
    byte[] start = Objects.requireNonNullElse(startOfRangeAt(from), from);
    byte[] end = to;
    for (byte[] joined : List.copyOf(ranges.subMap(start, true, to, true).keySet())) {
      end = max(end, endOf(joined));
      remove(joined);
    }
    put(start, end);
  }

  /** Forgets all ranges at the size limit. Those that still matter are tracked again. */
  private void put(byte[] start, byte[] end) {
    remove(start);
    ranges.put(start, end);
    bytes += RANGE_OVERHEAD_BYTES + start.length + end.length;
    if (bytes > BYTES_MAX) {
      ranges.clear();
      bytes = 0;
    }
  }

  private void remove(byte[] start) {
    byte[] end = ranges.remove(start);
    if (end != null) {
      bytes -= RANGE_OVERHEAD_BYTES + start.length + end.length;
    }
  }

  private static boolean isBefore(byte[] one, byte[] other) {
    return Arrays.compareUnsigned(one, other) < 0;
  }

  private static byte[] min(byte[] one, byte[] other) {
    return isBefore(one, other) ? one : other;
  }

  private static byte[] max(byte[] one, byte[] other) {
    return isBefore(one, other) ? other : one;
  }

  /** One scan's search for its first row. It must be closed. */
  public final class Seek implements AutoCloseable {
    private final byte[] start;
    private final byte[] emptyUntil;

    /** The end of the scan, or the lowest key in it that was put since the seek began. */
    private byte[] limit;

    private Seek(byte[] start, byte[] emptyUntil, byte[] end) {
      this.start = start;
      this.emptyUntil = emptyUntil;
      this.limit = end;
    }

    private void recordPut(byte[] key) {
      if (!isBefore(key, start)) {
        limit = min(limit, key);
      }
    }

    /** Whether an earlier scan has measured the range. */
    public boolean isMeasured() {
      return emptyUntil.length > 0;
    }

    /** Returns the key to seek to. The scan must have taken its snapshot. */
    public byte[] target() {
      synchronized (EmptyRanges.this) {
        return max(start, min(emptyUntil, limit));
      }
    }

    /** Reports the key of the scan's first row, or null if it has none. */
    public void found(byte @Nullable [] firstKey) {
      synchronized (EmptyRanges.this) {
        add(start, firstKey == null ? limit : min(firstKey, limit));
      }
    }

    @Override
    public void close() {
      synchronized (EmptyRanges.this) {
        seeks.remove(this);
      }
    }
  }
}
