package dev.stator.router.request.history;

import dev.stator.model.history.CacheLookups;
import dev.stator.model.history.Throttles;
import dev.stator.model.history.TimeSpan;
import dev.stator.model.history.Usage;

/** The mutable form of one table's or index's {@link Usage}. Not thread-safe. */
final class UsageCounter {
  static final int HEAP_BYTES = 336;

  /** The requests of one kind. */
  static final class Requests {
    private long count;
    private double units;
    private long scanned;
    private long returned;

    void add(int requests, double moreUnits, int rowsScanned, int rowsReturned) {
      count += requests;
      units += moreUnits;
      scanned += rowsScanned;
      returned += rowsReturned;
    }

    private Usage.Requests total() {
      return Usage.Requests.NONE.plus(new Usage.Requests(count, units, scanned, returned));
    }
  }

  final Requests get = new Requests();
  final Requests query = new Requests();
  final Requests scan = new Requests();
  final Requests write = new Requests();
  private Throttles throttledReads = Throttles.NONE;
  private Throttles throttledWrites = Throttles.NONE;
  private int largestItemBytes;
  private long cacheHits;
  private long cacheMisses;
  private long firstMillis = Long.MAX_VALUE;
  private long lastMillis;

  void usedAt(long millis) {
    firstMillis = Math.min(firstMillis, millis);
    lastMillis = Math.max(lastMillis, millis);
  }

  void cacheLookup(boolean hit) {
    if (hit) {
      cacheHits++;
    } else {
      cacheMisses++;
    }
  }

  void throttled(boolean isWrite, Throttles events) {
    if (isWrite) {
      throttledWrites = throttledWrites.plus(events);
    } else {
      throttledReads = throttledReads.plus(events);
    }
  }

  void wroteItem(int bytes) {
    largestItemBytes = Math.max(largestItemBytes, bytes);
  }

  Usage total() {
    return new Usage(
        get.total(),
        query.total(),
        scan.total(),
        write.total(),
        throttledReads,
        throttledWrites,
        0,
        0,
        largestItemBytes,
        CacheLookups.of(cacheHits, cacheMisses),
        new TimeSpan(firstMillis, lastMillis + 1));
  }
}
