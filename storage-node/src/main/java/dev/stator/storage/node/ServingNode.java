package dev.stator.storage.node;

import dev.stator.archive.file.ArchiveKeys;
import dev.stator.archive.store.ObjectStores;
import dev.stator.model.capacity.Limits;
import dev.stator.model.write.Outcome;
import dev.stator.proto.item.StorageReply;
import dev.stator.proto.node.NodeIdentity;
import dev.stator.replication.RatisReplication;
import dev.stator.replication.ReplicatedLog;
import dev.stator.replication.ReplicationConfig;
import dev.stator.rpc.latency.LatencyMonitor;
import dev.stator.rpc.map.VersionFile;
import dev.stator.runtime.admission.BackgroundPacer;
import dev.stator.runtime.clock.RetentionClock;
import dev.stator.runtime.concurrent.Scheduler;
import dev.stator.runtime.health.Finding;
import dev.stator.runtime.health.FindingSources;
import dev.stator.runtime.lifecycle.BackgroundLoop;
import dev.stator.runtime.lifecycle.Closing;
import dev.stator.runtime.lifecycle.EssentialTask;
import dev.stator.runtime.memory.MemoryUse;
import dev.stator.storage.Features;
import dev.stator.storage.cachetail.TailPublisher;
import dev.stator.storage.cachetail.TailReplica;
import dev.stator.storage.datatask.TaskRunner;
import dev.stator.storage.encryption.EncryptingCodec;
import dev.stator.storage.encryption.EncryptionService;
import dev.stator.storage.failpoint.Failpoints;
import dev.stator.storage.feature.FeatureService;
import dev.stator.storage.feature.NodeContext;
import dev.stator.storage.health.ClockConfirmer;
import dev.stator.storage.health.ClockGuard;
import dev.stator.storage.health.DiskGuard;
import dev.stator.storage.health.GuardedReplicaClock;
import dev.stator.storage.health.LeaderEviction;
import dev.stator.storage.health.NodeMonitor;
import dev.stator.storage.health.PeerClocks;
import dev.stator.storage.health.ReplicaReadiness;
import dev.stator.storage.health.ReplicaWriteRefusal;
import dev.stator.storage.heat.HeatService;
import dev.stator.storage.partition.PartitionStateMachine;
import dev.stator.storage.partition.environment.ReplicaEnvironment;
import dev.stator.storage.planted.PlantedBugs;
import dev.stator.storage.recovery.LostKeys;
import dev.stator.storage.recovery.SurvivorPromoter;
import dev.stator.storage.replica.Catalog;
import dev.stator.storage.replica.OrderTokens;
import dev.stator.storage.replica.PartialSnapshotSweeper;
import dev.stator.storage.replica.Replicas;
import dev.stator.storage.replica.TermFence;
import dev.stator.storage.scrub.CopyConfirmer;
import dev.stator.storage.scrub.DisputeResolver;
import dev.stator.storage.scrub.NodeScrubber;
import dev.stator.storage.scrub.OutvotedRecorder;
import dev.stator.storage.serving.CallResources;
import dev.stator.storage.serving.Partition;
import dev.stator.storage.serving.WriteRefusal;
import dev.stator.storage.snapshot.SnapshotFetcher;
import dev.stator.storage.snapshot.SnapshotSender;
import dev.stator.storage.store.StoreResources;
import dev.stator.storage.store.file.ReplicaFolder;
import dev.stator.storage.vector.VectorHealth;
import io.grpc.Channel;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The part of a node that starts once it has an identity: replication, replicas and their
 * background work.
 */
final class ServingNode implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ServingNode.class);
  private static final Duration TERM_SAVE_INTERVAL = Duration.ofMillis(500);

  private final StorageNodeConfig config;
  private final Features features;
  private final Failpoints failpoints;
  private final RatisReplication replication;
  private final Replicas replicas;
  private final ReplicaReadiness readiness;
  private final ReplicaReports reports;
  private final SurvivorPromoter recovery;
  private final LostKeys lostKeys;
  private final List<FeatureService> services;
  private final TermFence termFence;
  private final OrderTokens tokens;
  private final NodeOrderHandler orders;
  private final TaskRunner tasks;
  private final TailPublisher tails;
  private final SnapshotFetcher fetcher;
  private final NodeScrubber scrubber;
  private final DisputeResolver disputes;
  private final OutvotedRecorder outvoted;
  private final DiskGuard disk;
  private final LeaderEviction eviction;
  private final ClockGuard clock;
  private final ClockConfirmer confirmer;
  private final @Nullable EncryptionService encryption;
  private final BackgroundPacer pacer;
  private final Closing closing = new Closing();

  static ServingNode start(
      StorageNodeConfig config,
      NodeIdentity identity,
      DataFolder folder,
      StoreResources resources,
      SnapshotSender snapshots,
      BackgroundPacer pacer,
      Function<String, Channel> channels,
      ControlPlaneLink controlPlane)
      throws IOException {
    var bugs = PlantedBugs.load(config.plantedBugs(), PlantedBugs.installedJar());
    var catalog = Catalog.open(folder.catalog());
    var replication =
        RatisReplication.start(
            new ReplicationConfig(
                    folder.raft(),
                    identity.nodeId(),
                    config.bind(),
                    folder.raftPort(),
                    config.electionTimeout(),
                    config.quorumReads(),
                    config.durable(),
                    bugs.logLimits(NodeLogLimits.of(config)),
                    config.security())
                .withSharedProcess(config.sharedProcess()));
    var node =
        new ServingNode(
            config,
            bugs,
            identity,
            folder,
            catalog,
            resources,
            replication,
            snapshots,
            pacer,
            channels,
            controlPlane);
    try {
      node.begin(folder.versionFile());
      return node;
    } catch (IOException | RuntimeException e) {
      node.close();
      throw e;
    }
  }

  private ServingNode(
      StorageNodeConfig config,
      PlantedBugs bugs,
      NodeIdentity identity,
      DataFolder folder,
      Catalog catalog,
      StoreResources resources,
      RatisReplication replication,
      SnapshotSender snapshots,
      BackgroundPacer pacer,
      Function<String, Channel> channels,
      ControlPlaneLink controlPlane) {
    this.config = config;
    this.pacer = pacer;
    this.features = bugs.decorate(Features.STANDARD, config.az());
    this.failpoints = bugs.failpoints(config.data());
    this.disk = new DiskGuard(identity.nodeId(), folder.root(), config.limits());
    this.clock =
        new ClockGuard(
            System::currentTimeMillis,
            System::nanoTime,
            RetentionClock.open(folder.root(), config.durable(), System::nanoTime));
    var verifier =
        Executors.newFixedThreadPool(
            Math.max(2, Runtime.getRuntime().availableProcessors() / 4),
            Thread.ofPlatform().name("verify-", 0).daemon().factory());
    this.fetcher = new SnapshotFetcher(identity.nodeId(), channels, failpoints, disk::isExhausted);
    this.lostKeys = new LostKeys(identity.nodeId(), resources.codec());
    var calls = CallResources.start(config.memory().account(MemoryUse.STORAGE_CALLS));
    this.replicas =
        new Replicas(
            identity,
            folder.partitions(),
            folder.raft(),
            catalog,
            replication,
            (id, replica, hasBase) -> state(id, replica, hasBase, resources, verifier),
            (id, log, state) -> partition(id, log, state, calls),
            Scheduler.SYSTEM);
    this.replication = replication;
    this.confirmer =
        new ClockConfirmer(
            clock,
            config.sharedProcess() != null
                ? () -> PeerClocks.Verdict.AGREE // they read the same clock
                : new PeerClocks(identity.nodeId(), replicas, channels)::compare);
    this.readiness =
        ReplicaReadiness.of(
            identity.nodeId(),
            config.electionTimeout(),
            replicas,
            replica -> VectorHealth.verifyingFor(replica.state(), replicas.map()));
    var latency =
        closing.add(
            LatencyMonitor.start(
                identity.nodeId(),
                replication.timings(),
                folder.raft(),
                config.durable(),
                config.metrics()));
    this.eviction =
        new LeaderEviction(
            controlPlane.contact()::isSlow,
            latency::readLatency,
            latency::writeLatency,
            () -> replicas.all().stream().map(replica -> replica.partition().log()).toList(),
            System::nanoTime);
    this.reports =
        new ReplicaReports(
            identity,
            replicas,
            clock,
            config.plantedBugs(),
            config.limits().stores().replicasMax(),
            latency::report);
    this.termFence = closing.add(TermFence.open(folder.root(), config.durable()));
    this.tokens = new OrderTokens(identity.nodeId(), replicas, termFence);
    this.recovery =
        new SurvivorPromoter(
            identity, replicas, tokens, resources, replication.recovery(), lostKeys);
    var heat =
        new HeatService(
            identity.nodeId(),
            replicas,
            folder.root(),
            config.consistentLimitedReads(),
            controlPlane::reportHeat);
    var context =
        new NodeContext(
            identity.nodeId(),
            replicas,
            resources,
            config.limits(),
            config.memory(),
            channels,
            clock,
            this::refusal,
            disk,
            failpoints,
            config.expiryInterval(),
            heat,
            controlPlane.contact(),
            controlPlane::triggers,
            pacer);
    var featureServices = features.services(context);
    this.encryption =
        resources.codec() instanceof EncryptingCodec codec
            ? new EncryptionService(codec, replicas, disk::full, pacer)
            : null;
    var all = new ArrayList<>(featureServices);
    all.add(heat);
    this.scrubber = new NodeScrubber(replicas, folder.versionFile(), pacer);
    this.disputes = new DisputeResolver(identity.nodeId(), replicas, channels);
    all.add(scrubber);
    all.add(disputes);
    all.add(new CopyConfirmer(replicas, disputes, channels));
    this.outvoted = new OutvotedRecorder(replicas, channels);
    all.add(outvoted);
    if (encryption != null) {
      all.add(encryption);
    }
    this.services = List.copyOf(all);
    var seeder = new ReplicaSeeder(replicas, fetcher, resources);
    this.orders =
        new NodeOrderHandler(
            identity,
            replicas,
            tokens,
            replication::seesLeader,
            resources,
            reports,
            services,
            new LeaderAdminHandler(replicas, snapshots),
            seeder,
            failpoints);
    closing.add(verifier::shutdownNow);
    closing.add(calls);
    closing.add(replicas);
    closing.add(replication);
    closing.add(seeder);
    var tailMemory = config.memory().account(MemoryUse.CHANGE_TAIL);
    this.tails = closing.add(new TailPublisher(this::tailReplicas, tailMemory));
    var stores = closing.add(new ObjectStores(config.objectStore()));
    var keys = new ArchiveKeys(config.security(), replicas::map);
    this.tasks =
        closing.add(
            new TaskRunner(
                TaskHandlers.create(context), stores, keys, folder.taskScratch(), pacer));
    var metrics =
        new NodeMetrics(
            identity.nodeId(),
            replicas,
            services,
            resources,
            disk,
            clock,
            replication::logUsage,
            pacer);
    config.metrics().register(metrics);
    closing.add(() -> config.metrics().unregister(metrics));
  }

  private PartitionStateMachine state(
      long partitionId,
      ReplicaFolder replica,
      boolean hasBase,
      StoreResources resources,
      ExecutorService verifier) {
    var state =
        features.stateMachine(
            new ReplicaEnvironment(
                partitionId,
                replica,
                hasBase,
                resources,
                config.memory().account(MemoryUse.DEDUPLICATION),
                new GuardedReplicaClock(clock),
                fetcher,
                verifier,
                fault -> stop(partitionId, fault),
                () -> services.forEach(FeatureService::replicaReshaped),
                Limits.ITEM_COLLECTION_BYTES_MAX,
                failpoints));
    state.meter().reportRequests(pacer::countRequests);
    state.reportDisk(disk::notice);
    state.reportSlowness(eviction::isUnfitToLead);
    state.replayWithoutKeys(lostKeys.replayOf(partitionId, replicas.map()));
    scrubber.attach(state);
    disputes.attach(state);
    outvoted.attach(partitionId, state);
    return state;
  }

  /**
   * Stops a replica that cannot apply or read, so that another one takes over and the damage does
   * not spread.
   */
  private void stop(long partitionId, Throwable fault) {
    LOG.error("Stopping the replica of partition {} after a failure", partitionId, fault);
    replicas.stop(partitionId, fault);
  }

  private Partition partition(
      long partitionId,
      ReplicatedLog<Outcome> log,
      PartitionStateMachine state,
      CallResources calls) {
    var refusal =
        new ReplicaWriteRefusal(
            this::refusal,
            disk,
            log::followerDisks,
            state.reader()::table,
            () -> recovery.copyBacks());
    var partition = features.partition(partitionId, log, state, calls, refusal);
    services.forEach(service -> service.replicaOpened(partition));
    return partition;
  }

  private Collection<TailReplica> tailReplicas() {
    return replicas.all().stream()
        .map(replica -> replica.partition())
        .filter(partition -> !recovery.isSuspended(partition.partitionId()))
        .map(each -> new TailReplica(each.partitionId(), each.log(), each.state()))
        .toList();
  }

  /** See {@link dev.stator.storage.serving.WriteRefusal}. */
  private @Nullable StorageReply refusal(WriteRefusal.Kind kind) {
    if (!clock.trusted()) {
      return new StorageReply.NotLeader(null);
    }
    return disk.refusal(kind);
  }

  /** Deletes replicas that are not in the catalog before any order can create a new one. */
  private void begin(VersionFile versionFile) throws IOException {
    replicas.removeUnlisted();
    disk.measure();
    var watcher = new NodeMonitor(disk, clock, replicas);
    closing.add(watcher);
    watcher.start();
    closing.add(new BackgroundLoop("leader-eviction", eviction)).start();
    closing.add(confirmer).start();
    closing.add(new BackgroundLoop("term-fence", this::saveTerm)).start();

    var upgrader = new SemanticsUpgrader(replicas, versionFile);
    closing.add(upgrader);
    upgrader.start();
    var partialSnapshots = new PartialSnapshotSweeper(replicas, fetcher);
    closing.add(partialSnapshots);
    partialSnapshots.start();
    for (var service : services) {
      closing.add(service);
      service.start();
    }
  }

  private Duration saveTerm() {
    termFence.save();
    return TERM_SAVE_INTERVAL;
  }

  /**
   * Opens the stored replicas in the background.
   *
   * @param mayOpen waits for the check of the directory, and returns false if the node must stop
   */
  void startReplicas(BooleanSupplier mayOpen) {
    // Opening initializes many classes and calls RocksDB. Both would occupy a carrier thread.
    Thread.ofPlatform()
        .daemon()
        .name("reopen-replicas")
        .start(new EssentialTask(() -> reopen(mayOpen)));
  }

  private void reopen(BooleanSupplier mayOpen) {
    try {
      if (!replicas.catalog().entries().isEmpty()) {
        recovery.fence().awaitCheck();
        if (!mayOpen.getAsBoolean()) {
          return;
        }
      }
      if (encryption != null && !replicas.catalog().entries().isEmpty()) {
        encryption.awaitKeys();
      }
      replicas.reopen();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  void addFindings(FindingSources findings) {
    findings.add(Finding.Check.REPLICAS, reports::findings);
    services.forEach(service -> findings.add(Finding.Check.TABLES, service::findings));
  }

  ReplicaReadiness readiness() {
    return readiness;
  }

  RatisReplication replication() {
    return replication;
  }

  Replicas replicas() {
    return replicas;
  }

  ReplicaReports reports() {
    return reports;
  }

  SurvivorPromoter recovery() {
    return recovery;
  }

  TailPublisher tails() {
    return tails;
  }

  TermFence termFence() {
    return termFence;
  }

  OrderTokens tokens() {
    return tokens;
  }

  TaskRunner tasks() {
    return tasks;
  }

  NodeOrderHandler orders() {
    return orders;
  }

  /** Returns null unless the node encrypts. */
  @Nullable EncryptionService encryption() {
    return encryption;
  }

  ClockGuard clock() {
    return clock;
  }

  @Override
  public void close() {
    closing.close();
  }
}
