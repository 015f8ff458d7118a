package dev.stator.storage.gsi.propagation;

import dev.stator.runtime.concurrent.Scheduler;
import dev.stator.runtime.health.UnexpectedExceptions;
import dev.stator.runtime.retry.Backoff;
import dev.stator.storage.gsi.DeferredQueue;
import dev.stator.storage.gsi.GsiChange;
import dev.stator.storage.gsi.GsiFeature;
import dev.stator.storage.gsi.GsiQueueKey;
import dev.stator.storage.gsi.SliceProgress;
import dev.stator.storage.read.ReplicaEmptyException;
import dev.stator.storage.store.StoreClosedException;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Propagates the deferred changes of one slice in the background, during one term. It holds no
 * thread and no memory between attempts. {@link GsiPropagator} records its cursor in the log.
 */
final class SlicePropagator {
  private static final Logger LOG = LoggerFactory.getLogger(SlicePropagator.class);
  private static final long WARNING_MILLIS = 10_000;

  private final GsiLeaderTerm leader;
  private final Scheduler scheduler;
  private final SliceProgress progress;
  private final GsiBatchMemory memory;
  private final Runnable onProgress;
  private final AtomicBoolean running = new AtomicBoolean();
  private volatile GsiQueueKey cursor;
  private volatile boolean closed;

  // The state of the running attempt.
  private Backoff backoff = newBackoff();
  private long warnedNanos;

  /**
   * @param onProgress called when a batch was sent or the term has ended; must not block
   */
  SlicePropagator(
      GsiLeaderTerm leader,
      int sliceId,
      GsiQueueKey cursor,
      GsiBatchMemory memory,
      Runnable onProgress) {
    this.leader = leader;
    this.scheduler = leader.scheduler();
    this.warnedNanos = scheduler.nanoTime();
    this.progress =
        new SliceProgress(sliceId, leader.replica().state().reader().ownerId(sliceId), scheduler);
    this.cursor = cursor;
    this.memory = memory;
    this.onProgress = onProgress;
  }

  private static Backoff newBackoff() {
    return Backoff.ofMillis(20, 1_000);
  }

  SliceProgress progress() {
    return progress;
  }

  /** Returns the last change that all targets have applied. */
  GsiQueueKey cursor() {
    return cursor;
  }

  boolean isRunning() {
    return running.get();
  }

  /** Starts sending if changes are pending. Never blocks. */
  void start() {
    if (!closed && progress.isPending() && running.compareAndSet(false, true)) {
      startAttempt();
    }
  }

  private void startAttempt() {
    scheduler.start("gsi-slice-propagator", this::attempt);
  }

  private void attempt() {
    boolean active = !closed && leader.isCurrent();
    if (active && !trySend()) {
      scheduler.schedule(backoff.next(), this::startAttempt);
      return;
    }
    backoff = newBackoff();
    running.set(false);
    if (active) {
      start();
    }
    onProgress.run();
  }

  private boolean trySend() {
    try {
      return sendBatch();
    } catch (StoreClosedException | ReplicaEmptyException e) {
      LOG.debug("Partition {} is not open", partitionId(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (RuntimeException | Error e) {
      UnexpectedExceptions.check("gsi-slice-propagator", e);
      LOG.warn("Propagating deferred index changes of partition {} failed", partitionId(), e);
    } finally {
      memory.release();
    }
    return false;
  }

  private boolean sendBatch() throws InterruptedException {
    var state = leader.replica().state();
    var batch = new GsiBatch(Set.of(), leader.limits().batchChangesMax());
    long delayMillis = IndexDelay.of(leader).millis(progress.sliceId());
    new DeferredQueue(state.store(), progress.sliceId())
        .take(cursor, (key, change) -> isDue(change, delayMillis) && batch.take(key, change));
    var first = batch.firstSent();
    if (first == null) {
      if (delayMillis > 0) {
        progress.pendingFor(0);
        backoff = newBackoff();
      }
      return !progress.isPending();
    }
    progress.pendingFor(leader.ageMillis(first.stamp()) - delayMillis);
    var range = state.range(); // read after the changes, as in GsiPropagator.send
    if (range == null || !memory.tryHoldDeferred(batch)) {
      return false;
    }
    var sender = leader.sender(SourceRanges.slice(range, progress.sliceId()), batch);
    if (!sender.send(GsiBatch.toSend(batch.rows(), range, state.reader())).isEmpty()) {
      warnIfLagging(sender.trouble());
      return false;
    }
    cursor = batch.last();
    progress.sent(batch.lastStamp());
    GsiFeature.progress(state).releaseWaiters();
    leader.observe(batch.stampsExcept(Set.of()));
    return true;
  }

  private boolean isDue(byte[] change, long delayMillis) {
    return delayMillis == 0 || leader.ageMillis(GsiChange.decode(change).stamp()) >= delayMillis;
  }

  private void warnIfLagging(String failure) {
    long now = scheduler.nanoTime();
    if (now - warnedNanos > TimeUnit.MILLISECONDS.toNanos(WARNING_MILLIS)) {
      warnedNanos = now;
      var table = leader.replica().state().reader().table(progress.tableId());
      LOG.warn(
          "Global index propagation of table {} in partition {} lags by {} ms: {}",
          table == null ? progress.tableId() : table.name(),
          partitionId(),
          progress.lagMillis(),
          failure);
    }
  }

  private long partitionId() {
    return leader.replica().partition().partitionId();
  }

  void close() {
    closed = true;
  }
}
