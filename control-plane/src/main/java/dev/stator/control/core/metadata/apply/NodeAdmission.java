package dev.stator.control.core.metadata.apply;

import dev.stator.control.core.metadata.MetadataResult;
import dev.stator.control.core.metadata.MetadataResult.Admitted;
import dev.stator.control.core.metadata.MetadataResult.Refused;
import dev.stator.model.cluster.NodeRecord;
import dev.stator.model.membership.RemovedNodes;
import dev.stator.model.version.UnsupportedVersionException;
import dev.stator.proto.node.Registration;
import org.jspecify.annotations.Nullable;

/**
 * Assigns an identity to a storage node that registers.
 *
 * <p>A node ID stands for the state on the node's disk: its votes and the entries that it
 * acknowledged. A node with an empty folder therefore never gets a used ID (INV-8). If it has the
 * address of a known node, or asks to replace one, it gets a new ID, and the old record names it as
 * the successor. That starts the rebuild of the replicas.
 *
 * <p>Raft configurations contain the voters' addresses, which cannot be changed. A node that holds
 * replicas must therefore keep its address or be replaced. The node and its successor must also
 * stay in the same zone, because another zone may already have a replica of the same partition.
 */
final class NodeAdmission {
  private NodeAdmission() {}

  static MetadataResult admit(MetadataDraft draft, Registration node) {
    if (draft.clusterId().isEmpty()) {
      return new Refused("The cluster is not formed yet.");
    }
    if (draft.clusterVersion() > node.supportedVersions().newest()) {
      return new Refused(
          String.valueOf(
              new UnsupportedVersionException(
                      "The cluster", draft.clusterVersion(), node.supportedVersions())
                  .getMessage()));
    }
    return node.clusterId().isEmpty() ? admitNew(draft, node) : admitKnown(draft, node);
  }

  private static MetadataResult admitKnown(MetadataDraft draft, Registration node) {
    if (!node.clusterId().equals(draft.clusterId())) {
      return new Refused(
          "This data folder belongs to cluster "
              + node.clusterId()
              + ", but the control plane is that of cluster "
              + draft.clusterId()
              + ". Start the node with another --data, or name the control plane of its own cluster.");
    }
    if (NodeRemovalRules.wasRemoved(draft, node.nodeId())) {
      return new Refused(RemovedNodes.message(node.nodeId()));
    }
    var known = draft.node(node.nodeId());
    if (known == null) {
      return new Refused("Cluster " + draft.clusterId() + " has no node " + node.nodeId() + ".");
    }
    if (known.replacedBy() != null) {
      return new Refused(
          "Node "
              + node.nodeId()
              + " was replaced by "
              + known.replacedBy()
              + ". Its data folder is out of date: start the node with an empty --data.");
    }
    if (moved(known, node) && holdsReplicas(draft, node.nodeId())) {
      return new Refused(
          "Node "
              + node.nodeId()
              + " is known to the peers of its replicas at "
              + known.raftAddress()
              + " and "
              + known.serviceAddress()
              + ". Start it there (--host, --raft-port, --service-port); to move it, start it elsewhere with an empty --data and --replaces "
              + node.nodeId()
              + ".");
    }
    if (changesZone(draft, known, node)) {
      return new Refused(
          "Node "
              + node.nodeId()
              + " holds replicas in "
              + known.az()
              + ". Start it with --az "
              + known.az()
              + "; to have it in another zone, drain it first.");
    }
    put(draft, record(node.nodeId(), node).withDraining(known.draining()));
    return new Admitted(node.nodeId());
  }

  private static boolean moved(NodeRecord known, Registration node) {
    return !known.raftAddress().equals(node.raftAddress())
        || !known.serviceAddress().equals(node.serviceAddress());
  }

  private static boolean changesZone(MetadataDraft draft, NodeRecord known, Registration node) {
    return !known.az().equals(node.az()) && holdsReplicas(draft, known.nodeId());
  }

  private static boolean holdsReplicas(MetadataDraft draft, String nodeId) {
    return !draft.partitionsOn(nodeId).isEmpty();
  }

  private static MetadataResult admitNew(MetadataDraft draft, Registration node) {
    NodeRecord lost = null;
    if (!node.replaces().isEmpty()) {
      lost = draft.node(node.replaces());
      if (lost == null) {
        return new Refused("There is no node " + node.replaces() + " to replace.");
      }
      if (lost.replacedBy() != null) {
        return new Refused(
            "Node " + lost.nodeId() + " was already replaced by " + lost.replacedBy() + ".");
      }
    } else {
      lost = atAddressOf(draft, node);
    }
    if (lost != null && changesZone(draft, lost, node)) {
      return new Refused(
          "Node "
              + lost.nodeId()
              + " has replicas in "
              + lost.az()
              + ". Start the one that takes its place with --az "
              + lost.az()
              + "; or start a node elsewhere without --replaces, and drain "
              + lost.nodeId()
              + ".");
    }
    var nodeId = draft.drawNodeId();
    draft.put(record(nodeId, node));
    if (lost != null) {
      draft.put(lost.withReplacedBy(nodeId));
    }
    return new Admitted(nodeId);
  }

  private static @Nullable NodeRecord atAddressOf(MetadataDraft draft, Registration node) {
    for (var each : draft.nodes()) {
      if (each.replacedBy() == null
          && (each.raftAddress().equals(node.raftAddress())
              || each.serviceAddress().equals(node.serviceAddress()))) {
        return each;
      }
    }
    return null;
  }

  private static void put(MetadataDraft draft, NodeRecord node) {
    if (!node.equals(draft.node(node.nodeId()))) {
      draft.put(node);
    }
  }

  private static NodeRecord record(String nodeId, Registration node) {
    return new NodeRecord(
        nodeId,
        node.region(),
        node.az(),
        node.host(),
        node.raftAddress(),
        node.serviceAddress(),
        node.metricsAddress(),
        null,
        false);
  }
}
