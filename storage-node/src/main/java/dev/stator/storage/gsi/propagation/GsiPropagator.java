package dev.stator.storage.gsi.propagation;

import dev.stator.model.write.Outcome;
import dev.stator.proto.fault.StoredFaults;
import dev.stator.proto.log.CommandCodec;
import dev.stator.proto.log.LogCommand;
import dev.stator.replication.Proposal;
import dev.stator.runtime.admission.BackgroundPacer;
import dev.stator.runtime.concurrent.Scheduler;
import dev.stator.runtime.health.UnexpectedExceptions;
import dev.stator.runtime.retry.Backoff;
import dev.stator.storage.gsi.GsiFeature;
import dev.stator.storage.gsi.GsiProgress;
import dev.stator.storage.gsi.GsiQueue;
import dev.stator.storage.gsi.GsiQueueKey;
import dev.stator.storage.gsi.StoredBackfill;
import dev.stator.storage.read.ReplicaEmptyException;
import dev.stator.storage.replica.OpenReplica;
import dev.stator.storage.serving.WriteGate;
import dev.stator.storage.store.StoreClosedException;
import io.prometheus.client.Histogram;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Propagates one partition's global index changes while this node leads it.
 *
 * <p>Changes are sent in log order, one batch at a time. The next batch starts when all target
 * partitions have applied the current one. Each command identifies its sender ({@link
 * LogCommand.IndexSource}), so duplicate and late commands, and those of a deposed leader, are
 * harmless. A leader starts after it has applied an entry of its own term, and therefore all
 * progress that earlier leaders recorded. Progress must not reach the log in a later term, because
 * it could remove a deletion from the queue after the row's put has been resent.
 *
 * <p>A batch does not wait long for a slow or unavailable partition. The changes of the affected
 * tables are deferred instead ({@link DeferredSlices}), and the other tables continue.
 *
 * <p>Progress is recorded in the log once a second, or immediately if a merge is waiting for it,
 * which bounds what a new leader resends. The propagator also proposes the backfill of new indexes
 * ({@link LogCommand.Reindex}). A pause of the backfill never delays the changes of writes.
 */
final class GsiPropagator implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(GsiPropagator.class);

  private static final int FULL_BATCHES_PER_REINDEX = 4;
  private static final Duration PROPOSAL_TIMEOUT = Duration.ofSeconds(10);

  /** The lag at which warnings start, and the interval between them. */
  private static final long WARNING_MILLIS = 3_000;

  private static final long BACKOFF_MILLIS_INITIAL = 10;
  private static final long BACKOFF_MILLIS_MAX = 500;

  private final OpenReplica replica;
  private final Scheduler scheduler;
  private final GsiLimits limits;
  private final GsiTransport targets;
  private final GsiBatchMemory memory;
  private final Histogram.Child lag;
  private final BackgroundPacer.Work backfillWork;
  private final GsiProgress progress;
  private final AtomicInteger wakeups = new AtomicInteger();
  private volatile boolean unrecorded;
  private volatile boolean closed;

  // The state of the propagating thread. There is at most one such thread at a time.
  private volatile long term;
  private final AtomicLong sequences = new AtomicLong();
  private final StoredFaults.Cache faults = new StoredFaults.Cache();
  private volatile @Nullable DeferredSlices deferred;
  private long fullBatches;

  /** An earlier leader may have sent the changes up to this stamp. 0 once they are all resent. */
  private long resentThroughStamp;

  private volatile GsiQueueKey cursor = GsiQueueKey.NONE;
  private volatile GsiQueueKey recorded = GsiQueueKey.NONE;
  private CompletableFuture<?> recording = CompletableFuture.completedFuture(null);

  /** The latest backfill step, until its rows have been sent. */
  private @Nullable CompletableFuture<Boolean> reindexing;

  private long warnedNanos;
  private long recordedNanos;

  /**
   * @param lag receives the propagation time of each change, in seconds
   */
  GsiPropagator(
      OpenReplica replica,
      GsiTransport targets,
      GsiBatchMemory memory,
      Histogram.Child lag,
      BackgroundPacer pacer,
      GsiLimits limits) {
    this.limits = limits;
    this.scheduler = replica.state().scheduler();
    this.warnedNanos = scheduler.nanoTime();
    this.recordedNanos = warnedNanos - limits.recordInterval().toNanos();
    this.backfillWork = pacer.start();
    this.replica = replica;
    this.targets = targets;
    this.memory = memory;
    this.lag = lag;
    this.progress = GsiFeature.progress(replica.state());
  }

  long partitionId() {
    return replica.partition().partitionId();
  }

  boolean isOf(OpenReplica other) {
    return replica.state() == other.state();
  }

  /** Starts propagating if there is work to do. Never blocks. */
  void poll() {
    long current = replica.partition().log().status().term();
    if (progress.pending()
        || progress.hasDeferred()
        || unrecorded
        || openBackfill() != null
        || current != term) {
      wake();
    }
  }

  /** Whether no propagating thread is running. */
  boolean isIdle() {
    var slices = deferred;
    return (slices == null || slices.isIdle()) && wakeups.get() == 0;
  }

  /** Starts the propagating thread, or makes it run again. Never blocks. */
  void wake() {
    if (!closed && wakeups.getAndIncrement() == 0) {
      scheduler.start("gsi-propagator-" + partitionId(), this::run);
    }
  }

  private void run() {
    int served;
    do {
      served = wakeups.get();
      try {
        propagate();
      } catch (StoreClosedException | ReplicaEmptyException e) {
        LOG.debug("Partition {} is not open", partitionId(), e);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      } catch (RuntimeException | Error e) {
        UnexpectedExceptions.check("gsi-propagator", e);
        LOG.warn("Propagating the index changes of partition {} failed", partitionId(), e);
      } finally {
        // A replica that is not propagating applies no backpressure.
        progress.nothingPending();
        memory.release();
      }
    } while (wakeups.addAndGet(-served) > 0);
  }

  private void propagate() throws InterruptedException {
    while (leads()) {
      long appended = progress.lastAppended();
      boolean stepApplied = reindexing != null && reindexing.isDone();
      var batch = read();
      if (batch == null) {
        memory.await();
        continue;
      }
      if (!batch.isEmpty()) {
        // Continuous writes must not starve the backfill.
        if ((!batch.isFull() || ++fullBatches % FULL_BATCHES_PER_REINDEX == 0) && beginReindex()) {
          stepApplied = false;
        }
        if (!propagate(batch)) {
          continue;
        }
        endReindex(stepApplied);
      } else {
        endReindex(stepApplied);
        progress.nothingPending();
        progress.propagated(appended);
        resentThroughStamp = 0;
        if (!awaitReindex()) {
          record();
          return;
        }
      }
      record();
    }
  }

  /** Sends or defers each change of a batch. Returns false if the term has ended. */
  private boolean propagate(GsiBatch batch) throws InterruptedException {
    var unacknowledged = send(batch);
    memory.release();
    if (unacknowledged == null) {
      return false;
    }
    var toDefer = batch.toDefer(unacknowledged);
    if (!toDefer.isEmpty()) {
      if (!commitProgress(batch.last(), slices().cursorsOf(toDefer.keySet(), cursor))) {
        return false;
      }
      slices().add(toDefer, cursor);
    }
    cursor = batch.last();
    unrecorded = true;
    if (batch.lastStamp() >= resentThroughStamp) {
      resentThroughStamp = 0;
    }
    progress.propagated(batch.lastStamp());
    leader().observe(batch.stampsExcept(toDefer.keySet()));
    return true;
  }

  private boolean leads() {
    var status = replica.partition().log().status();
    if (closed || !status.role().equals("LEADER")) {
      term = 0;
      unrecorded = false;
      closeDeferred();
      return false;
    }
    if (replica.state().applied().term() != status.term()) {
      // The progress that the previous leader recorded may not be applied here yet.
      return false;
    }
    if (status.term() != term) {
      closeDeferred();
      cursor = queue().sentThrough();
      recorded = cursor;
      resentThroughStamp = progress.lastAppended();
      deferred = new DeferredSlices(leader(status.term()), memory, this::wake);
      term = status.term();
    }
    return true;
  }

  private void closeDeferred() {
    var slices = deferred;
    if (slices != null) {
      deferred = null;
      slices.close();
    }
  }

  private GsiLeaderTerm leader() {
    return leader(term);
  }

  private GsiLeaderTerm leader(long inTerm) {
    return new GsiLeaderTerm(replica, inTerm, targets, sequences, lag, faults, limits);
  }

  private DeferredSlices slices() {
    return Objects.requireNonNull(deferred);
  }

  private GsiQueue queue() {
    return new GsiQueue(replica.state().store());
  }

  /** Returns the next changes, or null if there is no memory for them. */
  private @Nullable GsiBatch read() {
    var batch = new GsiBatch(slices().ids(), limits.batchChangesMax());
    queue().take(cursor, batch::take);
    var first = batch.firstSent();
    if (first != null) {
      progress.pendingFor(
          replica.state().reader().ownerId(first.sliceId()), leader().ageMillis(first.stamp()));
    } else {
      progress.nothingPending();
    }
    return memory.tryHold(batch) ? batch : null;
  }

  /**
   * Sends a batch until all targets have applied it, or until the rest should be deferred. Returns
   * the unacknowledged rows, or null if this node is no longer the leader in the same term.
   *
   * <p>The range is read after the changes. A split follows all changes of the keys that it gives
   * away, so the changes are from this range or a wider one. The child propagates those that are
   * now outside the range.
   */
  private @Nullable List<GsiBatch.Row> send(GsiBatch batch) throws InterruptedException {
    var backoff = Backoff.ofMillis(BACKOFF_MILLIS_INITIAL, BACKOFF_MILLIS_MAX);
    var remaining = batch.rows();
    var leader = leader();
    long startNanos = scheduler.nanoTime();
    BooleanSupplier timedOut =
        () ->
            scheduler.nanoTime() - startNanos >= limits.deferAfter().toNanos()
                && progress.sharedLagMillis() >= limits.deferLag().toMillis();
    while (true) {
      var range = replica.state().range();
      if (range == null) {
        scheduler.sleep(backoff.next());
        return null;
      }
      var rows = GsiBatch.toSend(remaining, range, replica.state().reader());
      if (IndexDelay.of(leader).affects(batch)) {
        return rows; // Sending only some would raise a target's watermark past the others.
      }
      boolean mayDefer = mayDefer();
      var sender = leader.sender(SourceRanges.shared(range, slices().ids()), batch);
      remaining = sender.send(rows, mayDefer ? timedOut : null);
      if (remaining.isEmpty() || (mayDefer && timedOut.getAsBoolean())) {
        return remaining;
      }
      warnIfLagging(sender.trouble());
      scheduler.sleep(backoff.next());
      if (!leads() || term != leader.term()) {
        return null;
      }
    }
  }

  /** Deferring costs writes, and helps only if another table could be delayed. */
  private boolean mayDefer() {
    return replica.state().semanticsVersion() >= LogCommand.IndexesShipped.DEFERRAL_SINCE_VERSION
        && replica.state().reader().hasSeveralIndexedTables();
  }

  private void warnIfLagging(String failure) {
    long now = scheduler.nanoTime();
    if (progress.sharedLagMillis() > WARNING_MILLIS
        && now - warnedNanos > TimeUnit.MILLISECONDS.toNanos(WARNING_MILLIS)) {
      warnedNanos = now;
      LOG.warn(
          "Global index propagation of partition {} lags by {} ms: {}",
          partitionId(),
          progress.sharedLagMillis(),
          failure);
    }
  }

  /** Logs the cursors and waits for the result. Returns false if the term has ended first. */
  private boolean commitProgress(GsiQueueKey reached, List<LogCommand.SliceCursor> cursors)
      throws InterruptedException {
    var command = progressCommand(reached, cursors);
    var backoff = Backoff.ofMillis(BACKOFF_MILLIS_INITIAL, BACKOFF_MILLIS_MAX);
    long startTerm = term;
    while (leads() && term == startTerm) {
      if (propose(command, false).handle((proposal, _) -> isDone(proposal)).join()) {
        recorded = reached;
        return true;
      }
      scheduler.sleep(backoff.next());
    }
    return false;
  }

  private LogCommand.IndexesShipped progressCommand(
      GsiQueueKey reached, List<LogCommand.SliceCursor> cursors) {
    return new LogCommand.IndexesShipped(reached.index(), reached.ordinal(), cursors);
  }

  private static boolean isDone(@Nullable Proposal<Outcome> proposal) {
    return proposal instanceof Proposal.Committed<Outcome>(var _, var outcome)
        && outcome instanceof Outcome.Done;
  }

  private void record() throws InterruptedException {
    var slices = slices();
    long now = scheduler.nanoTime();
    boolean due =
        slices.hasFinished()
            || (progress.hasDeferred() && now - recordedNanos >= limits.recordInterval().toNanos());
    // A slice that returned during the resend would join source ranges, and lose their watermarks.
    if (due && resentThroughStamp == 0) {
      var cursors = slices.unrecorded();
      if (!cursors.isEmpty()) {
        if (!commitProgress(cursor, cursors)) {
          return;
        }
        recordedNanos = now;
      }
      slices.recorded(cursors);
    }
    recordShared(now);
  }

  /** Proposes the shared cursor without waiting, so that the next batch is sent meanwhile. */
  private void recordShared(long now) {
    if (cursor.compareTo(recorded) <= 0) {
      unrecorded = false;
      return;
    }
    if (!recording.isDone()
        || (now - recordedNanos < limits.recordInterval().toNanos() && !mergeIsWaiting())) {
      return;
    }
    recordedNanos = now;
    var reached = cursor;
    recording =
        propose(progressCommand(reached, List.of()), false)
            .thenAccept(proposal -> {
              if (isDone(proposal)) {
                recorded = reached;
              }
            });
    // Wake only after the future completes, so that the woken thread does not see it as pending.
    recording.whenComplete((done, late) -> {
      if (recorded.equals(reached)) {
        wake();
      }
    });
  }

  /** Whether a merge is waiting for the queue to drain. */
  private boolean mergeIsWaiting() {
    var freeze = replica.state().reader().freeze();
    return writes().isShut() || (freeze != null && freeze.frozen());
  }

  private WriteGate writes() {
    return replica.partition().writeGate();
  }

  /**
   * Proposes the next backfill step if one is due, and returns whether it did. Only on an idle node
   * does a step start while the rows of the previous one are sent.
   */
  private boolean beginReindex() {
    var backfill = openBackfill();
    if (backfill == null
        || (reindexing != null && (!reindexing.isDone() || backfillWork.yields()))
        || !backfillWork.isDue()
        || writes().isShut()
        || !replica.partition().acceptsData()) {
      return false;
    }
    backfillWork.beginStep();
    var reindex =
        new LogCommand.Reindex(
            backfill.indexId(), backfillWork.nextStepItems(limits.reindexItemsMax()));
    reindexing = writes().pass(() -> propose(reindex, true)).thenApply(GsiPropagator::isDone);
    return true;
  }

  /** Starts the pause after a step, if the step was applied before the last batch was read. */
  private void endReindex(boolean stepApplied) {
    if (stepApplied) {
      reindexing = null;
      long pauseNanos = backfillWork.endStep();
      if (pauseNanos > 0) {
        scheduler.schedule(Duration.ofNanos(pauseNanos), this::wake);
      }
    }
  }

  /** Waits for the next backfill step. Returns false if none is due, or if it failed. */
  private boolean awaitReindex() throws InterruptedException {
    if (reindexing == null) {
      beginReindex();
    }
    try {
      return reindexing != null && reindexing.get();
    } catch (ExecutionException e) {
      return false;
    }
  }

  private @Nullable StoredBackfill openBackfill() {
    for (var backfill : progress.backfills().values()) {
      if (backfill.open()
          && !progress.isDeferred(backfill.tableId())
          && replica.state().reader().canReadItems(backfill.tableId())) {
        return backfill;
      }
    }
    return null;
  }

  /** Proposes a command. The future fails if there is no result within the timeout. */
  private CompletableFuture<Proposal<Outcome>> propose(LogCommand.Body body, boolean alone) {
    var log = replica.partition().log();
    byte[] command = CommandCodec.encode(LogCommand.of(body)).toArray();
    var proposal = alone ? log.proposeAlone(term, command) : log.proposeBackground(term, command);
    return scheduler.orTimeout(proposal.copy(), PROPOSAL_TIMEOUT);
  }

  /** Whether a table's index changes of all entries up to this one have been propagated. */
  boolean hasPropagated(int tableId, long index) {
    boolean sentOrDeferred = cursor.index() > index || !progress.pending();
    var slices = deferred;
    return sentOrDeferred
        && slices != null
        && term == replica.partition().log().status().term()
        && slices.hasPropagated(tableId, index);
  }

  @Override
  public void close() {
    closed = true;
    var slices = deferred;
    if (slices != null) {
      slices.close();
    }
  }
}
