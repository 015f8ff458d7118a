package dev.stator.replication.ratis;

import dev.stator.replication.LogPosition;
import dev.stator.replication.SharedProcess;
import dev.stator.replication.memory.LogMemory;
import dev.stator.replication.ratis.election.Candidacy;
import dev.stator.replication.ratis.election.ElectionBackoff;
import dev.stator.replication.ratis.election.ElectionTimer;
import dev.stator.replication.ratis.leader.FollowerAcks;
import dev.stator.replication.ratis.leader.FollowerPacing;
import dev.stator.replication.ratis.message.FollowerNotices;
import dev.stator.replication.ratis.message.PeerGate;
import dev.stator.replication.ratis.message.PendingAppend;
import dev.stator.replication.ratis.message.RatisCalls;
import dev.stator.replication.ratis.monitor.LagTracker;
import dev.stator.replication.ratis.monitor.LogTimer;
import dev.stator.replication.replica.EntryLog;
import dev.stator.replication.replica.EntryLog.Role;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientAsynchronousProtocol;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys.Rpc;
import org.apache.ratis.server.impl.DivisionBridge;
import org.apache.ratis.server.impl.DivisionTimeouts;
import org.apache.ratis.server.impl.FollowerTimerHold;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;

/** An {@link EntryLog} that appends to one Ratis division. */
final class RatisLog implements EntryLog {
  private final RaftServer server;
  private final RaftGroupId group;
  private final RatisCalls calls;
  private final Executor executor;
  private final LogMemory memory;
  private final BooleanSupplier cpuShortage;
  private final FollowerPacing pacing;
  private final FailoverElection failoverElection = new FailoverElection(this);
  private final FollowerNotices notices = new FollowerNotices();
  private final PeerGate peers = new PeerGate();
  private final LogTimer timer = new LogTimer();
  private final FollowerAcks acks = new FollowerAcks();
  private final VoterTerms terms;
  private final Object configurationLock = new Object();
  private final Duration electionTimeout;
  private final Candidacy candidacy;
  private final ElectionTimer electionTimer;
  private final FollowerTimerHold timerHold = new FollowerTimerHold();
  private volatile RaftServer.@Nullable Division division;
  private volatile long resignedTerm = -1;

  /** Until when a majority's last known confirmation keeps this leader current. */
  private volatile long confirmedUntilNanos = System.nanoTime();

  RatisLog(
      RaftServer server,
      RaftGroupId group,
      RatisCalls calls,
      Executor executor,
      LogMemory memory,
      BooleanSupplier cpuShortage,
      BooleanSupplier contended,
      ElectionBackoff backoff,
      @Nullable SharedProcess shared) {
    this.cpuShortage = cpuShortage;
    this.pacing = new FollowerPacing(cpuShortage, contended);
    this.server = server;
    this.electionTimeout =
        Duration.ofMillis(Rpc.timeoutMin(server.getProperties()).toLong(TimeUnit.MILLISECONDS));
    this.candidacy = new Candidacy(electionTimeout);
    this.electionTimer = new ElectionTimer(candidacy, group.getUuid(), backoff, shared);
    this.group = group;
    this.terms = new VoterTerms(server, group.getUuid(), () -> Objects.requireNonNull(division));
    this.calls = calls;
    this.executor = executor;
    this.memory = memory;
  }

  /**
   * Orders snapshot notifications and a forced configuration, because Ratis adopts a notification's
   * voters outside the division's monitor.
   */
  Object configurationLock() {
    return configurationLock;
  }

  ClientId clientId() {
    return calls.clientId();
  }

  FailoverElection failoverElection() {
    return failoverElection;
  }

  Duration electionTimeout() {
    return electionTimeout;
  }

  ElectionTimer electionTimer() {
    return electionTimer;
  }

  /** Holds or releases a follower's timer. Call several times a second. Does not block. */
  void updateElectionTimer() {
    try {
      timerHold.update(division(), silence -> electionTimer.mustWait(term(), silence));
    } catch (IOException closed) {
      // A closed replica has no timer.
    }
  }

  /**
   * Fails if this process has the group's leader, because a new timer can fire before it is held.
   */
  void beforePreVote() throws IOException {
    if (electionTimer.hasLocalLeader(term())) {
      throw new IOException("the leader of " + group + " runs in this process");
    }
    if (electionTimer.isExtended()) {
      DivisionTimeouts.endFirstElection(division());
    }
  }

  Candidacy candidacy() {
    return candidacy;
  }

  /** Stops leading in {@code term}, whatever role Ratis has. Returns false unless it led then. */
  boolean resign(long term) {
    var known = division;
    boolean resigns = known != null && leads() && known.getInfo().getCurrentTerm() == term;
    if (resigns) {
      resignedTerm = term;
    }
    return resigns;
  }

  boolean hasResigned(long term) {
    return term == resignedTerm;
  }

  boolean leads() {
    return role() != Role.FOLLOWING;
  }

  boolean campaigns() {
    var known = division;
    return known != null && known.getInfo().isAlive() && known.getInfo().isCandidate();
  }

  FollowerNotices notices() {
    return notices;
  }

  LogTimer timer() {
    return timer;
  }

  @Override
  public void recordCommit(long nanos) {
    timer.committed(nanos);
  }

  PeerGate peers() {
    return peers;
  }

  FollowerPacing pacing() {
    return pacing;
  }

  FollowerAcks acks() {
    return acks;
  }

  /** See {@link dev.stator.replication.ReplicatedLog#confirmedNanos}. */
  OptionalLong confirmedNanos(long term) {
    try {
      long now = System.nanoTime();
      var known = division();
      var configuration = known.getRaftConf();
      var current = confirmedBy(configuration.getCurrentPeers(), term, now);
      var before = configuration.getPreviousPeers();
      var previous = before.isEmpty() ? current : confirmedBy(before, term, now);
      if (current.isEmpty() || previous.isEmpty() || known.getInfo().getCurrentTerm() != term) {
        return OptionalLong.empty();
      }
      return current.getAsLong() - previous.getAsLong() < 0 ? current : previous;
    } catch (IOException notThere) {
      return OptionalLong.empty();
    }
  }

  private OptionalLong confirmedBy(Collection<RaftPeer> voters, long term, long nowNanos) {
    var ids = voters.stream().map(RaftPeer::getId).toList();
    return acks.confirmedNanos(ids, server.getId(), term, nowNanos);
  }

  LogMemory memory() {
    return memory;
  }

  /** Returns the division. Fails if it does not exist yet. */
  RaftServer.Division division() throws IOException {
    var known = division;
    if (known == null) {
      known = server.getDivision(group);
      division = known;
    }
    return known;
  }

  /** Returns the term and index of the local entry at an index, or null if there is none. */
  @Nullable TermIndex at(long index) {
    try {
      return division().getRaftLog().getTermIndex(index);
    } catch (IOException notThere) {
      return null;
    }
  }

  /** Returns the last index of the local log, or -1 if it is empty. */
  long lastIndex() {
    try {
      var last = division().getRaftLog().getLastEntryTermIndex();
      return last == null ? -1 : last.getIndex();
    } catch (IOException notThere) {
      return -1;
    }
  }

  /** Returns the last entry of the log, or of the snapshot if that is later. */
  LogPosition lastPosition() throws IOException {
    var last = division().getRaftLog().getLastEntryTermIndex();
    var snapshot = division().getStateMachine().getLatestSnapshot();
    if (snapshot != null && (last == null || snapshot.getIndex() > last.getIndex())) {
      last = snapshot.getTermIndex();
    }
    return last == null ? LogPosition.NONE : new LogPosition(last.getTerm(), last.getIndex());
  }

  boolean isAlive() {
    try {
      return division().getInfo().isAlive();
    } catch (IOException notThere) {
      return false;
    }
  }

  /** See {@link dev.stator.replication.ReplicatedLog#purgeThrough}. Blocks. */
  boolean purgeThrough(long index) {
    try {
      return RatisStateMachine.of(division()).purgeThrough(index);
    } catch (IOException notThere) {
      return false;
    }
  }

  /**
   * See {@link dev.stator.replication.ReplicatedLog#isCurrent}. A follower goes by its leader's
   * requests, because Ratis caps its commit index at the end of its log, and resets its contact
   * time at a restart and after each failed election.
   */
  boolean isCurrent(long silenceMillisMax, long unappliedEntriesMax) {
    try {
      var known = division();
      var state = RatisStateMachine.of(known);
      var info = known.getInfo();
      if (hasResigned(info.getCurrentTerm())) {
        return false;
      }
      if (!info.isLeader()) {
        return state.lag().isCurrent(silenceMillisMax, unappliedEntriesMax);
      }
      long commitIndex = known.getRaftLog().getLastCommittedIndex();
      return state.lag().isNearlyApplied(info.getCurrentTerm(), commitIndex, unappliedEntriesMax)
          && isRecentlyConfirmed(info.getCurrentTerm());
    } catch (IOException notThere) {
      return false;
    }
  }

  /** A deposed or isolated leader cannot step down while its disk blocks the division's monitor. */
  private boolean isRecentlyConfirmed(long term) {
    long now = System.nanoTime();
    if (confirmedUntilNanos - now <= 0) {
      long limitNanos = electionTimeout.plus(LagTracker.APPLY_DELAY_MAX).toNanos();
      confirmedNanos(term).ifPresent(nanos -> confirmedUntilNanos = nanos + limitNanos);
    }
    return confirmedUntilNanos - now > 0;
  }

  /** See {@link dev.stator.replication.ReplicatedLog#lag}. A leader is compared with itself. */
  @Nullable Duration lag() {
    try {
      var known = division();
      var state = RatisStateMachine.of(known);
      long term = known.getInfo().getCurrentTerm();
      if (role() == Role.LEADING && isRecentlyConfirmed(term)) {
        state.lag().announced(term, known.getRaftLog().getLastCommittedIndex());
      }
      return state.lag().lag();
    } catch (IOException notThere) {
      return null;
    }
  }

  /** Whether this replica started as a learner and has not been promoted yet. */
  boolean joining() {
    try {
      return division().getInfo().getLifeCycleState() == LifeCycle.State.STARTING;
    } catch (IOException notThere) {
      return false;
    }
  }

  @Override
  public Role role() {
    try {
      var info = division().getInfo();
      if (!info.isAlive() || !info.isLeader() || hasResigned(info.getCurrentTerm())) {
        return Role.FOLLOWING;
      }
      return info.isLeaderReady() ? Role.LEADING : Role.PREPARING;
    } catch (IOException notThere) {
      return Role.FOLLOWING;
    }
  }

  @Override
  public long term() {
    try {
      return division().getInfo().getCurrentTerm();
    } catch (IOException notThere) {
      return 0;
    }
  }

  @Override
  public @Nullable String leader() {
    try {
      var info = division().getInfo();
      var leader = info.getLeaderId();
      return leader == null || hasResigned(info.getCurrentTerm()) ? null : leader.toString();
    } catch (IOException notThere) {
      return null;
    }
  }

  /**
   * Calls the division directly, because the server would only switch threads and wait. Ratis fails
   * the future of a lost entry under the division's monitor, so the receipt runs on the executor.
   */
  @Override
  public void append(long term, byte[] entry, Receipt receipt) {
    var pending = new PendingAppend(term, entry);
    CompletableFuture<RaftClientReply> reply;
    try {
      var division = (RaftClientAsynchronousProtocol) division();
      reply = division.submitClientRequestAsync(calls.write(group, pending));
    } catch (IOException | RuntimeException failure) {
      reply = CompletableFuture.failedFuture(failure);
    }
    reply.whenComplete((answer, failure) -> {
      if (failure != null || !answer.isSuccess()) {
        executor.execute(pending.mayBeLogged() ? receipt::lost : receipt::refused);
      }
    });
  }

  @Override
  public boolean hasMajority(long term, Predicate<String> agrees) {
    return role() == Role.LEADING && terms.hasMajority(term, agrees);
  }

  @Override
  public List<String> otherVoters() {
    return terms.otherVoters();
  }

  @Override
  public void askTerm(String voter, LongConsumer answer) {
    terms.ask(voter, answer);
  }

  /** See {@link dev.stator.replication.ReplicatedLog#voterTerm}. */
  long voterTerm(String leader) {
    var known = division;
    return known == null ? 0 : VoterTerms.termFor(known, leader);
  }

  @Override
  public boolean hasMemory() {
    return !memory.proposed().exhausted();
  }

  @Override
  public boolean isShortOfCpu() {
    return cpuShortage.getAsBoolean();
  }

  @Override
  public void committed() {
    try {
      DivisionBridge.nudgeFollowers(division());
    } catch (IOException gone) {
      // A closed replica has no followers to notify.
    }
  }
}
