package dev.stator.replication.ratis;

import dev.stator.replication.GroupRecovery;
import dev.stator.replication.GroupStatus;
import dev.stator.replication.LogComparison;
import dev.stator.replication.LogUsage;
import dev.stator.replication.Peer;
import dev.stator.replication.ReplicatedLog;
import dev.stator.replication.ReplicatedState;
import dev.stator.replication.ReplicationConfig;
import dev.stator.replication.SharedProcess;
import dev.stator.replication.lease.LeaseTimes;
import dev.stator.replication.memory.LogMemory;
import dev.stator.replication.ratis.disk.GroupFolders;
import dev.stator.replication.ratis.disk.HistoryFiles;
import dev.stator.replication.ratis.election.ElectionBackoff;
import dev.stator.replication.ratis.election.StallTimer;
import dev.stator.replication.ratis.history.DirectoryState;
import dev.stator.replication.ratis.history.RemovalCheck;
import dev.stator.replication.ratis.history.ReportCollector;
import dev.stator.replication.ratis.internals.RaftSettings;
import dev.stator.replication.ratis.internals.RatisCheck;
import dev.stator.replication.ratis.message.RatisCalls;
import dev.stator.replication.ratis.monitor.CpuShortage;
import dev.stator.replication.ratis.monitor.ReplicationLiveness;
import dev.stator.replication.replica.Replica;
import dev.stator.replication.replica.ReplicaContext;
import dev.stator.replication.replica.SharedLinger;
import dev.stator.replication.transport.ClusterCheck;
import dev.stator.runtime.clock.ElapsedClock;
import dev.stator.runtime.file.DamagedFileException;
import dev.stator.runtime.health.UnexpectedExceptions;
import dev.stator.runtime.lifecycle.BackgroundLoop;
import dev.stator.runtime.lifecycle.PeriodicTask;
import dev.stator.runtime.observe.RaftTimings;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The Raft server of one process, its groups, and what they share. */
public final class RatisProcess implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RatisProcess.class);
  private static final long CHECK_MILLIS = 1_000;
  private static final long SNAPSHOT_TIMEOUT_MILLIS = 60_000;
  private static final long HAND_OVER_MILLIS = 1_000;

  private final ReplicationConfig config;
  private final GroupFolders folders;
  private final RatisCalls calls;
  private final ElapsedClock clock = new ElapsedClock();
  private final ReplicaContext context;
  private final RaftServer server;
  private final Failover failover;
  private final ElectionBackoff backoff;
  private final SharedProcess.Server roles = new Roles();
  private final LogMemory memory;
  private final LogPurger purger;
  private final Map<RaftGroupId, RatisStateMachine<?>> stateMachines = new ConcurrentHashMap<>();
  private final RatisRecovery recovery;
  private final Map<UUID, RatisGroup<?>> groups = new ConcurrentHashMap<>();
  private final ExecutorService reads = Executors.newVirtualThreadPerTaskExecutor();

  /**
   * Platform threads, because reads from a stalled disk would block all carriers of virtual ones.
   */
  private final ExecutorService readers =
      Executors.newFixedThreadPool(
          Math.max(8, Runtime.getRuntime().availableProcessors()),
          Thread.ofPlatform().daemon().name("retried-read-", 0).factory());

  private final ExecutorService blocking =
      Executors.newCachedThreadPool(Thread.ofPlatform().daemon().name("replication-", 0).factory());
  private final ScheduledThreadPoolExecutor timers =
      new ScheduledThreadPoolExecutor(
          1, Thread.ofPlatform().daemon().name("replication-timer").factory());

  private final CpuShortage cpuShortage = CpuShortage.ofMachine();
  private final ReplicationLiveness liveness = new ReplicationLiveness(System::nanoTime);
  private final BackgroundLoop progress = new BackgroundLoop("raft-progress", this::checkProgress);
  private Future<?> markSync = CompletableFuture.completedFuture(null);
  private volatile boolean logsOutdated;
  private volatile boolean logsUnchecked;
  private volatile RaftTimings.@Nullable Listener timingListener;
  private volatile boolean drained;
  private volatile boolean closing;

  private RatisProcess(ReplicationConfig config, GroupFolders folders) throws IOException {
    this.config = config;
    this.folders = folders;
    this.recovery = new RatisRecovery(stateMachines, config.dir());
    this.calls = new RatisCalls(config.nodeId());
    this.backoff = new ElectionBackoff(config.nodeId(), config.electionTimeout());
    this.failover = new Failover(config.electionTimeout(), config.security(), groups::values);
    var limits = config.logLimits();
    this.memory = new LogMemory(limits.account(), limits.heapBytes());
    this.purger = new LogPurger(folders.log(), limits, memory, stateMachines.values(), blocking);
    this.server =
        RaftServer.newBuilder()
            .setServerId(RaftPeerId.valueOf(config.nodeId()))
            .setProperties(RaftSettings.of(config, new PeerRpc(), folders.log(), folders.trash()))
            .setParameters(
                PeerRpc.parameters(memory, config.security(), new ClusterCheck(config.clusterId())))
            .setOption(RaftStorage.StartupOption.RECOVER)
            .setStateMachineRegistry(this::stateMachine)
            .build();
    var scheduler = ((PeerCalls) server.getServerRpc()).scheduler();
    this.context =
        new ReplicaContext(
            LeaseTimes.of(config.electionTimeout(), config.quorumReads()),
            clock,
            reads,
            readers,
            scheduler::after,
            new SecureRandom()::nextLong,
            new SharedLinger(
                cpuShortage::concurrentRounds,
                System::nanoTime,
                scheduler::after,
                scheduler::runTogether));
  }

  public static RatisProcess start(ReplicationConfig config) throws IOException {
    RatisCheck.run();
    var folders = new GroupFolders(config.dir(), config.fsync());
    try {
      var process = new RatisProcess(config, folders);
      process.server.start();
      if (config.sharedProcess() != null) {
        config.sharedProcess().add(process.roles);
      }
      process.purger.start();
      process.progress.start();
      process.timers.scheduleWithFixedDelay(
          new PeriodicTask(process::check), CHECK_MILLIS, CHECK_MILLIS, TimeUnit.MILLISECONDS);
      return process;
    } catch (IOException | RuntimeException failed) {
      folders.close();
      throw failed;
    }
  }

  private void after(long delayNanos, Runnable task) {
    if (!timers.isShutdown()) {
      timers.schedule(
          UnexpectedExceptions.checking("replication-timer", task),
          delayNanos,
          TimeUnit.NANOSECONDS);
    }
  }

  private RatisStateMachine<?> stateMachine(RaftGroupId group) {
    var known = stateMachines.get(group);
    if (known == null) {
      throw new IllegalStateException("group " + group + " was not opened");
    }
    return known;
  }

  public synchronized <R> ReplicatedLog<R> open(
      UUID groupId, List<Peer> peers, ReplicatedState<R> state) throws IOException {
    if (groups.containsKey(groupId)) {
      throw new IOException("group " + groupId + " is already open");
    }
    var id = RatisCalls.id(groupId);
    var log =
        new RatisLog(
            server,
            id,
            calls,
            reads,
            memory,
            cpuShortage,
            context.linger()::isContended,
            backoff,
            config.sharedProcess());
    log.peers().reject(nodeId -> recovery.rejects(groupId, nodeId));
    var replica = new Replica<>(state, log, context);
    var group =
        new RatisGroup<>(
            groupId,
            server,
            calls,
            log,
            replica,
            blocking,
            this::after,
            failover.watch()::exited,
            config.electionTimeout().toMillis());
    var hardState = folders.admit(groupId, peers);
    if (logsOutdated) {
      hardState.restrictOutdated(config.nodeId());
    }
    stateMachines.put(
        id,
        new RatisStateMachine<>(
            replica,
            log,
            hardState,
            this::directoryState,
            clock::monotonic,
            blocking,
            group,
            () -> snapshot(id),
            config.logLimits().replicaEntries()));
    var founding = hardState.founders();
    try {
      var reply =
          server.groupManagement(calls.add(RaftGroup.valueOf(id, RatisCalls.peers(founding))));
      if (!reply.isSuccess()) {
        throw new IOException("cannot open group " + groupId, reply.getException());
      }
    } catch (IOException | RuntimeException failed) {
      forget(id);
      for (Throwable cause = failed; cause != null; cause = cause.getCause()) {
        if (cause instanceof DamagedFileException damaged) {
          throw damaged;
        }
      }
      throw failed;
    }
    stateMachine(id).started();
    groups.put(groupId, group);
    watchPeers(group);
    log.timer().listen(timingListener);
    return group;
  }

  public synchronized void setLogsOutdated(boolean outdated) {
    if (outdated) {
      stateMachines
          .values()
          .forEach(each -> each.storage().votes().restrictOutdated(config.nodeId()));
    }
    logsOutdated = outdated; // last, because only a restricted replica may vote without a record
    stateMachines.values().stream()
        .filter(RatisStateMachine::runs)
        .forEach(each -> each.storage().history().check());
  }

  public void setLogsUnchecked(boolean unchecked) {
    logsUnchecked = unchecked;
  }

  private DirectoryState directoryState() {
    boolean unchecked = logsUnchecked; // read first, because it is cleared after a detection
    if (logsOutdated) {
      return DirectoryState.OLD_COPY;
    }
    return unchecked ? DirectoryState.UNCHECKED : DirectoryState.CURRENT;
  }

  public LogComparison compareWithVoters(UUID groupId, List<Peer> voters) throws IOException {
    var id = RatisCalls.id(groupId);
    var peerCalls = (PeerCalls) server.getServerRpc();
    var collector =
        new ReportCollector(peer -> peerCalls.history(id, peer, /* conflict= */ false), blocking);
    var check = new RemovalCheck(collector, config.nodeId());
    var peers = RatisCalls.peers(voters);
    var open = stateMachines.get(id);
    if (open != null && open.runs() && open.log().isAlive()) {
      return check.compare(open.storage().history(), peers);
    }
    if (open != null && groups.containsKey(groupId)) {
      open.storage().saveHistory(/* durable= */ false); // a stopped replica no longer does
    }
    var files = new HistoryFiles(GroupFolders.find(config.dir(), groupId), config.fsync());
    return check.compare(files, peers);
  }

  public synchronized void remove(UUID groupId) throws IOException {
    closeGroup(groupId);
    folders.delete(groupId);
  }

  public synchronized void closeGroup(UUID groupId) throws IOException {
    var id = RatisCalls.id(groupId);
    var group = groups.remove(groupId);
    if (group != null) {
      group.setClosing(true);
      try {
        server.groupManagement(calls.close(id));
      } catch (IOException | RuntimeException failed) {
        group.setClosing(false);
        groups.put(groupId, group);
        throw failed;
      }
      forget(id);
    }
  }

  private void forget(RaftGroupId id) {
    var closed = stateMachines.remove(id);
    if (closed != null) {
      closed.storage().close();
    }
  }

  public Set<UUID> unopened() throws IOException {
    return folders.parked();
  }

  public boolean seesLeader(UUID groupId, String leader) {
    var group = groups.get(groupId);
    return group != null && failover.sees(group, leader);
  }

  public GroupRecovery recovery() {
    return recovery;
  }

  public RaftTimings timings() {
    return new Timings();
  }

  private final class Timings implements RaftTimings {
    @Override
    public void listen(Listener listener) {
      timingListener = listener;
      groups.values().forEach(group -> group.log().timer().listen(listener));
    }

    @Override
    public void recordPauses(Duration pause) {
      backoff.update(pause);
    }

    @Override
    public long pendingFsyncNanos() {
      return longest(group -> group.log().timer().pendingFsyncNanos());
    }

    @Override
    public long pendingCommitNanos() {
      return longest(RatisGroup::pendingCommitNanos);
    }

    private long longest(ToLongFunction<RatisGroup<?>> nanos) {
      return groups.values().stream().filter(RatisGroup::alive).mapToLong(nanos).max().orElse(0);
    }

    @Override
    public List<String> peers(int limit) {
      if (config.sharedProcess() != null) {
        return List.of(); // they share all that a probe would compare
      }
      return new TreeMap<>(groups)
          .values().stream()
              .flatMap(group -> group.voterPeers().stream())
              .map(peer -> peer.getId().toString())
              .filter(id -> !id.equals(config.nodeId()))
              .distinct()
              .limit(limit)
              .toList();
    }

    @Override
    public void ping(String peer) throws IOException {
      ((PeerCalls) server.getServerRpc()).ping(peer);
    }
  }

  private final class Roles implements SharedProcess.Server {
    @Override
    public boolean leads(UUID groupId, long termMin) {
      var group = groups.get(groupId);
      return group != null && group.log().leads() && group.term() >= termMin;
    }

    @Override
    public boolean campaigns(UUID groupId) {
      var group = groups.get(groupId);
      return group != null && group.log().campaigns();
    }
  }

  public LogUsage logUsage() {
    return purger.usage();
  }

  private void snapshot(RaftGroupId group) {
    try {
      server.snapshotManagement(calls.snapshot(group, SNAPSHOT_TIMEOUT_MILLIS));
    } catch (IOException | RuntimeException failed) {
      LOG.warn("group {}: cannot take a snapshot: {}", group, failed.toString());
    }
  }

  private void check() {
    if (closing) {
      return;
    }
    cpuShortage.sample();
    checkStorage();
    var statuses = new HashMap<UUID, GroupStatus>();
    for (var group : groups.values()) {
      try {
        group.check();
        statuses.put(group.groupId(), group.status());
        var _ = group.lag(); // on a leader, this takes the sample that followers get from requests
        watchPeers(group);
      } catch (RuntimeException failed) {
        if (group.alive()) {
          UnexpectedExceptions.check("replication-check", failed);
        }
        LOG.warn("group {}: {}", group.groupId(), failed.toString());
      }
    }
    liveness.observe(statuses);
    failover
        .watch()
        .forgetUnreachable(id -> groups.values().stream().anyMatch(group -> group.hasVoter(id)));
  }

  /** Has its own thread, because {@link #check} can wait for a group's monitor. */
  private Duration checkProgress() {
    // In a shared process, no follower could do better than its leader.
    boolean countsStalls = config.sharedProcess() == null;
    for (var each : stateMachines.values()) {
      if (each.runs()) {
        each.log().updateElectionTimer();
        if (countsStalls) {
          each.resignation().tick();
        }
      }
    }
    return StallTimer.tickInterval(config.electionTimeout());
  }

  /** Saves the logs' marks and histories on one background thread, and runs the guards. */
  private void checkStorage() {
    var running =
        stateMachines.values().stream()
            .filter(RatisStateMachine::runs)
            .map(RatisStateMachine::storage)
            .toList();
    running.forEach(storage -> storage.votes().check());
    running.forEach(storage -> storage.history().check());
    if (markSync.isDone()) {
      markSync =
          blocking.submit(
              UnexpectedExceptions.checking(
                  "log-mark-sync",
                  () -> {
                    running.forEach(GroupStorage::syncMark);
                    running.forEach(storage -> storage.saveHistory(/* durable= */ false));
                  }));
    }
  }

  private void watchPeers(RatisGroup<?> group) {
    for (var peer : group.voterPeers()) {
      if (!peer.getId().equals(server.getId())) {
        failover.watch().watch(peer.getId().toString(), peer.getAddress());
      }
    }
  }

  /** Returns why this Raft server needs a restart, or null. */
  public @Nullable String notAliveBecause() {
    if (closing) {
      return null;
    }
    return server.getLifeCycleState() == LifeCycle.State.RUNNING
        ? liveness.notAliveBecause()
        : "the Raft server has stopped";
  }

  /** Transfers all leaderships and accepts no new one. See {@link LeadershipDrain}. */
  public void drain(Duration timeout) {
    drained = true;
    try {
      new LeadershipDrain(groups.values(), failover.watch()::gone, config.electionTimeout())
          .run(timeout);
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void close() {
    close(HAND_OVER_MILLIS);
  }

  /** Transfers leadership for at most the given time, unless already drained, then stops. */
  public void close(long transferTimeoutMillis) {
    if (!drained) {
      drain(Duration.ofMillis(transferTimeoutMillis));
    }
    closing = true;
    if (config.sharedProcess() != null) {
      config.sharedProcess().remove(roles);
    }
    failover.watch().close();
    progress.close();
    purger.close();
    closeStoppedGroups();
    groups.values().forEach(group -> group.setClosing(true));
    try {
      server.close();
      stateMachines.values().forEach(each -> each.storage().close());
      folders.close();
    } catch (IOException failed) {
      LOG.warn("Cannot close the Raft server: {}", failed.toString());
    }
    timers.shutdownNow();
    reads.shutdown();
    readers.shutdown();
    blocking.shutdown();
  }

  /**
   * The server does not wait for a division that is already closing. That division truncates its
   * open segment last, which must not happen after this process has opened the log again.
   */
  private void closeStoppedGroups() {
    for (var group : groups.values()) {
      try {
        if (!group.alive()) {
          closeGroup(group.groupId());
        }
      } catch (IOException | RuntimeException failed) {
        LOG.warn("closing group {}: {}", group.groupId(), failed.toString());
      }
    }
  }
}
