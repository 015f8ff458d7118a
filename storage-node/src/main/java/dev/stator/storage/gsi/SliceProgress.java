package dev.stator.storage.gsi;

import dev.stator.runtime.concurrent.Scheduler;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** How far the leader has propagated the deferred changes of one slice. Thread-safe. */
public final class SliceProgress {
  private final int sliceId;
  private final int tableId;
  private final Scheduler scheduler;
  private final Semaphore progressed = new Semaphore(0);
  private long queuedStamp;
  private long sentStamp;
  private long pendingSinceNanos;

  public SliceProgress(int sliceId, int tableId, Scheduler scheduler) {
    this.scheduler = scheduler;

    this.sliceId = sliceId;
    this.tableId = tableId;
  }

  public int sliceId() {
    return sliceId;
  }

  public int tableId() {
    return tableId;
  }

  /**
   * Records that changes up to a stamp were deferred.
   *
   * @param ageMillis the age of the oldest of them
   */
  public synchronized void queued(long stamp, long ageMillis) {
    if (!isPending()) {
      pendingFor(ageMillis);
    }
    queuedStamp = Math.max(queuedStamp, stamp);
  }

  /** Sets the current age of the oldest change that is not propagated. */
  public synchronized void pendingFor(long ageMillis) {
    pendingSinceNanos =
        scheduler.nanoTime() - TimeUnit.MILLISECONDS.toNanos(Math.max(0, ageMillis));
  }

  public synchronized void sent(long stamp) {
    sentStamp = stamp;
    if (progressed.availablePermits() == 0) {
      progressed.release();
    }
  }

  public synchronized boolean isPending() {
    return sentStamp < queuedStamp;
  }

  synchronized boolean hasSent(long stamp) {
    return sentStamp >= Math.min(stamp, queuedStamp);
  }

  public synchronized long lagMillis() {
    return isPending()
        ? TimeUnit.NANOSECONDS.toMillis(scheduler.nanoTime() - pendingSinceNanos)
        : 0;
  }

  /**
   * Waits until nothing is pending, or until the lag or the wait reaches the limit. One thread at a
   * time.
   */
  public void awaitSent(long lagMillisMax, long startNanos) throws InterruptedException {
    while (isPending()) {
      long waitedMillis = TimeUnit.NANOSECONDS.toMillis(scheduler.nanoTime() - startNanos);
      long remainingMillis = lagMillisMax - Math.max(waitedMillis, lagMillis());
      if (remainingMillis <= 0) {
        return;
      }
      var _ = scheduler.tryAcquire(progressed, Duration.ofMillis(remainingMillis));
    }
  }
}
