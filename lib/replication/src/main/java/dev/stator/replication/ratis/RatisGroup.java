package dev.stator.replication.ratis;

import dev.stator.replication.DeferredRead;
import dev.stator.replication.DiskNotice;
import dev.stator.replication.Faults;
import dev.stator.replication.GroupStatus;
import dev.stator.replication.Peer;
import dev.stator.replication.Proposal;
import dev.stator.replication.ProposalOptions;
import dev.stator.replication.Reading;
import dev.stator.replication.ReplicatedLog;
import dev.stator.replication.VoterReplacement;
import dev.stator.replication.ratis.election.VotingRules;
import dev.stator.replication.ratis.message.RatisCalls;
import dev.stator.replication.replica.FaultHandler;
import dev.stator.replication.replica.Replica;
import dev.stator.replication.replica.Timers;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.DivisionBridge;
import org.apache.ratis.server.impl.VoteBridge;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** A {@link ReplicatedLog} that is backed by one Ratis division. */
final class RatisGroup<R> implements ReplicatedLog<R>, FaultHandler {
  private static final Logger LOG = LoggerFactory.getLogger(RatisGroup.class);
  private static final long CAMPAIGN_SOON_AGAIN_NANOS = 20_000_000;
  private static final int QUICK_CAMPAIGNS = 25;
  private static final long CAMPAIGN_AGAIN_NANOS = 100_000_000;
  private static final long WRITE_AGAIN_NANOS = 200_000_000;
  private static final int CAMPAIGNS_MAX = QUICK_CAMPAIGNS + 45;

  private record VoterNames(
      RaftConfiguration configuration,
      List<String> kept,
      List<String> joining,
      List<String> leaving) {}

  private volatile @Nullable VoterNames voterNames;
  private final UUID groupId;
  private final RaftServer server;
  private final RatisCalls calls;
  private final RatisLog log;
  private final Replica<R> replica;
  private final Executor executor;
  private final Timers timers;
  private final Predicate<String> peerExited;
  private final long electionTimeoutMillis;
  private volatile @Nullable Throwable failure;
  private volatile boolean closing;

  RatisGroup(
      UUID groupId,
      RaftServer server,
      RatisCalls calls,
      RatisLog log,
      Replica<R> replica,
      Executor executor,
      Timers timers,
      Predicate<String> peerExited,
      long electionTimeoutMillis) {
    this.groupId = groupId;
    this.server = server;
    this.calls = calls;
    this.log = log;
    this.replica = replica;
    this.executor = executor;
    this.timers = timers;
    this.peerExited = peerExited;
    this.electionTimeoutMillis = electionTimeoutMillis;
  }

  @Override
  public UUID groupId() {
    return groupId;
  }

  @Override
  public CompletableFuture<Proposal<R>> propose(long term, byte[] command) {
    return replica.propose(term, command);
  }

  @Override
  public CompletableFuture<Proposal<R>> proposeInGroup(
      byte[] command, int group, ProposalOptions options) {
    return replica.proposeInGroup(command, group, options);
  }

  @Override
  public CompletableFuture<Proposal<R>> proposeBackground(long term, byte[] command) {
    return replica.proposeBackground(term, command);
  }

  @Override
  public CompletableFuture<Proposal<R>> proposeAlone(long term, byte[] command) {
    return replica.proposeAlone(term, command);
  }

  @Override
  public <T> CompletableFuture<Reading<T>> read(Supplier<T> read) {
    return replica.read(read);
  }

  @Override
  public <T> CompletableFuture<Reading<T>> read(Supplier<T> read, DeferredRead<T> deferred) {
    return replica.read(read, deferred);
  }

  @Override
  public long voterTerm(String leader) {
    return log.voterTerm(leader);
  }

  @Override
  public long servingTerm() {
    return replica.servingTerm();
  }

  @Override
  public OptionalLong confirmedNanos(long term) {
    return log.confirmedNanos(term);
  }

  @Override
  public void renew() {
    replica.renew();
  }

  @Override
  public GroupStatus status() {
    try {
      var division = log.division();
      var info = division.getInfo();
      var role =
          info.isLeader() && log.hasResigned(info.getCurrentTerm())
              ? RaftPeerRole.FOLLOWER
              : info.getCurrentRole();
      var voters = voterNames(division.getRaftConf());
      return new GroupStatus(
          hasConflict(division) ? GroupStatus.CONFLICT : role.name(),
          log.leader(),
          replica.serving(),
          info.getCurrentTerm(),
          division.getRaftLog().getLastCommittedIndex(),
          replica.applied().index(),
          voters.kept(),
          role == RaftPeerRole.LEADER ? 0 : leaderContactMillis(division),
          alive(),
          fault(),
          voters.joining(),
          voters.leaving());
    } catch (IOException gone) {
      return new GroupStatus(
          "CLOSED",
          null,
          false,
          0,
          -1,
          replica.applied().index(),
          List.of(),
          Long.MAX_VALUE,
          false,
          fault());
    }
  }

  /** Periodic work asks for every replica's status about ten times a second. */
  @SuppressWarnings("ReferenceEquality") // A configuration is immutable.
  private VoterNames voterNames(RaftConfiguration configuration) {
    var known = voterNames;
    if (known == null || known.configuration() != configuration) {
      var rules = VotingRules.of(configuration);
      known =
          new VoterNames(
              configuration, names(rules.kept()), names(rules.joining()), names(rules.leaving()));
      voterNames = known;
    }
    return known;
  }

  private boolean hasConflict(RaftServer.Division division) {
    return GroupStorage.historyOf(division).hasConflict() && alive();
  }

  /** Ratis's own contact time also restarts after each vote and failed election. */
  private static long leaderContactMillis(RaftServer.Division division) {
    return RatisStateMachine.of(division).lag().silenceMillis();
  }

  @Override
  public long contactLimitMillis() {
    return Math.max(CONTACT_LIMIT_MILLIS_MIN, electionTimeoutMillis);
  }

  @Override
  public @Nullable Duration lag() {
    return alive() ? log.lag() : null;
  }

  @Override
  public @Nullable Duration timeBehind() {
    var lag = lag();
    try {
      return lag == null && alive() ? RatisStateMachine.of(log.division()).lag().timeBehind() : lag;
    } catch (IOException gone) {
      return null;
    }
  }

  @Override
  public boolean isCurrent(long silenceMillisMax, long unappliedEntriesMax) {
    return alive() && log.isCurrent(silenceMillisMax, unappliedEntriesMax);
  }

  @Override
  public long firstIndex() {
    try {
      return log.division().getRaftLog().getStartIndex();
    } catch (IOException gone) {
      return -1;
    }
  }

  @Override
  public long lastIndex() {
    return log.lastIndex();
  }

  @Override
  public CompletableFuture<Boolean> purgeThrough(long index) {
    return CompletableFuture.supplyAsync(() -> log.purgeThrough(index), executor);
  }

  @Override
  public void scrub(LongConsumer throttleBytes) {
    try {
      if (alive()) {
        RatisStateMachine.of(log.division()).scrub().checkAll(throttleBytes);
      }
    } catch (IOException gone) {
      LOG.debug("group {} is closed", groupId, gone);
    }
  }

  @Override
  public boolean isVoteRestricted() {
    try {
      var storage = RatisStateMachine.of(log.division()).storage();
      return storage.votes().isRestricted() || storage.history().isSuspended();
    } catch (IOException gone) {
      return false;
    }
  }

  @Override
  public List<String> awaitedVoters() {
    try {
      return VoteGuard.of(log.division()).awaitedVoters();
    } catch (IOException gone) {
      return List.of();
    }
  }

  @Override
  public @Nullable Throwable failure() {
    return failure;
  }

  private String fault() {
    var cause = failure;
    return cause == null ? "" : Faults.describe(cause);
  }

  boolean alive() {
    return failure == null && log.isAlive();
  }

  @Nullable String leader() {
    return log.leader();
  }

  private static List<String> names(List<RaftPeerId> ids) {
    return ids.stream().map(RaftPeerId::toString).toList();
  }

  long term() {
    try {
      return log.division().getInfo().getCurrentTerm();
    } catch (IOException gone) {
      return -1;
    }
  }

  Collection<RaftPeer> voterPeers() {
    try {
      return log.division().getRaftConf().getAllPeers(RaftPeerRole.FOLLOWER);
    } catch (IOException gone) {
      return List.of();
    }
  }

  boolean votes() {
    return hasVoter(server.getId().toString());
  }

  boolean hasVoter(String nodeId) {
    return voterPeers().stream().anyMatch(peer -> peer.getId().toString().equals(nodeId));
  }

  FailoverElection failoverElection() {
    return log.failoverElection();
  }

  private boolean campaignOnce() {
    try {
      // A group's first campaign has no pre-vote, which would enforce the restriction.
      VoteGuard.of(log.division()).requireElectable();
      return DivisionBridge.campaign(log.division(), false);
    } catch (IOException gone) {
      return false;
    }
  }

  /**
   * Retries for a while, because the other replicas may not have opened the group yet. A leader
   * that they already have is not deposed.
   */
  @Override
  public void campaign() {
    executor.execute(() -> campaign(0));
  }

  private void campaign(int times) {
    campaignOnce();
    if (times < CAMPAIGNS_MAX) {
      timers.after(
          times < QUICK_CAMPAIGNS ? CAMPAIGN_SOON_AGAIN_NANOS : CAMPAIGN_AGAIN_NANOS,
          () -> {
            if (alive() && log.leader() == null) {
              executor.execute(() -> campaign(times + 1));
            }
          });
    }
  }

  @Override
  public boolean isFitToLead(String peer) {
    return log.notices().isFit(peer);
  }

  @Override
  public Map<String, DiskNotice> followerDisks() {
    return log.notices().disks().restrictions();
  }

  @Override
  public CompletableFuture<Boolean> transferLeadership(long term, String peer) {
    if (!log.isInTerm(term) || !canTakeOver(peer)) {
      return CompletableFuture.completedFuture(false);
    }
    return replica
        .release()
        .thenComposeAsync(
            released ->
                released && log.isInTerm(term)
                    ? transfer(peer, transferTimeoutMillis())
                    : CompletableFuture.completedFuture(false),
            executor)
        .whenCompleteAsync((moved, failed) -> replica.resume(), executor);
  }

  @Override
  public CompletableFuture<Boolean> handOver() {
    var best = successors(peerExited).best();
    return best != null && isFitToLead(best) && log.notices().disks().hasRoom(best)
        ? handOver(peerExited, transferTimeoutMillis())
        : CompletableFuture.completedFuture(false);
  }

  /**
   * Transfers leadership to the best of the {@link Successors}. Completes with false if this
   * replica does not lead, if the others have no majority, or if the transfer times out.
   *
   * @param gone whether a node's process is known to have exited
   */
  CompletableFuture<Boolean> handOver(Predicate<String> gone, long timeoutMillis) {
    var successor = successors(gone).best();
    if (successor == null) {
      return CompletableFuture.completedFuture(false);
    }
    return replica
        .release()
        .copy()
        .completeOnTimeout(false, timeoutMillis / 2, TimeUnit.MILLISECONDS)
        .thenComposeAsync(_ -> transfer(successor, timeoutMillis), executor)
        .whenCompleteAsync((_, _) -> replica.resume(), executor);
  }

  private long transferTimeoutMillis() {
    return log.electionTimer().backoff().timeout().toMillis();
  }

  private CompletableFuture<Boolean> transfer(String peer, long timeoutMillis) {
    return succeeded(
        () ->
            DivisionBridge.transfer(
                log.division(), calls.transfer(RatisCalls.id(groupId), peer, timeoutMillis)),
        "transfer to " + peer);
  }

  /** Otherwise a transfer would block the group until it times out. */
  private boolean canTakeOver(String peer) {
    return !peerExited.test(peer)
        && !isSilent(peer)
        && !log.notices().isStopping(peer)
        && !log.notices().disks().isPaused(peer);
  }

  @Override
  public boolean isResponding(String peer) {
    return status().voters().contains(peer) && !isSilent(peer);
  }

  private boolean isSilent(String peer) {
    try {
      return DivisionBridge.silentFollowers(log.division(), 2 * contactLimitMillis())
          .contains(RaftPeerId.valueOf(peer));
    } catch (IOException gone) {
      return false;
    }
  }

  Successors successors(Predicate<String> gone) {
    return Successors.of(log, gone, 2 * electionTimeoutMillis);
  }

  long pendingCommitNanos() {
    return replica.pendingCommitNanos();
  }

  RatisLog log() {
    return log;
  }

  @Override
  public CompletableFuture<Boolean> changeVoters(
      long term, List<Peer> peers, VoterReplacement replacement) {
    long pinnedTerm = term == ANY_TERM ? log.term() : term;
    if (!log.isInTerm(pinnedTerm)) {
      return CompletableFuture.completedFuture(false);
    }
    var wanted = RatisCalls.peers(peers);
    return new VoterChange(
            server.getId(),
            log,
            wanted,
            voters -> setVoters(pinnedTerm, voters),
            this::canTakeOver,
            peer -> transferLeadership(pinnedTerm, peer),
            executor,
            timers)
        .make(replacement);
  }

  private CompletableFuture<Boolean> setVoters(long term, List<RaftPeer> wanted) {
    var changed = change(term, wanted);
    keepWriting(changed);
    return changed;
  }

  /**
   * Writes entries until a change ends. A learner is promoted only after it has accepted an entry,
   * and a returning member of an idle group may already have them all.
   */
  private void keepWriting(CompletableFuture<?> until) {
    timers.after(
        WRITE_AGAIN_NANOS,
        () -> {
          if (!until.isDone()) {
            executor.execute(replica::renew);
            keepWriting(until);
          }
        });
  }

  /**
   * Ratis compares the voters atomically, so another leader's change after the check of the term
   * also fails this one.
   */
  private CompletableFuture<Boolean> change(long term, List<RaftPeer> wanted) {
    return CompletableFuture.supplyAsync(
            () ->
                succeeded(
                    () -> {
                      var current = voterPeers();
                      if (!log.isInTerm(term)) {
                        throw new IOException("term " + term + " has ended");
                      }
                      return server.setConfigurationAsync(
                          calls.changeVoters(RatisCalls.id(groupId), current, wanted));
                    },
                    "voters " + wanted),
            executor)
        .thenCompose(done -> done);
  }

  private interface Call {
    CompletableFuture<RaftClientReply> send() throws IOException;
  }

  private CompletableFuture<Boolean> succeeded(Call call, String what) {
    CompletableFuture<RaftClientReply> reply;
    try {
      reply = call.send();
    } catch (IOException | RuntimeException failed) {
      reply = CompletableFuture.failedFuture(failed);
    }
    return reply.handle((answer, failed) -> {
      if (failed == null && answer.isSuccess()) {
        return true;
      }
      var why = String.valueOf(failed == null ? answer.getException() : failed);
      // Transfers are expected to fail when the peers shut down too. LeadershipDrain reports.
      var level = log.notices().isStopping() ? Level.DEBUG : Level.WARN;
      LOG.atLevel(level).log("group {}: {}: {}", groupId, what, why);
      return false;
    });
  }

  /**
   * Set before the process closes the division, which a concurrent {@link #check} would report as a
   * failure.
   */
  void setClosing(boolean closing) {
    this.closing = closing;
  }

  /** Detects role changes and closures that Ratis did not report. Called once a second. */
  void check() {
    replica.roleChanged();
    replica.expireReads();
    if (!alive()) {
      if (!closing && !stopped()) {
        stop(new Faults.ClosedByRatisException());
        executor.execute(this::findCauseOfClosure);
      }
    } else if (!log.notices().isStopping()) {
      try {
        DivisionBridge.campaignAfterLostMajority(log.division());
        VoteBridge.letJoiningVoterCampaign(log.division());
      } catch (IOException closed) {
        // The next check stops the replica.
      }
    }
  }

  /**
   * Ratis also closes a division if it cannot store the voters, and only logs why. A full disk must
   * not look like a damaged log, which would be rebuilt.
   */
  private void findCauseOfClosure() {
    try {
      var cause = RatisStateMachine.of(log.division()).storage().votersWriteError();
      if (cause != null && failure instanceof Faults.ClosedByRatisException) {
        failure = cause;
        LOG.error("group {}: this replica cannot write its voters", groupId, cause);
      }
    } catch (IOException gone) {
      LOG.debug("group {} is closed", groupId, gone);
    }
  }

  @Override
  public boolean stopped() {
    return failure != null;
  }

  /** Also closes the division, which would otherwise remain the leader without serving. */
  @Override
  public void stop(Throwable cause) {
    synchronized (this) {
      if (failure != null) {
        return;
      }
      failure = cause;
    }
    replica.fence();
    LOG.error("group {}: this replica has stopped", groupId, cause);
    executor.execute(() -> {
      try {
        log.division().close();
      } catch (IOException gone) {
        LOG.debug("group {} is closed already", groupId, gone);
      }
    });
  }

  RaftPeerId self() {
    return server.getId();
  }
}
