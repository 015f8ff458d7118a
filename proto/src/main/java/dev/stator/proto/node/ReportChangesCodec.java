package dev.stator.proto.node;

import dev.stator.proto.wire.HeartbeatRequest;
import dev.stator.proto.wire.HeartbeatRequest.ReplicaChanges;
import java.util.List;

/**
 * Encodes a node's report as the changes since an earlier one, its base, without loss.
 *
 * <p>Even an idle follower reports new ages in every heartbeat, so counters and ages are sent
 * separately from the rest of a replica's status. Each replica has a bit mask of its changed
 * counters, followed by their values. If anything else has changed, the mask is {@link #REPLACED}
 * and the whole status is sent.
 */
public final class ReportChangesCodec {
  /** From this cluster version, every control plane member accepts changes. */
  public static final int SINCE_VERSION = 4;

  private static final long REPLACED = -1;

  private ReportChangesCodec() {}

  /** Returns the changes, or the complete report if the number of replicas has changed. */
  public static HeartbeatRequest encode(NodeReport report, NodeReport base, long baseId) {
    if (!report.nodeId().equals(base.nodeId())
        || report.replicas().size() != base.replicas().size()) {
      return NodeCodec.encode(report);
    }
    var changes = ReplicaChanges.newBuilder().setNodeId(report.nodeId()).setBaseReportId(baseId);
    for (int i = 0; i < report.replicas().size(); i++) {
      add(changes, base.replicas().get(i), report.replicas().get(i));
    }
    return NodeCodec.encode(report.with("", List.of())).toBuilder().setChanges(changes).build();
  }

  private static void add(
      ReplicaChanges.Builder changes, ReplicaReport before, ReplicaReport after) {
    long[] previous = ReplicaList.counters(before);
    long[] current = ReplicaList.counters(after);
    if (!ReplicaList.withCounters(before, current).equals(after)) {
      changes.addCounters(REPLACED).addReplaced(NodeCodec.encode(after));
      return;
    }
    int maskIndex = changes.getCountersCount();
    changes.addCounters(0);
    long mask = 0;
    for (int i = 0; i < current.length; i++) {
      if (current[i] != previous[i]) {
        mask |= 1L << i;
        changes.addCounters(current[i]);
      }
    }
    changes.setCounters(maskIndex, mask);
  }

  /**
   * Returns the complete report for a message that has changes.
   *
   * @throws IllegalArgumentException if the changes do not match the base
   */
  public static NodeReport decode(HeartbeatRequest message, NodeReport base) {
    var changes = message.getChanges();
    var replicas = ReplicaList.copyOf(base.replicas()).edit();
    int position = 0;
    int replaced = 0;
    for (int index = 0; index < base.replicas().size(); index++) {
      long mask = changes.getCounters(checked(position++, changes.getCountersCount()));
      if (mask == REPLACED) {
        replicas.replace(
            index,
            NodeCodec.decode(changes.getReplaced(checked(replaced++, changes.getReplacedCount()))));
        continue;
      }
      for (int counter = 0; counter < ReplicaList.COUNTERS && mask >>> counter != 0; counter++) {
        if ((mask & (1L << counter)) != 0) {
          replicas.set(
              index, counter, changes.getCounters(checked(position++, changes.getCountersCount())));
        }
      }
    }
    if (position < changes.getCountersCount() || replaced < changes.getReplacedCount()) {
      throw new IllegalArgumentException("The heartbeat has changes for too many replicas.");
    }
    return NodeCodec.decode(message).with(base.nodeId(), replicas.build());
  }

  private static int checked(int position, int count) {
    if (position >= count) {
      throw new IllegalArgumentException("The changes in the heartbeat are incomplete.");
    }
    return position;
  }
}
