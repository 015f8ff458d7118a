package dev.stator.storage.vector;

import dev.stator.model.Bytes;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.Keyspace;
import dev.stator.model.table.TableSchema;
import dev.stator.runtime.memory.MemoryAccount;
import dev.stator.storage.serving.LagBackpressure;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Where an index may differ from its store. Thread-safe.
 *
 * <p><b>Invariant.</b> For every key in the partition's range, the index's last refresh agrees with
 * the store, or the key is queued, or it is in an unverified range. A change is added after it is
 * visible in the store. It is removed after a refresh that follows a later read of the store.
 */
final class Backlog {
  /** An index whose oldest queued change has waited longer does not answer. */
  static final long LAG_NANOS_MAX = TimeUnit.SECONDS.toNanos(30);

  /** If a shorter queue lags, writes are not the cause, and slowing them would not help. */
  static final int BACKPRESSURE_KEYS_MIN = 256;

  /** The heap that a queued key takes, apart from its bytes. */
  private static final int KEY_OVERHEAD_BYTES = 120;

  /** Every index may queue this much, so that a busy index cannot make the others overflow. */
  private static final int GUARANTEED_BYTES = 4096;

  /** The part of a backlog that a child inherits. */
  record Inherited(Map<Bytes, Long> keys, long loadedNanos, List<KeyRange> unverified) {}

  /**
   * A range to compare with the store.
   *
   * @param generation changes whenever ranges become unverified
   */
  record Unverified(KeyRange range, long generation) {}

  private final List<KeyRange> slices;
  private final MemoryAccount memory;
  private final LongSupplier nanoTime;
  private final VerificationTimes times;

  /** The time at which each key was queued, oldest first. */
  private final Map<Bytes, Long> queued = new LinkedHashMap<>();

  /** Keys that have left the queue, and are being indexed. */
  private final Map<Bytes, Long> taken = new LinkedHashMap<>();

  private long bytes;
  private KeyRange range;
  private List<KeyRange> unverified;
  private long generation;

  /** Ranges outside the partition's in which the index may still have entries. */
  private List<KeyRange> foreign;

  private long progress;

  /** The time at which a loaded key was last queued, or else this backlog began. */
  private long loadedNanos;

  /** Whether a batch has been indexed since the start or the last failure, and when. */
  private boolean hasIndexed;

  private long indexedNanos;

  /** The time that the last batch took for each key if it was full, and otherwise 0. */
  private long nanosPerKey;

  /** Whether there are enough keys for backpressure. Writes read it without the lock. */
  private volatile boolean isLong;

  private boolean closed;

  /** Starts with the whole range unverified. */
  Backlog(TableSchema table, KeyRange range, MemoryAccount memory, LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
    this.times = new VerificationTimes(nanoTime);
    this.loadedNanos = nanoTime.getAsLong() - 1;
    this.indexedNanos = loadedNanos;
    this.slices = Keyspace.tableRanges(table);
    this.memory = memory;
    this.range = range;
    this.unverified = Ranges.within(slices, range);
    this.foreign = KeyRange.ALL.minus(range);
  }

  /** Queues a changed key. Returns false if the queue overflows, which leaves all unverified. */
  synchronized boolean add(Bytes key) {
    return add(key, nanoTime.getAsLong());
  }

  private boolean add(Bytes key, long queuedNanos) {
    if (closed || queued.containsKey(key)) {
      return true;
    }
    int cost = cost(key);
    if (bytes + cost <= GUARANTEED_BYTES) {
      memory.charge(cost);
    } else if (!memory.tryReserve(cost)) {
      invalidate();
      return false;
    }
    bytes += cost;
    queued.put(Bytes.wrap(key.toArray()), queuedNanos); // The key may be part of a command.
    isLong = keys() >= BACKPRESSURE_KEYS_MIN;
    return true;
  }

  private static int cost(Bytes key) {
    return key.length() + KEY_OVERHEAD_BYTES;
  }

  /** Makes the whole range unverified. */
  synchronized void invalidate() {
    release(queued);
    if (unverified.isEmpty()) {
      times.started();
    } else {
      times.restarted();
    }
    unverified = Ranges.within(slices, range);
    foreign = KeyRange.ALL.minus(range);
    generation++;
  }

  private void release(Map<Bytes, Long> keys) {
    long freed = keys.keySet().stream().mapToLong(Backlog::cost).sum();
    keys.clear();
    bytes -= freed;
    memory.release(freed);
    isLong = keys() >= BACKPRESSURE_KEYS_MIN;
  }

  /** Follows a split or a merge. */
  synchronized void setRange(KeyRange changed) {
    if (unverified.isEmpty()) {
      times.started();
    }
    var ranges = new ArrayList<>(Ranges.within(unverified, changed));
    changed.minus(range).forEach(added -> ranges.addAll(Ranges.within(slices, added)));
    unverified = List.copyOf(ranges);
    foreign = KeyRange.ALL.minus(changed);
    range = changed;
    generation++;
  }

  VerificationTimes times() {
    return times;
  }

  synchronized KeyRange range() {
    return range;
  }

  synchronized Inherited within(KeyRange child) {
    var keys = new LinkedHashMap<>(taken);
    queued.forEach(keys::putIfAbsent);
    keys.keySet().removeIf(key -> !child.contains(key));
    return new Inherited(keys, loadedNanos, Ranges.within(unverified, child));
  }

  /** Replaces the initial state, for an index that starts as a copy of its parent's. */
  synchronized void inherit(Inherited parent) {
    unverified = parent.unverified;
    parent.keys.forEach(this::add);
    loadedNanos = parent.loadedNanos;
  }

  /** Returns the oldest queued key, or null. It counts as queued until {@link #indexed}. */
  synchronized @Nullable Bytes take() {
    var keys = queued.entrySet().iterator();
    if (!keys.hasNext()) {
      return null;
    }
    var oldest = keys.next();
    var key = oldest.getKey();
    if (taken.containsKey(key)) {
      return null; // The batch has an older state of this item, which it cannot look up yet.
    }
    taken.put(key, oldest.getValue());
    keys.remove();
    return key;
  }

  /**
   * Forgets the keys that were taken.
   *
   * @param full whether the batch reached its size limit, so that it shows the rate of indexing
   */
  synchronized void indexed(boolean full) {
    long nowNanos = nanoTime.getAsLong();
    long elapsedNanos = Math.min(nowNanos - indexedNanos, lagNanos());
    nanosPerKey = full && !taken.isEmpty() ? elapsedNanos / taken.size() : 0;
    indexedNanos = nowNanos;
    hasIndexed = true;
    release(taken);
    progress++;
  }

  /** Forgets all keys and makes the whole range unverified, because the files have lost changes. */
  synchronized void reset() {
    invalidate();
    release(taken);
    hasIndexed = false;
    progress++;
  }

  synchronized @Nullable Unverified nextUnverified() {
    return unverified.isEmpty() ? null : new Unverified(unverified.getFirst(), generation);
  }

  synchronized void verified(KeyRange compared, long ofGeneration) {
    progress++;
    if (ofGeneration == generation) {
      unverified = Ranges.without(unverified, compared);
    }
  }

  synchronized List<KeyRange> unverified() {
    return unverified;
  }

  synchronized @Nullable Unverified nextForeign() {
    return foreign.isEmpty() ? null : new Unverified(foreign.getFirst(), generation);
  }

  synchronized void purged(KeyRange emptied, long ofGeneration) {
    progress++;
    if (ofGeneration == generation) {
      foreign = Ranges.without(foreign, emptied);
    }
  }

  /** Returns a number that grows after each change of the index's entries or of its ranges. */
  synchronized long version() {
    return generation + progress;
  }

  synchronized int keys() {
    return queued.size() + taken.size();
  }

  /** Returns how long the oldest key has been waiting, or 0. */
  synchronized long lagNanos() {
    var times = (taken.isEmpty() ? queued : taken).values().iterator();
    return times.hasNext() ? nanoTime.getAsLong() - times.next() : 0;
  }

  /**
   * Returns the lag for {@link LagBackpressure}, which is the highest of three values.
   *
   * <ul>
   *   <li>The age of the oldest key.
   *   <li>The time that the whole queue will take. With the age alone, writers that are several
   *       times faster than the index would queue too much before they are slowed.
   *   <li>A share of the maximum lag that is reached when the queue is as large as the free memory.
   *       An overflow would make the whole range unverified.
   * </ul>
   *
   * <p>Returns 0 if slower writes would not help: the queue is short, it is waiting for loaded
   * keys, or the index is being opened, has failed or makes no progress.
   */
  long backpressureMillis() {
    if (!isLong) {
      return 0;
    }
    synchronized (this) {
      long ageNanos = lagNanos();
      boolean stalled = Math.min(ageNanos, nanoTime.getAsLong() - indexedNanos) > LAG_NANOS_MAX;
      if (!hasIndexed || stalled || hasLoadedKeys()) {
        return 0;
      }
      long freeBytes = Math.max(1, memory.limitBytes() - memory.usedBytes());
      return Math.max(
          TimeUnit.NANOSECONDS.toMillis(Math.max(ageNanos, keys() * nanosPerKey)),
          LagBackpressure.LAG_MAX_MILLIS * bytes / freeBytes);
    }
  }

  /** Whether a key that was queued at or before this time is still waiting. */
  synchronized boolean hasKeyFrom(long nanos) {
    var times = (taken.isEmpty() ? queued : taken).values().iterator();
    return times.hasNext() && times.next() - nanos <= 0;
  }

  /** Records that the queue has keys of a restore, an import, a refill or a replay of the log. */
  synchronized void markLoaded() {
    loadedNanos = nanoTime.getAsLong();
  }

  /** Whether such keys are still waiting, so that the index is incomplete. */
  synchronized boolean hasLoadedKeys() {
    return hasKeyFrom(loadedNanos);
  }

  synchronized void close() {
    closed = true;
    reset();
  }
}
