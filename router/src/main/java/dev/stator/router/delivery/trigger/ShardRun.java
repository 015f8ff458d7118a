package dev.stator.router.delivery.trigger;

import dev.stator.model.stream.ShardId;
import dev.stator.router.delivery.trigger.TriggerLease.LeaseEndedException;
import dev.stator.router.support.memory.FairMemory;
import dev.stator.runtime.retry.Backoff;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntSupplier;

/** Reads a shard from the trigger's checkpoint to its end, and delivers it in batches (T1). */
final class ShardRun {
  /** With one more page, this is about the largest event that Lambda sends. */
  private static final int BATCH_BYTES_MAX = 4 << 20;

  private final TriggerParts parts;
  private final TriggerProgressTracker tracker;
  private final ShardId shard;
  private final EventReader reader;
  private final Delivery delivery;
  private final int batchSize;
  private final IntSupplier shardCount;
  private long emptyReads;

  /** Whether the next batch was read before, and has had its window. */
  private boolean resuming;

  /**
   * @param shardCount returns the number of shards that the trigger is reading
   */
  ShardRun(TriggerParts parts, ShardId shard, IntSupplier shardCount) {
    this.parts = parts;
    this.tracker = parts.tracker();
    this.shard = shard;
    this.reader = new EventReader(parts, shard);
    this.delivery = new Delivery(parts, shard);
    this.batchSize = parts.trigger().spec().options().batchSize();
    this.shardCount = shardCount;
  }

  /** Returns at the end of the shard, or when the trigger may not deliver. */
  void run() throws InterruptedException, LeaseEndedException {
    while (!reader.place().done()) {
      if (!parts.mayDeliver()) {
        return;
      }
      try (var memory = parts.memory().open()) {
        deliver(gather(memory), memory);
      } catch (Delivery.SuspendedException e) {
        reader.rewind(e.resumeAt);
        resuming = true;
        parts.lease().pause(e.remainingPause);
      }
    }
    tracker.moved(shard, reader.place());
  }

  private void deliver(List<PlacedEvent> batch, FairMemory.Reservation memory)
      throws InterruptedException, LeaseEndedException, Delivery.SuspendedException {
    if (batch.isEmpty()) {
      tracker.passed(shard, reader.place());
      return;
    }
    resuming = false;
    delivery.deliver(batch, memory);
    tracker.waits(shard, 0);
    tracker.moved(shard, reader.place());
  }

  /** Fills a batch until it is full, its window or the shard ends, or memory is scarce. */
  private List<PlacedEvent> gather(FairMemory.Reservation memory)
      throws InterruptedException, LeaseEndedException {
    var window = resuming ? Duration.ZERO : parts.trigger().spec().options().batchWindow();
    var batch = new ArrayList<PlacedEvent>();
    long bytes = 0;
    long windowEndNanos = 0;
    while (!reader.place().done() && batch.size() < batchSize && bytes < BATCH_BYTES_MAX) {
      parts.lease().await();
      int before = batch.size();
      var next = reader.read(batch, batchSize - before, memory);
      for (var event : batch.subList(before, batch.size())) {
        bytes += event.json().length();
      }
      if (before == 0 && !batch.isEmpty()) {
        windowEndNanos = System.nanoTime() + window.toNanos();
        tracker.waits(shard, batch.getFirst().millis());
      }
      if (next == EventReader.Next.READ_MORE || batch.size() > before) {
        emptyReads = 0;
      }
      if (next == EventReader.Next.DELIVER
          || (next == EventReader.Next.WAIT_FOR_RECORDS
              && !reader.place().done()
              && !await(batch, windowEndNanos))) {
        break;
      }
    }
    return batch;
  }

  /** Waits until it is worth reading again. Returns false if the batch should go as it is. */
  private boolean await(List<PlacedEvent> batch, long windowEndNanos)
      throws InterruptedException, LeaseEndedException {
    var pause = Backoff.withJitter(parts.pace().idleDelay(emptyReads++, shardCount.getAsInt()));
    if (batch.isEmpty()) {
      parts.lease().pause(pause);
      return false;
    }
    var left = Duration.ofNanos(windowEndNanos - System.nanoTime());
    if (!left.isPositive() || parts.memory().contended()) {
      return false;
    }
    parts.lease().pause(left.compareTo(pause) < 0 ? left : pause);
    return true;
  }
}
