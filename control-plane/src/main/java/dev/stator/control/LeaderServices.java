package dev.stator.control;

import dev.stator.archive.store.ObjectStores;
import dev.stator.control.cluster.keys.KeyCoordinator;
import dev.stator.control.cluster.membership.LeaderPlacement;
import dev.stator.control.cluster.membership.MemberChanges;
import dev.stator.control.cluster.membership.NodeRegistrar;
import dev.stator.control.cluster.membership.NodeRemover;
import dev.stator.control.cluster.recovery.RecoveryCoordinator;
import dev.stator.control.cluster.scrub.ComparedState;
import dev.stator.control.cluster.scrub.MemberComparison;
import dev.stator.control.cluster.scrub.ScrubReconciler;
import dev.stator.control.cluster.upgrade.VersionSurvey;
import dev.stator.control.core.nodes.GrpcOrderClient;
import dev.stator.control.core.nodes.IndexBuilds;
import dev.stator.control.core.nodes.NodeReports;
import dev.stator.control.core.reconcile.ReconcileContext;
import dev.stator.control.core.reconcile.ReconcileLoop;
import dev.stator.control.data.BackupAgeRules;
import dev.stator.control.data.datajob.DataJobSupervisor;
import dev.stator.control.data.datajob.MapChanges;
import dev.stator.control.data.datajob.ObjectStoreProbe;
import dev.stator.control.data.replacement.ReplacementFence;
import dev.stator.control.placement.balance.Balancer;
import dev.stator.control.placement.balance.ClusterHealthMetrics;
import dev.stator.control.placement.balance.LeaderZoneFindings;
import dev.stator.control.placement.balance.LoadFindings;
import dev.stator.control.placement.balance.SlownessFindings;
import dev.stator.control.placement.events.LogEventRecorder;
import dev.stator.control.placement.events.NodeHistoryRecorder;
import dev.stator.control.placement.heat.HeatStore;
import dev.stator.control.placement.history.HistoryUpdater;
import dev.stator.control.placement.history.LoadHistory;
import dev.stator.control.placement.history.TimelineFile;
import dev.stator.control.placement.job.JobSubmitter;
import dev.stator.control.routers.capacity.CapacityCoordinator;
import dev.stator.control.routers.dax.DaxRouterRegistry;
import dev.stator.control.routers.scaling.ConsumptionMeter;
import dev.stator.control.routers.trigger.TriggerAssignor;
import dev.stator.control.routers.trigger.UnassignedTriggers;
import dev.stator.control.service.BalancerEndpoint;
import dev.stator.control.service.BalancerLog;
import dev.stator.control.service.CallerAddress;
import dev.stator.control.service.CapacityEndpoint;
import dev.stator.control.service.DaxEndpoint;
import dev.stator.control.service.HeatEndpoint;
import dev.stator.control.service.HistoryEndpoint;
import dev.stator.control.service.KeyEndpoint;
import dev.stator.control.service.Leadership;
import dev.stator.control.service.MembershipEndpoint;
import dev.stator.control.service.RecoveryEndpoint;
import dev.stator.control.service.ReplacementEndpoint;
import dev.stator.control.service.ScrubEndpoint;
import dev.stator.control.service.ScrubPeerClient;
import dev.stator.control.service.TermContext;
import dev.stator.control.service.metadata.ControlPlaneEndpoint;
import dev.stator.control.service.metadata.MetadataLimits;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.RestorePoint;
import dev.stator.proto.node.LatencyReport;
import dev.stator.proto.node.NodeReport;
import dev.stator.replication.Peer;
import dev.stator.rpc.control.ControlPlaneClient;
import dev.stator.rpc.control.HistoryClient;
import dev.stator.rpc.map.MapFindings;
import dev.stator.rpc.membership.MemberDescription;
import dev.stator.rpc.node.NodeSurveyClient;
import dev.stator.runtime.health.Finding;
import dev.stator.runtime.lifecycle.BackgroundLoop;
import dev.stator.runtime.lifecycle.Closing;
import dev.stator.runtime.memory.MemoryBudget;
import io.grpc.BindableService;
import io.prometheus.client.Collector;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The reconcilers, coordinators and gRPC services that do their work while this member leads. */
final class LeaderServices {
  private static final Duration TIMELINE_SAVE_INTERVAL = Duration.ofSeconds(2);

  private final MemberContext member;
  private final ControlPlaneConfig config;
  private final Leadership leadership;
  private final Closing closing;
  private final IndexBuilds builds = new IndexBuilds(System::nanoTime);
  private final NodeReports reports;
  private final ConsumptionMeter consumption = new ConsumptionMeter();
  private final HeatStore heat = new HeatStore(System::nanoTime);
  private final AtomicLong orderSteps = new AtomicLong();
  private final CompletableFuture<Void> wrongMasterKey = new CompletableFuture<>();
  private final CapacityCoordinator capacity;
  private final LoadHistory history;
  private final LogEventRecorder logEvents;
  private final MemberChanges memberChanges;
  private final JobSubmitter submitter;
  private final RecoveryCoordinator recoveries;
  private final @Nullable KeyCoordinator keys;
  private final ComparedState compared;
  private final MemberComparison comparison;
  private final ScrubReconciler scrub;
  private final ReconcileLoop reconcilers;
  private final ObjectStores stores;
  private final ReplacementFence replacement;
  private final ControlPlaneEndpoint endpoint;

  LeaderServices(MemberContext member, Closing closing) {
    this.member = member;
    this.config = member.config();
    this.leadership = member.leadership();
    this.closing = closing;
    this.reports = member.reports();
    this.capacity =
        new CapacityCoordinator(
            member::image,
            () -> member.leadership().status().term(),
            System::nanoTime,
            member.clock());
    this.history = new LoadHistory(member::image, member.clock(), MemoryBudget.heapBytes());
    this.logEvents = new LogEventRecorder(history);
    member.state().onApplied(logEvents::applied);
    this.memberChanges =
        new MemberChanges(
            leadership,
            member.directory(),
            member::metadata,
            member.probe(),
            member.folder().folderId());
    this.submitter = new JobSubmitter(member::metadata, reports);
    var versions = new VersionSurvey(member.self(), member::members, member.channels()::to);
    var registrar =
        new NodeRegistrar(
            member::metadata,
            reports,
            new NodeSurveyClient(member::fencedChannel)::nodeAt,
            versions::members,
            System::nanoTime);
    this.recoveries =
        new RecoveryCoordinator(
            leadership,
            member::metadata,
            reports,
            registrar,
            member::fencedChannel,
            member.clock());
    this.keys = config.security().enabled() ? closing.add(keyCoordinator()) : null;
    var peers = new ScrubPeerClient(member::members, member::fencedChannel);
    this.compared = new ComparedState(config.memberId(), member.state(), peers, leadership::stop);
    this.comparison = new MemberComparison(leadership, compared, peers);
    this.scrub = new ScrubReconciler(reports, member::image, comparison, member.clock()::millis);
    this.reconcilers = closing.add(reconcileLoop());
    this.stores = closing.add(new ObjectStores(config.objectStore()));
    this.replacement =
        ReplacementFence.install(stores, member::image, this::reconcileContext, System::nanoTime);
    this.endpoint =
        closing.add(
            new ControlPlaneEndpoint(
                leadership,
                member::members,
                member.history(),
                member::metadata,
                reports,
                registrar,
                submitter,
                builds,
                reconcilers::wake,
                new TriggerAssignor(
                    leadership,
                    member::metadata,
                    System::nanoTime,
                    config.isExposedByBind(),
                    replacement::allowsTriggers),
                versions,
                config.security(),
                config.splitNewTables()));
    member.history().listen(() -> reports.retain(member.image().nodes().keySet()));
    member.history().listen(compared::mapChanged);
    capacity.listen(consumption);
    member.history().listen(reconcilers::wake);
  }

  private KeyCoordinator keyCoordinator() {
    return new KeyCoordinator(
        config.security(),
        leadership,
        member::metadata,
        () -> member.members().stream().map(Peer::id).toList(),
        this::wakeReconcilers,
        member.clock());
  }

  private ReconcileLoop reconcileLoop() {
    var list =
        new ReconcilerList(
            config,
            leadership,
            memberChanges,
            reports,
            builds,
            capacity,
            consumption,
            recoveries,
            scrub,
            keys,
            member.clock());
    return new ReconcileLoop(this::reconcileContext, member::metadata, list.create());
  }

  private @Nullable ReconcileContext reconcileContext() throws InterruptedException {
    long term = leadership.confirm();
    long tokenTerm = RestorePoint.of(member.image()).fencingTerm(term);
    return term < 0
        ? null
        : new TermContext(
            leadership, term, new GrpcOrderClient(member::fencedChannel, tokenTerm, orderSteps));
  }

  /** Registers the metrics, starts the balancer, and returns the gRPC services. */
  List<BindableService> start(Supplier<LatencyReport> latency) {
    String memberId = config.memberId();
    register(
        new ControlPlaneMetrics(
            leadership,
            member.history(),
            reports,
            endpoint::watchers,
            member.clock()::status,
            memberId));
    var balancerLog = new BalancerLog(leadership, member::metadata, reconcilers::wake);
    var balancer =
        new Balancer(memberId, balancerLog, reports, heat::current, submitter, System::nanoTime);
    register(balancer.metrics());
    register(scrub.metrics(memberId));
    register(new ClusterHealthMetrics(memberId, balancerLog, reports, member.clock()::millis));
    addLeaderFindings(Finding.Check.LOAD, _ -> LoadFindings.ofCpu(balancer));
    addLeaderFindings(Finding.Check.LOAD, _ -> LoadFindings.ofReplicas(member.metadata(), reports));
    addLeaderFindings(
        Finding.Check.LOAD, _ -> LoadFindings.ofPresplits(member.metadata(), reports));
    addMapFindings();
    startClock();
    startLeaderPlacement();
    closing.add(new BackgroundLoop("balancer", balancer::runRound)).start();
    startDataJobs();
    var backupAge = new BackupAgeRules();
    addLeaderFindings(
        Finding.Check.BACKUPS, image -> backupAge.check(image, member.clock().millis()));
    addLeaderFindings(
        Finding.Check.CONSUMERS,
        _ ->
            !replacement.allowsTriggers()
                ? List.of()
                : UnassignedTriggers.check(
                    member.metadata().triggers().values(), member.clock().millis()));
    var responder = endpoint.responder();
    startHistory();
    return List.of(
        CallerAddress.intercept(endpoint),
        new BalancerEndpoint(responder, balancer::status),
        new MembershipEndpoint(
            responder,
            memberChanges,
            () ->
                memberChanges.describe().with(member.clock().status(), latency.get(), config.az()),
            new NodeRemover(leadership, member::metadata, reports, reconcilers::wake)),
        new RecoveryEndpoint(responder, recoveries),
        new ReplacementEndpoint(responder, replacement),
        new ScrubEndpoint(responder, comparison, compared),
        new KeyEndpoint(responder, leadership, member::image, keys),
        new HeatEndpoint(responder, heat, member::image),
        new HistoryEndpoint(responder, history),
        new DaxEndpoint(responder, new DaxRouterRegistry(System::nanoTime)),
        new CapacityEndpoint(
            responder,
            capacity,
            key ->
                heat.recordThrottled(
                    member.image(), key.id(), key.rowKey(), key.write(), key.count())));
  }

  private void startLeaderPlacement() {
    var placement =
        new LeaderPlacement(
            config.memberId(), this::describeMembers, member::image, System::nanoTime);
    BackgroundLoop.Task round =
        () -> {
          long term = leadership.servingTerm();
          return placement.runRound(target -> leadership.transferTo(term, target));
        };
    closing.add(BackgroundLoop.virtual("leader-placement", round)).start();
    var slowness =
        new SlownessFindings(
            leadership::serving, List.of(reports.slowness(), placement.slowness()));
    register(slowness);
    addLeaderFindings(Finding.Check.LATENCY, _ -> slowness.findings());
  }

  private Collection<MemberDescription> describeMembers() {
    var addresses = member.members().stream().map(Peer::serviceAddress).toList();
    return leadership.serving() && addresses.size() > 1
        ? member.probe().describeAll(addresses).values()
        : List.of();
  }

  /** The first update writes the clock's file before the member serves. */
  private void startClock() {
    member.clock().update();
    closing.add(new BackgroundLoop("cluster-clock", member.clock()::update)).start();
  }

  /** Every member keeps the load history: the leader records it, and the others copy it. */
  private void startHistory() {
    if (config.durable()) {
      startTimelineFile();
    }
    var client =
        new HistoryClient(
            new ControlPlaneClient(List.of(member.serviceAddress()), member.channels()::to));
    var updater =
        new HistoryUpdater(history, member::image, heat::keyLoad, client::copy, member.clock());
    var nodes =
        new NodeHistoryRecorder(
            config.memberId(), history, reports::alive, member.clock(), reports::listened);
    var loop = closing.add(new BackgroundLoop("load-history", () -> updateHistory(updater, nodes)));
    member
        .history()
        .listen(() -> {
          if (updater.partitionsChanged()) {
            loop.wake();
          }
        });
    loop.start();
  }

  /** The file has its own thread, so that a stalled disk does not stop the recording. */
  private void startTimelineFile() {
    var file =
        closing.add(new TimelineFile(member.folder().path(), history, member.folder()::clusterId));
    file.load();
    closing.add(logEvents::flush);
    BackgroundLoop.Task save =
        () -> {
          file.save();
          return TIMELINE_SAVE_INTERVAL;
        };
    closing.add(new BackgroundLoop("timeline-file", save)).start();
  }

  private Duration updateHistory(HistoryUpdater updater, NodeHistoryRecorder nodes) {
    logEvents.flush();
    var status = leadership.status();
    if (status.serving()) {
      var image = member.image();
      var latencies =
          reports.latest().stream()
              .collect(Collectors.toMap(NodeReport::nodeId, NodeReport::latency));
      nodes.runRound(
          status.term(),
          image,
          heat.forDisplay(image),
          nodeId -> latencies.getOrDefault(nodeId, LatencyReport.NONE));
    }
    return updater.runRound(role());
  }

  private HistoryUpdater.Role role() {
    if (leadership.serving()) {
      return HistoryUpdater.Role.LEADER;
    }
    boolean follows =
        leadership.inTouch() && !config.memberId().equals(leadership.status().leader());
    return follows ? HistoryUpdater.Role.FOLLOWER : HistoryUpdater.Role.WITHOUT_LEADER;
  }

  private void startDataJobs() {
    closing.add(BackgroundLoop.virtual("replacement-check", replacement::runRound)).start();
    addLeaderFindings(Finding.Check.MEMBERS, _ -> replacement.findings());
    var probe = new ObjectStoreProbe(stores, leadership::serving, System::nanoTime);
    closing.add(new BackgroundLoop("object-store-probe", probe::runRound)).start();
    addLeaderFindings(Finding.Check.OBJECT_STORE, _ -> probe.findings());
    var map = new MapChanges(member::image);
    member.history().listen(map::changed);
    var list =
        new DataJobList(
            config.memberId(),
            config.security(),
            new LeaderRestoreActions(endpoint, keys),
            member.state()::writeTo);
    list.loops().forEach(loop -> loop.metrics().forEach(this::register));
    var terms = new DataJobTerms(member, map, reports, this::reconcileContext, stores, replacement);
    // A single node is for tests, which seldom use backups. Other clusters export their metrics.
    boolean lazy = config.initialNodes() == 1 && config.initialPartitions() == 1;
    var supervisor =
        closing.add(new DataJobSupervisor(terms, map, list.handlers(), list.loops(), lazy));
    for (var loop : list.loops()) {
      addLeaderFindings(Finding.Check.BACKUPS, _ -> supervisor.findings(loop));
    }
  }

  private void addMapFindings() {
    addLeaderFindings(Finding.Check.ZONES, LeaderZoneFindings::of);
    addLeaderFindings(Finding.Check.QUOTAS, MapFindings::ofQuotas);
    addLeaderFindings(Finding.Check.QUOTAS, MetadataLimits::findings);
    member
        .findings()
        .add(
            Finding.Check.QUOTAS,
            () ->
                MapFindings.ofHeap(
                    member.image(),
                    MemoryBudget.heapBytes(),
                    MapFindings.CONTROL_PLANE_HEAP_PERCENT,
                    List.of(config.memberId())));
  }

  /** Adds a source of findings about the cluster, which only the leader evaluates. */
  private void addLeaderFindings(
      Finding.Check check, Function<ClusterImage, List<Finding>> source) {
    member
        .findings()
        .add(check, () -> leadership.serving() ? source.apply(member.image()) : List.of());
  }

  private void register(Collector metrics) {
    config.metrics().register(metrics);
    closing.add(() -> config.metrics().unregister(metrics));
  }

  /** Starts key management on a secure cluster. Call this once the member's services listen. */
  void startKeys() {
    if (keys != null) {
      member.history().listen(keys::wake);
      addLeaderFindings(Finding.Check.KEYS, keys::findings);
      var client = new ControlPlaneClient(List.of(member.serviceAddress()), member.channels()::to);
      keys.start(config.memberId(), client, config.metrics())
          .whenComplete((_, failure) -> wrongMasterKey.completeExceptionally(failure));
    }
  }

  /** Fails if this member was started with the wrong master key. */
  CompletionStage<Void> wrongMasterKey() {
    return wrongMasterKey;
  }

  LoadHistory loadHistory() {
    return history;
  }

  NodeReports reports() {
    return reports;
  }

  void wakeReconcilers() {
    reconcilers.wake();
  }

  void stopReconcilers() {
    reconcilers.close();
  }
}
