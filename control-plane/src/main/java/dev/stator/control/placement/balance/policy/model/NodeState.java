package dev.stator.control.placement.balance.policy.model;

/**
 * A storage node in a {@link ClusterSnapshot}.
 *
 * @param zone identifies the availability zone, including its region
 * @param draining the node must not receive replicas or leaders
 * @param alive the node has sent a recent heartbeat to this control plane leader
 * @param silentMillis time since the node's last heartbeat, or since this control plane leader was
 *     elected if it has received none
 * @param cpuBusy CPU utilisation by the node's process from 0 to 1; 0 if unknown
 * @param machineCpuBusy the use of the CPU that the node could get, including other processes
 * @param diskTotalBytes size of the data disk; 0 if unknown
 * @param unfitToLead the node has an untrusted clock, or is slow
 * @param replicasMax the limit that the node reports
 */
public record NodeState(
    String nodeId,
    String zone,
    boolean draining,
    boolean alive,
    long silentMillis,
    double cpuBusy,
    double machineCpuBusy,
    long diskTotalBytes,
    long diskFreeBytes,
    boolean unfitToLead,
    int replicasMax) {}
