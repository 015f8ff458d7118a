package dev.stator.storage.gsi.propagation;

import dev.stator.proto.log.LogCommand;
import dev.stator.storage.gsi.DeferredQueue;
import dev.stator.storage.gsi.GsiChange;
import dev.stator.storage.gsi.GsiFeature;
import dev.stator.storage.gsi.GsiProgress;
import dev.stator.storage.gsi.GsiQueueKey;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The slices of a partition whose index changes are propagated separately, so that an unavailable
 * or slow index delays only its own table. Changed by the propagating thread only.
 *
 * <p>All changes enter the shared queue. When the rows of a slice are not acknowledged in time, the
 * leader logs a cursor for it, and apply moves its later changes to a {@link DeferredQueue}. Every
 * later batch does the same for that slice, until a logged cursor leaves its queue empty.
 *
 * <p>The set of deferred slices decides the {@link SourceRanges}. It changes only between batches,
 * through a committed command that also records the shared cursor. A new leader therefore resends a
 * change under the range with which it was first sent, and the target's watermark skips it.
 */
final class DeferredSlices {
  /** A slice with a smaller lag is waited for, so that it can return to the shared queue. */
  private static final long CAUGHT_UP_MILLIS = 200;

  /** Keeps a command far below the size limit of the log. */
  private static final int CURSORS_MAX = 4_096;

  private final GsiLeaderTerm leader;
  private final GsiBatchMemory memory;
  private final Runnable onProgress;
  private final GsiProgress progress;
  private final Map<Integer, SlicePropagator> bySlice = new ConcurrentHashMap<>();
  private final Map<Integer, GsiQueueKey> recorded = new HashMap<>();

  /** Continues with the slices that the log has deferred. */
  DeferredSlices(GsiLeaderTerm leader, GsiBatchMemory memory, Runnable onProgress) {
    this.leader = leader;
    this.memory = memory;
    this.onProgress = onProgress;
    this.progress = GsiFeature.progress(leader.replica().state());
    for (var queue : DeferredQueue.all(leader.replica().state().store())) {
      long stamp = queue.lastStamp();
      slice(queue.sliceId(), GsiQueueKey.NONE).progress().queued(stamp, leader.ageMillis(stamp));
    }
    publish();
  }

  private SlicePropagator slice(int sliceId, GsiQueueKey cursor) {
    recorded.putIfAbsent(sliceId, cursor);
    return bySlice.computeIfAbsent(
        sliceId, _ -> new SlicePropagator(leader, sliceId, cursor, memory.another(), onProgress));
  }

  private void publish() {
    progress.deferred(bySlice.values().stream().map(SlicePropagator::progress).toList());
    bySlice.values().forEach(SlicePropagator::start);
  }

  /** Returns a view of the IDs. */
  Set<Integer> ids() {
    return bySlice.keySet();
  }

  /**
   * Returns the cursors that defer a batch's changes of some slices.
   *
   * @param batchStart the position before the batch
   */
  List<LogCommand.SliceCursor> cursorsOf(Set<Integer> sliceIds, GsiQueueKey batchStart) {
    return sliceIds.stream().map(id -> recorded.getOrDefault(id, batchStart).cursorOf(id)).toList();
  }

  /** Starts to send changes that the log has deferred. Waits briefly for slices that keep up. */
  void add(Map<Integer, List<GsiChange>> changes, GsiQueueKey batchStart)
      throws InterruptedException {
    changes.forEach((sliceId, own) ->
        slice(sliceId, batchStart)
            .progress()
            .queued(own.getLast().stamp(), leader.ageMillis(own.getFirst().stamp())));
    publish();
    long startNanos = leader.scheduler().nanoTime();
    var delay = IndexDelay.of(leader);
    for (int sliceId : changes.keySet()) {
      if (delay.millis(sliceId) == 0) {
        slice(sliceId, batchStart).progress().awaitSent(CAUGHT_UP_MILLIS, startNanos);
      }
    }
  }

  /** Whether a slice has no pending changes, and can return to the shared queue. */
  boolean hasFinished() {
    return bySlice.values().stream().anyMatch(slice -> !slice.progress().isPending());
  }

  /** Returns the cursors that have advanced since they were recorded. */
  List<LogCommand.SliceCursor> unrecorded() {
    return bySlice.entrySet().stream()
        .filter(each -> !each.getValue().cursor().equals(recorded.get(each.getKey())))
        .limit(CURSORS_MAX)
        .map(each -> each.getValue().cursor().cursorOf(each.getKey()))
        .toList();
  }

  /** Takes note of committed cursors, and removes the slices whose queues they have emptied. */
  void recorded(List<LogCommand.SliceCursor> cursors) {
    cursors.forEach(
        each -> recorded.put(each.sliceId(), new GsiQueueKey(each.index(), each.ordinal())));
    // The cursor is read last, because it is final only once nothing is pending.
    bySlice
        .entrySet()
        .removeIf(each ->
            !each.getValue().progress().isPending()
                && each.getValue().cursor().equals(recorded.get(each.getKey())));
    recorded.keySet().retainAll(bySlice.keySet());
    publish();
  }

  /** Whether a table has no deferred changes of the entries up to this one. Any thread. */
  boolean hasPropagated(int tableId, long index) {
    return bySlice.values().stream()
        .filter(slice -> slice.progress().tableId() == tableId)
        .allMatch(slice -> slice.cursor().index() > index || !slice.progress().isPending());
  }

  /** Any thread. */
  boolean isIdle() {
    return bySlice.values().stream().noneMatch(SlicePropagator::isRunning);
  }

  /** Stops the senders. Any thread. */
  void close() {
    bySlice.values().forEach(SlicePropagator::close);
    if (!bySlice.isEmpty()) {
      progress.forgetDeferred();
    }
  }
}
