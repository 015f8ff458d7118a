package dev.stator.storage.node;

import dev.stator.model.Bytes;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.proto.node.FencingToken;
import dev.stator.proto.node.NodeIdentity;
import dev.stator.proto.node.NodeReport;
import dev.stator.proto.node.OrderResult;
import dev.stator.proto.node.PeerAddress;
import dev.stator.proto.node.RunningDigest;
import dev.stator.proto.node.VersionedResult;
import dev.stator.rpc.node.NodeClient.Backfill;
import dev.stator.rpc.node.NodeClient.Cut;
import dev.stator.rpc.node.NodeClient.IndexCommand;
import dev.stator.rpc.node.NodeClient.ReplicaDigest;
import dev.stator.rpc.node.NodeClient.Shipment;
import dev.stator.rpc.node.NodeClient.Verification;
import dev.stator.storage.failpoint.Failpoint;
import dev.stator.storage.failpoint.Failpoints;
import dev.stator.storage.feature.FeatureService;
import dev.stator.storage.gsi.propagation.BackfillQuestion;
import dev.stator.storage.gsi.propagation.GsiScheduler;
import dev.stator.storage.merge.leader.FreezeOrder;
import dev.stator.storage.merge.leader.MergeCoordinator;
import dev.stator.storage.merge.leader.MergeOrder;
import dev.stator.storage.replica.OrderTokens;
import dev.stator.storage.replica.Replicas;
import dev.stator.storage.scrub.DisputeResolver;
import dev.stator.storage.service.NodeOrders;
import dev.stator.storage.snapshot.SnapshotSender;
import dev.stator.storage.split.SplitCoordinator;
import dev.stator.storage.split.SplitOrder;
import dev.stator.storage.store.StoreResources;
import java.util.List;
import java.util.UUID;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/** Dispatches the control plane's orders and queries. */
public final class NodeOrderHandler implements NodeOrders {
  private final NodeIdentity node;
  private final Replicas replicas;
  private final BiPredicate<UUID, String> seesLeader;
  private final ReplicaLifecycle lifecycle;
  private final OrderTokens tokens;
  private final ReplicaReports reports;
  private final LeaderAdminHandler leaders;
  private final ReplicaSeeder seeder;
  private final SplitCoordinator splits;
  private final MergeCoordinator merges;
  private final GsiScheduler indexes;
  private final DisputeResolver disputes;
  private final Failpoints failpoints;

  public NodeOrderHandler(
      NodeIdentity node,
      Replicas replicas,
      OrderTokens tokens,
      BiPredicate<UUID, String> seesLeader,
      StoreResources resources,
      ReplicaReports reports,
      List<FeatureService> services,
      LeaderAdminHandler leaders,
      ReplicaSeeder seeder,
      Failpoints failpoints) {
    this.node = node;
    this.replicas = replicas;
    this.seesLeader = seesLeader;
    this.lifecycle = new ReplicaLifecycle(node, replicas, tokens, resources, failpoints);
    this.tokens = tokens;
    this.reports = reports;
    this.leaders = leaders;
    this.seeder = seeder;
    this.splits = find(services, SplitCoordinator.class);
    this.merges = find(services, MergeCoordinator.class);
    this.indexes = find(services, GsiScheduler.class);
    this.disputes = find(services, DisputeResolver.class);
    this.failpoints = failpoints;
  }

  SplitCoordinator splits() {
    return splits;
  }

  private static <S extends FeatureService> S find(List<FeatureService> services, Class<S> type) {
    return services.stream().filter(type::isInstance).map(type::cast).findFirst().orElseThrow();
  }

  @Override
  public OrderResult createReplica(
      FencingToken token, PartitionRecord partition, List<PeerAddress> peers, boolean campaign) {
    return lifecycle.create(token, partition, peers, campaign);
  }

  @Override
  public OrderResult seedReplica(
      FencingToken token, PartitionRecord partition, List<PeerAddress> voters) {
    var refused = tokens.check(token, partition.partitionId());
    return refused == null ? seeder.seed(token, partition, voters) : refused;
  }

  @Override
  public Cut splitPartition(FencingToken token, SplitOrder order) {
    var refused = tokens.check(token, order.partitionId());
    return refused == null ? splits.order(order) : new Cut(refused, Bytes.EMPTY);
  }

  @Override
  public OrderResult mergePartitions(FencingToken token, MergeOrder order) {
    var refused = tokens.check(token, order.left().partitionId());
    return refused == null ? merges.order(order) : refused;
  }

  @Override
  public OrderResult freezePartition(FreezeOrder order) {
    return merges.freeze(order);
  }

  @Override
  public PlannedTrim planTrim(long partitionId, long term, int tableId, long keepMillis) {
    return leaders.planTrim(partitionId, term, tableId, keepMillis);
  }

  @Override
  public OrderResult trimStream(long partitionId, long term, Bytes command) {
    return leaders.trimStream(partitionId, term, command);
  }

  @Override
  public OrderResult flushReplica(long partitionId) {
    var replica = replicas.get(partitionId);
    if (replica == null) {
      return new OrderResult.Refused(
          node.nodeId() + " has no open replica of partition " + partitionId);
    }
    replica.state().store().prepareSplit();
    return new OrderResult.Done();
  }

  @Override
  public OrderResult removeReplica(FencingToken token, long partitionId, boolean keepsFiles) {
    return lifecycle.remove(token, partitionId, keepsFiles);
  }

  @Override
  public OrderResult stopReplica(FencingToken token, long partitionId, String why) {
    var refused = tokens.checkIfPresent(token, partitionId);
    if (refused != null) {
      return refused;
    }
    return replicas.stopOutvoted(partitionId, why)
        ? new OrderResult.Done()
        : new OrderResult.Refused(
            node.nodeId() + " has no open replica of partition " + partitionId);
  }

  @Override
  public OrderResult changeVoters(
      FencingToken token, long partitionId, long term, List<PeerAddress> voters) {
    var refused = tokens.check(token, partitionId);
    if (refused != null) {
      return refused;
    }
    var changed = leaders.changeVoters(token, partitionId, term, voters);
    if (changed instanceof OrderResult.Done) {
      failpoints.reached(Failpoint.VOTERS_CHANGED);
    }
    return changed;
  }

  @Override
  public OrderResult transferLeadership(FencingToken token, long partitionId, String to) {
    var refused = tokens.checkTerm(token);
    if (refused != null) {
      return refused;
    }
    var given = leaders.transferLeadership(partitionId, to);
    if (given instanceof OrderResult.Done) {
      failpoints.reached(Failpoint.LEADERSHIP_GIVEN);
    }
    return given;
  }

  @Override
  public List<Shipment> shipIndexRows(List<IndexCommand> commands) {
    return indexes.shipIndexRows(commands);
  }

  @Override
  public VersionedResult propose(FencingToken token, long partitionId, Bytes command) {
    var refused = tokens.checkTerm(token);
    return refused == null
        ? leaders.propose(partitionId, command)
        : new VersionedResult(refused, 0);
  }

  @Override
  public Backfill indexProgress(BackfillQuestion question) {
    return indexes.indexProgress(question);
  }

  @Override
  public Verification verify(FencingToken token, long partitionId, long verifyId) {
    var refused = tokens.checkTerm(token);
    return refused == null ? leaders.verify(partitionId, verifyId) : new Verification(refused, -1);
  }

  @Override
  public ReplicaDigest digestAt(long partitionId, long verifyId) {
    var replica = replicas.get(partitionId);
    if (replica == null) {
      return ReplicaDigest.pending(false, 0);
    }
    long readBytes = replica.state().pollVerification(verifyId);
    var result = replica.state().verified(verifyId);
    return result == null
        ? ReplicaDigest.pending(readBytes >= 0, Math.max(0, readBytes))
        : new ReplicaDigest(
            true, true, result.index(), result.digest(), result.rows(), result.broken());
  }

  @Override
  public RunningDigest compareDigest(long partitionId, RunningDigest other, boolean dispute) {
    var replica = replicas.get(partitionId);
    if (replica == null) {
      return RunningDigest.UNKNOWN;
    }
    if (dispute) {
      replica.state().digests().dispute(other, "another replica's");
    }
    return replica.state().independentDigest(other.index());
  }

  @Override
  public NodeReport report() {
    return reports.report();
  }

  @Override
  public boolean seesLeader(UUID groupId, String leader) {
    return seesLeader.test(groupId, leader);
  }

  @Override
  public SnapshotSender.@Nullable Source copyable(long partitionId) {
    var replica = replicas.get(partitionId);
    // A copy of a disputed replica would count as a second opinion.
    if (replica == null
        || replica.state().range() == null
        || replica.state().digests().isDisputed()) {
      return null;
    }
    // After a leader change, the fetcher catches up from another node's log.
    var log = replica.partition().log();
    return new SnapshotSender.Source(
        replica.state(),
        replica.folder(),
        index -> log.firstIndex() <= index + 1 || log.servingTerm() == 0,
        () -> disputes.checkBeforeCopy(replica.partition()));
  }
}
