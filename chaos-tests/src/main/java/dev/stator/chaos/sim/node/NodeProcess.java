package dev.stator.chaos.sim.node;

import dev.stator.chaos.sim.control.SimulatedControlPlane;
import dev.stator.model.Bytes;
import dev.stator.model.capacity.Limits;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.heat.IndexThrottle;
import dev.stator.model.write.Outcome;
import dev.stator.proto.node.LatencyReport;
import dev.stator.proto.node.NodeIdentity;
import dev.stator.replication.Peer;
import dev.stator.replication.ReplicatedLog;
import dev.stator.replication.simulation.SimulatedScheduler;
import dev.stator.runtime.admission.BackgroundPacer;
import dev.stator.runtime.clock.RetentionClock;
import dev.stator.runtime.concurrent.Scheduler;
import dev.stator.runtime.file.DurableFile;
import dev.stator.runtime.lifecycle.BackgroundLoop;
import dev.stator.runtime.memory.MemoryAccount;
import dev.stator.runtime.memory.MemoryBudget;
import dev.stator.storage.Features;
import dev.stator.storage.feature.ControlPlaneContact;
import dev.stator.storage.feature.FeatureService;
import dev.stator.storage.feature.IndexLoad;
import dev.stator.storage.feature.NodeContext;
import dev.stator.storage.gsi.propagation.GsiLimits;
import dev.stator.storage.gsi.propagation.GsiScheduler;
import dev.stator.storage.health.ClockConfirmer;
import dev.stator.storage.health.ClockGuard;
import dev.stator.storage.health.DiskGuard;
import dev.stator.storage.health.PeerClocks;
import dev.stator.storage.merge.leader.MergeCoordinator;
import dev.stator.storage.node.LeaderAdminHandler;
import dev.stator.storage.node.NodeOrderHandler;
import dev.stator.storage.node.ReplicaReports;
import dev.stator.storage.node.ReplicaSeeder;
import dev.stator.storage.partition.PartitionStateMachine;
import dev.stator.storage.partition.environment.ReplicaEnvironment;
import dev.stator.storage.replica.OrderTokens;
import dev.stator.storage.replica.Replicas;
import dev.stator.storage.replica.TermFence;
import dev.stator.storage.scrub.DisputeResolver;
import dev.stator.storage.service.NodeOrders;
import dev.stator.storage.service.NodeService;
import dev.stator.storage.serving.CallResources;
import dev.stator.storage.serving.Partition;
import dev.stator.storage.snapshot.SnapshotSender;
import dev.stator.storage.store.file.ReplicaFolder;
import dev.stator.storage.store.resources.StoreLimits;
import dev.stator.storage.stream.retention.StreamSweeper;
import dev.stator.storage.ttl.TtlSweeper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.UnaryOperator;

/** Wires the production classes of one storage node, from its start until it crashes. */
final class NodeProcess {

  private static final Duration HEARTBEAT_INTERVAL = Duration.ofMillis(500);
  private static final Duration EXPIRY_INTERVAL = Duration.ofMillis(250);
  private static final long MAP_INTERVAL_MILLIS_MAX = 400;
  private static final int REPLICAS_MAX = 100;
  private static final int LOW_MERGE_LIMIT_ONE_IN = 3;

  /** About five items. */
  private static final int LOW_MERGE_LIMIT_BYTES_MAX = 50;

  private final SimulatedNode node;
  private final SimulatedNode.World world;
  private final String id;
  private final Features features;
  private final CheckedReplication replication;
  private final Scheduler scheduler;
  private final Replicas replicas;
  private final List<FeatureService> services = new ArrayList<>();

  NodeProcess(SimulatedNode node, SimulatedNode.World world) throws IOException {
    this.node = node;
    this.world = world;
    id = node.node();
    features = world.defect().features(id.equals("n2"));
    replication = new CheckedReplication(world.simulation().start(id), node, world);
    scheduler = SimulatedScheduler.of(world.simulation(), id);
    replicas =
        new Replicas(
            identity(),
            node.folder().resolve("partitions"),
            node.folder().resolve("raft"),
            node.openCatalog(),
            replication,
            this::createState,
            this::createPartition,
            scheduler);
  }

  private NodeIdentity identity() {
    return new NodeIdentity(SimulatedControlPlane.CLUSTER_ID, id);
  }

  Replicas replicas() {
    return replicas;
  }

  void start(ClusterImage map) throws IOException {
    var context = createContext();
    services.add(features.get("split").service(context));
    services.add(new MergeCoordinator(context));
    services.add(new GsiScheduler(context, UnaryOperator.identity(), drawGsiLimits()));
    services.add(new TtlSweeper(context));
    services.add(new StreamSweeper(context));
    var fence = TermFence.open(node.folder(), /* fsync= */ false);
    var orders = serveOrders(context, new OrderTokens(id, replicas, fence));
    for (var entry : replicas.catalog().entries()) {
      // The simulated log has no files, so the marker would report it as lost.
      Files.deleteIfExists(replicas.folderOf(entry.partitionId()).root().resolve("has-log"));
    }
    replicas.removeUnlisted();
    replicas.learnPeers(map);
    replicas.reopen();
    services.forEach(FeatureService::start);
    var confirmer = new ClockConfirmer(context.clock(), () -> PeerClocks.Verdict.AGREE);
    new BackgroundLoop(scheduler, "clock-confirmer", confirmer::check).start();
    new BackgroundLoop(scheduler, "heartbeat", () -> sendHeartbeat(orders, fence)).start();
    new BackgroundLoop(scheduler, "map-watch", this::fetchMap).start();
  }

  private NodeContext createContext() {
    var limits = drawLimits();
    return new NodeContext(
        id,
        replicas,
        world.disk().resources(),
        limits,
        MemoryBudget.forStorageNode(1L << 30),
        address -> world.network().channel(id, address),
        new ClockGuard(
            node::nowMillis, scheduler::nanoTime, RetentionClock.inMemory(scheduler::nanoTime)),
        _ -> null,
        new DiskGuard(id, node.folder(), limits),
        node::reached,
        EXPIRY_INTERVAL,
        new UnlimitedIndexLoad(),
        new ControlPlaneContact(scheduler::nanoTime),
        List::of,
        new BackgroundPacer(1, () -> false, scheduler::nanoTime, scheduler::parkNanos));
  }

  /** Small, so that a few items need several batches. */
  private GsiLimits drawGsiLimits() {
    var random = scheduler.random();
    return new GsiLimits(
        random.nextInt(1, 33),
        random.nextInt(4_000),
        random.nextInt(1, 4),
        Duration.ofMillis(100),
        Duration.ofMillis(random.nextLong(1, 200)),
        Duration.ofMillis(20),
        Duration.ofMillis(50));
  }

  /** With a low limit, the node rejects a merge that can be accepted later. */
  private StoreLimits drawLimits() {
    var limits = StoreLimits.DEFAULT;
    var random = scheduler.random();
    return random.nextInt(LOW_MERGE_LIMIT_ONE_IN) > 0
        ? limits
        : new StoreLimits(
            limits.stores(),
            limits.freeDiskBytesMin(),
            limits.freeDiskFractionMin(),
            limits.snapshotBytesPerSecond(),
            1 + random.nextLong(LOW_MERGE_LIMIT_BYTES_MAX));
  }

  /** The handler requires the snapshot sender and the dispute resolver, which stay idle. */
  private NodeOrders serveOrders(NodeContext context, OrderTokens tokens) {
    var sender = new SnapshotSender(context.limits().snapshotBytesPerSecond(), context.pacer());

    var all = new ArrayList<>(services);
    all.add(new DisputeResolver(id, replicas, context.channels()));
    var orders =
        new NodeOrderHandler(
            identity(),
            replicas,
            tokens,
            (_, _) -> false,
            context.resources(),
            new ReplicaReports(
                identity(),
                replicas,
                context.clock(),
                Set.of(),
                REPLICAS_MAX,
                () -> LatencyReport.NONE),
            all,
            new LeaderAdminHandler(replicas, sender),
            new ReplicaSeeder(replicas, this::fetchSnapshot, context.resources()),
            node::reached);
    world.network().serve(id, scheduler, new NodeService(() -> orders, sender), node.orderCheck());
    return orders;
  }

  private Duration sendHeartbeat(NodeOrders orders, TermFence fence) {
    long sentTerm = fence.term();
    world
        .controlPlane()
        .heartbeat(
            orders.report(),
            sentTerm,
            term ->
                scheduler.schedule(
                    Duration.ZERO,
                    () -> {
                      fence.learn(sentTerm, term);
                      fence.save();
                      node.orderCheck().learnedTerm(term);
                    }));
    return HEARTBEAT_INTERVAL;
  }

  private Duration fetchMap() {
    world
        .controlPlane()
        .fetchMap(
            id,
            map ->
                scheduler.schedule(
                    Duration.ZERO,
                    () -> {
                      if (map.version() > replicas.map().version()) {
                        replicas.learnPeers(map);
                      }
                    }));
    return Duration.ofMillis(scheduler.random().nextLong(MAP_INTERVAL_MILLIS_MAX));
  }

  private PartitionStateMachine createState(
      long partitionId, ReplicaFolder folder, boolean hasBase) {
    if (partitionId == SimulatedNode.FIRST_PARTITION.partitionId()) {
      world.disk().initialiseOnce(folder, world.semanticsVersion());
    } else if (hasBase) {
      node.orderCheck().openedFromBase(partitionId);
    }
    var state =
        features.stateMachine(
            new ReplicaEnvironment(
                partitionId,
                folder,
                hasBase,
                world.disk().resources(),
                // One node spills its deduplication index, which must not change any result.
                new MemoryAccount(id.equals("n3") ? 0 : 1 << 20),
                node::trustedMillis,
                this::fetchSnapshot,
                Runnable::run,
                fault -> world.violations().report(id + " stopped a replica", fault),
                () -> services.forEach(FeatureService::replicaReshaped),
                Limits.ITEM_COLLECTION_BYTES_MAX,
                node::reached,
                scheduler));
    replication.register(replicas.groupId(partitionId), partitionId, state);
    return state;
  }

  private Partition createPartition(
      long partitionId, ReplicatedLog<Outcome> log, PartitionStateMachine state) {
    var calls = CallResources.forSimulation(new MemoryAccount(64 << 20));
    var partition = features.partition(partitionId, log, state, calls, _ -> null);
    services.forEach(service -> service.replicaOpened(partition));
    return partition;
  }

  private void fetchSnapshot(long partitionId, Peer source, Path to) throws IOException {
    var replica = Objects.requireNonNull(world.members().get(source.id())).replica(partitionId);
    if (replica == null || replica.state().range() == null) {
      throw new IOException(source.id() + " has no snapshot to send");
    }
    DurableFile.delete(to);
    replica.state().checkpoint(to);
    replica.folder().exportBases(to);
  }

  void closeStores() {
    for (var replica : replicas.all()) {
      if (replica.state().range() != null) {
        replica.state().store().abandon();
      }
      replica.state().close();
    }
  }

  private static final class UnlimitedIndexLoad implements IndexLoad {
    @Override
    public List<IndexThrottle> applied(long partitionId, Bytes command) {
      return List.of();
    }

    @Override
    public void throttle(long partitionId, IndexThrottle throttle) {}
  }
}
