package dev.stator.storage.gsi;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Tracks a replica's GSI propagation. The apply thread reports what it has queued, and the leader's
 * propagator reports what it has delivered. Thread-safe.
 */
public final class GsiProgress {
  private static final long AWAIT_TIMEOUT_SECONDS = 2;

  private volatile long appended;
  private volatile Map<Integer, StoredBackfill> backfills = Map.of();
  private volatile Runnable onChange = () -> {};
  private volatile long propagated;
  private volatile @Nullable Long pendingSinceNanos;
  private final List<Waiter> waiters = new ArrayList<>();

  private record Waiter(long stamp, CompletableFuture<Void> reached) {}

  /** Resets the progress when a store is opened. */
  void load(@Nullable GsiChange last, Map<Integer, StoredBackfill> backfills) {
    appended = last == null ? 0 : last.stamp();
    this.backfills = backfills;
    propagated = 0;
    nothingPending();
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

  /** Sets the current age of the oldest change that this leader has not propagated. */
  public void pendingFor(long ageMillis) {
    pendingSinceNanos = System.nanoTime() - TimeUnit.MILLISECONDS.toNanos(Math.max(0, ageMillis));
  }

  public void nothingPending() {
    pendingSinceNanos = null;
  }

  /** Returns the age of the oldest change that this leader has not propagated. */
  public long lagMillis() {
    var since = pendingSinceNanos;
    return since == null ? 0 : TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - since);
  }

  /** Whether any queued change is not known to be propagated. */
  public boolean pending() {
    return propagated < appended;
  }

  /** Records that all changes up to the stamp have been applied by their targets. */
  public void propagated(long stamp) {
    propagated = stamp;
    var reached = new ArrayList<Waiter>();
    synchronized (waiters) {
      for (Iterator<Waiter> all = waiters.iterator(); all.hasNext(); ) {
        var waiter = all.next();
        if (waiter.stamp <= stamp || waiter.reached.isDone()) {
          all.remove();
          reached.add(waiter);
        }
      }
    }
    reached.forEach(waiter -> waiter.reached.complete(null));
  }

  private void remove(Waiter waiter) {
    synchronized (waiters) {
      waiters.remove(waiter);
    }
  }

  /**
   * Returns a future that completes when this leader has propagated all changes up to a version.
   */
  public CompletableFuture<Void> awaitPropagated(long version) {
    long stamp = Math.min(version, appended);
    var reached = new CompletableFuture<Void>().orTimeout(AWAIT_TIMEOUT_SECONDS, TimeUnit.SECONDS);
    synchronized (waiters) {
      if (propagated < stamp) {
        var waiter = new Waiter(stamp, reached);
        waiters.add(waiter);
        reached.whenComplete((done, late) -> remove(waiter));
        return reached;
      }
    }
    reached.complete(null);
    return reached;
  }
}
