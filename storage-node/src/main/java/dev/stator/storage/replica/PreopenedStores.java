package dev.stator.storage.replica;

import dev.stator.runtime.concurrent.Scheduler;
import dev.stator.storage.partition.PartitionStateMachine;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens the stores of the next replicas in parallel while a node starts, which is most of the work
 * of opening a replica. Raft logs are still opened one at a time, because one log can take half of
 * the logs' memory while it opens. Guarded by the monitor of {@link Replicas}.
 */
final class PreopenedStores {
  /** More than the cores, because opening a store waits for several fsyncs. */
  static final int PARALLELISM = Math.clamp(2L * Runtime.getRuntime().availableProcessors(), 4, 16);

  private static final Logger LOG = LoggerFactory.getLogger(PreopenedStores.class);

  private final Map<Long, CompletableFuture<PartitionStateMachine>> opening = new HashMap<>();
  private final Scheduler scheduler;

  PreopenedStores(Scheduler scheduler) {
    this.scheduler = scheduler;
  }

  /** Starts to open a store. After a failure, the regular open tries again and reports it. */
  void start(long partitionId, PartitionStateMachine state) {

    opening.put(
        partitionId,
        CompletableFuture.supplyAsync(
            () -> preopen(partitionId, state),
            task -> scheduler.fork("open-store-" + partitionId, task)));
  }

  private static PartitionStateMachine preopen(long partitionId, PartitionStateMachine state) {
    try {
      state.preopenStore();
    } catch (IOException | RuntimeException e) {
      LOG.debug("The store of partition {} could not be opened in advance", partitionId, e);
    }
    return state;
  }

  /** Waits for a store and returns its state machine, or null if none was started. */
  @Nullable PartitionStateMachine take(long partitionId) {
    var state = opening.remove(partitionId);
    return state == null ? null : state.join();
  }

  /** Closes a store that has not been taken, so that its directory can be used. */
  void discard(long partitionId) {
    var state = take(partitionId);
    if (state != null) {
      state.close();
    }
  }

  void discardAll() {
    List.copyOf(opening.keySet()).forEach(this::discard);
  }
}
