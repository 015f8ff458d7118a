package dev.stator.storage.node;

import dev.stator.model.Bytes;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.NodeRecord;
import dev.stator.model.cluster.RestorePoint;
import dev.stator.model.membership.RemovedNodes;
import dev.stator.proto.item.ReplicaVersion;
import dev.stator.proto.item.StorageCall;
import dev.stator.proto.item.StorageReply;
import dev.stator.proto.node.NodeIdentity;
import dev.stator.proto.node.NodeSurvey;
import dev.stator.proto.node.Registration;
import dev.stator.rpc.control.ControlPlaneClient;
import dev.stator.rpc.control.GenerationHeader;
import dev.stator.rpc.control.RecoveryClient;
import dev.stator.rpc.diagnostics.FactsCollector;
import dev.stator.rpc.diagnostics.NodeDiagnosticsEndpoint;
import dev.stator.rpc.directory.DirectoryCounters;
import dev.stator.rpc.directory.MemberCounterClient;
import dev.stator.rpc.directory.NodeCounterEndpoint;
import dev.stator.rpc.keys.NodeKeys;
import dev.stator.rpc.map.MapFile;
import dev.stator.rpc.map.MapFindings;
import dev.stator.rpc.node.CallContext;
import dev.stator.rpc.node.ItemExchange;
import dev.stator.rpc.relay.PeerRoutes;
import dev.stator.rpc.relay.RelayEndpoint;
import dev.stator.rpc.relay.RelayService;
import dev.stator.rpc.vector.VectorStatusEndpoint;
import dev.stator.runtime.admission.BackgroundPacer;
import dev.stator.runtime.admission.CpuPressure;
import dev.stator.runtime.cpu.CpuShare;
import dev.stator.runtime.diagnostics.DiskProbe;
import dev.stator.runtime.grpc.CallTarget;
import dev.stator.runtime.grpc.GrpcChannels;
import dev.stator.runtime.grpc.GrpcServer;
import dev.stator.runtime.health.Finding;
import dev.stator.runtime.health.FindingSources;
import dev.stator.runtime.lifecycle.Closing;
import dev.stator.runtime.lifecycle.EssentialTask;
import dev.stator.runtime.memory.MemoryUse;
import dev.stator.storage.cachetail.TailPublisher;
import dev.stator.storage.datatask.TaskRunner;
import dev.stator.storage.encryption.EncryptingCodec;
import dev.stator.storage.health.StuckApply;
import dev.stator.storage.recovery.SurvivorPromoter;
import dev.stator.storage.replica.OpenReplica;
import dev.stator.storage.replica.OrderTokens;
import dev.stator.storage.row.ValueCodec;
import dev.stator.storage.service.DataTaskService;
import dev.stator.storage.service.FeedService;
import dev.stator.storage.service.ItemService;
import dev.stator.storage.service.NodeService;
import dev.stator.storage.service.NodeSurveyService;
import dev.stator.storage.service.ReplicaRecoveryService;
import dev.stator.storage.service.TailService;
import dev.stator.storage.serving.Partition;
import dev.stator.storage.serving.SamplePage;
import dev.stator.storage.snapshot.SnapshotSender;
import dev.stator.storage.store.StoreResources;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts a storage node: first its directory, store resources and gRPC services, and then, once it
 * has an identity, its {@link ServingNode} and heartbeats.
 */
final class StorageNodeProcess implements StorageNode, ItemExchange {
  private static final Logger LOG = LoggerFactory.getLogger(StorageNodeProcess.class);

  private final StorageNodeConfig config;
  private final DataFolder folder;
  private final StoreResources resources;
  private final @Nullable NodeKeys keys;
  private final GrpcChannels channels;
  private final ControlPlaneLink controlPlane;
  private final SnapshotSender snapshots;
  private final BackgroundPacer pacer =
      new BackgroundPacer(CpuShare.ofProcess().cores(), new CpuPressure()::isSaturated);
  private final Closing closing;
  private final FindingSources findings = new FindingSources();
  private final CompletableFuture<String> registered = new CompletableFuture<>();
  private final CompletableFuture<Void> rejected = new CompletableFuture<>();
  private volatile @Nullable ServingNode serving;
  private volatile @Nullable DirectoryCounters counters;

  /** Until then, the node could be a copy, and takes no orders. */
  private volatile boolean directoryChecked;

  private final CompletableFuture<Void> stopped = new CompletableFuture<>();
  private volatile String clusterId = "";
  private volatile boolean registering;
  private boolean closed;

  private StorageNodeProcess(
      StorageNodeConfig config,
      DataFolder folder,
      StoreResources resources,
      @Nullable NodeKeys keys,
      GrpcChannels channels,
      ControlPlaneLink controlPlane,
      Closing closing) {
    this.config = config;
    this.folder = folder;
    this.resources = resources;
    this.keys = keys;
    this.channels = channels;
    this.controlPlane = controlPlane;
    this.snapshots = new SnapshotSender(config.limits().snapshotBytesPerSecond(), pacer);
    this.closing = closing;
  }

  static StorageNode start(StorageNodeConfig config) throws IOException {
    if (!config.plantedBugs().isEmpty()) {
      LOG.warn(
          "PLANTED BUGS ARE ON, THIS NODE WILL LOSE OR CORRUPT DATA: {}", config.plantedBugs());
    }
    var closing = new Closing();
    try {
      var folder = closing.add(DataFolder.open(config));
      var keys =
          config.security().enabled()
              ? closing.add(new NodeKeys(config.security(), config.metrics()))
              : null;
      var codec = keys == null ? ValueCodec.PLAIN : new EncryptingCodec(keys);
      var resources = closing.add(StoreResources.open(config.limits().stores(), codec));
      var channels = closing.add(new GrpcChannels(config.security()));
      var controlPlane =
          closing.add(
              new ControlPlaneLink(new ControlPlaneClient(config.controlPlane(), channels::to)));
      var node =
          new StorageNodeProcess(config, folder, resources, keys, channels, controlPlane, closing);
      node.begin();
      return node;
    } catch (IOException | RuntimeException e) {
      closing.close();
      throw e;
    }
  }

  private void begin() throws IOException {
    var target = new CallTarget(serviceAddress()::equals, () -> clusterId);
    closing.add(
        GrpcServer.start(
            config.bind(),
            folder.servicePort(),
            config.security(),
            ItemService.NON_BLOCKING_METHODS,
            // An operator may use any address of the node. The answers name the node and cluster.
            new NodeSurveyService(this::survey, this::map),
            target.check(new ItemService(this, config.memory().account(MemoryUse.STORAGE_CALLS))),
            target.check(
                new FeedService(this::partition, config.memory().account(MemoryUse.STORAGE_CALLS))),
            target.check(new TailService(this::tails)),
            target.check(RelayEndpoint.forNode(channels, this::map)),
            target.check(new VectorStatusEndpoint(this)),
            target.check(new NodeCounterEndpoint(() -> counters)),
            target.check(new NodeDiagnosticsEndpoint(facts())),
            target.check(
                GenerationHeader.rejectOlder(
                    this::generation, new DataTaskService(this::tasks, this::tokens))),
            target.check(
                GenerationHeader.rejectOlder(
                    this::generation, new ReplicaRecoveryService(this::recovery))),
            target.check(
                GenerationHeader.rejectOlder(
                    this::generation, new NodeService(this::orders, snapshots)))));
    var known = folder.node();
    var exchange = known == null ? null : serve(known);
    if (keys != null) {
      startKeyReports(keys);
    }
    if (exchange == null) {
      register(null);
    } else {
      Thread.ofVirtual().name("check-directory").start(new EssentialTask(() -> rejoin(exchange)));
    }
  }

  /** A second process of a running node must not replace its registration or its reports. */
  private void rejoin(MemberCounterClient exchange) {
    if (exchange.awaitComparison()) {
      startReporting();
      register(folder.node());
    }
  }

  private synchronized void startReporting() {
    var node = serving;
    if (node != null && !closed) {
      directoryChecked = true;
      controlPlane.startHeartbeats(node.reports()::report, node.termFence(), node.clock()::offset);
    }
  }

  private void register(@Nullable NodeIdentity known) {
    CompletableFuture<NodeIdentity> reply;
    synchronized (this) {
      if (closed || registering) {
        return;
      }
      registering = true;
      reply = controlPlane.register(registration(known));
    }
    reply.whenComplete((identity, failure) -> {
      registering = false;
      if (failure != null) {
        refused(failure);
      } else {
        registered(identity);
      }
    });
  }

  private FactsCollector facts() {
    var limits = config.limits();
    var disk =
        new DiskProbe(
            folder.root(),
            config.durable(),
            limits.freeDiskBytesMin(),
            limits.freeDiskFractionMin());
    return FactsCollector.forStorageNode(
        disk, config.security(), controlPlane.client()::addresses, this::map, findings);
  }

  private void startKeyReports(NodeKeys nodeKeys) {
    nodeKeys.start(
        controlPlane.client(),
        () -> registered.state() == Future.State.SUCCESS ? registered.resultNow() : "",
        controlPlane::savedMap,
        new StartingKeyUsers(() -> {
          var node = serving;
          return node == null ? null : node.encryption();
        }));
    nodeKeys
        .rejected()
        .whenCompleteAsync(
            (_, failure) -> refused(Objects.requireNonNullElse(failure.getCause(), failure)),
            Thread::startVirtualThread);
  }

  private Registration registration(@Nullable NodeIdentity known) {
    return new Registration(
        known == null ? "" : known.clusterId(),
        known == null ? "" : known.nodeId(),
        config.region(),
        config.az(),
        config.host(),
        raftAddress(),
        serviceAddress(),
        config.metricsAddress(),
        known == null ? config.replaces() : "");
  }

  private void registered(NodeIdentity identity) {
    try {
      var known = folder.node();
      if (known == null) {
        folder.own(identity);
        var _ = serve(identity);
        startReporting();
      } else if (!known.equals(identity)) {
        throw new IOException(
            "The data folder %s belongs to node %s of cluster %s, but the control plane is of cluster %s. Name the right control plane, mount the right disk, or correct --data."
                .formatted(folder.root(), known.nodeId(), known.clusterId(), identity.clusterId()));
      }
      LOG.info(
          "node {} of cluster {} serves at {}",
          identity.nodeId(),
          identity.clusterId(),
          serviceAddress());
      registered.complete(identity.nodeId());
    } catch (IOException | RuntimeException | Error e) {
      refused(e);
    }
  }

  /**
   * A node that the control plane rejects must stop serving, because it may belong to another
   * cluster.
   */
  private void refused(Throwable failure) {
    LOG.error("This node cannot join the cluster: {}", failure.getMessage());
    registered.completeExceptionally(failure);
    rejected.completeExceptionally(failure);
    stop();
  }

  private synchronized MemberCounterClient serve(NodeIdentity identity) throws IOException {
    if (closed) {
      throw new IOException("the node was closed");
    }
    clusterId = identity.clusterId();
    channels.setClusterId(identity::clusterId);
    var node =
        ServingNode.start(
            config, identity, folder, resources, snapshots, pacer, startRoutes()::to, controlPlane);
    closing.add(node);
    serving = node;
    node.addFindings(findings);
    MapFindings.addTo(findings, this::map);
    findings.add(Finding.Check.REACHABILITY, controlPlane::findings);
    if (keys != null) {
      keys.exportMetrics(identity.nodeId());
    }
    var removed = new CompletableFuture<IOException>();
    var watch =
        controlPlane.follow(
            identity.nodeId(),
            new MapFile(folder.map(), identity.clusterId()),
            image -> {
              folder.versionFile().raise(image.clusterVersion());
              if (keys != null && image.clusterId().equals(identity.clusterId())) {
                keys.accept(image);
              }
              node.recovery().learn(image);
              node.replicas().learnPeers(image);
              returnIfReplaced(identity, image);
              if (image.clusterId().equals(identity.clusterId())
                  && RemovedNodes.contains(image, identity.nodeId())) {
                removed.complete(new IOException(RemovedNodes.message(identity.nodeId())));
              }
            });
    if (removed.isDone()) {
      throw removed.resultNow();
    }
    node.recovery().fence().check(new RecoveryClient(controlPlane.client()), channels::to);
    removed.thenAcceptAsync(this::refused, Thread::startVirtualThread);
    watch
        .rejected()
        .whenCompleteAsync(
            (_, failure) -> refused(Objects.requireNonNullElse(failure.getCause(), failure)),
            Thread::startVirtualThread);
    var exchange = startCounters(identity, node);
    node.startReplicas(exchange::awaitComparison);
    return exchange;
  }

  /** An operator can replace a node that is only cut off. It then asks to be readmitted. */
  private void returnIfReplaced(NodeIdentity identity, ClusterImage image) {
    var self = image.nodes().get(identity.nodeId());
    if (self != null && self.replacedBy() != null && registered.state() == Future.State.SUCCESS) {
      Thread.startVirtualThread(() -> register(identity));
    }
  }

  private PeerRoutes startRoutes() {
    var routes =
        closing.add(new PeerRoutes(RelayService.NODES, channels, /* probesIdleLinks= */ false));
    routes.start(() -> {
      var others = PeerRoutes.nodesOf(map());
      others.remove(serviceAddress());
      return others;
    });
    return routes;
  }

  private MemberCounterClient startCounters(NodeIdentity identity, ServingNode node)
      throws IOException {
    String directoryId = MemberCounterClient.directoryId(identity);
    var own = closing.add(new DirectoryCounters(folder.root(), directoryId, config.durable()));
    own.start(new NodeVoters(identity.nodeId(), node, controlPlane));
    counters = own;
    findings.add(Finding.Check.REPLICAS, () -> own.findings(Finding.Check.REPLICAS));
    var exchange =
        closing.add(
            new MemberCounterClient(
                own, serviceAddress(), controlPlane.client()::addresses, channels::to));
    exchange.refusal().thenAcceptAsync(this::refused, Thread::startVirtualThread);
    exchange.start();
    return exchange;
  }

  @Override
  public FindingSources findings() {
    return findings;
  }

  @Override
  public ClusterImage map() {
    var node = serving;
    return node == null ? ClusterImage.EMPTY : node.replicas().map();
  }

  private long generation() {
    return RestorePoint.of(map()).generation();
  }

  /** Synchronized with {@link #serve}, so that the cached map is loaded first. */
  private synchronized @Nullable NodeSurvey survey() {
    var node = serving;
    var identity = folder.node();
    if (node == null || identity == null) {
      return null;
    }
    var self =
        new NodeRecord(
            identity.nodeId(),
            config.region(),
            config.az(),
            config.host(),
            raftAddress(),
            serviceAddress(),
            config.metricsAddress(),
            null,
            false);
    return NodeSurveyor.survey(node, identity.clusterId(), self, controlPlane.hasLeader());
  }

  private @Nullable SurvivorPromoter recovery() {
    var node = serving;
    return node == null ? null : node.recovery();
  }

  private @Nullable Partition partition(long partitionId) {
    var node = serving;
    var replica =
        node == null || node.recovery().isSuspended(partitionId)
            ? null
            : node.replicas().get(partitionId);
    return replica == null ? null : replica.partition();
  }

  private @Nullable TailPublisher tails() {
    var node = serving;
    return node == null ? null : node.tails();
  }

  private @Nullable OrderTokens tokens() {
    var node = serving;
    return node == null ? null : node.tokens();
  }

  private @Nullable TaskRunner tasks() {
    var node = serving;
    return node == null ? null : node.tasks();
  }

  private @Nullable NodeOrderHandler orders() {
    var node = serving;
    return node == null || !directoryChecked ? null : node.orders();
  }

  @Override
  public CompletableFuture<StorageReply> call(StorageCall call) {
    return call(call, CallContext.NONE);
  }

  @Override
  public CompletableFuture<StorageReply> call(StorageCall call, CallContext context) {
    var node = serving;
    if (node == null) {
      return CompletableFuture.completedFuture(new StorageReply.NoPartition());
    }
    if (call.readsItems()) {
      // Writes are counted by apply, which includes followers.
      pacer.countRequests(call instanceof StorageCall.GetMany get ? get.rowKeys().size() : 1);
    }
    var refusal = node.recovery().refusal(call);
    return refusal == null
        ? node.replicas().call(call, context)
        : CompletableFuture.completedFuture(refusal);
  }

  @Override
  public long voterTerm(long partitionId, String leader) {
    var node = serving;
    return node == null ? 0 : node.replicas().voterTerm(partitionId, leader);
  }

  @Override
  public @Nullable ReplicaVersion followerVersion(long partitionId) {
    var node = serving;
    return node == null ? null : node.replicas().followerVersion(partitionId);
  }

  @Override
  public List<Bytes> samplePage(long number) {
    var node = serving;
    var replicas = node == null ? List.<OpenReplica>of() : List.copyOf(node.replicas().all());
    return replicas.isEmpty()
        ? List.of()
        : SamplePage.read(
            replicas.get((int) (number % replicas.size())).partition(), number / replicas.size());
  }

  @Override
  public CompletableFuture<String> registered() {
    return registered;
  }

  @Override
  public CompletionStage<Void> rejected() {
    return rejected.minimalCompletionStage();
  }

  @Override
  public String raftAddress() {
    return config.host() + ":" + folder.raftPort();
  }

  @Override
  public String serviceAddress() {
    return config.host() + ":" + folder.servicePort();
  }

  /** Returns null until the node has an identity. */
  @Nullable ServingNode serving() {
    return serving;
  }

  @Override
  public ItemExchange exchange() {
    return this;
  }

  @Override
  public boolean ready() {
    var node = serving;
    return node != null && node.replicas().reopened();
  }

  @Override
  public @Nullable String notReadyBecause() {
    var node = serving;
    String pending = controlPlane.pendingBecause();
    if (pending != null) {
      return pending;
    }
    if (node == null || registered.state() != Future.State.SUCCESS) {
      return "not registered with the control plane yet";
    }
    String stuck = stuckApply();
    if (stuck != null) {
      return stuck;
    }
    if (!node.replicas().reopened()) {
      return "opening its replicas";
    }
    if (!controlPlane.hasCurrentMap()) {
      return "waiting for the current cluster map";
    }
    String replicas = node.readiness().notReadyBecause(node.replicas().map());
    String missingKey = missingKey();
    return missingKey == null ? replicas : missingKey;
  }

  @Override
  public @Nullable String stuckApply() {
    var node = serving;
    return node == null
        ? null
        : StuckApply.among(node.replicas()).stream()
            .map(StuckApply::reason)
            .findFirst()
            .orElse(null);
  }

  @Override
  public @Nullable String missingKey() {
    return keys == null ? null : keys.notReadyBecause();
  }

  @Override
  public @Nullable String notAliveBecause() {
    var node = serving;
    return node == null ? null : node.replication().notAliveBecause();
  }

  @Override
  public Set<Long> stoppedPartitions() {
    var node = serving;
    return node == null ? Set.of() : node.replicas().faults().keySet();
  }

  @Override
  public void drain(Duration timeout) {
    var node = serving;
    if (node != null) {
      node.replication().drain(timeout);
    }
  }

  /** Returns when the stores are closed, also if a rejection has started to close them. */
  @Override
  public void close() {
    stop();
    stopped.join();
  }

  /** Does not wait for another caller, which may be waiting for this thread to end. */
  private void stop() {
    synchronized (this) {
      if (closed) {
        return;
      }
      closed = true;
    }
    try {
      controlPlane.stopHeartbeats();
      closing.close();
    } finally {
      stopped.complete(null);
    }
  }
}
