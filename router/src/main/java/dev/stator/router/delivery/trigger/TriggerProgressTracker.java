package dev.stator.router.delivery.trigger;

import dev.stator.model.stream.ShardId;
import dev.stator.model.trigger.ShardCheckpoint;
import dev.stator.model.trigger.TriggerHealth;
import dev.stator.model.trigger.TriggerProgress;
import dev.stator.model.trigger.TriggerRecord;
import dev.stator.model.trigger.TriggerStop;
import dev.stator.router.delivery.trigger.TriggerLease.LeaseEndedException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Collects a trigger's checkpoints and health from its threads, for reports to the control plane.
 * Thread-safe.
 */
final class TriggerProgressTracker {
  /** A checkpoint that advanced without a delivery is saved less often. */
  private static final long IDLE_SAVE_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(30);

  private static final long POLL_MILLIS = 100;
  private static final int ERROR_CHARS_MAX = 500;

  private final TriggerRecord trigger;
  private final Map<ShardId, ShardCheckpoint> checkpoints;
  private final Map<ShardId, ShardCheckpoint> unsaved = new HashMap<>();

  /** Since when a checkpoint has advanced without a delivery, and without being saved. */
  private final Map<ShardId, Long> passedNanos = new HashMap<>();

  private final Set<ShardId> forgotten = new HashSet<>();
  private final Map<ShardId, Long> waitingMillis = new HashMap<>();
  private final CountDownLatch begun = new CountDownLatch(1);
  private boolean begins;
  private long delivered;
  private long discarded;
  private String lastError = "";
  private long lastErrorMillis;
  private String note = "";
  private @Nullable TriggerStop stop;

  TriggerProgressTracker(TriggerRecord trigger) {
    this.trigger = trigger;
    this.checkpoints = new HashMap<>(trigger.places());
    this.begins = trigger.begun();
    if (trigger.begun()) {
      begun.countDown();
    }
  }

  boolean begun() {
    return begun.getCount() == 0;
  }

  /** Waits until the control plane has stored the initial checkpoints. */
  void awaitBegun(TriggerLease lease) throws InterruptedException, LeaseEndedException {
    while (!begun.await(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
      lease.await();
    }
  }

  /** Sets the initial checkpoints. Delivery starts once they are stored. */
  synchronized void begin(Map<ShardId, ShardCheckpoint> at) {
    if (!begins) {
      begins = true;
      checkpoints.putAll(at);
      unsaved.putAll(at);
    }
  }

  synchronized @Nullable ShardCheckpoint checkpoint(ShardId shard) {
    return checkpoints.get(shard);
  }

  synchronized Map<ShardId, ShardCheckpoint> checkpoints() {
    return Map.copyOf(checkpoints);
  }

  /** Gives a shard a checkpoint at its start, unless it has one. */
  synchronized void reached(ShardId shard) {
    if (!checkpoints.containsKey(shard)) {
      moved(shard, ShardCheckpoint.TRIM_HORIZON);
    }
  }

  /** Advances a checkpoint past records that were delivered or discarded. */
  synchronized void moved(ShardId shard, ShardCheckpoint checkpoint) {
    checkpoints.put(shard, checkpoint);
    unsaved.put(shard, checkpoint);
    passedNanos.remove(shard);
  }

  /** Advances a checkpoint past a range with nothing to deliver. */
  synchronized void passed(ShardId shard, ShardCheckpoint checkpoint) {
    if (checkpoint.equals(checkpoints.put(shard, checkpoint))) {
      return;
    }
    if (unsaved.replace(shard, checkpoint) == null) {
      passedNanos.putIfAbsent(shard, System.nanoTime());
    }
  }

  /** Removes a shard that was read to its end and is no longer part of the stream. */
  synchronized void forget(ShardId shard) {
    checkpoints.remove(shard);
    unsaved.remove(shard);
    passedNanos.remove(shard);
    waitingMillis.remove(shard);
    forgotten.add(shard);
  }

  /**
   * @param sinceMillis the time of the oldest undelivered record, or 0 if there is none
   */
  synchronized void waits(ShardId shard, long sinceMillis) {
    if (sinceMillis == 0) {
      waitingMillis.remove(shard);
    } else {
      waitingMillis.put(shard, sinceMillis);
    }
  }

  synchronized void delivered(int changes) {
    delivered += changes;
  }

  synchronized void discarded(int changes) {
    discarded += changes;
  }

  synchronized void failed(String why) {
    lastError = why.substring(0, Math.min(why.length(), ERROR_CHARS_MAX));
    lastErrorMillis = System.currentTimeMillis();
  }

  synchronized void note(String note) {
    this.note = note;
  }

  /** Records why the trigger may not deliver, or null if it may. */
  synchronized void stopped(@Nullable TriggerStop why) {
    stop = why;
  }

  synchronized boolean isStopped() {
    return stop != null;
  }

  /** Returns the progress that the control plane has not stored yet. */
  synchronized TriggerProgress progress(boolean givesBack) {
    // An outdated checkpoint would make expired records that were filtered out look like a gap.
    long now = System.nanoTime();
    checkpoints.forEach((shard, checkpoint) -> {
      var since = passedNanos.get(shard);
      if (since != null && (givesBack || now - since > IDLE_SAVE_INTERVAL_NANOS)) {
        unsaved.put(shard, checkpoint);
        passedNanos.remove(shard);
      }
    });
    return new TriggerProgress(
        trigger.triggerId(), trigger.token(), begins, unsaved, forgotten, givesBack);
  }

  /** Records that the control plane has stored this progress. */
  synchronized void stored(TriggerProgress progress) {
    progress.moved().forEach(unsaved::remove);
    forgotten.removeAll(progress.forgotten());
    if (progress.begun()) {
      begun.countDown();
    }
  }

  synchronized TriggerHealth health() {
    long now = System.currentTimeMillis();
    var lags = new HashMap<ShardId, Long>();
    waitingMillis.forEach((shard, since) -> lags.put(shard, Math.max(1, now - since)));
    return new TriggerHealth(delivered, discarded, lags, lastError, lastErrorMillis, note, stop);
  }
}
