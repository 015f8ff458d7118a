package dev.stator.control.cluster.metadatabackup;

import dev.stator.model.Bytes;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.proto.node.ReplicaReport;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Corrects a map's partitions from the replicas' reports. A partition's own log decides its range
 * and voters, and the map only follows. So even the newest map can lack the last split, merge or
 * move.
 *
 * <p>The range epoch of a key only rises. A range is therefore obsolete if any range with a higher
 * epoch overlaps it, and the remaining ranges must cover the keyspace exactly.
 */
final class PartitionReconstruction {
  private final ClusterImage map;
  private final Set<String> nodeIds;
  private final List<ReplicaReport> replicas;
  private final Map<Long, ReplicaReport> leaders = new HashMap<>();

  /**
   * @param nodeIds the nodes of the restored map
   */
  PartitionReconstruction(ClusterImage map, Set<String> nodeIds, List<ReplicaReport> reports) {
    this.map = map;
    this.nodeIds = nodeIds;
    this.replicas =
        reports.stream()
            .filter(replica ->
                replica.rangeEpoch() > 0 && !replica.role().equals(ReplicaReport.NOT_OPEN))
            .sorted(Comparator.comparingLong(ReplicaReport::appliedIndex).reversed())
            .toList();
    replicas.stream()
        .filter(ReplicaReport::serving)
        .forEach(replica ->
            leaders.merge(
                replica.partitionId(),
                replica,
                (one, other) -> one.term() >= other.term() ? one : other));
  }

  /** Returns the partitions by start key. */
  NavigableMap<Bytes, PartitionRecord> partitions() {
    var candidates = new ArrayList<>(map.partitions().values());
    for (var replica : replicas) {
      var known = map.partitionOrSurvivor(replica.partitionId());
      if (known == null
          || (known.partitionId() == replica.partitionId()
              && replica.rangeEpoch() > known.rangeEpoch())) {
        candidates.add(reported(replica, known));
      }
    }
    var current = new TreeMap<Bytes, PartitionRecord>();
    for (var candidate : candidates) {
      if (candidates.stream()
          .noneMatch(other ->
              other.rangeEpoch() > candidate.rangeEpoch()
                  && other.range().overlaps(candidate.range()))) {
        current.putIfAbsent(candidate.start(), withLeadersVoters(candidate));
      }
    }
    requireComplete(current.values());
    adoptMerged(candidates, current);
    return current;
  }

  boolean hasLeader(PartitionRecord partition) {
    return leaders.containsKey(partition.partitionId());
  }

  /** Such a partition elects no leader until it is recovered. */
  boolean hasConflict(PartitionRecord partition) {
    return replicas.stream()
        .anyMatch(replica ->
            replica.partitionId() == partition.partitionId()
                && replica.role().equals(ReplicaReport.CONFLICT));
  }

  /** Returns the voters of a partition that are missing from the map and from the survey. */
  List<String> unknownVoters(PartitionRecord partition) {
    var leader = leaders.get(partition.partitionId());
    return leader == null
        ? List.of()
        : leader.voters().stream().filter(id -> !nodeIds.contains(id)).toList();
  }

  private PartitionRecord reported(ReplicaReport replica, @Nullable PartitionRecord known) {
    if (known != null) {
      return new PartitionRecord(
          known.partitionId(),
          replica.start(),
          replica.end(),
          replica.rangeEpoch(),
          known.replicas(),
          known.firstLeader(),
          true,
          known.adopted(),
          known.automaticBoundary());
    }
    var voters =
        Stream.concat(replica.voters().stream(), replica.transition().joining().stream())
            .filter(nodeIds::contains)
            .toList();
    return new PartitionRecord(
        replica.partitionId(),
        replica.start(),
        replica.end(),
        replica.rangeEpoch(),
        voters,
        voters.isEmpty() ? "" : voters.getFirst(),
        true);
  }

  /**
   * Takes the leader's voters after a move that the map lacks. If one set contains the other, a
   * move or a rebuild was interrupted, and the reconcilers return the group to the map's replicas.
   */
  private PartitionRecord withLeadersVoters(PartitionRecord partition) {
    var leader = leaders.get(partition.partitionId());
    if (leader == null
        || !unknownVoters(partition).isEmpty()
        || leader.voters().containsAll(partition.replicas())
        || partition.replicas().containsAll(leader.voters())) {
      return partition;
    }
    var moved = partition.withReplicas(leader.voters());
    return leader.voters().contains(partition.firstLeader())
        ? moved
        : moved.withFirstLeader(leader.voters().getFirst());
  }

  private void requireComplete(Collection<PartitionRecord> partitions) {
    Bytes next = Bytes.EMPTY;
    for (var partition : partitions) {
      if (next == null || !partition.start().equals(next) || partition.replicas().isEmpty()) {
        throw incomplete(next == null ? partition.start() : next);
      }
      next = partition.end();
    }
    if (next != null && !partitions.isEmpty()) {
      throw incomplete(next);
    }
  }

  private static RestoreRefusedException incomplete(Bytes key) {
    return new RestoreRefusedException(
        "No storage node that answers has the current partition at key '%s'. Start the missing nodes, and name new ones with --node."
            .formatted(key.hex()),
        true);
  }

  /**
   * Records each partition that no longer has a range as merged, so that its stream shards are
   * found.
   */
  private static void adoptMerged(
      List<PartitionRecord> candidates, NavigableMap<Bytes, PartitionRecord> current) {
    var seen =
        current.values().stream()
            .map(PartitionRecord::partitionId)
            .collect(Collectors.toCollection(HashSet::new));
    for (var candidate : candidates) {
      var left = current.lowerEntry(candidate.start());
      if (left != null && seen.add(candidate.partitionId())) {
        current.put(left.getKey(), left.getValue().withAdopted(candidate));
      }
    }
  }
}
