package dev.stator.control.core.metadata.apply;

import dev.stator.control.core.metadata.MetadataResult;
import dev.stator.control.core.metadata.MetadataResult.Admitted;
import dev.stator.control.core.metadata.MetadataResult.Refused;
import dev.stator.model.cluster.NodeRecord;
import dev.stator.model.membership.RemovedNodes;
import dev.stator.model.version.UnsupportedVersionException;
import dev.stator.proto.node.Registration;

/**
 * Assigns an identity to a storage node that registers.
 *
 * <p>A node ID stands for the state on the node's disk: its votes and the entries that it
 * acknowledged. A node with an empty folder therefore never gets a used ID (INV-8). If it has the
 * address of a known node, or asks to replace one, it gets a new ID, and the old record names it as
 * the successor. That starts the rebuild of the replicas. The old directory still stands for its
 * ID, so it can be readmitted at any time, like a node that was down.
 *
 * <p>Raft configurations contain the voters' addresses, which cannot be changed. A node that holds
 * replicas must therefore keep its address or be replaced. The node and its successor must also
 * stay in the same zone, because another zone may already have a replica of the same partition.
 */
final class NodeAdmission {
  private NodeAdmission() {}

  static MetadataResult admit(MetadataDraft draft, Registration node) {
    return admit(draft, node, /* mayReturn= */ false);
  }

  static MetadataResult readmit(MetadataDraft draft, Registration node) {
    return admit(draft, node, /* mayReturn= */ true);
  }

  private static MetadataResult admit(MetadataDraft draft, Registration node, boolean mayReturn) {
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
    return node.clusterId().isEmpty() ? admitNew(draft, node) : admitKnown(draft, node, mayReturn);
  }

  private static MetadataResult admitKnown(
      MetadataDraft draft, Registration node, boolean mayReturn) {
    if (!node.clusterId().equals(draft.clusterId())) {
      return new Refused(
          "This data folder belongs to cluster "
              + node.clusterId()
              + ", but the control plane is that of cluster "
              + draft.clusterId()
              + ". Name the control plane of its own cluster, or check that --data is the right directory and its disk is mounted.");
    }
    if (NodeRemovalRules.wasRemoved(draft, node.nodeId())) {
      return new Refused(RemovedNodes.message(node.nodeId()));
    }
    var known = draft.node(node.nodeId());
    if (known == null) {
      return new Refused("Cluster " + draft.clusterId() + " has no node " + node.nodeId() + ".");
    }
    if (known.replacedBy() != null && !mayReturn) {
      return new Refused(
          "Node "
              + node.nodeId()
              + " was replaced by "
              + known.replacedBy()
              + ". Keep its data folder, and start it again to readmit it.");
    }
    var successor = known.replacedBy() == null ? null : node.otherAtItsAddress(draft.nodes());
    if (!node.hasAddressesOf(known) && (successor != null || holdsReplicas(draft, node.nodeId()))) {
      return new Refused(
          "Node "
              + node.nodeId()
              + " is known to the peers of its replicas at "
              + known.raftAddress()
              + " and "
              + known.serviceAddress()
              + ". Start it there (--host, --raft-port, --service-port), or check that --data is this machine's directory. To move the node, keep this directory, and start a new node with another --data and --replaces "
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
    if (successor != null) {
      if (changesZone(draft, successor, node)) {
        return new Refused(
            "Node %s has this address now, and holds replicas in %s. Remove it first with 'stator cluster remove-node %1$s'."
                .formatted(successor.nodeId(), successor.az()));
      }
      draft.put(successor.withReplacedBy(node.nodeId()));
    }
    put(draft, record(node.nodeId(), node).withDraining(known.draining()));
    return new Admitted(node.nodeId());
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
      lost = node.otherAtItsAddress(draft.nodes());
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
