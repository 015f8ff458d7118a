package dev.stator.storage.gsi;

import dev.stator.model.key.KeyRange;
import dev.stator.runtime.concurrent.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tracks a replica's GSI propagation. The apply thread reports what it has queued, and the leader's
 * propagator reports what it has delivered. Thread-safe.
 */
public final class GsiProgress {
  private static final Duration AWAIT_TIMEOUT = Duration.ofSeconds(2);

  private final Scheduler scheduler;

  private volatile long appended;
  private volatile Map<Integer, StoredBackfill> backfills = Map.of();
  private volatile Runnable onChange = () -> {};
  private volatile long propagated;
  private volatile @Nullable Long pendingSinceNanos;
  private volatile int pendingTableId;
  private volatile Map<Integer, List<SliceProgress>> deferredByTable = Map.of();
  private final List<Waiter> waiters = new ArrayList<>();

  private record Waiter(KeyRange items, long stamp, CompletableFuture<Void> reached) {}

  GsiProgress(Scheduler scheduler) {
    this.scheduler = scheduler;
  }

  /** Resets the progress when a store is opened. */
  void load(long lastStamp, Map<Integer, StoredBackfill> backfills) {
    appended = lastStamp;
    this.backfills = backfills;
    forgetDeferred();
    nothingPending();
  }

  /** Sets the slices whose changes are propagated separately. */
  public void deferred(Collection<SliceProgress> slices) {
    deferredByTable = slices.stream().collect(Collectors.groupingBy(SliceProgress::tableId));
  }

  /** Forgets the deferred slices, and with them which changes are known to be propagated. */
  public void forgetDeferred() {
    synchronized (waiters) {
      propagated = 0;
      deferredByTable = Map.of();
    }
  }

  public boolean isDeferred(int tableId) {
    return deferredByTable.containsKey(tableId);
  }

  public boolean hasDeferred() {
    return !deferredByTable.isEmpty();
  }

  /** Records the stamp of the last change that an entry has queued. */
  void appended(long stamp) {
    appended = stamp;
    onChange.run();
  }

  void backfills(Map<Integer, StoredBackfill> backfills) {
    this.backfills = backfills;
    onChange.run();
  }

  /**
   * Sets the listener that is called when there may be changes to send or progress to record. It
   * must not block.
   */
  public void onChange(Runnable listener) {
    onChange = listener;
  }

  /** Wakes the propagator, because a caller is waiting for the queue to drain. */
  public void requestPropagation() {
    onChange.run();
  }

  /** Returns the progress of the backfills, by index ID. */
  public Map<Integer, StoredBackfill> backfills() {
    return backfills;
  }

  /** Returns the stamp of the last queued change. */
  public long lastAppended() {
    return appended;
  }

  /** Sets the table and the current age of the oldest pending change in the shared queue. */
  public void pendingFor(int tableId, long ageMillis) {
    pendingTableId = tableId;
    pendingSinceNanos =
        scheduler.nanoTime() - TimeUnit.MILLISECONDS.toNanos(Math.max(0, ageMillis));
  }

  public void nothingPending() {
    pendingSinceNanos = null;
  }

  /** Returns the age of the oldest change that this leader has not propagated. */
  public long lagMillis() {
    return Math.max(
        sharedLagMillis(), deferredSlices().mapToLong(SliceProgress::lagMillis).max().orElse(0));
  }

  /** Returns the lag of one table, which deferred changes of other tables do not affect. */
  public long lagMillis(int tableId) {
    long lag = sharedLagMillis();
    for (var slice : deferredByTable.getOrDefault(tableId, List.of())) {
      lag = Math.max(lag, slice.lagMillis());
    }
    return lag;
  }

  /** Returns the lags of the deferred tables and of the table with the oldest shared change. */
  public Map<Integer, Long> lagMillisByTable() {
    var lags = new HashMap<Integer, Long>();
    deferredSlices().forEach(slice -> lags.merge(slice.tableId(), slice.lagMillis(), Math::max));
    long shared = sharedLagMillis();
    if (shared > 0) {
      lags.merge(pendingTableId, shared, Math::max);
    }
    return lags;
  }

  private Stream<SliceProgress> deferredSlices() {
    return deferredByTable.values().stream().flatMap(List::stream);
  }

  /** Returns the age of the oldest pending change in the queue that all tables share. */
  public long sharedLagMillis() {
    var since = pendingSinceNanos;
    return since == null ? 0 : TimeUnit.NANOSECONDS.toMillis(scheduler.nanoTime() - since);
  }

  /** Whether any change in the shared queue is not known to be propagated or deferred. */
  public boolean pending() {
    return propagated < appended;
  }

  /** Records that all changes up to the stamp are applied by their targets, or deferred. */
  public void propagated(long stamp) {
    propagated = stamp;
    releaseWaiters();
  }

  /** Completes the waits whose changes have been propagated. */
  public void releaseWaiters() {
    var reached = new ArrayList<Waiter>();
    synchronized (waiters) {
      for (Iterator<Waiter> all = waiters.iterator(); all.hasNext(); ) {
        var waiter = all.next();
        if (hasPropagated(waiter.items, waiter.stamp) || waiter.reached.isDone()) {
          all.remove();
          reached.add(waiter);
        }
      }
    }
    reached.forEach(waiter -> waiter.reached.complete(null));
  }

  private boolean hasPropagated(KeyRange items, long stamp) {
    return propagated >= stamp
        && deferredSlices()
            .allMatch(slice ->
                slice.hasSent(stamp) || !DeferredQueue.itemsOf(slice.sliceId()).overlaps(items));
  }

  private void remove(Waiter waiter) {
    synchronized (waiters) {
      waiters.remove(waiter);
    }
  }

  /**
   * Returns a future that completes when this leader has propagated the changes of some items up to
   * a version.
   */
  public CompletableFuture<Void> awaitPropagated(KeyRange items, long version) {
    long stamp = Math.min(version, appended);
    var reached = scheduler.orTimeout(new CompletableFuture<Void>(), AWAIT_TIMEOUT);
    synchronized (waiters) {
      if (!hasPropagated(items, stamp)) {
        var waiter = new Waiter(items, stamp, reached);
        waiters.add(waiter);
        reached.whenComplete((done, late) -> remove(waiter));
        return reached;
      }
    }
    reached.complete(null);
    return reached;
  }
}
