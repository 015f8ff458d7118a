package dev.stator.control.core.reconcile.replica;

import dev.stator.control.core.metadata.Metadata;
import dev.stator.control.core.nodes.NodeReports;
import dev.stator.control.core.reconcile.Keys;
import dev.stator.control.core.reconcile.PartitionLeaders;
import dev.stator.control.core.reconcile.ReconcileContext;
import dev.stator.control.core.reconcile.Reconciler;
import dev.stator.control.core.reconcile.ReplicaMismatches;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.NodeRecord;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.encryption.EncryptionState;
import dev.stator.model.encryption.KeyAccess;
import dev.stator.model.encryption.KeyUnavailableException;
import dev.stator.model.settings.ScrubSettings;
import dev.stator.proto.node.OrderResult;
import dev.stator.proto.node.ReplicaReport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rebuilds a replica that has stopped on a live node because it diverged, its store is damaged or
 * it could not be opened.
 *
 * <p>A stopped replica has acknowledged entries and cast votes, and must not forget them while it
 * is a voter. So the remaining voters first remove it from the group. Only then is its directory
 * deleted. It rejoins as a learner and becomes a voter once it has caught up.
 *
 * <p>Before that, a majority that includes the leader must be shown to hold the same rows ({@link
 * MajorityCheck}). A leader that has diverged stops like any other replica, so the check runs under
 * its successor. A replica that reopens during the check is kept.
 *
 * <p>A replica may also never have existed. A voter creates its replica of a child partition when
 * it applies the split, so one that received a snapshot from after the split has none. It copies
 * another replica and keeps its vote, which needs no leader and also works during a move. Before
 * cluster version 3 it is created empty, removed from the child's voters, and joins as a new
 * member.
 *
 * <p>The control plane may fail after any step, so the remaining work is derived from the nodes'
 * reports: the replica is stopped, deleted, present without a vote, or unknown.
 */
public final class ReplicaRebuildReconciler implements Reconciler {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicaRebuildReconciler.class);

  /** Waits after a replica stops, because other replicas may stop for the same reason. */
  private static final Duration STOPPED_GRACE = Duration.ofSeconds(2);

  /** Gives a lagging node time to apply a split and bootstrap its replica of the child. */
  private static final Duration MISSING_GRACE = Duration.ofSeconds(15);

  /** Another rebuild is unlikely to fix a replica that fails again this soon. */
  private static final Duration COOLDOWN = Duration.ofSeconds(30);

  /** Reports received within this time after a rebuild may still describe the old replica. */
  private static final Duration REPORTED_WITHIN = Duration.ofSeconds(3);

  private final NodeReports reports;
  private final ReplicaMismatches mismatches;
  private final PartitionLeaders leaders;
  private final LongSupplier nanoTime;
  private final Map<Replica, Long> unhealthySinceNanos = new HashMap<>();
  private final Map<Replica, Long> removedAtNanos = new HashMap<>();
  private final Map<Replica, Long> doneAtNanos = new HashMap<>();

  /** The applied index of a copy in which the node had no vote. It is not copied again. */
  private final Map<Replica, Long> rejectedCopies = new HashMap<>();

  private EncryptionState keys = EncryptionState.EMPTY;

  public ReplicaRebuildReconciler(
      NodeReports reports, PartitionLeaders leaders, LongSupplier nanoTime) {
    this.reports = reports;
    this.mismatches = new ReplicaMismatches(reports);
    this.leaders = leaders;
    this.nanoTime = nanoTime;
  }

  private record Replica(long partitionId, String nodeId) {}

  private record SeedSource(String nodeId, ReplicaReport replica) {}

  /** The next step in rebuilding a replica. */
  private enum Need {
    NOTHING,
    /** The replica has stopped. It leaves the group, is deleted, and then rejoins. */
    REPLACE,
    /** The replica has been deleted. */
    CREATE,
    /** The node has no record of the replica. */
    JOIN,
    /** The node does not know of it, but it is a voter and can copy another replica. */
    SEED,
    /** The replica is a learner, or is waiting to become one. */
    VOTE
  }

  @Override
  public synchronized List<Work> due(Metadata metadata) {
    var image = metadata.image();
    var work = new ArrayList<Work>();
    var unhealthy = new HashMap<Replica, Long>();
    for (var partition : mismatches.partitions(metadata)) {
      for (var nodeId : partition.replicas()) {
        var node = image.nodes().get(nodeId);
        var need = node == null ? Need.NOTHING : need(metadata, partition, node);
        var replica = new Replica(partition.partitionId(), nodeId);
        if (node != null && need != Need.NOTHING) {
          long since = unhealthySinceNanos.getOrDefault(replica, nanoTime.getAsLong());
          unhealthy.put(replica, since);
          if (reported(replica)
              && cooledDown(replica, need)
              && !(need == Need.SEED && wasRejected(replica, seedSource(image, partition)))
              && nanoTime.getAsLong() - since >= grace(need).toNanos()) {
            work.add(
                new Work(
                    Keys.partition(partition.partitionId()),
                    "rebuild/" + partition.partitionId() + "/" + nodeId,
                    context -> rebuild(context, image, partition, node, need)));
          }
        }
      }
    }
    unhealthySinceNanos.clear();
    unhealthySinceNanos.putAll(unhealthy);
    doneAtNanos.keySet().retainAll(unhealthy.keySet());
    rejectedCopies.keySet().retainAll(unhealthy.keySet());
    return work;
  }

  /**
   * During a move, the group can have a voter that the map lacks. Restoring the map's voters would
   * undo the move. A joint configuration ends without an order.
   */
  private static boolean isMoving(
      Metadata metadata, PartitionRecord partition, ReplicaReport leading) {
    return leading.transition().isJoint()
        || (!partition.replicas().containsAll(leading.voters())
            && metadata.touchedByJob(partition.partitionId()));
  }

  private static Duration grace(Need need) {
    return need == Need.JOIN || need == Need.SEED ? MISSING_GRACE : STOPPED_GRACE;
  }

  private Need need(Metadata metadata, PartitionRecord partition, NodeRecord node) {
    var image = metadata.image();
    var replica = reports.replica(node.nodeId(), partition.partitionId());
    if (!partition.active() || node.replacedBy() != null || !reports.alive(node.nodeId())) {
      return Need.NOTHING;
    }
    var leader = reports.servingLeader(partition.partitionId());
    var leading = leader == null ? null : reports.replica(leader, partition.partitionId());
    boolean mayChangeVoters = leading != null && !isMoving(metadata, partition, leading);
    boolean votes = leading == null || leading.voters().contains(node.nodeId());
    // The source of a move is needed for the majority until its removal is committed.
    if (replica == null
        && reports.lacks(node.nodeId(), partition.partitionId())
        && (votes || !mayChangeVoters)
        && seedSource(image, partition) != null) {
      return Need.SEED;
    }
    if (!mayChangeVoters || node.nodeId().equals(leader)) {
      return Need.NOTHING;
    }
    if (replica == null) {
      return reports.lacks(node.nodeId(), partition.partitionId()) ? Need.JOIN : Need.NOTHING;
    }
    if (replica.role().equals(ReplicaReport.REMOVED)) {
      return Need.CREATE;
    }
    if (!replica.alive()) {
      return isIntact(image, replica) ? Need.NOTHING : Need.REPLACE;
    }
    return votes ? Need.NOTHING : Need.VOTE;
  }

  /** Returns the leader, or any running replica if there is none. */
  private @Nullable SeedSource seedSource(ClusterImage image, PartitionRecord partition) {
    var leader = reports.servingLeader(partition.partitionId());
    for (var nodeId : leader == null ? partition.replicas() : List.of(leader)) {
      var replica = reports.replica(nodeId, partition.partitionId());
      if (reports.alive(nodeId)
          && replica != null
          && replica.alive()
          && replica.appliedIndex() >= 0
          && image.clusterVersion() >= ScrubSettings.SINCE_VERSION) {
        return new SeedSource(nodeId, replica);
      }
    }
    return null;
  }

  /** Whether a stopped replica only waits for a newer release or a key, and then needs its data. */
  private boolean isIntact(ClusterImage image, ReplicaReport replica) {
    return replica.needsNewerRelease()
        || (replica.needsKey() && !isWithdrawn(image, replica.cause().keyId()));
  }

  /**
   * Whether a data key is destroyed, or its table is deleted or has its revocation barrier in all
   * partitions. The node may never get such a key, and a rebuilt replica does not need it.
   */
  private synchronized boolean isWithdrawn(ClusterImage image, int keyId) {
    keys = keys.updated(image);
    if (keyId == KeyUnavailableException.CLUSTER_KEY
        || keyId > keys.lastKeyId()
        || keys.clusterKey().contains(keyId)) {
      return false;
    }
    for (var owner : keys.tables().values()) {
      if (owner.ring().contains(keyId)) {
        var wrapper = keys.wrapperOf(owner);
        return (wrapper != null && wrapper.access() == KeyAccess.REVOKED)
            || image.tables().values().stream()
                .noneMatch(table -> table.tableUuid().equals(owner.tableUuid()));
      }
    }
    return true;
  }

  private boolean wasRejected(Replica replica, @Nullable SeedSource source) {
    return source != null
        && Objects.equals(rejectedCopies.get(replica), source.replica().appliedIndex());
  }

  private boolean reported(Replica replica) {
    var at = doneAtNanos.get(replica);
    return at == null || nanoTime.getAsLong() - at >= REPORTED_WITHIN.toNanos();
  }

  private boolean cooledDown(Replica replica, Need need) {
    var at = removedAtNanos.get(replica);
    return need != Need.REPLACE || at == null || nanoTime.getAsLong() - at >= COOLDOWN.toNanos();
  }

  private boolean rebuild(
      ReconcileContext context,
      ClusterImage image,
      PartitionRecord partition,
      NodeRecord node,
      Need need)
      throws InterruptedException {
    long id = partition.partitionId();
    if (need == Need.SEED) {
      return seed(context, image, partition, node);
    }
    if (need == Need.REPLACE) {
      var now = stoppedNow(context, image, node, id);
      if (now == null) {
        return false;
      }
      LOG.warn("The replica of partition {} on {} has stopped: {}", id, node.nodeId(), now.fault());
      if (!remove(context, image, partition, node)) {
        return false;
      }
    }
    if (need != Need.VOTE
        && !done(
            context.orders().createReplica(node, partition, List.of(), false),
            "recreated",
            id,
            node)) {
      return false;
    }
    if (need == Need.JOIN
        && isEmpty(context, node, id)
        && !done(
            changeVoters(context, image, partition, others(partition, node)),
            "removed from the voters",
            id,
            node)) {
      return false;
    }
    var changed = changeVoters(context, image, partition, partition.replicas());
    if (!done(changed, "added to the voters", id, node)) {
      return false;
    }
    rebuilt(id, node);
    return true;
  }

  private synchronized void rebuilt(long partitionId, NodeRecord node) {
    LOG.info("Rebuilt the replica of partition {} on {}", partitionId, node.nodeId());
    doneAtNanos.put(new Replica(partitionId, node.nodeId()), nanoTime.getAsLong());
  }

  private boolean seed(
      ReconcileContext context, ClusterImage image, PartitionRecord partition, NodeRecord node) {
    var source = seedSource(image, partition);
    if (source == null) {
      return false;
    }
    var nodeIds =
        Stream.of(List.of(source.nodeId()), partition.replicas(), source.replica().allVoters())
            .flatMap(List::stream)
            .distinct()
            .toList();
    var voters = nodes(image, nodeIds).stream().map(Keys::peer).toList();
    var result = context.orders().seedReplica(node, partition, voters);
    if (result instanceof OrderResult.Impossible) {
      synchronized (this) {
        rejectedCopies.put(
            new Replica(partition.partitionId(), node.nodeId()), source.replica().appliedIndex());
      }
    }
    if (!done(result, "copied", partition.partitionId(), node)) {
      return false;
    }
    rebuilt(partition.partitionId(), node);
    return true;
  }

  private static List<NodeRecord> nodes(ClusterImage image, List<String> nodeIds) {
    return nodeIds.stream().map(image.nodes()::get).filter(Objects::nonNull).toList();
  }

  /**
   * Asks the node directly, because its last report may come from a process that was shutting down.
   */
  private @Nullable ReplicaReport stoppedNow(
      ReconcileContext context, ClusterImage image, NodeRecord node, long partitionId) {
    var replica = context.orders().replicaStatus(node, partitionId);
    return replica == null || replica.alive() || isIntact(image, replica) ? null : replica;
  }

  /** False for a replica that existed all along and was merely opened late. */
  private static boolean isEmpty(ReconcileContext context, NodeRecord node, long partitionId) {
    var replica = context.orders().replicaStatus(node, partitionId);
    return replica != null && replica.appliedIndex() < 0;
  }

  private boolean remove(
      ReconcileContext context, ClusterImage image, PartitionRecord partition, NodeRecord node)
      throws InterruptedException {
    long id = partition.partitionId();
    var others = others(partition, node);
    var otherNodes = nodes(image, others);
    if (!MajorityCheck.holds(context.orders(), leader(image, id), otherNodes, partition)) {
      LOG.warn(
          "The replica of partition {} on {} stays stopped: the other replicas could not be verified as equal",
          id,
          node.nodeId());
      return false;
    }
    // The check and the change of voters both take time, in which the node can reopen the replica.
    if (stoppedNow(context, image, node, id) == null
        || !done(
            changeVoters(context, image, partition, others), "removed from the voters", id, node)
        || stoppedNow(context, image, node, id) == null
        || !done(context.orders().removeReplica(node, id), "deleted", id, node)) {
      return false;
    }
    synchronized (this) {
      long now = nanoTime.getAsLong();
      removedAtNanos.values().removeIf(at -> now - at >= COOLDOWN.toNanos());
      removedAtNanos.put(new Replica(id, node.nodeId()), now);
    }
    return true;
  }

  private static List<String> others(PartitionRecord partition, NodeRecord node) {
    return partition.replicas().stream().filter(each -> !each.equals(node.nodeId())).toList();
  }

  private @Nullable NodeRecord leader(ClusterImage image, long partitionId) {
    var leader = reports.servingLeader(partitionId);
    return leader == null ? null : image.nodes().get(leader);
  }

  private OrderResult changeVoters(
      ReconcileContext context, ClusterImage image, PartitionRecord partition, List<String> nodeIds)
      throws InterruptedException {
    return leaders.changeVoters(context, image, partition, nodeIds, progress -> {});
  }

  private static boolean done(OrderResult result, String what, long partitionId, NodeRecord node) {
    boolean done = result instanceof OrderResult.Done;
    if (result instanceof OrderResult.Working(var progress)) {
      LOG.info("Rebuilding the replica of partition {}: {}", partitionId, progress);
    } else if (!done) {
      LOG.warn(
          "The replica of partition {} on {} is not {} yet: {}",
          partitionId,
          node.nodeId(),
          what,
          result);
    }
    return done;
  }
}
