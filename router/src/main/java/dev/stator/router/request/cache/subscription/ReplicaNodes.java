package dev.stator.router.request.cache.subscription;

import dev.stator.model.cluster.PartitionMap;
import dev.stator.model.key.Keyspace;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Finds the nodes with replicas of the watched slices, once for each change. Used by one thread.
 */
final class ReplicaNodes {
  private PartitionMap partitions = PartitionMap.EMPTY;
  private Set<Integer> sliceIds = Set.of();
  private Set<String> nodeIds = Set.of();

  Set<String> of(PartitionMap latest, Set<Integer> watched) {
    if (!latest.equals(partitions) || !watched.equals(sliceIds)) {
      partitions = latest;
      sliceIds = watched;
      nodeIds =
          watched.stream()
              .flatMap(sliceId -> latest.overlapping(Keyspace.sliceRange(sliceId)).stream())
              .flatMap(partition -> partition.replicas().stream())
              .collect(Collectors.toUnmodifiableSet());
    }
    return nodeIds;
  }
}
