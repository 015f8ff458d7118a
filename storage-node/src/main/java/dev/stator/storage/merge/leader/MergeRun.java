package dev.stator.storage.merge.leader;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.key.KeyRange;
import dev.stator.model.recovery.PartitionRecovery;
import dev.stator.proto.log.LogCommand;
import dev.stator.proto.log.LogCommand.TableCount;
import dev.stator.proto.node.OrderResult;
import dev.stator.proto.recovery.CopyBack;
import dev.stator.runtime.admission.BackgroundPacer;
import dev.stator.runtime.text.Figures;
import dev.stator.storage.failpoint.Failpoint;
import dev.stator.storage.merge.CopyKeys;
import dev.stator.storage.merge.MergeFeature;
import dev.stator.storage.merge.MergeTables;
import dev.stator.storage.merge.PartDigest;
import dev.stator.storage.replica.OpenReplica;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One attempt at a merge, by the leader of the left partition. It continues from the partition's
 * state, whichever leader made the earlier attempts. Every step is idempotent, and the steps of a
 * deposed leader are harmless; {@link dev.stator.storage.merge.MergeApplier} explains why.
 */
final class MergeRun {
  private static final Logger LOG = LoggerFactory.getLogger(MergeRun.class);

  /**
   * After a failed freeze, the neighbour's writes run for this long before they are paused again.
   */
  private static final Duration FREEZE_RETRY = Duration.ofMillis(500);

  private static final Duration FREEZE_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration PROPAGATION_TIMEOUT = Duration.ofSeconds(2);

  private final MergeOrder order;
  private final OpenReplica replica;
  private final NeighbourReplicas neighbour;
  private final long bytesMax;
  private final Supplier<ClusterImage> map;
  private final MergeDeadlines deadlines;
  private final MergeControl control;
  private final MergeProposer proposer;

  MergeRun(
      MergeOrder order,
      OpenReplica replica,
      NeighbourReplicas neighbour,
      String nodeId,
      Supplier<ClusterImage> map,
      long bytesMax,
      MergeDeadlines deadlines,
      MergeControl control) {
    this.order = order;
    this.replica = replica;
    this.neighbour = neighbour;
    this.bytesMax = bytesMax;
    this.map = map;
    this.deadlines = deadlines;
    this.control = control;
    this.proposer = new MergeProposer(order, replica, neighbour, nodeId, control);
  }

  /** Runs the remaining steps. A result of Impossible means that the merge has left no state. */
  OrderResult run(BackgroundPacer.Work work) throws JobAttemptException, InterruptedException {
    try {
      return runSteps(work);
    } catch (JobAttemptException e) {
      if (e.needsKey()) {
        cancelForMissingKey();
      }
      throw e;
    }
  }

  /** Waiting for the key could leave the neighbour frozen, with all its other tables. */
  private void cancelForMissingKey() throws JobAttemptException, InterruptedException {
    String why =
        "Partition "
            + order.right().partitionId()
            + " holds a table whose encryption key is not accessible.";
    var state = proposer.stateOrNull();
    if (state == null) {
      proposer.reject(why);
    } else if (state.open()) {
      proposer.cancel(why);
    }
  }

  private OrderResult runSteps(BackgroundPacer.Work work)
      throws JobAttemptException, InterruptedException {
    if (proposer.stateOrNull() == null) {
      begin();
    }
    if (proposer.state().open()) {
      proposer.cancelIfRequested();
      copyAndCommit(work);
    }
    return proposer.settle();
  }

  private void begin() throws JobAttemptException, InterruptedException {
    var range = replica.state().range();
    if (control.cancelled()) {
      proposer.reject("The merge was cancelled.");
    } else if (range == null || range.rangeEpoch() != order.left().rangeEpoch()) {
      proposer.reject("The range of partition " + order.left().partitionId() + " has changed.");
    } else if (replica
        .state()
        .features()
        .delaysMerge(
            replica.state().store(), new KeyRange(order.right().start(), order.right().end()))) {
      throw JobAttemptException.retry("waits for index changes from before a split");
    } else {
      control.progress("inspects the neighbour's data");
      long right = order.right().partitionId();
      var facts = neighbour.read(node -> node.copyFacts(right)).content();
      if (facts.semanticsVersion() != replica.state().semanticsVersion()) {
        // Each leader raises its partition soon after the cluster version rises.
        throw JobAttemptException.retry("waits until both partitions are upgraded");
      }
      long bytes = facts.changeBytes() + facts.counts().stream().mapToLong(TableCount::bytes).sum();
      if (bytes > bytesMax) {
        proposer.reject(
            "Partition "
                + right
                + " holds "
                + Figures.size(bytes)
                + ": a merge copies what the right partition holds, and at most "
                + Figures.size(bytesMax)
                + " can be copied.");
        return;
      }
      var openers = CopyKeys.origins(replica.state().features(), facts);
      proposer.propose(new LogCommand.MergeBegin(order.jobId(), order.right(), openers));
      control.reached(Failpoint.MERGE_BEGUN);
    }
  }

  private void copyAndCommit(BackgroundPacer.Work work)
      throws JobAttemptException, InterruptedException {
    var copier = new MergeCopier(order, replica, neighbour, proposer, control);
    copier.copyWhileServing(work);
    proposer.cancelIfRequested();
    control.reached(Failpoint.ROWS_COPIED);
    freeze();
    control.reached(Failpoint.RIGHT_KNOWN_FROZEN);
    copier.copyWhileFrozen();
    commit(copier.copies());
    LOG.info(
        "Partition {} was merged into {} and was frozen for {} ms",
        order.right().partitionId(),
        order.left().partitionId(),
        TimeUnit.NANOSECONDS.toMillis(deadlines.nanosFrozen()));
  }

  /** Freezes the neighbour. Its leader pauses writes briefly, until its backlog is empty. */
  private void freeze() throws JobAttemptException, InterruptedException {
    control.progress("freezes the neighbour");
    var right = proposer.state().neighbour();
    deadlines.freezeRequested();
    var frozen =
        neighbour.order(
            node ->
                node.freezePartition(
                    order.jobId(),
                    right.partitionId(),
                    right.rangeEpoch(),
                    order.left().partitionId()),
            FREEZE_TIMEOUT);
    if (frozen instanceof OrderResult.Working(var why)) {
      if (deadlines.isExpired()) {
        proposer.cancel("The neighbour is busy: it " + why + ".");
      }
      replica.state().scheduler().sleep(FREEZE_RETRY);
      throw JobAttemptException.retry("waits for the neighbour, which " + why);
    }
    if (NeighbourReplicas.isRefusedForKey(frozen)) {
      throw JobAttemptException.missingKey(right.partitionId());
    }
    if (!(frozen instanceof OrderResult.Done)) {
      throw JobAttemptException.retry(
          "cannot freeze partition " + right.partitionId() + ": " + frozen);
    }
    deadlines.frozen();
    neighbour.mustBeFrozenFor(order.jobId());
  }

  private void commit(long copies) throws JobAttemptException, InterruptedException {
    var facts = neighbour.read(node -> node.copyFacts(order.right().partitionId())).content();
    if (facts.unshipped()) {
      awaitPropagation();
    }
    var store = replica.state().store();
    var parts = MergeFeature.parts(store);
    var range = proposer.state().range();
    var obstacle =
        CopyKeys.obstacle(replica.state().features(), store, range.keys(), facts, parts.keySet());
    if (obstacle != null) {
      proposer.cancel(obstacle);
    }
    var recovery = PartitionRecovery.of(map.get().propertySet(), order.left().partitionId());
    if (recovery != null) {
      // The record does not say which merge was running, and adapting a later one is harmless.
      long gap = PartitionRecovery.sequenceGap(recovery.term());
      facts = replica.state().features().forRecoveredSurvivor(store, facts, gap);
    }
    var tables =
        new MergeTables(
            store,
            isRefilled() ? replica.state().features().forRefilledSurvivor(store, facts) : facts,
            range);
    var commit =
        new LogCommand.MergeCommit(
            order.jobId(),
            copies,
            PartDigest.over(parts.values()),
            tables.facts(),
            tables.obsolete());
    if (!proposer.fits(commit)) {
      proposer.cancel("Partition " + order.right().partitionId() + " has rows of too many tables.");
    }
    proposer.propose(commit);
    control.reached(Failpoint.ADOPTED);
    replica.partition().log().renew();
  }

  /** A merge that began before the left partition was lost continues during its refill. */
  private boolean isRefilled() {
    var properties = map.get().propertySet();
    return PartitionRecovery.isRefilling(properties, order.left().partitionId())
        || CopyBack.overlaps(properties, order.left().range());
  }

  /**
   * A frozen neighbour rarely has index changes left. Those for its own range can never be applied,
   * so the wait is bounded.
   */
  private void awaitPropagation() throws JobAttemptException, InterruptedException {
    if (deadlines.nanosFrozen() > PROPAGATION_TIMEOUT.toNanos()) {
      proposer.cancel("The neighbour could not propagate its changes to global indexes.");
    }
    throw JobAttemptException.retry("waits for the neighbour's last index changes");
  }
}
