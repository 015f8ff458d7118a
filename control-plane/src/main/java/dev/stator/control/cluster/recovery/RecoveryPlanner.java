package dev.stator.control.cluster.recovery;

import dev.stator.control.core.metadata.Metadata;
import dev.stator.model.Bytes;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.cluster.VoterTransition;
import dev.stator.model.recovery.PartitionRecovery;
import dev.stator.model.recovery.RecoveryOptions;
import dev.stator.model.recovery.RecoveryPlan;
import dev.stator.model.recovery.RecoveryPlan.Verdict;
import dev.stator.model.recovery.ReplicaState;
import dev.stator.model.recovery.ReplicaState.Condition;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Decides which partitions can be recovered, and from which replica. Has no side effects. */
final class RecoveryPlanner {
  private static final String LOST_KEY_ADVICE =
      " If the key is lost, delete its tables first. If it has none, name the partition and pass --refill or --empty.";

  private final Metadata metadata;
  private final ReplicaSurvey survey;
  private final String from;
  private final boolean mayRefill;
  private final RefillPlanner refills;

  RecoveryPlanner(Metadata metadata, ReplicaSurvey survey, RecoveryOptions options) {
    this.metadata = metadata;
    this.survey = survey;
    this.from = options.from();
    this.mayRefill = options.fallback() != RecoveryOptions.Fallback.REFUSE;
    this.refills = new RefillPlanner(metadata, survey, options);
  }

  /**
   * Returns the plans in key order.
   *
   * @param partitionIds empty for all partitions
   */
  List<RecoveryPlan> plan(List<Long> partitionIds) {
    var plans = new LinkedHashMap<Long, RecoveryPlan>();
    for (var partition : metadata.image().partitions().values()) {
      long id = partition.partitionId();
      if (plans.containsKey(id) || !(partitionIds.isEmpty() || partitionIds.contains(id))) {
        continue;
      }
      // A provider's outage must not make --all replace every partition of its tables.
      var plan = plan(partition, /* withoutKeys= */ mayRefill && !partitionIds.isEmpty());
      var survivor = plan.survivor();
      var children =
          survivor == null ? List.<PartitionRecord>of() : splitsToRepeat(partition, survivor);
      var obstacle = obstacle(partition, children, partitionIds);
      plans.put(id, obstacle == null ? plan : obstacle);
      if (survivor != null && obstacle == null) {
        children.forEach(child -> plans.put(child.partitionId(), splitAgain(child, survivor)));
      }
    }
    return List.copyOf(plans.values());
  }

  /**
   * @param withoutKeys whether replicas that wait for a key count as lost
   */
  private RecoveryPlan plan(PartitionRecord partition, boolean withoutKeys) {
    long id = partition.partitionId();
    if (!partition.active()) {
      return refused(partition, "It is still being created.");
    }
    var earlier = PartitionRecovery.of(metadata.image().propertySet(), id);
    boolean unfinished = earlier != null && !earlier.restored();
    if (earlier != null
        && unfinished
        && survey.replicasByNode().containsKey(earlier.survivor())
        && (from.isEmpty() || from.equals(earlier.survivor()))) {
      return refills.planUnfinished(
          partition, earlier, withoutKeys, each -> missedRunningChild(partition, each));
    }
    var all = survey.replicas(id);
    var valid =
        all.stream()
            .filter(each -> earlier == null || !earlier.abandoned().contains(each.nodeId()))
            .toList();
    var waiting = valid.stream().filter(ReplicaState::waitsForKey).findFirst().orElse(null);
    if (withoutKeys && waiting != null) {
      valid = valid.stream().filter(each -> !each.waitsForKey()).toList();
    }
    boolean conflict = hasConflict(valid);
    if (conflict && from.isEmpty()) {
      return refused(partition, describeConflict(valid));
    }
    if (!unfinished && !conflict && hasMajority(partition, valid)) {
      return RecoveryPlan.unchanged(
          id,
          Verdict.HAS_MAJORITY,
          "A majority of its replicas is running or about to resume."
              + (waiting == null || withoutKeys ? "" : LOST_KEY_ADVICE));
    }
    // The survivor of an unfinished recovery may lead, but it rejects client calls.
    String obstacle = transientObstacle(unfinished ? List.of() : valid);
    if (obstacle != null) {
      return refused(partition, obstacle);
    }
    if (withoutKeys && waiting != null && valid.stream().noneMatch(this::isEligible)) {
      return withoutSurvivor(
          partition,
          "The replica on %s is intact and waits for a key. If the key belongs to a table, delete the table and recover instead: the other tables then keep all their writes."
              .formatted(waiting.nodeId()));
    }
    return planWithoutMajority(partition, valid, unfinished);
  }

  private static boolean hasConflict(List<ReplicaState> replicas) {
    return replicas.stream().anyMatch(each -> each.condition() == Condition.CONFLICT);
  }

  private static String describeConflict(List<ReplicaState> replicas) {
    return "Its replicas have conflicting histories: %s. Name the one to keep with --from. See docs/operate/recovery/old-copy.md."
        .formatted(
            replicas.stream()
                .filter(ReplicaState::usable)
                .map(each ->
                    "%s ends at entry %d of term %d"
                        .formatted(each.nodeId(), each.lastIndex(), each.lastTerm()))
                .sorted()
                .collect(Collectors.joining(", ")));
  }

  /**
   * @param valid the replicas that no earlier recovery has abandoned
   */
  private RecoveryPlan planWithoutMajority(
      PartitionRecord partition, List<ReplicaState> valid, boolean unfinished) {
    var all = survey.replicas(partition.partitionId());
    // An abandoned replica must be named. After a successful recovery, it is the last choice.
    var candidates = unfinished || valid.stream().noneMatch(ReplicaState::usable) ? all : valid;
    var survivor =
        (from.isEmpty() ? valid : candidates)
            .stream().filter(this::isEligible).findFirst().orElse(null);
    if (survivor == null && hasConflict(valid)) {
      return refused(partition, noSurvivor(candidates));
    }
    if (survivor == null) {
      var parent = recoveringParent(partition);
      return parent == null
          ? withoutSurvivor(partition, noSurvivor(candidates))
          : splitAgain(partition, parent);
    }
    if (survivor.usable()
        && survivor.lastIndex() == survivor.appliedIndex()
        && endsBefore(survivor.end(), partition.end())
        && survivor.rangeEpoch() < partition.rangeEpoch()) {
      return refills.plan(
          partition,
          "The replica on "
              + survivor.nodeId()
              + " predates a merge and lacks part of the key range. Restart another replica.");
    }
    return recoverable(partition, survivor, warning(survivor));
  }

  /** Does not refill a partition whose keys a survivor of its parent still has. */
  private RecoveryPlan withoutSurvivor(PartitionRecord child, String reason) {
    for (var parent : metadata.image().partitions().headMap(child.start(), false).values()) {
      var replicas = survey.replicas(parent.partitionId());
      var best = replicas.stream().filter(ReplicaState::usable).findFirst().orElse(null);
      if (best != null
          && missedChildren(parent, best).contains(child)
          && !hasMajority(parent, replicas)
          && missedChildren(parent, best).stream().noneMatch(this::hasRunningReplica)) {
        return refused(
            child,
            "The replica of partition %d on %s still holds its keys. Recover both together."
                .formatted(parent.partitionId(), best.nodeId()));
      }
    }
    return refills.plan(child, reason);
  }

  private boolean hasRunningReplica(PartitionRecord partition) {
    return survey.replicas(partition.partitionId()).stream().anyMatch(ReplicaState::usable);
  }

  private static String warning(ReplicaState survivor) {
    if (survivor.condition() == Condition.ABANDONED) {
      return "An earlier recovery abandoned this replica, so it lacks all writes since then.";
    }
    if (survivor.condition() == Condition.CONFLICT) {
      return "The replicas have conflicting histories. Acknowledged writes that only the other history has are lost, also later ones.";
    }
    if (survivor.condition() == Condition.KEY_LOST) {
      return "The survivor replays its log without the deleted tables whose key is lost.";
    }
    return survivor.usable()
        ? ""
        : "The survivor has stopped, and its data may be wrong: " + survivor.fault();
  }

  /**
   * Returns the survivor of an unfinished recovery that still holds this partition's keys. The
   * range of a closed replica is unknown until its recovery has opened it.
   */
  private @Nullable ReplicaState recoveringParent(PartitionRecord child) {
    var image = metadata.image();
    for (var parent : image.partitions().headMap(child.start(), false).values()) {
      var recovery = PartitionRecovery.of(image.propertySet(), parent.partitionId());
      if (recovery == null || recovery.restored()) {
        continue;
      }
      for (var replica : survey.replicas(parent.partitionId())) {
        if (replica.nodeId().equals(recovery.survivor())
            && isEligible(replica)
            && missedChildren(parent, replica).contains(child)) {
          return replica;
        }
      }
    }
    return null;
  }

  private RecoveryPlan splitAgain(PartitionRecord child, ReplicaState parent) {
    return recoverable(
        child,
        parent,
        "The survivor has not applied the split that created it, so it is split from partition %d."
            .formatted(parent.partitionId()));
  }

  /** The most advanced log has the newest configuration, which can differ from the map's. */
  private static boolean hasMajority(PartitionRecord partition, List<ReplicaState> replicas) {
    var intact =
        replicas.stream()
            .filter(each ->
                each.condition() != Condition.KEY_LOST
                    && (each.usable() || each.condition() == Condition.WAITING))
            .map(ReplicaState::nodeId)
            .toList();
    return replicas.stream()
        .filter(each -> each.usable() && !each.voters().isEmpty())
        .findFirst()
        .map(newest -> newest.transition().hasMajority(newest.voters(), intact::contains))
        .orElseGet(() -> VoterTransition.NONE.hasMajority(partition.replicas(), intact::contains));
  }

  private @Nullable String transientObstacle(List<ReplicaState> replicas) {
    if (!survey.uncertain().isEmpty()) {
      return "%s sent a heartbeat just now, but did not answer. Repeat the command in a few seconds. If this persists, check the node's network and release."
          .formatted(String.join(", ", survey.uncertain()));
    }
    for (var replica : replicas) {
      if (replica.condition() == Condition.SERVING) {
        return replica.nodeId() + " still leads it. Repeat the command in a few seconds.";
      }
      if (replica.condition() == Condition.WAITING
          && (from.isEmpty() || from.equals(replica.nodeId()))) {
        return "The replica on %s is intact, but does not run yet: %s%s"
            .formatted(
                replica.nodeId(), replica.fault(), replica.waitsForKey() ? LOST_KEY_ADVICE : "");
      }
    }
    return null;
  }

  private boolean isEligible(ReplicaState replica) {
    return from.isEmpty()
        ? replica.usable()
        : replica.nodeId().equals(from) && (replica.usable() || isStopped(replica));
  }

  private static boolean isStopped(ReplicaState replica) {
    return replica.condition() == Condition.STOPPED || replica.condition() == Condition.ABANDONED;
  }

  private String noSurvivor(List<ReplicaState> candidates) {
    if (!from.isEmpty()) {
      return from + " does not answer or has no usable replica of it.";
    }
    return candidates.stream()
        .filter(RecoveryPlanner::isStopped)
        .findFirst()
        .map(each ->
            "No replica runs. To try the stopped one, pass --from %s. It stopped because: %s"
                .formatted(each.nodeId(), each.fault()))
        .orElse("No running node has its data. Restart a node that has a replica.");
  }

  /** Returns the partitions that were split off by entries that the survivor has not applied. */
  private List<PartitionRecord> missedChildren(PartitionRecord partition, ReplicaState survivor) {
    if (survivor.rangeEpoch() == 0 || survivor.rangeEpoch() >= partition.rangeEpoch()) {
      return List.of();
    }
    return metadata.image().partitions().tailMap(partition.start(), false).values().stream()
        .takeWhile(next -> endsBefore(next.start(), survivor.end()))
        .toList();
  }

  /**
   * A restarted replica applies the end of its log only once it has a leader, so that part can hold
   * the splits of children that still run. Its promotion shows whether it does.
   */
  private List<PartitionRecord> splitsToRepeat(PartitionRecord partition, ReplicaState survivor) {
    var children = missedChildren(partition, survivor);
    return survivor.lastIndex() > survivor.appliedIndex()
            && children.stream().allMatch(this::hasRunningReplica)
        ? List.of()
        : children;
  }

  /** Whether a replica still has the keys of a child that serves without it. */
  private boolean missedRunningChild(PartitionRecord partition, ReplicaState replica) {
    for (var child : missedChildren(partition, replica)) {
      var recovery = PartitionRecovery.of(metadata.image().propertySet(), child.partitionId());
      if (hasRunningReplica(child) && (recovery == null || recovery.restored())) {
        return true;
      }
    }
    return false;
  }

  /** Returns the plan for a parent whose missed splits cannot be repeated, or null. */
  private @Nullable RecoveryPlan obstacle(
      PartitionRecord parent, List<PartitionRecord> children, List<Long> selected) {
    for (var child : children) {
      long id = child.partitionId();
      if (hasRunningReplica(child)) {
        return refills.plan(
            parent,
            "The survivor predates the split of partition %d, which has a running replica. Restart another replica."
                .formatted(id));
      }
      if (!selected.isEmpty() && !selected.contains(id)) {
        return refused(
            parent,
            "The survivor also holds the keys of partition %d. Recover both together."
                .formatted(id));
      }
    }
    return null;
  }

  /** Compares two keys, where null is the end of the keyspace. */
  static boolean endsBefore(@Nullable Bytes key, @Nullable Bytes other) {
    return key != null && (other == null || key.compareTo(other) < 0);
  }

  private RecoveryPlan recoverable(
      PartitionRecord partition, ReplicaState survivor, String reason) {
    var abandoned = survey.possibleHolders(metadata, partition);
    abandoned.addAll(survivor.transition().all(survivor.voters()));
    abandoned.remove(survivor.nodeId());
    return new RecoveryPlan(
        partition.partitionId(),
        Verdict.RECOVERABLE,
        reason,
        survivor,
        List.copyOf(abandoned),
        null);
  }

  private static RecoveryPlan refused(PartitionRecord partition, String reason) {
    return RecoveryPlan.unchanged(partition.partitionId(), Verdict.REFUSED, reason);
  }
}
