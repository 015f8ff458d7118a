package dev.stator.chaos.sim;

import dev.stator.chaos.sim.check.PartitionHistory;
import dev.stator.chaos.sim.model.Invocation;
import dev.stator.chaos.sim.model.ModelOperation;
import dev.stator.chaos.sim.node.Leader;
import dev.stator.chaos.sim.node.SimulatedNode;
import dev.stator.storage.gsi.GsiFeature;
import dev.stator.storage.gsi.GsiQueue;
import dev.stator.storage.partition.PartitionStateMachine;
import dev.stator.storage.ttl.TtlScanner;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Describes what a cluster with only a majority still has to do after the faults have ended. */
final class ProgressCheck {
  private final SimulatedNode.World world;
  private final SimulatedClients clients;

  /** The index that each partition's log must pass, to show that it can still commit. */
  private final Map<Long, Long> firstIndexes = new HashMap<>();

  ProgressCheck(SimulatedNode.World world, SimulatedClients clients) {
    this.world = world;
    this.clients = clients;
  }

  /** Returns some unfinished work, or null if the cluster has converged. */
  @Nullable String pending() {
    var jobs = world.controlPlane().metadata().runningJobs();
    if (!jobs.isEmpty()) {
      return "jobs are running: " + jobs;
    }
    for (var partition : world.cluster().all()) {
      var pending =
          partition.survivor() == null ? pending(partition) : pendingReplicas(partition, List.of());
      if (pending != null) {
        return "partition " + partition.partitionId() + " " + pending;
      }
    }
    if (!clients.areServed()) {
      return "the router's requests fail or do not end";
    }
    return world.indexed() && !clients.tablesAreCurrent() ? "a table is outdated" : null;
  }

  private @Nullable String pending(PartitionHistory partition) {
    var leader = Leader.of(world, partition);
    if (leader == null) {
      return "has no leader";
    }
    long last = partition.lastIndex();
    if (firstIndexes.computeIfAbsent(partition.partitionId(), _ -> last) == last) {
      leader
          .member()
          .propose(
              leader.replica(), Invocation.of(new ModelOperation.Verify(Integer.MAX_VALUE + last)));
      return "commits nothing";
    }
    var model = partition.model();
    var child = model.child();
    if ((child != null && child.open())
        || model.merging().frozen()
        || model.merging().inProgress()) {
      return "has an unfinished split or merge";
    }
    if (partition.historyPosition(last) < partition.observed()) {
      return "lacks an entry that a client has observed";
    }
    var actual = partition.mapRecord();
    var mapped = world.controlPlane().map().partition(partition.partitionId());
    if (mapped == null
        || !mapped.range().equals(actual.range())
        || mapped.rangeEpoch() != actual.rangeEpoch()
        || !running(mapped.replicas()).equals(running(actual.replicas()))) {
      return "is " + actual + ", but the map has " + mapped;
    }
    return hasBackgroundWork(leader.replica().state())
        ? "has index or TTL work left"
        : pendingReplicas(partition, actual.replicas());
  }

  private List<String> running(List<String> nodeIds) {
    return nodeIds.stream().filter(id -> !world.simulation().keptDown(id)).sorted().toList();
  }

  /** Asks the code under test. {@link FinalCheck} then shows whether it was right. */
  private static boolean hasBackgroundWork(PartitionStateMachine state) {
    var scanner = new TtlScanner(state);
    return state.physicalMillis() == 0
        || !new GsiQueue(state.store()).isEmpty()
        || GsiFeature.progress(state).backfills().values().stream()
            .anyMatch(backfill -> backfill.open())
        || scanner.backfillStep() != null
        || scanner.due() != null;
  }

  private @Nullable String pendingReplicas(PartitionHistory partition, List<String> voters) {
    for (var member : world.members().values()) {
      var replica = member.replica(partition.partitionId());
      if (!running(voters).contains(member.node())) {
        if (replica != null) {
          return "has a stray replica on " + member.node();
        }
      } else if (replica == null
          || replica.state().range() == null
          || replica.state().applied().index() != partition.lastIndex()
          || replica.partition().log().status().committedIndex() > partition.lastIndex()) {
        return "has no current replica on " + member.node();
      }
    }
    return null;
  }

  /** Whether a partition has replicas on at most half of its voters. */
  boolean lacksMajorityOfReplicas() {
    for (var partition : world.cluster().active()) {
      var voters = partition.mapRecord().replicas();
      long replicas =
          world.members().values().stream()
              .filter(member ->
                  voters.contains(member.node()) && member.replica(partition.partitionId()) != null)
              .count();
      if (!voters.isEmpty() && 2 * replicas <= voters.size()) {
        return true;
      }
    }
    return false;
  }

  /** Describes all replicas, for a violation. */
  String statuses() {
    var text = new StringBuilder();
    for (var partition : world.cluster().active()) {
      text.append(
          "\n  partition %d ends at %d, %s %s"
              .formatted(
                  partition.partitionId(),
                  partition.lastIndex(),
                  partition.model().voters(),
                  partition.model().merging()));
      for (var member : world.members().values()) {
        var replica = member.replica(partition.partitionId());
        if (replica != null || !member.alive()) {
          text.append(
              "\n    %s %s"
                  .formatted(
                      member.node(),
                      replica == null ? "is down" : replica.partition().log().status()));
        }
      }
    }
    return text.toString();
  }
}
