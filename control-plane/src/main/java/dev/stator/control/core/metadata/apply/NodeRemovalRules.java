package dev.stator.control.core.metadata.apply;

import dev.stator.control.core.metadata.MetadataResult;
import dev.stator.model.cluster.JobSpec;
import dev.stator.model.membership.RemovedNodes;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Removes storage nodes from the map. Node IDs come from a counter, so they are never reused. */
final class NodeRemovalRules {
  private NodeRemovalRules() {}

  static boolean wasRemoved(MetadataDraft draft, String nodeId) {
    return draft.properties().values().containsKey(RemovedNodes.key(nodeId));
  }

  /** Also removes the nodes that this one replaced, because their records refer to it. */
  static MetadataResult remove(MetadataDraft draft, String nodeId) {
    if (draft.node(nodeId) == null) {
      return wasRemoved(draft, nodeId)
          ? new MetadataResult.Done()
          : new MetadataResult.Refused("There is no node " + nodeId + ".");
    }
    var nodeIds = withPredecessors(draft, nodeId);
    for (String each : nodeIds) {
      String use = use(draft, each);
      if (use != null) {
        return new MetadataResult.Refused(use);
      }
    }
    for (String each : nodeIds) {
      draft.removeNode(each);
      draft.setProperty(RemovedNodes.key(each), Long.toString(draft.millis()));
    }
    return new MetadataResult.Done();
  }

  private static List<String> withPredecessors(MetadataDraft draft, String nodeId) {
    var found = new ArrayList<>(List.of(nodeId));
    for (int i = 0; i < found.size(); i++) {
      for (var node : draft.nodes()) {
        if (found.get(i).equals(node.replacedBy())) {
          found.add(node.nodeId());
        }
      }
    }
    return found;
  }

  /** Returns what still involves a node, or null. */
  private static @Nullable String use(MetadataDraft draft, String nodeId) {
    var held = draft.partitionsOn(nodeId);
    if (!held.isEmpty()) {
      return "%s still has a replica of partition %d."
          .formatted(nodeId, held.iterator().next().partitionId());
    }
    for (var job : draft.jobs().values()) {
      if (job.runs() && involves(job.spec(), nodeId)) {
        return "Job %d still involves %s.".formatted(job.jobId(), nodeId);
      }
    }
    return null;
  }

  private static boolean involves(JobSpec spec, String nodeId) {
    return switch (spec) {
      case JobSpec.Move move -> move.from().equals(nodeId) || move.to().equals(nodeId);
      case JobSpec.Transfer transfer -> transfer.to().equals(nodeId);
      case JobSpec.Drain drain -> drain.nodeId().equals(nodeId);
      case JobSpec.Split _, JobSpec.Merge _, JobSpec.Undrain _ -> false;
    };
  }
}
