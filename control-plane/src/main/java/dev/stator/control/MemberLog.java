package dev.stator.control;

import dev.stator.proto.node.LatencyReport;
import dev.stator.proto.node.ReplicaProgress;
import dev.stator.replication.Faults;
import dev.stator.replication.LagLimits;
import dev.stator.replication.LogLimits;
import dev.stator.replication.Peer;
import dev.stator.replication.RatisReplication;
import dev.stator.replication.ReplicatedLog;
import dev.stator.replication.Replication;
import dev.stator.replication.ReplicationConfig;
import dev.stator.replication.ratis.disk.LogMarker;
import dev.stator.rpc.directory.DirectoryCounters;
import dev.stator.rpc.directory.NodeCounterClient;
import dev.stator.rpc.health.MemberRules;
import dev.stator.rpc.latency.LatencyMonitor;
import dev.stator.runtime.file.DamagedFileException;
import dev.stator.runtime.health.Finding;
import dev.stator.runtime.lifecycle.Closing;
import dev.stator.runtime.lifecycle.EssentialTask;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A member's replica of the metadata log. It is opened once the member may vote. */
final class MemberLog {
  private static final Logger LOG = LoggerFactory.getLogger(MemberLog.class);
  private static final Duration JOIN_THREAD_TIMEOUT = Duration.ofSeconds(5);

  /**
   * After a crash of all members, none serves until it has replayed its log. A metadata entry takes
   * far longer to apply than a partition's entry.
   */
  private static final long REPLAY_ENTRIES = 500;

  private final MemberContext member;
  private final MemberFolder folder;
  private final @Nullable Replication shared;
  private final DirectoryCounters counters;
  private final Closing closing;
  private final Runnable wakeReconcilers;
  private final CompletableFuture<Void> joined = new CompletableFuture<>();
  private volatile @Nullable RatisReplication ownReplication;
  private volatile @Nullable ReplicatedLog<?> opened;
  private volatile @Nullable String damage;
  private volatile @Nullable LatencyMonitor latency;
  private volatile @Nullable Rejoin rejoin;
  private volatile @Nullable String startFault;
  private volatile @Nullable MemberStartup startup;
  private volatile boolean closed;

  /**
   * @param shared a Raft server that this process already has, or null to start one
   */
  MemberLog(
      MemberContext member,
      @Nullable Replication shared,
      DirectoryCounters counters,
      Closing closing,
      Runnable wakeReconcilers) {
    this.member = member;
    this.folder = member.folder();
    this.shared = shared;
    this.counters = counters;
    this.closing = closing;
    this.wakeReconcilers = wakeReconcilers;
  }

  /** Opens the log now if it may, and runs the steps that wait for others in the background. */
  void start(MemberStartup startup) throws IOException {
    this.startup = startup;
    if (startup.mayOpenLog()) {
      if (startup.wasReplaced()) {
        counters.markOutdated(); // INV-9
      }
      openUnlessDamaged();
    }
    var joining =
        Thread.ofVirtual().name("join").unstarted(new EssentialTask(() -> finishStart(startup)));
    joining.start();
    closing.add(() -> {
      closed = true;
      joining.interrupt();
      var _ = joining.join(JOIN_THREAD_TIMEOUT); // it may be starting the Raft server
    });
  }

  private void openUnlessDamaged() throws IOException {
    try {
      open();
    } catch (DamagedFileException e) {
      if (member.directory().others().isEmpty()) {
        throw e;
      }
      damage = e.getMessage();
      LOG.error(
          "This member cannot repair its data, and will rejoin by itself when the other members have a leader: {}",
          damage);
    }
  }

  private void finishStart(MemberStartup startup) {
    String memberId = member.config().memberId();
    try {
      if (damage != null) {
        var leader = startup.awaitOtherLeader();
        rejoin = new Rejoin(leader.clusterId(), folder.generation(), leader.members());
        return;
      }
      if (!joined.isDone()) {
        rejoin = startup.awaitAdmission(member.self());
        if (rejoin != null) {
          return;
        }
        open();
      }
      if (startup.awaitWhetherReplaced()) {
        counters.markOutdated();
      }
      startup.finish(wakeReconcilers);
    } catch (InterruptedException e) {
      LOG.debug("{} was closed before its start finished", memberId);
    } catch (IOException | RuntimeException e) {
      if (closed) { // The interrupt has closed a file or ended a call.
        LOG.debug("{} was closed before its start finished", memberId, e);
        return;
      }
      LOG.error("Member {} cannot take part: {}", memberId, Faults.describe(e));
      if (!joined.completeExceptionally(e)) {
        startFault = Faults.describe(e);
      }
    }
  }

  /** Joins the Raft group. From here on, the directory may hold votes. */
  private void open() throws IOException {
    folder.noteStarted();
    var replication = shared;
    if (replication == null) {
      var own = closing.add(RatisReplication.start(replicationConfig()));
      ownReplication = own;
      var config = member.config();
      latency =
          closing.add(
              LatencyMonitor.start(
                  config.memberId(),
                  own.timings(),
                  folder.path().resolve("raft"),
                  config.durable(),
                  config.metrics()));
      replication = own;
    }
    var marker = new LogMarker(folder.path(), folder.path().resolve("raft"), folder.group());
    marker.requireLog(
        "Without a majority of other members, restore the metadata: see docs/operate/recovery/damage.md.");
    counters.start(new MemberVoter());
    if (!member.directory().others().isEmpty()) {
      NodeCounterClient.compare(counters, member.channels()::to);
    }
    var log = replication.open(folder.group(), initialVoters(), member.state());
    if (shared == null) {
      marker.create();
    }
    opened = log;
    member.leadership().join(log);
    var seen = folder.clusterId();
    var held = member.metadata().image().clusterId();
    if (!seen.isEmpty() && !held.isEmpty() && !seen.equals(held)) {
      throw new IOException(
          "%s holds the metadata of cluster %s but belongs to cluster %s."
              .formatted(folder.path(), held, seen));
    }
    if (log.status().voters().equals(List.of(member.config().memberId()))) {
      log.campaign(); // The only voter need not wait for an election timeout.
    }
    joined.complete(null);
    wakeReconcilers.run();
  }

  private final class MemberVoter implements DirectoryCounters.Voters {
    @Override
    public void setLogsOutdated(boolean outdated) {
      var replication = ownReplication;
      if (replication != null) {
        replication.setLogsOutdated(outdated);
      }
    }

    @Override
    public void setLogsUnchecked(boolean unchecked) {
      var replication = ownReplication;
      if (replication != null) {
        replication.setLogsUnchecked(unchecked);
      }
    }

    /** The map lacks nodes until the log has been replayed. */
    @Override
    public int peerCount() {
      var log = opened;
      return log == null || log.lag() == null
          ? Integer.MAX_VALUE
          : (int)
              member.image().nodes().values().stream()
                  .filter(node -> node.replacedBy() == null)
                  .count();
    }

    @Override
    public boolean areRepaired() {
      var log = opened;
      return log != null && log.status().alive() && !log.isVoteRestricted();
    }

    @Override
    public boolean areReplicated() {
      return member.image().nodes().size() > 1;
    }
  }

  private List<Peer> initialVoters() {
    if (folder.joins()) {
      return List.of();
    }
    return folder.restored() ? List.of(member.self()) : member.configuredMembers();
  }

  private ReplicationConfig replicationConfig() {
    var config = member.config();
    return new ReplicationConfig(
        folder.path().resolve("raft"),
        config.memberId(),
        config.bind(),
        folder.raftPort(),
        config.electionTimeout(),
        /* quorumReads= */ true,
        config.durable(),
        LogLimits.withOwnAccount().withReplayEntries(REPLAY_ENTRIES),
        config.security(),
        folder::clusterId,
        /* sharedProcess= */ null);
  }

  /** Completes once the log is open, or exceptionally if this member must not open it. */
  CompletableFuture<Void> joined() {
    return joined;
  }

  /** See {@link MemberAdmission#waitsBecause}. */
  @Nullable String waitsBecause() {
    var started = startup;
    return started == null ? null : started.waitsBecause();
  }

  /** Returns the damage that keeps the log from opening, or null. */
  @Nullable String damage() {
    return damage;
  }

  /** Returns the control plane that can replace the damaged or lost log, or null. */
  @Nullable Rejoin rejoin() {
    return rejoin;
  }

  /** Returns why the replica has stopped or could not finish its start, or null. */
  @Nullable String fault() {
    var status = member.leadership().status();
    return status.fault().isEmpty() ? startFault : status.fault();
  }

  /** Returns null if the Raft server is shared or has not started. */
  @Nullable RatisReplication ownReplication() {
    return ownReplication;
  }

  LatencyReport latency() {
    var monitor = latency;
    return monitor == null ? LatencyReport.NONE : monitor.report();
  }

  List<Finding> findings() {
    var log = opened;
    if (log == null) {
      return List.of();
    }
    if (log.status().hasConflict()) {
      return List.of(MemberRules.conflict(member.config().memberId()));
    }
    var lag = log.timeBehind();
    return MemberRules.ofOwnProgress(
        member.config().memberId(),
        member.leadership().inTouch(),
        new ReplicaProgress(
            lag == null ? -1 : lag.toMillis(), log.isVoteRestricted(), log.awaitedVoters()),
        LagLimits.of(member.config().electionTimeout()).toStayReady(),
        latency());
  }

  boolean seesLeader(UUID groupId, String leader) {
    var replication = ownReplication;
    return replication != null && replication.seesLeader(groupId, leader);
  }
}
