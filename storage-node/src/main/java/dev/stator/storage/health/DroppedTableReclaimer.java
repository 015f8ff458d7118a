package dev.stator.storage.health;

import dev.stator.model.key.KeyRange;
import dev.stator.model.key.Keyspace;
import dev.stator.storage.partition.PartitionStateMachine;
import dev.stator.storage.read.ReplicaEmptyException;
import dev.stator.storage.row.CoreFamilies;
import dev.stator.storage.row.RowFamily;
import dev.stator.storage.row.StoreException;
import dev.stator.storage.store.PartitionStore;
import dev.stator.storage.store.StoreClosedException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Frees the disk space of dropped tables and indexes: in the store, and in the Raft log if they
 * were most of the partition. Used by one thread.
 */
final class DroppedTableReclaimer {
  private static final Logger LOG = LoggerFactory.getLogger(DroppedTableReclaimer.class);
  private static final KeyRange KEYSPACE = new KeyRange(RowFamily.START_OF_KEYSPACE, null);

  /** A compaction also rewrites live rows, so it must free this much, or 1% of the store. */
  private static final long LARGE_DROP_BYTES = 16 << 20;

  /**
   * After a purge, a follower that was down needs a snapshot. Up to this size, that costs no more
   * than a full log.
   */
  private static final long SNAPSHOT_BYTES_MAX = 128 << 20;

  /**
   * @param purgeThrough see {@link dev.stator.replication.ReplicatedLog#purgeThrough}
   */
  record Replica(
      long partitionId,
      PartitionStateMachine state,
      LongFunction<CompletableFuture<Boolean>> purgeThrough) {}

  private record Purge(long index, CompletableFuture<Boolean> step) {}

  private final SpaceReclaimer reclaimer = new SpaceReclaimer(CoreFamilies.ITEM, KEYSPACE);
  private final Map<PartitionStateMachine, Purge> purges = new HashMap<>();

  /** Makes one pass over a node's replicas. Blocks while it compacts. */
  void reclaim(List<Replica> replicas, boolean underPressure) {
    purges.keySet().retainAll(replicas.stream().map(Replica::state).toList());
    for (var replica : replicas) {
      try {
        continuePurge(replica);
        compact(replica, underPressure);
      } catch (StoreClosedException | ReplicaEmptyException e) {
        // The replica is being opened or closed.
      } catch (StoreException e) {
        LOG.warn(
            "The space of deleted tables in partition {} could not be freed",
            replica.partitionId,
            e);
      }
    }
  }

  private void compact(Replica replica, boolean underPressure) {
    var store = replica.state.store();
    if (store.pollDrop()) {
      reclaimer.resetRetryDelay(replica.partitionId);
    } else if (!underPressure) {
      return;
    }
    var live =
        replica.state.reader().tables().stream()
            .flatMap(table -> Keyspace.allRanges(table).stream())
            .toList();
    long bytesMin = underPressure ? 0 : Math.min(LARGE_DROP_BYTES, fileBytes(store) / 100);
    long freed = reclaimer.reclaim(replica.partitionId, store, live, bytesMin);
    if (freed >= LARGE_DROP_BYTES && fileBytes(store) <= Math.min(freed, SNAPSHOT_BYTES_MAX)) {
      startPurgeStep(replica, replica.state.applied().index());
    }
  }

  private static long fileBytes(PartitionStore store) {
    return store.property("rocksdb.live-sst-files-size");
  }

  private void continuePurge(Replica replica) {
    var purge = purges.get(replica.state);
    if (purge == null || !purge.step.isDone()) {
      return;
    }
    // After a failure, the log's retention limits still apply.
    if (purge.step.isCompletedExceptionally() || purge.step.join()) {
      purges.remove(replica.state);
    } else {
      startPurgeStep(replica, purge.index);
    }
  }

  private void startPurgeStep(Replica replica, long index) {
    purges.put(replica.state, new Purge(index, replica.purgeThrough.apply(index)));
  }
}
