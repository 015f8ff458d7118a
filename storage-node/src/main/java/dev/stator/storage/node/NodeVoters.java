package dev.stator.storage.node;

import dev.stator.rpc.directory.DirectoryCounters;

/** A node's replicas, as the check for an old copy of its directory sees them. */
record NodeVoters(String nodeId, ServingNode node, ControlPlaneLink controlPlane)
    implements DirectoryCounters.Voters {
  @Override
  public void setLogsOutdated(boolean outdated) {
    node.replication().setLogsOutdated(outdated);
  }

  @Override
  public void setLogsUnchecked(boolean unchecked) {
    node.replication().setLogsUnchecked(unchecked);
  }

  @Override
  public int peerCount() {
    return controlPlane.client().addresses().size();
  }

  /** The current map also lists the replicas that were created after the copy. */
  @Override
  public boolean areRepaired() {
    return controlPlane.hasCurrentMap()
        && controlPlane.hasLeader()
        && node.replicas().reopened()
        && node.replicas().map().partitions().values().stream()
            .filter(partition -> partition.replicas().contains(nodeId))
            .allMatch(partition -> isRepaired(partition.partitionId()));
  }

  /** A replica that is still applying its log may come to a split, and create another replica. */
  private boolean isRepaired(long partitionId) {
    var replica = node.replicas().get(partitionId);
    if (replica == null) {
      return false;
    }
    var log = replica.partition().log();
    return log.status().alive() && !log.isVoteRestricted() && log.lag() != null;
  }

  @Override
  public boolean areReplicated() {
    return node.replicas().map().nodes().size() > 1;
  }
}
