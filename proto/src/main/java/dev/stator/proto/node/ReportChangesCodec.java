package dev.stator.proto.node;

import dev.stator.proto.wire.HeartbeatRequest;
import dev.stator.proto.wire.HeartbeatRequest.ReplicaChanges;
import java.util.ArrayList;
import java.util.Iterator;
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
    long[] previous = counters(before);
    long[] current = counters(after);
    if (!withCounters(before, current).equals(after)) {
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
    var values = message.getChanges().getCountersList().iterator();
    var replaced = message.getChanges().getReplacedList().iterator();
    var replicas = new ArrayList<ReplicaReport>(base.replicas().size());
    for (var before : base.replicas()) {
      long mask = next(values);
      replicas.add(
          mask == REPLACED ? NodeCodec.decode(next(replaced)) : updated(before, mask, values));
    }
    if (values.hasNext() || replaced.hasNext()) {
      throw new IllegalArgumentException("The heartbeat has changes for too many replicas.");
    }
    return NodeCodec.decode(message).with(base.nodeId(), replicas);
  }

  private static ReplicaReport updated(ReplicaReport before, long mask, Iterator<Long> values) {
    if (mask == 0) {
      return before;
    }
    long[] counters = counters(before);
    for (int i = 0; i < counters.length; i++) {
      if ((mask & (1L << i)) != 0) {
        counters[i] = next(values);
      }
    }
    return withCounters(before, counters);
  }

  private static <T> T next(Iterator<T> values) {
    if (!values.hasNext()) {
      throw new IllegalArgumentException("The changes in the heartbeat are incomplete.");
    }
    return values.next();
  }

  /** The order is part of the protocol. */
  private static long[] counters(ReplicaReport replica) {
    return new long[] {
      replica.leaderContactMillis(),
      Math.max(-1, replica.progress().lagMillis()),
      replica.committedIndex(),
      replica.appliedIndex(),
      replica.commandsApplied(),
      replica.readsServed(),
      replica.indexLagMillis()
    };
  }

  private static ReplicaReport withCounters(ReplicaReport replica, long[] counters) {
    var progress = replica.progress();
    return new ReplicaReport(
        replica.partitionId(),
        replica.role(),
        replica.leader(),
        replica.serving(),
        replica.term(),
        /* committedIndex= */ counters[2],
        /* appliedIndex= */ counters[3],
        replica.voters(),
        /* leaderContactMillis= */ counters[0],
        replica.alive(),
        replica.rangeEpoch(),
        replica.start(),
        replica.end(),
        /* commandsApplied= */ counters[4],
        /* readsServed= */ counters[5],
        /* indexLagMillis= */ counters[6],
        replica.fault(),
        replica.snapshot(),
        replica.semanticsVersion(),
        replica.verifyingVectors(),
        new ReplicaProgress(
            /* lagMillis= */ counters[1], progress.voteRestricted(), progress.awaitedVoters()));
  }
}
