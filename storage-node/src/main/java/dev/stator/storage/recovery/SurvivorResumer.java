package dev.stator.storage.recovery;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.recovery.PartitionRecovery;
import dev.stator.model.recovery.ResumeOrder;
import dev.stator.proto.log.CommandCodec;
import dev.stator.proto.log.LogCommand;
import dev.stator.proto.node.OrderResult;
import dev.stator.storage.merge.MergeFeature;
import dev.stator.storage.read.ReplicaEmptyException;
import dev.stator.storage.replica.OpenReplica;
import dev.stator.storage.replica.OrderResults;
import dev.stator.storage.store.StoreClosedException;
import dev.stator.storage.stream.ShardRollover;
import dev.stator.storage.stream.StreamRows;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Completes the promotion of a survivor that was in a merge, or at an earlier semantics version.
 *
 * <p>The lost entries may have cancelled the merge, upgraded the partition and closed its stream
 * shards. The promotion cannot repeat that: only the control plane knows that the merge has ended,
 * and a frozen partition rejects most commands. Each step here follows from the replica's state, so
 * a repeated or late order has no effect.
 */
final class SurvivorResumer {
  private static final long PROPOSAL_SECONDS_MAX = 5;

  private final OpenReplica replica;
  private final ClusterImage map;
  private final ResumeOrder order;

  SurvivorResumer(OpenReplica replica, ClusterImage map, ResumeOrder order) {
    this.replica = replica;
    this.map = map;
    this.order = order;
  }

  OrderResult run() {
    var log = replica.partition().log();
    long term = log.servingTerm();
    if (term == 0) {
      return new OrderResult.NotLeader(null);
    }
    try {
      while (true) {
        var freeze = MergeFeature.freeze(replica.state().store());
        LogCommand.Body next;
        if (freeze == null || !freeze.frozen()) {
          next = nextCommand();
        } else if (order.mayUnfreeze() && freeze.jobId() < order.endedBeforeJobId()) {
          next = new LogCommand.Unfreeze(freeze.jobId());
        } else {
          return new OrderResult.Working(
              "It is frozen for a merge. Restart or recover the partition to its left first.");
        }
        if (next == null) {
          return new OrderResult.Done();
        }
        var proposal = log.propose(term, CommandCodec.encode(LogCommand.of(next)).toArray());
        var result = OrderResults.of(proposal.get(PROPOSAL_SECONDS_MAX, TimeUnit.SECONDS));
        if (!(result instanceof OrderResult.Done)) {
          return result;
        }
      }
    } catch (ExecutionException
        | TimeoutException
        | ReplicaEmptyException
        | StoreClosedException e) {
      return new OrderResult.Refused("The survivor could not commit a command: " + e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return new OrderResult.Refused("The survivor's node is closing.");
    }
  }

  /** Returns null if no step is left. */
  private LogCommand.@Nullable Body nextCommand() {
    var store = replica.state().store();
    var merge = MergeFeature.state(store);
    if (merge != null
        && merge.open()
        && merge.jobId() < order.endedBeforeJobId()
        && map.partition(merge.neighbour().partitionId()) != null) {
      return new LogCommand.MergeCancel(merge.jobId(), "The merge ended before a recovery.");
    }
    var skip = SurvivorPromoter.skipLostEntries(order.term());
    int version = Math.max(map.clusterVersion(), skip.minSemanticsVersion());
    if (replica.state().semanticsVersion() < version) {
      return new LogCommand.RaiseSemanticsVersion(version);
    }
    long offset = StreamRows.sequenceOffset(store);
    if (offset < PartitionRecovery.LOST_ENTRIES_MAX) {
      return skip; // The survivor was frozen at version 1, and rejected the promotion's command.
    }
    // Only the shards from before the skip start this far back.
    return ShardRollover.planOpenedUpTo(
        store, replica.state().applied().index() + offset - PartitionRecovery.LOST_ENTRIES_MAX);
  }
}
