package dev.stator.replication.ratis;

import dev.stator.replication.ratis.election.Candidacy;
import dev.stator.replication.ratis.election.Stall;
import dev.stator.replication.ratis.election.Stall.Stage;
import dev.stator.replication.ratis.election.StallTimer;
import dev.stator.replication.ratis.message.ProgressReport;
import dev.stator.replication.ratis.message.ProgressRequest;
import dev.stator.replication.replica.Replica;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.DivisionBridge;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces a leader that makes no progress while its followers could. Thread-safe.
 *
 * <p>A leader whose work waits asks its followers for a {@link ProgressReport}. It resigns if those
 * that do better are a majority without it, and {@link StallTimer} agrees. From then on it sends
 * nothing in its term, ends all waiting requests, and asks the follower with the longest log to
 * campaign. If that request is lost, the followers time out as usual.
 *
 * <p>The leader's steps use no disk, and take neither the division's monitor nor the log's lock,
 * because a thread that waits for the disk may hold them. To Raft a resignation is only lost
 * messages: the commit rule, votes and leases do not change.
 */
final class LeaderResignation {
  private static final Logger LOG = LoggerFactory.getLogger(LeaderResignation.class);

  private final RatisLog log;
  private final Replica<?> replica;
  private final GroupStorage storage;
  private final Executor executor;
  private final AtomicBoolean comparing = new AtomicBoolean();
  private final AtomicBoolean answering = new AtomicBoolean();
  private final Set<RaftPeerId> asked = ConcurrentHashMap.newKeySet();
  private volatile @Nullable StallTimer timer;

  /**
   * @param executor must not limit its threads, nor use virtual ones, whose carriers a disk can
   *     block
   */
  LeaderResignation(RatisLog log, Replica<?> replica, GroupStorage storage, Executor executor) {
    this.log = log;
    this.replica = replica;
    this.storage = storage;
    this.executor = executor;
  }

  /** Whether a replica must not campaign, because it could not serve. */
  static boolean isStalled(RaftServer.Division division) {
    var current = RatisStateMachine.of(division).resignation().timer;
    return current != null && current.isStalled();
  }

  /** Call from one thread, once every {@link StallTimer#tickInterval}. Does not block. */
  void tick() {
    try {
      var division = log.division();
      long term = division.getInfo().getCurrentTerm();
      var current = advanceTimer(waitingWork(division));
      if (current != null
          && (current.isComparisonDue()
              || (current.mayHaveLostEntries()
                  && isMajority(division, overdueIndexes(division)::containsKey)))
          && log.leads()
          && comparing.compareAndSet(false, true)) {
        executor.execute(() -> {
          try {
            compare(division, term, current);
          } finally {
            comparing.set(false);
          }
        });
      }
    } catch (IOException closed) {
      timer = null;
    }
  }

  private @Nullable StallTimer advanceTimer(@Nullable Stall work) {
    var current = timer;
    if (current != null && current.stall().equals(work)) {
      current.tick();
    } else {
      timer = work == null ? null : new StallTimer(work);
    }
    return timer;
  }

  private @Nullable Stall waitingWork(RaftServer.Division division) {
    long committed = division.getRaftLog().getLastCommittedIndex();
    long applied = replica.applied().index();
    if (committed > applied) {
      return new Stall(Stage.APPLY, applied);
    }
    if (!log.leads() || (division.getInfo().isLeaderReady() && !replica.hasEntriesInFlight())) {
      return null;
    }
    long fsynced = division.getRaftLog().getFlushIndex();
    var matches = DivisionBridge.matchIndexes(division);
    return fsynced <= committed
            || isMajority(division, id -> matches.getOrDefault(id, -1L) >= fsynced)
        ? new Stall(Stage.LOG, fsynced)
        : new Stall(Stage.REPLICATION, matches.values().stream().mapToLong(Long::longValue).sum());
  }

  private static boolean isMajority(RaftServer.Division division, Predicate<RaftPeerId> counts) {
    var configuration = division.getRaftConf();
    for (var voters : List.of(configuration.getCurrentPeers(), configuration.getPreviousPeers())) {
      if (!voters.isEmpty()
          && voters.stream().map(RaftPeer::getId).filter(counts).count() <= voters.size() / 2) {
        return false;
      }
    }
    return true;
  }

  private void compare(RaftServer.Division division, long term, StallTimer current) {
    var tick = StallTimer.tickInterval(log.electionTimeout());
    var better = askFollowers(division, term, tick.multipliedBy(current.answerTicks()));
    better.values().removeIf(report -> !current.stall().isAbsentOn(report));
    if (!isMajority(division, better::containsKey)
        || better.values().stream().noneMatch(ProgressReport::electable)
        || !current.equals(timer)
        || !((current.mayHaveLostEntries() && hasLostEntries(division, better))
            || (current.isComparisonDue() && current.followersAreBetter()))
        || !log.resign(term)) {
      return;
    }
    executor.execute(replica::resigned);
    DivisionBridge.stepDown(division, term);
    better.putAll(askFollowers(division, term, tick)); // entries may have arrived meanwhile
    var successor = successor(division, better);
    if (successor != null) {
      var _ = call(division, successor, term, /* takeOver= */ true);
    }
    // Logged last, because the log file may be on the stalled disk.
    LOG.warn(
        "group {}: resigned as leader of term {} after {} ms without progress in stage {}. Check this machine's disk and network",
        division.getMemberId().getGroupId().getUuid(),
        term,
        tick.toMillis() * current.ticks(),
        current.stall().stage());
  }

  /** Returns the index of the first overdue entry, for each follower that has one. */
  private static Map<RaftPeerId, Long> overdueIndexes(RaftServer.Division division) {
    var indexes = new HashMap<RaftPeerId, Long>();
    for (var appender : DivisionBridge.appenders(division)) {
      if (appender instanceof Appender own && own.hasOverdueEntries()) {
        indexes.put(own.getFollowerId(), own.getFollower().getNextIndex());
      }
    }
    return indexes;
  }

  /** Whether a majority has answered promptly, but has not received entries that are overdue. */
  private static boolean hasLostEntries(
      RaftServer.Division division, Map<RaftPeerId, ProgressReport> reports) {
    var overdue = overdueIndexes(division);
    return isMajority(
        division,
        id -> {
          var report = reports.get(id);
          return report != null && report.lastIndex() < overdue.getOrDefault(id, Long.MIN_VALUE);
        });
  }

  private @Nullable RaftPeerId successor(
      RaftServer.Division division, Map<RaftPeerId, ProgressReport> reports) {
    var lastIndexes = new HashMap<RaftPeerId, Long>();
    reports.forEach((id, report) -> {
      if (report.electable()) {
        lastIndexes.put(id, report.lastIndex());
      }
    });
    return lastIndexes.keySet().stream()
        .max(
            Comparator.comparing((RaftPeerId id) -> lastIndexes.getOrDefault(id, -1L))
                .thenComparing(id -> log.notices().isFit(id.toString()))
                .thenComparing(id -> log.notices().disks().hasRoom(id.toString()))
                .thenComparing(Successors.spreading(division)))
        .orElse(null);
  }

  /** Returns the reports that arrive in time. A follower has at most one request outstanding. */
  private Map<RaftPeerId, ProgressReport> askFollowers(
      RaftServer.Division division, long term, Duration timeout) {
    var reports = new ConcurrentHashMap<RaftPeerId, ProgressReport>();
    var calls = new ArrayList<CompletableFuture<Void>>();
    for (var peer : division.getRaftConf().getAllPeers()) {
      var id = peer.getId();
      if (!id.equals(division.getId())
          && !log.notices().disks().isPaused(id.toString())
          && asked.add(id)) {
        calls.add(
            CompletableFuture.runAsync(
                    () -> {
                      var report = call(division, id, term, /* takeOver= */ false);
                      if (report != null) {
                        reports.put(id, report);
                      }
                    },
                    executor)
                .whenComplete((_, _) -> asked.remove(id)));
      }
    }
    CompletableFuture.allOf(calls.toArray(CompletableFuture<?>[]::new))
        .completeOnTimeout(null, timeout.toMillis(), TimeUnit.MILLISECONDS)
        .join();
    return new HashMap<>(reports);
  }

  private static @Nullable ProgressReport call(
      RaftServer.Division division, RaftPeerId follower, long term, boolean takeOver) {
    try {
      return ((PeerCalls) division.getRaftServer().getServerRpc())
          .progress(division.getMemberId().getGroupId(), follower, term, takeOver);
    } catch (IOException unavailable) {
      LOG.debug("No progress report from {}: {}", follower, unavailable.toString());
      return null;
    }
  }

  /** On a follower: answers a stalled leader. Blocks for an fsync, which the leader times. */
  ProgressReport answer(ProgressRequest request) throws IOException {
    var division = log.division();
    if (division.getInfo().getCurrentTerm() > request.term()) {
      return ProgressReport.LATER_TERM; // a blocked monitor can keep that leader from stepping down
    }
    boolean electable = DivisionBridge.isElectable(division) && !storage.votes().isRestricted();
    synchronized (division) {
      if (division.getInfo().getCurrentTerm() != request.term()
          || log.notices().isStopping()
          || isStalled(division)) {
        throw new IOException(division.getMemberId() + " cannot replace this leader");
      }
      if (request.takeOver() && electable) {
        log.candidacy().starting(Candidacy.Cause.LEADER_STALLED, request.term());
        DivisionBridge.campaign(division, /* deposes= */ true);
      }
    }
    long last = log.lastIndex();
    boolean fsynced =
        !request.takeOver() && division.getRaftLog().getFlushIndex() >= last && tryFsync();
    return new ProgressReport(last, replica.applied().index(), fsynced, electable);
  }

  private boolean tryFsync() {
    if (!answering.compareAndSet(false, true)) {
      return false;
    }
    try {
      return storage.rewriteMark();
    } finally {
      answering.set(false);
    }
  }
}
