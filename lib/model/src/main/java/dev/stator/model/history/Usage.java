package dev.stator.model.history;

import java.util.stream.Stream;

/**
 * The traffic of a table or index during a period. Each item of a batch or transaction counts as
 * one request, and a PartiQL statement counts as the gets, queries, scans or writes that it runs.
 *
 * <p>A read counts as a request of the table or index that it reads. A write counts for the table
 * and for each index that it changes. As in DynamoDB, a table's units include those of its local
 * indexes, but not those of its global indexes.
 *
 * @param peakReadUnits the most units per second, as a mean over five seconds
 * @param largestItemBytes DynamoDB's size of the largest item that was written; 0 for an index
 * @param cache the cache lookups of a table, including those of its indexes
 * @param active from the first request to the last; empty from earlier releases
 */
public record Usage(
    Requests get,
    Requests query,
    Requests scan,
    Requests write,
    Throttles throttledReads,
    Throttles throttledWrites,
    double peakReadUnits,
    double peakWriteUnits,
    int largestItemBytes,
    CacheLookups cache,
    TimeSpan active) {
  public static final Usage NONE =
      new Usage(
          Requests.NONE,
          Requests.NONE,
          Requests.NONE,
          Requests.NONE,
          Throttles.NONE,
          Throttles.NONE,
          0,
          0,
          0);

  /**
   * The requests of one kind.
   *
   * @param scanned the rows that queries or scans evaluated; otherwise 0
   * @param returned the rows that reads returned or counted
   */
  public record Requests(long count, double units, long scanned, long returned) {
    public static final Requests NONE = new Requests(0, 0, 0, 0);

    public Requests plus(Requests other) {
      return other.equals(NONE)
          ? this
          : new Requests(
              count + other.count,
              units + other.units,
              scanned + other.scanned,
              returned + other.returned);
    }

    private Requests times(double share) {
      return new Requests(
          Math.round(share * count),
          share * units,
          Math.round(share * scanned),
          Math.round(share * returned));
    }
  }

  /** Creates usage without cache lookups and times. */
  public Usage(
      Requests get,
      Requests query,
      Requests scan,
      Requests write,
      Throttles throttledReads,
      Throttles throttledWrites,
      double peakReadUnits,
      double peakWriteUnits,
      int largestItemBytes) {
    this(
        get,
        query,
        scan,
        write,
        throttledReads,
        throttledWrites,
        peakReadUnits,
        peakWriteUnits,
        largestItemBytes,
        CacheLookups.NONE,
        TimeSpan.NONE);
  }

  /** Returns the number of gets, queries and scans. */
  public long reads() {
    return get.count + query.count + scan.count;
  }

  public double readUnits() {
    return get.units + query.units + scan.units;
  }

  public double writeUnits() {
    return write.units;
  }

  /** Returns the units plus one for each throttle event, as a measure of how busy this is. */
  public double demand() {
    return readUnits() + writeUnits() + (double) (throttledReads.total() + throttledWrites.total());
  }

  /** Adds the counts, and keeps the larger peaks and item size. */
  public Usage plus(Usage other) {
    return new Usage(
        get.plus(other.get),
        query.plus(other.query),
        scan.plus(other.scan),
        write.plus(other.write),
        throttledReads.plus(other.throttledReads),
        throttledWrites.plus(other.throttledWrites),
        Math.max(peakReadUnits, other.peakReadUnits),
        Math.max(peakWriteUnits, other.peakWriteUnits),
        Math.max(largestItemBytes, other.largestItemBytes),
        cache.plus(other.cache),
        active.union(other.active));
  }

  /** Returns the part that lies in a span, assuming an even rate while {@link #active}. */
  public Usage during(TimeSpan span) {
    double share = active.shareIn(span);
    if (share == 0 || share == 1) {
      return share == 0 ? NONE : this;
    }
    return new Usage(
        get.times(share),
        query.times(share),
        scan.times(share),
        write.times(share),
        throttledReads.times(share),
        throttledWrites.times(share),
        peakReadUnits,
        peakWriteUnits,
        largestItemBytes,
        CacheLookups.of(Math.round(share * cache.hits()), Math.round(share * cache.misses())),
        active.intersection(span));
  }

  /** Estimates the heap that this value retains. Unused parts share one object. */
  public long heapBytes() {
    return 104
        + (cache.total() > 0 ? 32 : 0)
        + 48
            * Stream.of(get, query, scan, write).filter(part -> !part.equals(Requests.NONE)).count()
        + 72 * Stream.of(throttledReads, throttledWrites).filter(part -> part.total() > 0).count();
  }

  public Usage withPeaks(double readUnits, double writeUnits) {
    return new Usage(
        get,
        query,
        scan,
        write,
        throttledReads,
        throttledWrites,
        readUnits,
        writeUnits,
        largestItemBytes,
        cache,
        active);
  }

  public Usage withActive(TimeSpan span) {
    return new Usage(
        get,
        query,
        scan,
        write,
        throttledReads,
        throttledWrites,
        peakReadUnits,
        peakWriteUnits,
        largestItemBytes,
        cache,
        span);
  }
}
