package dev.stator.control.placement.balance.policy.state;

import dev.stator.control.placement.balance.policy.model.NodeState;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** A node during one round, as it will be once the running and planned jobs have finished. */
public final class NodeView {
  private final NodeState state;
  private final NodeHistory history;
  private final List<PartitionView> partitions = new ArrayList<>();
  private final Map<JobKind, Integer> jobsByKind = new EnumMap<>(JobKind.class);
  private double load;
  private int replicas;
  private long bytes;
  private int leaders;
  private double largestReplicaLoad;
  private int incomingReplicas;
  private long incomingBytes;
  private long outgoingBytes;

  NodeView(NodeState state, NodeHistory history) {
    this.state = state;
    this.history = history;
  }

  public NodeState state() {
    return state;
  }

  public String id() {
    return state.nodeId();
  }

  /** Names the node in a finding. */
  public String subject() {
    return "node " + id();
  }

  public String zone() {
    return state.zone();
  }

  public boolean isUp() {
    return history.up();
  }

  /** Returns whether the node is up and not draining. */
  public boolean isInService() {
    return history.up() && !state.draining();
  }

  long changedMillis() {
    return history.changedMillis();
  }

  /** Returns the CPU use of the node's machine over the last few seconds, from 0 to 1. */
  public double cpuAverage() {
    return history.cpuAverage();
  }

  public RetryDelay retryDelay() {
    return history.retryDelay();
  }

  /** Returns the partitions that have a replica on the node in the snapshot. */
  public List<PartitionView> partitions() {
    return partitions;
  }

  public double usage(Dimension dimension) {
    return switch (dimension) {
      case LOAD -> load;
      case REPLICAS -> replicas;
      case BYTES -> (double) bytes;
      case LEADERS -> leaders;
    };
  }

  public double largestReplicaLoad() {
    return largestReplicaLoad;
  }

  /** Returns the replica count with arrivals and without departures, as job admission counts. */
  public int peakReplicas() {
    return partitions.size() + incomingReplicas;
  }

  /** Returns the used share of the disk in the snapshot, or 0 if it is unknown. */
  public double diskUsed() {
    return diskUsedAfter(0);
  }

  /** Returns the used share of the disk after all arrivals and {@code extraBytes} more. */
  public double peakDiskUsed(long extraBytes) {
    return diskUsedAfter(incomingBytes + extraBytes);
  }

  /** Returns the used share of the disk after all arrivals and departures. */
  public double finalDiskUsed() {
    return diskUsedAfter(incomingBytes - outgoingBytes);
  }

  private double diskUsedAfter(long addedBytes) {
    long total = state.diskTotalBytes();
    return total <= 0 ? 0 : (double) (total - state.diskFreeBytes() + addedBytes) / total;
  }

  int jobs(JobKind kind) {
    return jobsByKind.getOrDefault(kind, 0);
  }

  void countJob(JobKind kind) {
    jobsByKind.merge(kind, 1, Integer::sum);
  }

  void hold(PartitionView partition) {
    var replica = partition.replicaOn(this);
    partitions.add(partition);
    largestReplicaLoad = Math.max(largestReplicaLoad, replica.load());
    add(replica, 1);
  }

  void shiftTo(NodeView target, Shift shift) {
    add(shift, -1);
    outgoingBytes += shift.bytes();
    target.add(shift, 1);
    target.expect(shift.replicas(), shift.bytes());
  }

  void expect(int newReplicas, long newBytes) {
    incomingReplicas += newReplicas;
    incomingBytes += newBytes;
  }

  private void add(Shift shift, int sign) {
    load += sign * shift.load();
    replicas += sign * shift.replicas();
    bytes += sign * shift.bytes();
    leaders += sign * shift.leaders();
  }
}
