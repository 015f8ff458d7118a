package dev.stator.control.cluster.recovery;

import dev.stator.control.core.metadata.Metadata;
import dev.stator.model.cluster.NodeRecord;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.datajob.DataJob;
import dev.stator.model.recovery.PartitionRecovery;
import dev.stator.model.recovery.RecoveryOptions;
import dev.stator.model.recovery.RecoveryPlan;
import dev.stator.model.recovery.RecoveryPlan.Verdict;
import dev.stator.model.recovery.Refill;
import dev.stator.model.recovery.ReplicaState;
import dev.stator.proto.recovery.RefillSource;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** Plans the recovery of partitions that have no usable survivor. One instance makes one plan. */
final class RefillPlanner {
  private final Metadata metadata;
  private final ReplicaSurvey survey;
  private final RecoveryOptions options;

  /** The number of replicas on each node, including those planned so far. */
  private final Map<String, Integer> load = new HashMap<>();

  RefillPlanner(Metadata metadata, ReplicaSurvey survey, RecoveryOptions options) {
    this.metadata = metadata;
    this.survey = survey;
    this.options = options;
    for (var partition : metadata.image().partitions().values()) {
      partition.replicas().forEach(nodeId -> load.merge(nodeId, 1, Integer::sum));
    }
  }

  /**
   * Plans for a partition whose recovery has not finished, although its node answers.
   *
   * @param withoutKeys whether a replica that waits for a key counts as stopped
   * @param missedSplit tests whether a replica lacks a split that cannot be repeated
   */
  RecoveryPlan planUnfinished(
      PartitionRecord partition,
      PartitionRecovery recovery,
      boolean withoutKeys,
      Predicate<ReplicaState> missedSplit) {
    var inProgress = RecoveryPlan.unchanged(partition.partitionId(), Verdict.IN_PROGRESS, "");
    var replica =
        survey.replicas(partition.partitionId()).stream()
            .filter(each -> each.nodeId().equals(recovery.survivor()))
            .findFirst()
            .orElse(null);
    boolean stopped =
        replica != null
            && (replica.condition() == ReplicaState.Condition.STOPPED
                || (withoutKeys && replica.waitsForKey()))
            && recovery.phase() != PartitionRecovery.Phase.CLEARING;
    if (recovery.refilling()) {
      var job = Refill.jobOf(metadata.image(), recovery);
      var failure = job == null ? null : job.failure();
      if (job == null || job.state() != DataJob.State.RUNNING) {
        return plan(
            partition,
            ("Its refill has failed. " + (failure == null ? "" : failure.message())).strip());
      }
    }
    if (replica == null || options.fallback() == RecoveryOptions.Fallback.REFUSE) {
      return inProgress;
    }
    if (stopped) {
      return plan(
          partition,
          "The replica on %s has stopped: %s".formatted(replica.nodeId(), replica.fault()));
    }
    return recovery.phase() == PartitionRecovery.Phase.RECONCILING
            && replica.condition() == ReplicaState.Condition.SERVING
            && (predatesMerge(partition, replica) || missedSplit.test(replica))
        ? plan(partition, "The replica on " + replica.nodeId() + " predates a merge or split.")
        : inProgress;
  }

  /** A replica that has only missed splits has more keys than the partition. */
  private static boolean predatesMerge(PartitionRecord partition, ReplicaState replica) {
    return replica.rangeEpoch() < partition.rangeEpoch()
        && !RecoveryPlanner.endsBefore(partition.end(), replica.end());
  }

  /**
   * @param reason why no survivor can be used
   */
  RecoveryPlan plan(PartitionRecord partition, String reason) {
    long id = partition.partitionId();
    if (options.fallback() == RecoveryOptions.Fallback.REFUSE) {
      return RecoveryPlan.unchanged(
          id, Verdict.REFUSED, reason + "\nIf no replica can be used, pass --refill or --empty.");
    }
    var holders = survey.possibleHolders(metadata, partition);
    var present = survey.replicas(id).stream().map(ReplicaState::nodeId).toList();
    String target =
        metadata.image().nodes().values().stream()
            .filter(
                node -> node.takesReplicas() && survey.replicasByNode().containsKey(node.nodeId()))
            .map(NodeRecord::nodeId)
            .min(
                Comparator.<String, Boolean>comparing(present::contains)
                    .thenComparing(nodeId -> load.getOrDefault(nodeId, 0))
                    .thenComparing(Comparator.naturalOrder()))
            .orElse(null);
    if (target == null) {
      return RecoveryPlan.unchanged(
          id,
          Verdict.REFUSED,
          "No storage node can take the partition. Start one with an empty data directory.");
    }
    load.merge(target, 1, Integer::sum);
    survey
        .replicas(id)
        .forEach(replica -> holders.addAll(replica.transition().all(replica.voters())));
    holders.remove(target);
    int archived =
        RefillSource.countArchived(
            RefillSource.all(metadata.image(), partition.range(), options::refills));
    return new RecoveryPlan(
        id,
        Verdict.REFILLABLE,
        present.contains(target)
            ? reason
                + "\nEvery running node has an old replica. The one on "
                + target
                + " is set aside first."
            : reason,
        null,
        List.copyOf(holders),
        new RecoveryPlan.Target(target, archived));
  }
}
