package dev.stator.control;

import dev.stator.control.cluster.membership.MemberPoller;
import dev.stator.control.placement.history.LoadHistory;
import dev.stator.control.service.CallerAddress;
import dev.stator.control.service.DiagnosticsEndpoint;
import dev.stator.control.service.MemberEndpoint;
import dev.stator.control.service.MetadataBackupEndpoint;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.ScanInterval;
import dev.stator.replication.Replication;
import dev.stator.rpc.control.ClusterHeader;
import dev.stator.rpc.control.GenerationHeader;
import dev.stator.rpc.diagnostics.FactsCollector;
import dev.stator.rpc.directory.DirectoryCounters;
import dev.stator.rpc.directory.MemberCounterEndpoint;
import dev.stator.rpc.health.HealthMetrics;
import dev.stator.rpc.health.HealthMonitor;
import dev.stator.rpc.map.VersionFile;
import dev.stator.rpc.relay.RelayEndpoint;
import dev.stator.rpc.relay.RelayService;
import dev.stator.runtime.grpc.CallTarget;
import dev.stator.runtime.grpc.GrpcServer;
import dev.stator.runtime.health.Finding;
import dev.stator.runtime.health.FindingSources;
import dev.stator.runtime.lifecycle.BackgroundLoop;
import dev.stator.runtime.lifecycle.Closing;
import io.grpc.BindableService;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One member of the control plane. It starts and closes its data directory, its replica of the
 * metadata ({@link MemberLog}), its gRPC server, and its {@link LeaderServices}.
 */
public final class ControlPlane implements AutoCloseable {
  private final Closing closing = new Closing();
  private final VersionFile versionFile;
  private final MemberContext member;
  private final MemberHealth health;
  private final RestoreTarget restore;
  private final LeaderServices leader;
  private final DirectoryCounters counters;
  private final MemberLog log;
  private final GenerationCheck generationCheck;
  private final FoundingCheck foundingCheck;

  /**
   * Starts a member with its own Raft server, and returns when its services listen.
   *
   * @throws IOException with a message for the operator if this member cannot use the folder or a
   *     port
   */
  public static ControlPlane start(ControlPlaneConfig config) throws IOException {
    return start(config, null);
  }

  /** Starts a member whose group runs in an existing Raft server of this process. */
  public static ControlPlane start(ControlPlaneConfig config, @Nullable Replication replication)
      throws IOException {
    return start(new ControlPlane(config, replication, /* awaitsRestore= */ false), Duration.ZERO);
  }

  /**
   * Starts a member that forms no cluster with other empty members during a delay. The surviving
   * processes of an existing cluster can call it in that time, which prevents a second cluster.
   */
  public static ControlPlane startWithFoundingDelay(ControlPlaneConfig config, Duration delay)
      throws IOException {
    return start(new ControlPlane(config, null, /* awaitsRestore= */ false), delay);
  }

  /**
   * Starts a member that waits for restored metadata instead of forming a cluster, if its directory
   * is empty.
   */
  public static ControlPlane startAwaitingRestore(ControlPlaneConfig config) throws IOException {
    return start(
        new ControlPlane(config, null, !config.rejoins() && config.join().isEmpty()),
        Duration.ZERO);
  }

  private static ControlPlane start(ControlPlane controlPlane, Duration foundingDelay)
      throws IOException {
    try {
      controlPlane.open(foundingDelay);
      return controlPlane;
    } catch (IOException | RuntimeException e) {
      controlPlane.close();
      throw e;
    }
  }

  private ControlPlane(
      ControlPlaneConfig config, @Nullable Replication replication, boolean awaitsRestore)
      throws IOException {
    this.versionFile = VersionFile.open(config.data(), config.durable());
    this.member = MemberContext.open(config, closing);
    this.counters = openCounters(member, closing);
    this.health = new MemberHealth(config, member.leadership());
    this.restore = new RestoreTarget(member.folder(), member.directory(), config, awaitsRestore);
    this.leader = new LeaderServices(member, closing);
    this.log = new MemberLog(member, replication, counters, closing, leader::wakeReconcilers);
    this.foundingCheck = new FoundingCheck(member.self(), member::emptyCluster, System::nanoTime);
    this.generationCheck =
        new GenerationCheck(
            member.folder(),
            member.directory(),
            member.leadership(),
            member::image,
            leader.reports(),
            member.channels()::to);
    member.history().listen(() -> versionFile.raise(member.image().clusterVersion()));
  }

  private static DirectoryCounters openCounters(MemberContext member, Closing closing)
      throws IOException {
    var folder = member.folder();
    try {
      var counters =
          new DirectoryCounters(folder.path(), folder.folderId(), member.config().durable());
      member.findings().add(Finding.Check.MEMBERS, () -> counters.findings(Finding.Check.MEMBERS));
      return closing.add(counters);
    } catch (IOException e) {
      closing.close();
      throw e;
    }
  }

  private void open(Duration foundingDelay) throws IOException {
    member.directory().restore(member.folder().members());
    closing.add(startServer());
    leader.startKeys();
    log.start(
        new MemberStartup(
            member.config(),
            member.folder(),
            member.directory(),
            member.leadership(),
            member::metadata,
            member.channels(),
            member.probe(),
            new MemberAdmission.Founding(
                restore::waiting, foundingCheck::callingCluster, foundingDelay)));
    closing.add(new BackgroundLoop("generation-check", generationCheck::runRound)).start();
    var scrubber = new MemberFileScrubber(member, versionFile);
    closing.add(new BackgroundLoop("scrub-files", scrubber::runRound)).start();
    // A member from before a restore must not pass on its membership record.
    var poller =
        closing.add(
            new MemberPoller(
                member.leadership(),
                member.directory(),
                member.fencedProbe(),
                member.config().join(),
                member.folder()::clusterId));
    if (restore.waiting()) {
      log.joined().thenRun(poller::start);
    } else {
      poller.start();
    }
  }

  private GrpcServer startServer() throws IOException {
    var folder = member.folder();
    var directory = member.directory();
    var memberEndpoint =
        new MemberEndpoint(
            member.leadership(),
            directory::current,
            member.state(),
            member.probe(),
            folder::clusterId,
            () -> restore.waiting() || foundingCheck.callingCluster() != null,
            log::seesLeader);
    var services = new ArrayList<>(leader.start(log::latency));
    services.add(CallerAddress.intercept(new DiagnosticsEndpoint(facts(), startHealthMonitor())));
    services.add(
        new MetadataBackupEndpoint(member.leadership(), member.state(), directory, restore));
    services.add(
        new CallTarget(_ -> true, folder::clusterId)
            .check(GenerationHeader.rejectOlder(folder::generation, memberEndpoint)));
    var exchange = new MemberCounterEndpoint(counters, CallerAddress::current, System::nanoTime);
    services.add(
        new CallTarget(_ -> true, folder::clusterId).check(CallerAddress.intercept(exchange)));
    services.add(
        new RelayEndpoint(
            RelayService.MEMBERS,
            member.channels(),
            address ->
                member.members().stream().anyMatch(each -> each.serviceAddress().equals(address))));
    return GrpcServer.start(
        member.config().bind(),
        folder.servicePort(),
        member.config().security(),
        new CallTarget(directory::mayBeOwnAddress, () -> "")
            .checkAll(
                foundingCheck.checkAll(
                    GenerationHeader.rejectNewer(
                        folder::generation,
                        ClusterHeader.check(
                            () -> member.image().clusterId(),
                            services.toArray(BindableService[]::new))))));
  }

  /** The leader exports the findings, and so does every member that has no contact with one. */
  private HealthMonitor startHealthMonitor() {
    var monitor =
        closing.add(
            new HealthMonitor(
                member::surveyHealth,
                () -> ScanInterval.CHECK.of(member.image()),
                System::nanoTime));
    var leadership = member.leadership();
    var metrics =
        new HealthMetrics(
            member.config().memberId(),
            () -> leadership.serving() || !leadership.inTouch(),
            monitor);
    member.config().metrics().register(metrics);
    closing.add(() -> member.config().metrics().unregister(metrics));
    monitor.start();
    var surveys = new TimelineSurveys(member, leader.loadHistory(), monitor);
    closing
        .add(BackgroundLoop.virtual("timeline-surveys", surveys))
        .startAfter(TimelineSurveys.INTERVAL);
    return monitor;
  }

  private FactsCollector facts() {
    var config = member.config();
    member.findings().add(Finding.Check.MEMBERS, log::findings);
    return FactsCollector.forMember(
        config.data(),
        config.durable(),
        config.security(),
        () ->
            member.members().stream()
                .flatMap(each -> Stream.of(each.serviceAddress(), each.raftAddress()))
                .toList(),
        member::image,
        member.findings());
  }

  /** Completes when this member has joined the group, or exceptionally if it must not join. */
  public CompletableFuture<Void> joined() {
    return log.joined().copy();
  }

  /**
   * Fails if this member is removed, is replaced by a restore or has the wrong master key, or if
   * the cluster moves to a version that it does not support.
   */
  public CompletionStage<Void> rejected() {
    return member
        .state()
        .rejected()
        .acceptEither(member.directory().removed(), _ -> {})
        .acceptEither(generationCheck.replaced(), _ -> {})
        .acceptEither(leader.wrongMasterKey(), _ -> {});
  }

  /** Returns the cluster version. Unlike the map, it is known before the log has been replayed. */
  public int clusterVersion() {
    return Math.max(versionFile.version(), member.image().clusterVersion());
  }

  /** Why this member is not ready to serve, or null when it is. */
  public @Nullable String notReadyBecause() {
    if (log.joined().isCompletedExceptionally()) {
      return String.valueOf(log.joined().exceptionNow().getMessage());
    }
    if (log.damage() != null) {
      return "this member rejoins when the others have a leader. " + log.damage();
    }
    String waiting = log.waitsBecause();
    if (waiting != null) {
      return waiting;
    }
    if (member.folder().rejoining()) {
      return "this member is rejoining, which needs a majority of the others";
    }
    String onHold = foundingCheck.notReadyBecause();
    if (onHold != null) {
      return onHold;
    }
    return restore.waiting()
        ? "this member waits for 'stator metadata restore'"
        : health.notReadyBecause(member.image());
  }

  /** Returns why this member's process needs a restart, or null. */
  @Nullable String notAliveBecause() {
    var replication = log.ownReplication();
    return replication == null ? null : replication.notAliveBecause();
  }

  /** Returns why this member must be closed and started again, or null. */
  @Nullable String fault() {
    return log.fault();
  }

  /** Whether the directory is known to lack votes or entries, and is not repaired yet. */
  boolean isOldCopy() {
    return counters.isOutdated();
  }

  /** Stops this member's replica, as a failed write does. */
  void stopReplica(Throwable cause) {
    member.leadership().stop(cause);
  }

  /** Returns the control plane that this member must rejoin, or null. */
  @Nullable Rejoin rejoin() {
    var forLog = log.rejoin();
    return forLog == null ? foundingCheck.rejoin() : forLog;
  }

  /** Prepares for {@link #close}: transfers leadership, for at most {@code timeout}. */
  public void drain(Duration timeout) {
    var replication = log.ownReplication();
    if (replication != null) {
      replication.drain(timeout);
    }
  }

  public boolean leads() {
    return member.leadership().serving();
  }

  /** The cluster map as applied by this member. */
  public ClusterImage image() {
    return member.image();
  }

  /** Returns the sources of this member's health findings, to which the caller may add. */
  public FindingSources findings() {
    return member.findings();
  }

  /** Returns this member's copy of the load history. */
  LoadHistory loadHistory() {
    return leader.loadHistory();
  }

  /** The members that have started at least once, according to this member's applied log. */
  public Set<String> admittedMembers() {
    return member.metadata().members().keySet();
  }

  /** The IDs of the voters, according to this member's log. */
  public List<String> voters() {
    return member.leadership().status().voters();
  }

  /** host:port of the member's gRPC services. */
  public String serviceAddress() {
    return member.serviceAddress();
  }

  @Override
  public void close() {

    leader.stopReconcilers();
    closing.close();
  }
}
