package dev.stator.replication.ratis;

import dev.stator.replication.ratis.election.Candidacy;
import dev.stator.replication.ratis.history.History;
import dev.stator.replication.ratis.history.HistoryGuard;
import dev.stator.replication.ratis.history.HistoryMessages;
import dev.stator.replication.ratis.message.HeartbeatBatch;
import dev.stator.replication.ratis.message.HoldFields;
import dev.stator.replication.ratis.message.ProgressReport;
import dev.stator.replication.ratis.message.ProgressRequest;
import dev.stator.replication.ratis.message.TermQuery;
import dev.stator.replication.transport.PeerServer;
import java.io.IOException;
import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.NotificationProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.DivisionBridge;
import org.apache.ratis.server.impl.VoteBridge;
import org.apache.ratis.server.protocol.RaftServerAsynchronousProtocol;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.Message;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles Raft requests from peers. It delegates to Ratis, with these differences.
 *
 * <p>It rejects requests addressed to another node ID. A node that lost its disk returns at the
 * same address with a new ID, without the votes and entries that the sender relies on.
 *
 * <p>It rejects requests from outside the configuration if this member is the only voter. The first
 * control plane member starts such a group if it loses its disk after others have joined, and must
 * not mix their log into its own.
 *
 * <p>It rejects requests for a member that is still opening. On a snapshot request, Ratis would
 * make it a follower before reading its term and vote, and then fail to start it.
 *
 * <p>It handles one append request per group at a time, and rejects one that a later request from
 * the same leader has overtaken. Ratis checks and appends in two steps, and forgets voter changes
 * that come after the entries it is sent.
 *
 * <p>It ignores the voters in an outdated snapshot notification. Ratis adopts them even from a
 * leader that it rejects.
 *
 * <p>It acknowledges entries only once they are on disk. Ratis waits only for the entries that a
 * request adds, so entries that are resent while still being written would be acknowledged at once.
 * A crash would then leave them on fewer disks than the leader counted.
 *
 * <p>It votes as soon as it has part of the log. In Ratis a new member votes only after a leader
 * has told it that it is a voter. If that leader fails first, the others may already count the new
 * member, and with another one down they cannot elect a leader without it.
 *
 * <p>For the same reason it keeps voting, but does not campaign, once it holds the entry that
 * removes it. It also votes for a candidate that it does not know yet ({@link VoteBridge}).
 *
 * <p>It grants no vote that its {@link VoteGuard} forbids, and follows no leader that its {@link
 * HistoryGuard} rejects.
 *
 * <p>It rejects entries while it lags far behind in applying committed ones.
 *
 * <p>It rejects requests while several threads are blocked in the same group. Callers retry after
 * each timeout, so a stalled disk would otherwise use up all threads and connections.
 */
final class PeerAnswers implements PeerServer.Service {
  private static final Logger LOG = LoggerFactory.getLogger(PeerAnswers.class);
  private static final int THREADS_PER_GROUP_MAX = 8;
  private static final long FIRST_TERM = 1;
  private static final long OPEN_POLL_NANOS = 2_000_000;
  private static final int OPEN_POLLS_MAX = 100;

  /** Longer than a leader waits. It resends after each timeout, so waits would accumulate. */
  private static final long FSYNC_WAIT_MILLIS_MAX = 60_000;

  /** Polling lengthens a wait for an fsync by at most this fraction. */
  private static final int FSYNC_POLL_DIVISOR = 16;

  /** Bounds the part of the log that cannot be purged, and that Ratis must index at a restart. */
  private static final long UNAPPLIED_ENTRIES_MAX = 16_384;

  /** A division's latest request with entries, and the snapshot that it is installing. */
  private static final class Latest {
    long term;
    long callId;
    @Nullable NotificationProto install;
  }

  private final RaftServer server;
  private final Map<RaftServer.Division, Latest> latestRequests =
      Collections.synchronizedMap(new WeakHashMap<>());

  private final Map<ByteString, Integer> threadsByGroup = new ConcurrentHashMap<>();

  private interface Handler<T> {
    T handle() throws IOException;
  }

  PeerAnswers(RaftServer server) {
    this.server = server;
  }

  @Override
  public CompletableFuture<byte[]> answer(int kind, byte[] request) throws IOException {
    return switch (kind) {
      case PeerCalls.APPEND_ENTRIES -> {
        var append = AppendEntriesRequestProto.parseFrom(request);
        yield limited(append.getServerRequest(), () -> append(append))
            .thenApply(MessageLite::toByteArray);
      }
      case PeerCalls.REQUEST_VOTE -> {
        var vote = RequestVoteRequestProto.parseFrom(request);
        yield atOnce(limited(vote.getServerRequest(), () -> vote(vote)));
      }
      case PeerCalls.INSTALL_SNAPSHOT -> {
        var install = InstallSnapshotRequestProto.parseFrom(request);
        yield atOnce(limited(install.getServerRequest(), () -> install(install)));
      }
      case PeerCalls.START_ELECTION -> {
        var election = StartLeaderElectionRequestProto.parseFrom(request);
        yield atOnce(limited(election.getServerRequest(), () -> startElection(election)));
      }
      case PeerCalls.HEARTBEATS ->
          CompletableFuture.completedFuture(
              BatchedHeartbeat.receive(server, HeartbeatBatch.decode(request)).toByteArray());
      case PeerCalls.TERMS ->
          CompletableFuture.completedFuture(VoterTerms.answer(server, TermQuery.decode(request)));
      case PeerCalls.LOG_REPORT -> {
        var header = RaftRpcRequestProto.parseFrom(request);
        var guard = VoteGuard.of(division(header));
        yield CompletableFuture.completedFuture(limited(header, guard::report).encode());
      }
      case PeerCalls.PROGRESS -> {
        var asked = ProgressRequest.decode(request);
        yield CompletableFuture.completedFuture(
            limited(asked.header(), () -> progress(asked)).encode());
      }
      case PeerCalls.HISTORY -> {
        var asked = HistoryMessages.Request.decode(request);
        // A removed replica also asks a sole voter.
        var division = asked.conflict() ? division(asked.header()) : addressee(asked.header());
        var guard = GroupStorage.historyOf(division);
        String peerId = asked.header().getRequestorId().toStringUtf8();
        yield CompletableFuture.completedFuture(
            limited(asked.header(), () -> guard.answer(peerId, asked.conflict())).encode());
      }
      default -> throw new IOException("requests of kind " + kind + " are not known here");
    };
  }

  private <T> T limited(RaftRpcRequestProto header, Handler<T> handler) throws IOException {
    var group = header.getRaftGroupId().getId();
    int threads = threadsByGroup.merge(group, 1, Integer::sum);
    try {
      if (threads > THREADS_PER_GROUP_MAX) {
        throw new IOException("earlier requests for this group are blocked on " + server.getId());
      }
      return handler.handle();
    } finally {
      threadsByGroup.computeIfPresent(group, (_, count) -> count == 1 ? null : count - 1);
    }
  }

  private MessageLite startElection(StartLeaderElectionRequestProto request) throws IOException {
    var division = division(request.getServerRequest());
    var own = RatisStateMachine.of(division);
    if (own.log().notices().isStopping()) {
      throw new IOException(server.getId() + " is shutting down");
    }
    if (LeaderResignation.isStalled(division)) {
      throw new IOException(division.getMemberId() + " is stalled");
    }
    own.storage().history().requireNotSuspended();
    own.storage().votes().requireElectable();
    own.log()
        .candidacy()
        .starting(Candidacy.Cause.TRANSFER, request.getLeaderLastEntry().getTerm());
    return server.startLeaderElection(request);
  }

  private ProgressReport progress(ProgressRequest request) throws IOException {
    var own = RatisStateMachine.of(division(request.header()));
    if (own.installsSnapshot()) {
      throw new IOException(server.getId() + " is installing a snapshot");
    }
    return own.resignation().answer(request);
  }

  private static CompletableFuture<byte[]> atOnce(MessageLite reply) {
    return CompletableFuture.completedFuture(reply.toByteArray());
  }

  /**
   * Repeats the earlier notification during an installation, because Ratis rejects one with a lower
   * first index.
   */
  private InstallSnapshotReplyProto install(InstallSnapshotRequestProto request)
      throws IOException {
    var division = division(request.getServerRequest());
    var history =
        admitLeader(division, request.getServerRequest(), request.getLeaderTerm(), request);
    var own = RatisStateMachine.of(division);
    var latest = latest(division);
    synchronized (latest) {
      var asked = request.toBuilder();
      if (latest.install != null
          && firstInLog(latest.install) > firstInLog(request.getNotification())) {
        asked.setNotification(latest.install);
      }
      InstallSnapshotReplyProto reply;
      synchronized (own.log().configurationLock()) {
        if (hasOutdatedVoters(division, request)) {
          asked.clearLastRaftConfigurationLogEntryProto();
        }
        reply = server.installSnapshot(asked.build());
      }
      learn(division, request.getServerRequest(), request.getLeaderTerm(), history);
      if (reply.getResult() != InstallSnapshotResult.NOT_LEADER) {
        latest.install =
            reply.getResult() == InstallSnapshotResult.IN_PROGRESS ? asked.getNotification() : null;
      }
      return HoldFields.withFetchProgress(reply, own.fetchProgress());
    }
  }

  /**
   * Returns the leader's history. It is null once this replica has admitted the leader, or if that
   * runs an earlier release.
   */
  private static @Nullable History admitLeader(
      RaftServer.Division division, RaftRpcRequestProto header, long term, Message request)
      throws IOException {
    var history = HistoryMessages.in(request);
    var guard = GroupStorage.historyOf(division);
    guard.requireNotSuspended();
    if (history != null) {
      guard.admitLeader(header.getRequestorId().toStringUtf8(), term, history);
    } else if (HistoryMessages.isOmitted(request)) {
      guard.requireAdmitted(header.getRequestorId().toStringUtf8(), term);
    }
    return history;
  }

  private static void learn(
      RaftServer.Division division,
      RaftRpcRequestProto header,
      long term,
      @Nullable History history)
      throws IOException {
    if (history != null) {
      GroupStorage.historyOf(division)
          .follow(header.getRequestorId().toStringUtf8(), term, history);
    }
  }

  /** Whether a notification is from a deposed leader, or its leader's voter change overtook it. */
  private static boolean hasOutdatedVoters(
      RaftServer.Division division, InstallSnapshotRequestProto request) {
    long ownIndex = division.getRaftConf().getLogEntryIndex();
    var own = ownIndex < 0 ? null : division.getRaftLog().getTermIndex(ownIndex);
    return request.getLeaderTerm() < division.getInfo().getCurrentTerm()
        || (own != null
            && own.getTerm() == request.getLeaderTerm()
            && ownIndex > request.getLastRaftConfigurationLogEntryProto().getIndex());
  }

  private static long firstInLog(NotificationProto notification) {
    return notification.getFirstAvailableTermIndex().getIndex();
  }

  private Latest latest(RaftServer.Division division) {
    return latestRequests.computeIfAbsent(division, _ -> new Latest());
  }

  private RequestVoteReplyProto vote(RequestVoteRequestProto request) throws IOException {
    if (request.getCandidateTerm() == FIRST_TERM && !request.getPreVote()) {
      awaitOpen(request.getServerRequest());
    }
    var division = division(request.getServerRequest());
    var own = RatisStateMachine.of(division);
    var guard = own.storage().votes();
    guard.requireAllowed(request);
    var vote = voteDuringChange(division, request);
    if (vote == null) {
      vote =
          request.getPreVote()
              ? own.log().failoverElection().preVote(request)
              : server.requestVote(request);
    }
    VoteBridge.letNoLeaverCampaign(division); // a vote restarts the election timer
    var history = own.storage().history();
    if (!vote.getServerReply().getSuccess()) {
      // No leader contacts a replica that the group has replaced.
      vote =
          vote.toBuilder()
              .mergeUnknownFields(HistoryMessages.field(history.recorder().committed()))
              .build();
    }
    // Ratis ignores a vote from an empty log, which the restriction has made safe.
    return guard.isRestricted() ? vote.toBuilder().clearLastEntry().build() : vote;
  }

  /** Returns the vote in the cases that Ratis does not handle, and null in the others. */
  private static @Nullable RequestVoteReplyProto voteDuringChange(
      RaftServer.Division division, RequestVoteRequestProto request) throws IOException {
    var vote = VoteBridge.voteForUnknownVoter(division, request);
    if (vote == null) {
      vote = VoteBridge.voteAsLearner(division, request);
    }
    if (vote != null) {
      LOG.info(
          "{} was asked to vote for {} before it learned of a membership change: {}",
          division.getMemberId(),
          request.getServerRequest().getRequestorId().toStringUtf8(),
          vote.getServerReply().getSuccess() ? "granted" : "refused");
    }
    return vote;
  }

  /**
   * Waits briefly for a new group to open here, because a rejection would cost its first candidate
   * an election.
   */
  private void awaitOpen(RaftRpcRequestProto request) throws IOException {
    var group = RaftGroupId.valueOf(request.getRaftGroupId().getId());
    for (int polls = 0; polls < OPEN_POLLS_MAX && !runs(group); polls++) {
      LockSupport.parkNanos(OPEN_POLL_NANOS);
    }
  }

  private boolean runs(RaftGroupId group) throws IOException {
    for (var open : server.getGroupIds()) {
      if (open.equals(group)) {
        return runs(server.getDivision(group));
      }
    }
    return false;
  }

  private static boolean runs(RaftServer.Division division) {
    return division.getInfo().isAlive() && RatisStateMachine.of(division).runs();
  }

  /** Returns the division that a request addresses. Fails if that is not running here. */
  private RaftServer.Division addressee(RaftRpcRequestProto request) throws IOException {
    if (!request.getReplyId().equals(server.getId().toByteString())) {
      throw new IOException("this is not " + request.getReplyId().toStringUtf8());
    }
    var division = server.getDivision(RaftGroupId.valueOf(request.getRaftGroupId().getId()));
    requireRunning(division);
    RatisStateMachine.of(division)
        .log()
        .peers()
        .admit(RaftPeerId.valueOf(request.getRequestorId()));
    return division;
  }

  /** Like {@link #addressee}, but a sole voter also refuses a sender outside its configuration. */
  private RaftServer.Division division(RaftRpcRequestProto request) throws IOException {
    var division = addressee(request);
    var requestor = RaftPeerId.valueOf(request.getRequestorId());
    if (division.getRaftConf().getPeer(requestor) == null && isOnlyVoter(division)) {
      throw new IOException(division.getMemberId() + " is the only voter of its group");
    }
    return division;
  }

  private static boolean isOnlyVoter(RaftServer.Division division) {
    return DivisionBridge.isElectable(division)
        && !VoteGuard.of(division).isRestricted()
        && division.getRaftConf().getCurrentPeers().size() == 1;
  }

  private static void requireRunning(RaftServer.Division division) throws IOException {
    if (!runs(division)) {
      throw new IOException(division.getMemberId() + " does not run");
    }
  }

  CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto request)
      throws IOException {
    var division = division(request.getServerRequest());
    var history =
        admitLeader(division, request.getServerRequest(), request.getLeaderTerm(), request);
    var own = RatisStateMachine.of(division);
    own.log().peers().contactedByLeader();
    own.holds().announced(request.getLeaderTerm(), HoldFields.recoveryIndex(request));
    var reply = appendInOrder(division, withVerifiedCommit(request));
    requireRunning(division); // another request may have brought a term that could not be written
    learn(division, request.getServerRequest(), request.getLeaderTerm(), history);
    VoteBridge.letNoLeaverCampaign(division);
    if (request.getLeaderTerm() == division.getInfo().getCurrentTerm()) {
      own.lag().announced(request.getLeaderTerm(), commitIndex(request));
    }
    var notices = own.log().notices();
    reply =
        reply.thenApply(answer ->
            notices.disks().addTo(notices.addTo(answer, own.isFitToLead()), own.diskNotice()));
    if (request.getEntriesCount() == 0) {
      return reply;
    }
    return reply.thenCompose(answer -> {
      if (answer.getResult() != AppendResult.SUCCESS) {
        return CompletableFuture.completedFuture(answer);
      }
      var flushed = new CompletableFuture<AppendEntriesReplyProto>();
      replyWhenFsynced(division, request.getLeaderTerm(), answer, flushed, 0);
      return flushed;
    });
  }

  /**
   * Limits the commit index to the entries that the request proves equal to the leader's. Without a
   * previous entry, Ratis would commit one more, which can be a deposed leader's.
   */
  private static AppendEntriesRequestProto withVerifiedCommit(AppendEntriesRequestProto request) {
    long last = request.getEntriesCount() - 1L;
    return request.hasPreviousLog() || request.getLeaderCommit() <= last
        ? request
        : request.toBuilder().setLeaderCommit(last).build();
  }

  /** Ratis caps {@code leaderCommit} at the request's last entry, but not the commit infos. */
  private static long commitIndex(AppendEntriesRequestProto request) {
    long index = request.getLeaderCommit();
    for (var member : request.getCommitInfosList()) {
      index = Math.max(index, member.getCommitIndex());
    }
    return index;
  }

  private CompletableFuture<AppendEntriesReplyProto> appendInOrder(
      RaftServer.Division division, AppendEntriesRequestProto request) throws IOException {
    var follower = (RaftServerAsynchronousProtocol) division;
    if (request.getEntriesCount() == 0) {
      return follower.appendEntriesAsync(request);
    }
    long unapplied =
        division.getRaftLog().getLastCommittedIndex() - division.getInfo().getLastAppliedIndex();
    if (unapplied > UNAPPLIED_ENTRIES_MAX) {
      throw new IOException(division.getMemberId() + " has " + unapplied + " entries to apply");
    }
    long callId = request.getServerRequest().getCallId();
    var latest = latest(division);
    synchronized (latest) {
      if (request.getLeaderTerm() == latest.term && callId < latest.callId) {
        throw new IOException("request " + callId + " was overtaken");
      }
      if (request.getLeaderTerm() >= latest.term) {
        latest.term = request.getLeaderTerm();
        latest.callId = callId;
      }
      return follower.appendEntriesAsync(request);
    }
  }

  /** Completes the reply once the entries are fsynced, or fails it if they will not be in time. */
  private static void replyWhenFsynced(
      RaftServer.Division division,
      long term,
      AppendEntriesReplyProto answer,
      CompletableFuture<AppendEntriesReplyProto> flushed,
      long waitedMillis) {
    try {
      var own = RatisStateMachine.of(division);
      var log = division.getRaftLog();
      // Ratis accepts the entries after a snapshot before the snapshot is durable.
      boolean fsynced = log.getFlushIndex() >= answer.getMatchIndex() && !own.installsSnapshot();
      // Only the leader of a later term can have replaced the entries.
      if (division.getInfo().getCurrentTerm() != term) {
        flushed.completeExceptionally(new IOException("term " + term + " has ended"));
      } else if (fsynced) {
        own.cache().evict(); // before the request's memory is released
        flushed.complete(answer);
      } else if (!division.getInfo().isAlive() || log.getNextIndex() <= answer.getMatchIndex()) {
        flushed.completeExceptionally(
            new IOException("entry " + answer.getMatchIndex() + " is not in the log any more"));
      } else if (waitedMillis > FSYNC_WAIT_MILLIS_MAX) {
        flushed.completeExceptionally(
            new IOException("entry " + answer.getMatchIndex() + " was not fsynced in time"));
      } else {
        long millis = 1 + waitedMillis / FSYNC_POLL_DIVISOR;
        CompletableFuture.delayedExecutor(millis, TimeUnit.MILLISECONDS)
            .execute(
                () -> replyWhenFsynced(division, term, answer, flushed, waitedMillis + millis));
      }
    } catch (RuntimeException e) {
      flushed.completeExceptionally(e);
    }
  }
}
