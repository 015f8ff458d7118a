package dev.stator.control.core.reconcile;

import dev.stator.control.core.nodes.OrderClient;
import dev.stator.model.Bytes;
import dev.stator.model.cluster.NodeRecord;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.cluster.ReplicasPerNode;
import dev.stator.model.cluster.VoterTransition;
import dev.stator.model.recovery.ResumeOrder;
import dev.stator.model.version.ClusterVersion;
import dev.stator.proto.log.CommandCodec;
import dev.stator.proto.node.ClockReport;
import dev.stator.proto.node.NodeReport;
import dev.stator.proto.node.OrderResult;
import dev.stator.proto.node.PeerAddress;
import dev.stator.proto.node.ReplicaProgress;
import dev.stator.proto.node.ReplicaReport;
import dev.stator.proto.node.SnapshotProgress;
import dev.stator.proto.node.VersionedResult;
import dev.stator.proto.vector.VectorIndexStatus;
import dev.stator.rpc.node.NodeClient.Backfill;
import dev.stator.rpc.node.NodeClient.Cut;
import dev.stator.rpc.node.NodeClient.ReplicaDigest;
import dev.stator.rpc.node.NodeClient.Verification;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Fake storage nodes that execute the control plane's orders on groups with voters, a leader and
 * tables. They enforce the rules of real nodes and record each violation.
 */
public final class FakeNodes implements OrderClient {
  /** Whether an earlier order splits the partition just after the leader has refused a split. */
  public boolean lateOrderSplits;

  /** The number of orders to delete a replica's files. */
  public int deletions;

  /** The Raft term that every replica reports. */
  public long term = 1;

  /** The state of vector indexes, by node and partition. */
  public volatile BiFunction<String, Long, @Nullable VectorIndexStatus> vectorStatuses =
      (_, _) -> null;

  /** The nodes whose replicas are verifying a vector index. */
  public final Set<String> verifyingVectors = ConcurrentHashMap.newKeySet();

  private final Map<String, Set<Long>> replicas = new HashMap<>();
  private final Map<Long, FakeGroup> groups = new TreeMap<>();
  private final Set<String> withoutLeader = new HashSet<>();
  private final List<String> removals = new ArrayList<>();
  private boolean refusesBackfills;
  private final List<String> broken = new ArrayList<>();
  private final Set<String> down = new HashSet<>();
  private final Map<String, Integer> replicaLimits = new TreeMap<>();
  private final Map<Long, OrderResult> unsplittable = new TreeMap<>();
  private String mergeRefusal;
  private final Map<String, Set<Long>> stopped = new HashMap<>();
  private final Map<String, Set<Long>> removed = new HashMap<>();

  private final Set<String> untrustedClocks = new HashSet<>();
  private final Set<String> left = new HashSet<>();
  private final Map<String, Long> changedDigests = new HashMap<>();
  private final Set<String> copies = new HashSet<>();
  private final Map<String, Integer> latePolls = new HashMap<>();
  private int refusedVerifications;
  private Runnable onVerify = () -> {};
  private int answersLate;
  private @Nullable OrderResult answerToChange;
  private boolean changesStall;

  /** Replicas that have received no data yet. */
  private final Set<String> empty = new HashSet<>();

  public synchronized void distrustClock(String nodeId) {
    untrustedClocks.add(nodeId);
  }

  /** The node's replicas know no leader unless they are voters. */
  public synchronized void loseLeader(String nodeId) {
    withoutLeader.add(nodeId);
  }

  /** Returns the replicas that were removed, as NODE/PARTITION. */
  public synchronized List<String> removals() {
    return List.copyOf(removals);
  }

  public synchronized void start(String nodeId) {
    replicas.put(nodeId, new TreeSet<>());
  }

  /** The node's disk is gone, and with it the node's id. */
  public synchronized void wipe(String nodeId) {
    replicas.remove(nodeId);
    groups.values().forEach(group -> elect(group, nodeId));
  }

  public synchronized void stop(String nodeId, boolean stopped) {
    if (stopped) {
      down.add(nodeId);
      groups.values().forEach(group -> elect(group, nodeId));
    } else {
      down.remove(nodeId);
      groups.forEach((partitionId, group) -> catchUp(nodeId, partitionId, group));
    }
  }

  /** A voter that was down applies the splits that it missed, if it is still a voter. */
  private void catchUp(String nodeId, long partitionId, FakeGroup group) {
    group.behind.forEach((childId, missing) -> {
      if (missing.remove(nodeId) && holds(nodeId, partitionId) && group.voters.contains(nodeId)) {
        replicas.computeIfAbsent(nodeId, absent -> new TreeSet<>()).add(childId);
      }
    });
  }

  private boolean holds(String nodeId, long partitionId) {
    return replicas.getOrDefault(nodeId, Set.of()).contains(partitionId);
  }

  /** Makes a replica stop as damaged. */
  public synchronized void damage(String nodeId, long partitionId) {
    stopped.computeIfAbsent(nodeId, absent -> new TreeSet<>()).add(partitionId);
    var group = groups.get(partitionId);
    if (group != null) {
      elect(group, nodeId);
    }
  }

  public synchronized void reopen(String nodeId, long partitionId) {
    stopped.getOrDefault(nodeId, new TreeSet<>()).remove(partitionId);
  }

  /** The voter has no record of the partition, as if it had missed the split that created it. */
  public synchronized void forget(String nodeId, long partitionId) {
    replicas.getOrDefault(nodeId, new TreeSet<>()).remove(partitionId);
  }

  /** The replica has other rows until it is rebuilt. */
  public synchronized void changeRows(String nodeId, long partitionId, long digest) {
    changedDigests.put(nodeId + "/" + partitionId, digest);
  }

  /** Makes a replica report that it is an unconfirmed copy. */
  public synchronized void markCopy(String nodeId, long partitionId) {
    copies.add(nodeId + "/" + partitionId);
  }

  /** Makes a node's pass over its rows take this many more polls. */
  public synchronized void delayDigest(String nodeId, int polls) {
    latePolls.put(nodeId, polls);
  }

  public synchronized void refuseVerifications(int count) {
    refusedVerifications = count;
  }

  public synchronized void onVerify(Runnable action) {
    onVerify = action;
  }

  public synchronized boolean isStopped(String nodeId, long partitionId) {
    return stopped.getOrDefault(nodeId, Set.of()).contains(partitionId);
  }

  private void elect(FakeGroup group, String lost) {
    if (lost.equals(group.leader)) {
      group.leader =
          group.voters.stream()
              .filter(voter -> !voter.equals(lost) && up(voter))
              .findFirst()
              .orElse(null);
    }
  }

  private boolean up(String nodeId) {
    return replicas.containsKey(nodeId) && !down.contains(nodeId);
  }

  /** The nodes that have a replica of a partition, by what is on their disks. */
  public synchronized Set<String> holders(long partitionId) {
    var holders = new TreeSet<String>();
    replicas.forEach((nodeId, held) -> {
      if (held.contains(partitionId)) {
        holders.add(nodeId);
      }
    });
    return holders;
  }

  /** Applies this many changes of voters without replying. */
  public synchronized void answerLate(int times) {
    answersLate = times;
  }

  /** Makes the next change of voters return this result without being applied. */
  public synchronized void answerChange(OrderResult answer) {
    answerToChange = answer;
  }

  /** Every change of voters takes for ever, and the leader says that it is working on it. */
  public synchronized void stallChanges() {
    changesStall = true;
  }

  /** Whether a node was a voter and was dropped. */
  public synchronized boolean hasLeft(String nodeId, long partitionId) {
    return left.contains(nodeId + "/" + partitionId);
  }

  public synchronized boolean hasNothing(String nodeId, long partitionId) {
    return empty.contains(nodeId + "/" + partitionId);
  }

  public synchronized Map<Long, FakeGroup> groups() {
    return groups;
  }

  public synchronized List<String> broken() {
    return broken;
  }

  @Override
  public synchronized OrderResult createReplica(
      NodeRecord node, PartitionRecord partition, List<PeerAddress> peers, boolean campaign) {
    var held = replicas.get(node.nodeId());
    if (held == null || !up(node.nodeId())) {
      return new OrderResult.Unreachable("down");
    }
    long id = partition.partitionId();
    boolean fresh = held.add(id);
    removed.getOrDefault(node.nodeId(), new TreeSet<>()).remove(id);
    if (fresh && peers.isEmpty()) {
      empty.add(node.nodeId() + "/" + id);
    }
    if (!peers.isEmpty()) {
      var group = groups.computeIfAbsent(id, absent -> new FakeGroup());
      var voters = peers.stream().map(PeerAddress::nodeId).toList();
      if (!voters.contains(node.nodeId())) {
        broken.add(node.nodeId() + " was made a voter of a group that does not name it");
      }
      if (fresh && !group.voters.isEmpty() && !group.voters.equals(new TreeSet<>(voters))) {
        broken.add("group " + id + " was started twice with different voters");
      }
      if (fresh && group.voters.isEmpty()) {
        group.voters.addAll(voters);
      }
      if (campaign && group.leader == null) {
        group.leader = node.nodeId();
      }
    }
    return new OrderResult.Done();
  }

  @Override
  public synchronized OrderResult seedReplica(
      NodeRecord node, PartitionRecord partition, List<PeerAddress> voters) {
    long id = partition.partitionId();
    String source = voters.getFirst().nodeId();
    var group = groups.get(id);
    if (group != null && !group.voters.contains(node.nodeId())) {
      return new OrderResult.Impossible(node.nodeId() + " is not a voter");
    }
    return up(source) && holds(source, id) && !isStopped(source, id)
        ? createReplica(node, partition, voters, true)
        : new OrderResult.Refused(source + " cannot be copied");
  }

  @Override
  public synchronized OrderResult stopReplica(NodeRecord node, long partitionId, String why) {
    damage(node.nodeId(), partitionId);
    return new OrderResult.Done();
  }

  @Override
  public synchronized OrderResult removeReplica(NodeRecord node, long partitionId) {
    deletions++;
    return setAsideReplica(node, partitionId);
  }

  @Override
  public synchronized OrderResult setAsideReplica(NodeRecord node, long partitionId) {
    if (!up(node.nodeId())) {
      return new OrderResult.Unreachable("down");
    }
    var group = groups.get(partitionId);
    if (group != null && group.voters.contains(node.nodeId())) {
      broken.add("a voter of group " + partitionId + " was made to forget");
    }
    replicas.getOrDefault(node.nodeId(), new TreeSet<>()).remove(partitionId);
    stopped.getOrDefault(node.nodeId(), new TreeSet<>()).remove(partitionId);
    removals.add(node.nodeId() + "/" + partitionId);
    changedDigests.remove(node.nodeId() + "/" + partitionId);
    removed.computeIfAbsent(node.nodeId(), absent -> new TreeSet<>()).add(partitionId);
    return new OrderResult.Done();
  }

  @Override
  public synchronized Verification verify(NodeRecord node, long partitionId, long verifyId) {
    onVerify.run();
    if (refusedVerifications-- > 0) {
      return new Verification(new OrderResult.Refused("an election"), 0);
    }
    return new Verification(atLeader(node, partitionId, group -> new OrderResult.Done()), 1);
  }

  @Override
  public synchronized @Nullable ReplicaDigest digest(
      NodeRecord node, long partitionId, long verifyId) {
    if (latePolls.merge(node.nodeId(), -1, Integer::sum) >= 0) {
      return ReplicaDigest.pending(true, 0);
    }
    if (!up(node.nodeId())) {
      return null;
    }
    return holds(node.nodeId(), partitionId) && !isStopped(node.nodeId(), partitionId)
        ? new ReplicaDigest(
            true,
            true,
            1,
            changedDigests.getOrDefault(node.nodeId() + "/" + partitionId, partitionId),
            1,
            "")
        : ReplicaDigest.pending(false, 0);
  }

  @Override
  public synchronized OrderResult resumeSurvivor(NodeRecord node, ResumeOrder order) {
    return atLeader(node, order.partitionId(), group -> group.resume(order));
  }

  @Override
  public OrderResult promoteSurvivor(NodeRecord node, long partitionId, long recoveryTerm) {
    throw new AssertionError("unexpected promotion on " + node.nodeId());
  }

  @Override
  public synchronized OrderResult changeVoters(
      NodeRecord node, long partitionId, List<PeerAddress> voters) {
    if (groups.containsKey(partitionId) && groups.get(partitionId).transition.isJoint()) {
      broken.add("voters of group " + partitionId + " were chosen from a joint configuration");
    }
    if (changesStall) {
      return new OrderResult.Working("catches up");
    }
    var told = answerToChange;
    if (told != null) {
      answerToChange = null;
      return told;
    }
    return atLeader(
        node,
        partitionId,
        group -> {
          var wanted = new TreeSet<String>();
          voters.forEach(voter -> wanted.add(voter.nodeId()));
          var joining = new TreeSet<>(wanted);
          joining.removeAll(group.voters);
          if (joining.size() > 1) {
            broken.add("more than one voter of group " + partitionId + " was replaced at once");
          }
          if (group.voters.stream().filter(voter -> !wanted.contains(voter)).count() > 1) {
            broken.add("more than one voter of group " + partitionId + " left at once");
          }
          for (var nodeId : joining) {
            if (!up(nodeId) || isStopped(nodeId, partitionId)) {
              return new OrderResult.Refused(nodeId + " does not catch up");
            }
            if (!replicas.getOrDefault(nodeId, Set.of()).contains(partitionId)) {
              return new OrderResult.Refused(nodeId + " has no replica that could join");
            }
          }
          if (!wanted.contains(node.nodeId())) {
            broken.add("group " + partitionId + " was left without its leader");
          }
          joining.forEach(nodeId -> empty.remove(nodeId + "/" + partitionId));
          group.voters.stream()
              .filter(voter -> !wanted.contains(voter))
              .forEach(voter -> left.add(voter + "/" + partitionId));
          group.voters.clear();
          group.voters.addAll(wanted);
          return answersLate-- > 0
              ? new OrderResult.Refused("not known yet")
              : new OrderResult.Done();
        });
  }

  @Override
  public synchronized OrderResult transferLeadership(
      NodeRecord node, long partitionId, String toNode) {
    return atLeader(
        node,
        partitionId,
        group -> {
          if (!up(toNode) || isStopped(toNode, partitionId) || !group.voters.contains(toNode)) {
            return new OrderResult.Refused(toNode + " cannot lead");
          }
          group.leader = toNode;
          return new OrderResult.Done();
        });
  }

  /** Begun by the first order, done by the second. */
  @Override
  public synchronized Cut splitPartition(
      NodeRecord node, long jobId, PartitionRecord partition, Bytes at, long childId) {
    var middle = Bytes.ofHex(partition.start().hex() + "10");
    var key = at.isEmpty() ? middle : at;
    var order =
        atLeader(
            node, partition.partitionId(), group -> split(group, jobId, partition, key, childId));
    var known = groups.get(partition.partitionId());
    var cutAt = known == null ? null : known.children.get(childId);
    return new Cut(order, cutAt == null ? Bytes.EMPTY : cutAt);
  }

  private OrderResult split(
      FakeGroup group, long jobId, PartitionRecord partition, Bytes key, long childId) {
    if (group.children.containsKey(childId)) {
      return new OrderResult.Done();
    }
    if (partition.rangeEpoch() != group.rangeEpoch) {
      return new OrderResult.Refused("The partition's range has changed");
    }
    var refusal = unsplittable.get(partition.partitionId());
    if (refusal != null) {
      if (lateOrderSplits) {
        var _ = splitGroup(group, partition, key, childId);
      }
      return refusal;
    }
    if (group.splitting != jobId) {
      group.splitting = jobId;
      return new OrderResult.Working("counts");
    }
    return splitGroup(group, partition, key, childId);
  }

  private OrderResult splitGroup(
      FakeGroup group, PartitionRecord partition, Bytes key, long childId) {
    if (!group.voters.equals(new TreeSet<>(partition.replicas()))) {
      broken.add("partition " + partition.partitionId() + " was split while its voters changed");
    }
    groups.put(childId, group.split(childId, key));
    var away = new TreeSet<String>();
    for (var voter : group.voters) {
      if (up(voter)) {
        replicas.computeIfAbsent(voter, absent -> new TreeSet<>()).add(childId);
      } else {
        away.add(voter);
      }
    }
    group.behind.put(childId, away);
    return new OrderResult.Done();
  }

  /** Begun by the first order, done by the second. */
  @Override
  public synchronized OrderResult mergePartitions(
      NodeRecord node, long jobId, PartitionRecord left, PartitionRecord right, boolean cancel) {
    return atLeader(node, left.partitionId(), group -> merge(group, jobId, left, right, cancel));
  }

  private OrderResult merge(
      FakeGroup group, long jobId, PartitionRecord left, PartitionRecord right, boolean cancel) {
    if (mergeRefusal != null) {
      return new OrderResult.Refused(mergeRefusal);
    }
    if (group.adopted.contains(right.partitionId())) {
      return new OrderResult.Done();
    }
    if (left.rangeEpoch() != group.rangeEpoch) {
      return new OrderResult.Impossible("The partition's range has changed");
    }
    var adopted = groups.get(right.partitionId());
    if (cancel) {
      return new OrderResult.Impossible("The merge was cancelled.");
    }
    if (group.merging != jobId || adopted == null || adopted.leader == null) {
      group.merging = jobId;
      return new OrderResult.Working("copies");
    }
    group.adopt(right.partitionId(), adopted);
    return new OrderResult.Done();
  }

  /** Makes nodes reject the tokens of merge orders, or accept them again for null. */
  public synchronized void refuseMerges(String reason) {
    mergeRefusal = reason;
  }

  /** Sets the leader's reply to split orders. */
  public synchronized void answerSplits(long partitionId, OrderResult answer) {
    unsplittable.put(partitionId, answer);
  }

  @Override
  public VersionedResult proposeForVersion(NodeRecord node, long partitionId, Bytes command) {
    return new VersionedResult(propose(node, partitionId, command), 0);
  }

  @Override
  public synchronized OrderResult propose(NodeRecord node, long partitionId, Bytes bytes) {
    return atLeader(
        node,
        partitionId,
        group -> {
          var command = CommandCodec.decode(bytes);
          return command.rangeEpoch() == group.rangeEpoch
              ? group.apply(command.body(), broken)
              : new OrderResult.Refused("The range moved");
        });
  }

  /** Started by the first call, and completed by the second. */
  @Override
  public synchronized Backfill indexProgress(
      NodeRecord node, PartitionRecord partition, int tableId, int indexId) {
    return Backfill.unknown(
        atLeader(
            node,
            partition.partitionId(),
            group -> {
              if (partition.rangeEpoch() != group.rangeEpoch || refusesBackfills) {
                return new OrderResult.Refused("Not now, or not of that range");
              }
              var progress = group.progress(tableId, indexId, broken);
              if (progress instanceof OrderResult.Done) {
                group.backfilledAt = group.rangeEpoch;
              }
              return progress;
            }));
  }

  @Override
  public @Nullable VectorIndexStatus vectorStatus(
      NodeRecord node, long partitionId, int tableId, long indexId, Bytes from) {
    return vectorStatuses.apply(node.nodeId(), partitionId);
  }

  /** Sets whether leaders refuse to report their backfill progress. */
  public synchronized void refuseBackfills(boolean refused) {
    refusesBackfills = refused;
  }

  private OrderResult atLeader(
      NodeRecord node, long partitionId, Function<FakeGroup, OrderResult> order) {
    var group = groups.get(partitionId);
    if (!up(node.nodeId())) {
      return new OrderResult.Unreachable("down");
    }
    if (group == null) {
      return new OrderResult.Refused("no such group");
    }
    long present =
        group.voters.stream().filter(voter -> up(voter) && holds(voter, partitionId)).count();
    return node.nodeId().equals(group.leader) && present * 2 > group.voters.size()
        ? order.apply(group)
        : new OrderResult.NotLeader(group.leader);
  }

  @Override
  public synchronized @Nullable NodeReport status(NodeRecord node) {
    var held = replicas.get(node.nodeId());
    return held == null || !up(node.nodeId()) ? null : report(node.nodeId(), held);
  }

  /** The heartbeat reports of the live nodes. */
  public synchronized List<NodeReport> reports() {
    var reports = new ArrayList<NodeReport>();
    replicas.forEach((nodeId, held) -> {
      if (up(nodeId)) {
        reports.add(report(nodeId, held));
      }
    });
    return reports;
  }

  private NodeReport report(String nodeId, Set<Long> held) {
    var statuses = new ArrayList<ReplicaReport>();
    for (var partitionId : held) {
      var group = groups.get(partitionId);
      boolean leads = group != null && nodeId.equals(group.leader);
      statuses.add(
          new ReplicaReport(
                  partitionId,
                  leads ? "LEADER" : "FOLLOWER",
                  group == null
                          || (withoutLeader.contains(nodeId) && !group.voters.contains(nodeId))
                      ? null
                      : group.leader,
                  leads,
                  term,
                  1,
                  hasNothing(nodeId, partitionId) ? -1 : 1,
                  group == null ? List.of() : List.copyOf(group.voters),
                  0,
                  !isStopped(nodeId, partitionId),
                  group == null ? 1 : group.rangeEpoch,
                  Bytes.EMPTY,
                  null,
                  0,
                  0,
                  0,
                  "",
                  SnapshotProgress.NONE,
                  ClusterVersion.OLDEST,
                  verifyingVectors.contains(nodeId),
                  new ReplicaProgress(
                      -1, false, List.of(), copies.contains(nodeId + "/" + partitionId)))
              .withTransition(group == null ? VoterTransition.NONE : group.transition));
    }
    for (var partitionId : removed.getOrDefault(nodeId, Set.of())) {
      statuses.add(
          new ReplicaReport(
              partitionId,
              ReplicaReport.REMOVED,
              null,
              false,
              0,
              -1,
              -1,
              List.of(),
              0,
              false,
              0,
              Bytes.EMPTY,
              null,
              0,
              0,
              0,
              "removed"));
    }
    return new NodeReport(
        nodeId,
        0,
        statuses,
        ClusterVersion.supported(),
        List.of(),
        new ClockReport(!untrustedClocks.contains(nodeId), 0, 0, 0),
        replicaLimits.getOrDefault(nodeId, ReplicasPerNode.DEFAULT));
  }

  public void limitReplicas(String nodeId, int replicasMax) {
    replicaLimits.put(nodeId, replicasMax);
  }
}
