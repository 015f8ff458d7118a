package dev.stator.control.cluster.recovery;

import dev.stator.control.core.metadata.Metadata;
import dev.stator.control.core.reconcile.replica.ReplicaRepairReconciler;
import dev.stator.model.cluster.JobSpec;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.recovery.PartitionRecovery;
import dev.stator.model.recovery.ReplicaState;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The storage nodes' answers to one round of direct queries.
 *
 * @param replicasByNode has no entry for a node that did not answer
 * @param uncertain the nodes that did not answer, but have just sent a heartbeat
 */
record ReplicaSurvey(Map<String, List<ReplicaState>> replicasByNode, List<String> uncertain) {
  /** Returns a partition's replicas, with the most advanced log first. */
  List<ReplicaState> replicas(long partitionId) {
    return replicasByNode.values().stream()
        .flatMap(List::stream)
        .filter(replica -> replica.partitionId() == partitionId)
        .sorted(
            Comparator.comparingLong(ReplicaState::lastTerm)
                .thenComparingLong(ReplicaState::lastIndex)
                .reversed()
                .thenComparing(ReplicaState::nodeId))
        .toList();
  }

  /** Returns the nodes that have, or may have, a replica of a partition. The set is mutable. */
  SortedSet<String> possibleHolders(Metadata metadata, PartitionRecord partition) {
    long id = partition.partitionId();
    var nodeIds = new TreeSet<>(partition.replicas());
    replicas(id).forEach(replica -> nodeIds.add(replica.nodeId()));
    for (var job : metadata.runningJobs()) {
      if (job.spec() instanceof JobSpec.Move move && move.partitionId() == id) {
        nodeIds.add(move.to());
      }
    }
    var image = metadata.image();
    for (var node : image.nodes().values()) {
      // A replaced node can return with the replica that its successor copied.
      if (node.replacedBy() != null
          && partition
              .replicas()
              .contains(ReplicaRepairReconciler.successor(image, node).nodeId())) {
        nodeIds.add(node.nodeId());
      }
    }
    var earlier = PartitionRecovery.of(metadata.image().propertySet(), id);
    if (earlier != null) {
      nodeIds.addAll(earlier.abandoned());
    }
    return nodeIds;
  }
}
