package dev.stator.client.experiment.bench.workload;

import java.util.TreeSet;

/** Numbers new items, and tracks up to which number all inserts have ended. Thread-safe. */
public final class InsertCounter {
  private final TreeSet<Long> inFlight = new TreeSet<>();
  private long next;
  private volatile long itemCount;

  public InsertCounter(long initialItems) {
    this.next = initialItems;
    this.itemCount = initialItems;
  }

  public synchronized long begin() {
    inFlight.add(next);
    return next++;
  }

  /** A failed insert also ends, as in YCSB. Otherwise it would hide all later items. */
  public synchronized void end(long item) {
    inFlight.remove(item);
    itemCount = inFlight.isEmpty() ? next : inFlight.first();
  }

  /** Returns the lowest item number whose insert has not ended. */
  public long itemCount() {
    return itemCount;
  }
}
