package dev.stator.control.placement.balance.policy;

import dev.stator.control.placement.balance.policy.model.Action;
import dev.stator.control.placement.balance.policy.model.Finding;
import dev.stator.control.placement.balance.policy.model.KeyDistribution;
import dev.stator.control.placement.balance.policy.model.PartitionLoad;
import dev.stator.control.placement.balance.policy.model.PolicySettings;
import dev.stator.control.placement.balance.policy.state.JobKind;
import dev.stator.control.placement.balance.policy.state.PartitionView;
import dev.stator.control.placement.balance.policy.state.Round;
import dev.stator.model.cluster.JobSpec;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.cluster.ReplicasPerNode;
import dev.stator.runtime.text.Figures;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Splits a partition that stays hot at its load median, and a large one in the middle. If a split
 * would not divide the load or relieve a node, the rule reports why instead.
 */
final class SplitRule {
  /** Each half must be expected to get this share of the load. */
  private static final double HALF_SHARE_MIN = 0.15;

  /** A split has failed to divide the load if one half has kept this share. */
  private static final double UNDIVIDED_SHARE = 0.95;

  private static final double HOT_KEY_SHARE = 0.5;

  private final Round round;
  private final PolicySettings settings;
  private final HeatCheck heat;

  SplitRule(Round round, MoveTargets targets) {
    this.round = round;
    this.settings = round.settings();
    this.heat = new HeatCheck(round, new SplitGain(round, targets));
  }

  void apply() {
    var hot = new ArrayList<PartitionView>();
    var large = new ArrayList<PartitionView>();
    for (var partition : round.partitions()) {
      var load = partition.state().load();
      if (load == null) {
        continue;
      }
      checkLastSplit(partition, load);
      boolean isHot = heat.isHot(partition, load);
      partition.history().trackHot(isHot, settings.splitAfterMillis() / 3, round.nowMillis());
      if (isHot) {
        hot.add(partition);
      }
      // After a split, the size can include the other half until that has been trimmed.
      if (load.sizeBytes() > settings.splitBytes()
          && rangeAgeMillis(partition) >= settings.cooldownMillis()) {
        large.add(partition);
      }
    }
    hot.sort(Comparator.comparingDouble(PartitionView::leaderLoad).reversed());
    hot.forEach(this::splitByHeat);
    large.sort(Comparator.comparingLong(PartitionView::sizeBytes).reversed());
    large.forEach(this::splitBySize);
  }

  private long rangeAgeMillis(PartitionView partition) {
    return round.nowMillis() - partition.history().rangeChangedMillis();
  }

  /** Compares the halves of the last split, once both have been measured for a while. */
  private void checkLastSplit(PartitionView partition, PartitionLoad load) {
    var history = partition.history();
    if (history.uncheckedSiblingId() == 0
        || rangeAgeMillis(partition) < settings.splitAfterMillis()) {
      return;
    }
    var sibling = round.partition(history.uncheckedSiblingId());
    if (sibling == null || !wasMadeByBalancer(partition, sibling)) {
      history.splitChecked(true, settings.cooldownMillis(), round.nowMillis());
      return;
    }
    var other = sibling.state().load();
    if (other != null) {
      boolean divided = demand(load) <= (demand(load) + demand(other)) * UNDIVIDED_SHARE;
      history.splitChecked(divided, settings.cooldownMillis(), round.nowMillis());
    }
  }

  private static boolean wasMadeByBalancer(PartitionView half, PartitionView other) {
    boolean isRight = half.state().record().start().compareTo(other.state().record().start()) > 0;
    return (isRight ? half : other).state().startMadeByBalancer();
  }

  private static double demand(PartitionLoad load) {
    return load.writeUnits()
        + load.readUnits() / PartitionView.READ_UNITS_PER_WRITE_UNIT
        + load.throttledRequests();
  }

  private void splitByHeat(PartitionView partition) {
    var load = Objects.requireNonNull(partition.state().load());
    var keys = load.keys();
    // Asked again, because the splits planned so far may have given the table enough partitions.
    var cause = heat.lastingCause(partition, load);
    if (keys == null || cause == null) {
      return;
    }
    if (!cause.splitHelps()) {
      partition.history().markNoGain(round.nowMillis());
    }
    boolean sustained =
        partition.history().hotMillis(round.nowMillis()) >= settings.splitAfterMillis();
    var obstacle = obstacle(partition, keys);
    var reason = "Partition " + partition.id() + " " + cause.text() + ".";
    if (obstacle != null) {
      if (sustained) {
        round.report(obstacle.kind(), partition.subject(), reason + " " + obstacle.text());
      }
      return;
    }
    partition.expectSplit();
    // One high sample starts the timer, so the split needs another at the full threshold.
    if (sustained && heat.cause(partition, load) != null && mayStart(partition)) {
      round.plan(
          new JobSpec.Split(partition.id(), keys.splitKey(), 0), Action.Rule.SPLIT_HEAT, reason);
      heat.countSplit(keys);
    }
  }

  private record Obstacle(Finding.Kind kind, String text) {}

  private @Nullable Obstacle obstacle(PartitionView partition, KeyDistribution keys) {
    var ofKey = keys.topKey().isEmpty() ? "" : " under key " + keys.topKey();
    if (keys.increasing()) {
      return new Obstacle(
          Finding.Kind.INCREASING_KEY,
          "Writes to %s%s go to ever-increasing or ever-decreasing sort keys, so a split would not divide them. Spread them over more partition keys."
              .formatted(keys.table(), ofKey));
    }
    if (!dividesLoad(partition.state().record(), keys)) {
      return keys.topKeyShare() >= HOT_KEY_SHARE
          ? new Obstacle(
              Finding.Kind.HOT_KEY,
              "Key %s of %s receives %s of the load, so a split would not help. Spread the requests over more keys."
                  .formatted(keys.topKey(), keys.table(), Figures.percent(keys.topKeyShare())))
          : new Obstacle(
              Finding.Kind.CANNOT_SPLIT, "No split key divides the load on " + keys.table() + ".");
    }
    // One sample with idle CPU is not enough.
    if (round.nowMillis() - partition.history().noGainMillis() < settings.splitAfterMillis()) {
      return noGain(partition);
    }
    var delay = partition.history().splitDelay();
    if (delay.isActive(round.nowMillis())) {
      return new Obstacle(
          Finding.Kind.CANNOT_SPLIT,
          "The last split did not divide the load on %s%s, so the next one is delayed by %s."
              .formatted(
                  keys.table(),
                  ofKey,
                  Figures.shortDuration(delay.untilMillis() - round.nowMillis())));
    }
    return replicaLimit(partition);
  }

  private static Obstacle noGain(PartitionView partition) {
    return SplitGain.hasSaturatedReplica(partition)
        ? new Obstacle(
            Finding.Kind.CPU_SATURATED,
            "It is not split, because no node has idle CPU for one half. Add cores, or a node on another machine in each zone.")
        : new Obstacle(
            Finding.Kind.NO_SPARE_NODE,
            "It is not split, because both halves would stay on its nodes, which still have idle CPU. To spread the load, add a node in each zone.");
  }

  private static boolean dividesLoad(PartitionRecord record, KeyDistribution keys) {
    var key = keys.splitKey();
    return key != null
        && record.contains(key)
        && !key.equals(record.start())
        && Math.min(keys.shareBelowSplitKey(), 1 - keys.shareBelowSplitKey()) >= HALF_SHARE_MIN;
  }

  private @Nullable Obstacle replicaLimit(PartitionView partition) {
    for (var node : partition.replicas()) {
      int nodeLimit = node.state().replicasMax();
      long limit =
          settings.splitReplicasMax() == 0
              ? ReplicasPerNode.withoutReserve(nodeLimit)
              : Math.min(settings.splitReplicasMax(), nodeLimit);
      if (node.peakReplicas() >= limit) {
        return new Obstacle(
            Finding.Kind.CANNOT_SPLIT,
            "It is not split because %s has %d replicas. Add a node in %s."
                .formatted(node.id(), node.peakReplicas(), node.zone()));
      }
    }
    return null;
  }

  private void splitBySize(PartitionView partition) {
    var reason =
        "Partition %d holds %s, more than %s."
            .formatted(
                partition.id(),
                Figures.size(partition.sizeBytes()),
                Figures.size(settings.splitBytes()));
    var obstacle = replicaLimit(partition);
    if (obstacle == null && mayStart(partition)) {
      round.plan(new JobSpec.Split(partition.id(), null, 0), Action.Rule.SPLIT_SIZE, reason);
    } else if (obstacle != null && !partition.isBusy() && !partition.history().isHot()) {
      round.report(obstacle.kind(), partition.subject(), reason + " " + obstacle.text());
    }
  }

  private boolean mayStart(PartitionView partition) {
    var leader = partition.leader();
    return leader != null
        && partition.isHealthy()
        && round.mayStart(JobKind.SPLIT, partition)
        && round.hasSlot(JobKind.SPLIT, leader);
  }
}
