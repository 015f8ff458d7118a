package dev.stator.replication.ratis;

import dev.stator.replication.memory.BufferPool;
import dev.stator.replication.ratis.history.HistoryMessages;
import dev.stator.replication.ratis.internals.RaftSettings;
import dev.stator.replication.ratis.leader.AppendSchedule;
import dev.stator.replication.ratis.leader.DepartingVoterLimit;
import dev.stator.replication.ratis.leader.FollowerPacing;
import dev.stator.replication.ratis.leader.FollowerProgress;
import dev.stator.replication.ratis.leader.HeartbeatSender;
import dev.stator.replication.ratis.leader.LaneSender;
import dev.stator.replication.ratis.message.AppendRequest;
import dev.stator.replication.ratis.message.FollowerDisks;
import dev.stator.replication.ratis.message.HoldFields;
import dev.stator.replication.retention.LogHolds;
import dev.stator.replication.transport.Lane;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.CommitBridge;
import org.apache.ratis.server.impl.DivisionBridge;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppenderBase;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.apache.ratis.server.raftlog.segmented.SegmentReader;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnknownFieldSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replicates a leader's log to one follower: sends everything that the follower lacks, waits for
 * the reply, and repeats. With one request in flight, every reply belongs to the latest request,
 * and entries logged meanwhile are batched.
 *
 * <p>{@link FollowerProgress} decides what the follower is sent, and {@link AppendSchedule} when.
 *
 * <p>Small requests to a voter that keeps up go through {@link LaneSender}. The appender's own
 * thread sends all others. Both paths build requests and handle replies with the same methods.
 *
 * <p>A follower learns of a commit from the next request, or from a heartbeat if no entry follows
 * soon. During a slow request, heartbeats are sent in parallel so that neither side times out. An
 * unresponsive follower gets only heartbeats until it responds. A departing voter is sent no entry
 * that most remaining voters lack ({@link DepartingVoterLimit}). A follower without disk space gets
 * only heartbeats while the others can commit ({@link FollowerDisks}).
 *
 * <p>While the group is idle, the thread sleeps and {@link HeartbeatSender} sends the heartbeats.
 *
 * <p>A request with entries reserves its memory first, and reads evicted entries from disk without
 * caching them. Every reply updates the follower's {@link LogHolds hold} on the log.
 *
 * <p>The thread never takes the division's monitor, because a leader that steps down holds it while
 * waiting for its appenders to end.
 */
final class Appender extends LogAppenderBase {
  private static final Logger LOGGER = LoggerFactory.getLogger(Appender.class);
  private static final long PAUSE_MILLIS_STEP = 5;
  private static final long PAUSE_MILLIS_MAX = 100;

  private static final long MEMORY_WAIT_MILLIS_MAX = 500;
  private static final ByteString HISTORY_OMITTED = HistoryMessages.OMITTED.toByteString();

  private final RatisStateMachine<?> stateMachine;
  private final PeerCalls calls;
  private final BufferPool memory;
  private final LogHolds holds;
  private final FollowerPacing pacing;
  private final DepartingVoterLimit departure;
  private final FollowerDisks disks;
  private final Semaphore woken = new Semaphore(0);
  private final AtomicBoolean parallelHeartbeat = new AtomicBoolean();
  private final AppendSchedule schedule = new AppendSchedule(System.nanoTime());

  /** Replaced through {@link #update} by the thread that holds the right to send. */
  private volatile FollowerProgress progress;

  private volatile boolean heartbeatTriggered;

  private final BatchedHeartbeat batched =
      new BatchedHeartbeat(this, this::isUpToDate, woken::release);

  private final LaneSender lane;

  /** Held while a reply from the lane is recorded, so that none is after the thread has ended. */
  private final Object laneReplyLock = new Object();

  /**
   * A request in flight.
   *
   * @param committed the leader's commit index when the request was sent
   */
  private record Sent(AppendRequest request, boolean paced, long committed, long sentNanos) {
    boolean hasEntries() {
      return request.proto().getEntriesCount() > 0;
    }
  }

  Appender(RaftServer.Division division, LeaderState leader, FollowerInfo follower) {
    super(division, leader, follower);
    calls = (PeerCalls) getServerRpc();
    calls.addRaftPeers(follower.getPeer());
    memory = calls.sendingTo(follower.getId());
    departure =
        new DepartingVoterLimit(
            follower.getId(),
            () -> leader.isFollowerBootstrapping(follower),
            () -> DivisionBridge.fsyncedIndexes(division));
    stateMachine = RatisStateMachine.of(division);
    holds = stateMachine.holds();
    pacing = stateMachine.log().pacing();
    disks = stateMachine.log().notices().disks();
    progress = FollowerProgress.startingAt(follower.getNextIndex());
    lane =
        new LaneSender(new LaneFollower(), () -> calls.laneTo(follower.getId()), calls.scheduler());
  }

  /** Also false after a resignation, so that nothing more is sent in this term. */
  @Override
  public boolean isRunning() {
    return super.isRunning() && !hasResigned();
  }

  private boolean hasResigned() {
    return stateMachine.log().hasResigned(getServer().getInfo().getCurrentTerm());
  }

  @Override
  public void run() throws InterruptedException {
    startLearnerTimeout();
    calls.heartbeats().add(getFollowerId().toString(), batched);
    try {
      replicate();
    } finally {
      calls.heartbeats().remove(getFollowerId().toString(), batched);
      synchronized (laneReplyLock) {
        disks.disconnected(getFollowerId().toString());
      }
    }
  }

  /**
   * Ratis starts a follower as silent for the leader's whole timeout. If that is lengthened, a
   * learner would exceed its own limit at once.
   */
  private void startLearnerTimeout() {
    if (getLeaderState().isFollowerBootstrapping(getFollower())
        && stateMachine.log().electionTimer().isExtended()) {
      getFollower().updateLastRpcResponseTime();
      triggerHeartbeat();
    }
  }

  private void replicate() throws InterruptedException {
    long failedSteps = 0;
    while (super.isRunning()) {
      woken.drainPermits();
      long idleNanos =
          hasResigned() ? TimeUnit.MILLISECONDS.toNanos(PAUSE_MILLIS_MAX) : idleNanos();
      if (idleNanos > 0) {
        var _ = woken.tryAcquire(idleNanos, TimeUnit.NANOSECONDS);
      } else if (!lane.tryAcquire()) {
        var _ = woken.tryAcquire(PAUSE_MILLIS_MAX, TimeUnit.MILLISECONDS); // until the reply
      } else if (stepAndRelease()) {
        failedSteps = 0;
      } else {
        TimeUnit.MILLISECONDS.sleep(Math.min(PAUSE_MILLIS_MAX, PAUSE_MILLIS_STEP * failedSteps++));
      }
    }
  }

  private boolean stepAndRelease() throws InterruptedException {
    boolean progressed = false;
    try {
      progressed = step();
      return progressed;
    } finally {
      lane.release(progressed);
    }
  }

  /** Returns how long the thread has nothing to send, unless it is woken. */
  private long idleNanos() {
    long due = lane.tryAdvance() ? LaneSender.NEVER : dueInNanos();
    long heartbeat = TimeUnit.MILLISECONDS.toNanos(getHeartbeatWaitTimeMs());
    return due == LaneSender.NEVER ? batched.sleepNanos(heartbeat) : Math.min(heartbeat, due);
  }

  /** See {@link LaneSender.Follower#dueInNanos}. */
  private long dueInNanos() {
    long paused = pausedNanos();
    if (paused > 0) {
      return paused;
    }
    if (waitsForDiskSpace()) {
      return TimeUnit.MILLISECONDS.toNanos(PAUSE_MILLIS_MAX);
    }
    if (hasAppendEntries()) {
      return waitsForRemainingVoters() ? AppendSchedule.SOON_NANOS : 0;
    }
    long nudge = schedule.nudgeInNanos(System.nanoTime());
    boolean mayBeDue = nudge > 0 && progress.commitSent() < progress.nextIndex() - 1;
    return mayBeDue || hasUnsentCommit() ? nudge : LaneSender.NEVER;
  }

  /** A triggered heartbeat ends the pause, because the group waits for all followers. */
  private long pausedNanos() {
    return heartbeatTriggered ? 0 : schedule.entriesDueInNanos(System.nanoTime());
  }

  @Override
  public void triggerHeartbeat() {
    heartbeatTriggered = true;
    super.triggerHeartbeat();
  }

  private boolean hasUnsentCommit() {
    return progress.commitSent() < getRaftLog().getLastCommittedIndex();
  }

  private boolean isUpToDate() {
    return progress.state() == FollowerProgress.State.REPLICATE && !hasUnsentCommit();
  }

  /** Ratis also calls this after every commit, which rarely needs a request. */
  @Override
  public void notifyLogAppender() {
    if (pausedNanos() > 0) {
      return; // a timer or the thread waits for the end of the pause
    }
    if (shouldSendAppendEntries()
        || (hasUnsentCommit() && schedule.nudgeInNanos(System.nanoTime()) <= 0)) {
      lane.advance();
    }
  }

  private boolean waitsForDiskSpace() {
    return disks.isPaused(getFollowerId().toString());
  }

  private List<Set<String>> configurations() {
    var configuration = getServer().getRaftConf();
    return Stream.of(configuration.getCurrentPeers(), configuration.getPreviousPeers())
        .map(peers ->
            peers.stream().map(peer -> peer.getId().toString()).collect(Collectors.toSet()))
        .toList();
  }

  private boolean waitsForRemainingVoters() {
    return departure.blocks(getServer().getRaftConf(), getRaftLog().getNextIndex() - 1);
  }

  /** Sends one request. Returns false if the follower made no progress. */
  private boolean step() throws InterruptedException {
    if (heartbeatTriggered) {
      heartbeatTriggered = false;
      schedule.pauseCommitUntil(System.nanoTime());
    }
    resetHeartbeatTrigger();
    try {
      boolean hasRoom = !waitsForDiskSpace();
      // A notification holds the log, so a follower that may be down must first answer a heartbeat.
      boolean probe = progress.isProbing();
      var firstInLog = hasRoom && !probe ? shouldNotifyToInstallSnapshot() : null;
      if (firstInLog != null) {
        askToInstall(firstInLog);
        heartbeat();
        return false;
      }
      boolean withEntries = !probe && hasRoom && hasAppendEntries() && !waitsForRemainingVoters();
      boolean taken = withEntries ? append() : heartbeat();
      if (withEntries && taken) {
        calls.openLane(getFollowerId());
      }
      return taken && !probe;
    } catch (RaftLogIOException | ExecutionException own) {
      if (isRunning()) {
        LOGGER.warn("{}: cannot read the log to build a request: {}", this, own.toString());
        stateMachine.scrub().checkSegmentOf(progress.nextIndex());
      }
      return false;
    } catch (IOException failed) {
      recordFailure(failed);
      return false;
    }
  }

  /**
   * Whether entries are unanswered for longer than a slow link needs for them, and for the requests
   * of other groups to the same peer.
   */
  boolean hasOverdueEntries() {
    long peerBytes = memory.usedBytes() / 2; // a request reserves twice its size
    return schedule.isOverdue(peerBytes, System.nanoTime());
  }

  /** Ratis reads the indexes from its own record of the follower, but never changes them. */
  private void update(FollowerProgress updated) {
    var follower = getFollower();
    progress = updated;
    if (updated.nextIndex() < follower.getNextIndex()) {
      follower.setNextIndex(updated.nextIndex());
    } else {
      follower.updateNextIndex(updated.nextIndex());
    }
    follower.updateMatchIndex(updated.matchIndex());
  }

  private void recordFailure(IOException failed) {
    LOGGER.debug("{}: {}", this, failed.toString());
    schedule.failed(System.nanoTime());
    update(progress.failed());
    disks.disconnected(getFollowerId().toString());
    checkLearnerTimeout();
  }

  /**
   * Ratis aborts a voter change if the learner is silent for too long, but checks that only after a
   * reply or while the group is idle. This triggers the check, because no other change can start
   * meanwhile.
   */
  private void checkLearnerTimeout() {
    if (getLeaderState().isFollowerBootstrapping(getFollower())) {
      getLeaderState()
          .onFollowerSuccessAppendEntries(getFollower()); // does not advance the match index
    }
  }

  private boolean heartbeat() throws IOException {
    return send(beginHeartbeat());
  }

  /** Sends the next entries, or a heartbeat if one is due first or they cannot be sent. */
  private boolean append() throws IOException {
    long waitMillis = Math.min(getHeartbeatWaitTimeMs(), MEMORY_WAIT_MILLIS_MAX);
    long end = getRaftLog().getNextIndex();
    var span = nextSpan();
    long bytes = memoryFor(span);
    if (waitMillis <= 0 || !memory.reserve(bytes, Duration.ofMillis(waitMillis))) {
      return heartbeat();
    }
    try {
      var entries = SegmentReader.read(getRaftLog(), span);
      if (!entries.isEmpty() && departure.blocks(getServer().getRaftConf(), entries)) {
        return heartbeat();
      }
      return send(beginAppend(entries, end));
    } finally {
      memory.release(bytes);
    }
  }

  private SegmentReader.Span nextSpan() {
    return SegmentReader.span(
        getRaftLog(), progress.nextIndex(), schedule.entriesMax(), RaftSettings.ENTRY_BYTES_MAX);
  }

  /** Counts the entries and the serialized request. */
  private static long memoryFor(SegmentReader.Span span) {
    return 2L * span.bytes() + (long) span.entries() * EntryCache.ENTRY_OVERHEAD_BYTES;
  }

  private @Nullable Sent beginHeartbeat() throws IOException {
    return begin(newAppendEntriesRequest(getCallId(), true), /* paced= */ false);
  }

  /**
   * Returns null if the log was purged meanwhile.
   *
   * @param end the log's next index before the entries were read
   */
  private @Nullable Sent beginAppend(List<LogEntryProto> entries, long end) throws IOException {
    long next = progress.nextIndex();
    var previous = getPrevious(next);
    boolean followsSnapshot = next == 0 || next == getFollower().getSnapshotIndex() + 1;
    if (entries.isEmpty() || (previous == null && !followsSnapshot)) {
      return null;
    }
    var request =
        getLeaderState()
            .newAppendEntriesRequestProto(getFollower(), entries, previous, getCallId());
    boolean paced =
        next + entries.size() >= end // a follower that is catching up never waits
            && DivisionBridge.isOneOfThreeVoters(getServer(), getFollowerId());
    if (paced) {
      request = withPacedCommit(request);
    }
    schedule.entriesSent(entries.size(), request.getSerializedSize(), System.nanoTime());
    return begin(request, paced);
  }

  private AppendEntriesRequestProto withPacedCommit(AppendEntriesRequestProto request) {
    long now = System.nanoTime();
    long commitSent = progress.commitSent();
    if (schedule.isCommitDue(now) || commitSent < 0) {
      schedule.pauseCommitUntil(now + pacing.commitIntervalNanos());
      return request;
    }
    return request.getLeaderCommit() <= commitSent
        ? request
        : request.toBuilder().setLeaderCommit(commitSent).build();
  }

  /** Returns null if this leader was deposed, because it may have read another leader's entries. */
  private @Nullable Sent begin(AppendEntriesRequestProto proto, boolean paced) throws IOException {
    var history =
        progress.admitted() ? HISTORY_OMITTED : history(proto.getLeaderTerm()).toByteString();
    var request =
        new AppendRequest(
            proto, HoldFields.recoveryIndexField(holds.recoveryIndex()).concat(history));
    if (!isRunning()) {
      return null;
    }
    long sentNanos = System.nanoTime();
    getFollower().updateLastRpcSendTime(proto.getEntriesCount() == 0);
    return new Sent(request, paced, getRaftLog().getLastCommittedIndex(), sentNanos);
  }

  private UnknownFieldSet history(long term) throws IOException {
    return HistoryMessages.field(stateMachine.storage().history().recorder().asLeader(term));
  }

  private boolean send(@Nullable Sent sent) throws IOException {
    if (sent == null) {
      return false;
    }
    var reply = calls.appendEntries(sent.request, () -> heartbeatIfDue(sent.request));
    boolean taken = recordReply(sent, reply);
    if (taken && sent.hasEntries()) {
      getLeaderState().onFollowerSuccessAppendEntries(getFollower());
    }
    return taken;
  }

  /** Returns whether the follower accepted the request. The caller then commits its entries. */
  private boolean recordReply(Sent sent, AppendEntriesReplyProto reply) throws IOException {
    var request = sent.request.proto();
    boolean taken = reply.getResult() == AppendResult.SUCCESS;
    getFollower().updateLastRpcResponseTime();
    stateMachine.log().notices().readFrom(getFollowerId().toString(), reply);
    recordConfirmation(request, reply, sent.sentNanos);
    disks.readFrom(getFollowerId().toString(), reply, this::configurations);
    long now = System.nanoTime();
    schedule.replied(sent.hasEntries(), sent.sentNanos, now, pacing.contendedIntervalNanos());
    long matchedBefore = progress.matchIndex();
    update(progress.replied(request, reply));
    switch (reply.getResult()) {
      case SUCCESS -> getFollower().updateCommitIndex(reply.getFollowerCommit());
      case INCONSISTENCY -> {}
      case NOT_LEADER -> stepDown(reply.getTerm());
      case UNRECOGNIZED -> throw new IOException("result " + reply.getResultValue());
    }
    long match = progress.matchIndex();
    if (!sent.hasEntries() && match > matchedBefore) {
      getLeaderState().onFollowerSuccessAppendEntries(getFollower()); // an earlier reply was lost
    }
    if (taken && sent.paced) {
      pacing.acknowledged(getFollowerId(), request.getLeaderTerm(), match, now - sent.sentNanos);
      schedule.pauseEntriesUntil(sent.sentNanos + pacing.entryIntervalNanos(getFollowerId()));
    }
    long next = progress.nextIndex();
    holds.replicating(getFollowerId().toString(), next, taken && next > sent.committed);
    return taken;
  }

  /** A follower that lacks earlier entries confirms the term too. */
  private void recordConfirmation(
      AppendEntriesRequestProto request, AppendEntriesReplyProto reply, long sentNanos) {
    boolean confirms =
        reply.getResult() == AppendResult.SUCCESS
            || reply.getResult() == AppendResult.INCONSISTENCY;
    if (confirms) {
      stateMachine.log().acks().accepted(getFollowerId(), request.getLeaderTerm(), sentNanos);
    }
  }

  private final class LaneFollower implements LaneSender.Follower {
    @Override
    public boolean isSteady() {
      return isRunning()
          && progress.isSteady()
          && !heartbeatTriggered
          && getHeartbeatWaitTimeMs() > 0
          && !waitsForDiskSpace()
          && !getLeaderState().isFollowerBootstrapping(getFollower())
          && DivisionBridge.isStableVoter(getServer(), getFollowerId());
    }

    @Override
    public long dueInNanos() {
      return Appender.this.dueInNanos();
    }

    @Override
    public LaneSender.@Nullable Request nextRequest() throws IOException {
      if (!hasAppendEntries()) {
        var heartbeat = beginHeartbeat();
        return heartbeat == null ? null : new LaneRequest(heartbeat, 0);
      }
      long end = getRaftLog().getNextIndex();
      var span = nextSpan();
      if (span.bytes() > Lane.REQUEST_BYTES_MAX) {
        return null;
      }
      var entries = SegmentReader.readCached(getRaftLog(), span);
      if (entries.isEmpty() || departure.blocks(getServer().getRaftConf(), entries)) {
        return null;
      }
      var sent = beginAppend(entries, end);
      long bytes = memoryFor(span);
      if (sent == null || !memory.reserve(bytes, Duration.ZERO)) {
        schedule.unsent();
        return null;
      }
      return new LaneRequest(sent, bytes);
    }

    @Override
    public void wakeThread() {
      woken.release();
    }

    @Override
    public String toString() {
      return Appender.this.toString();
    }
  }

  private final class LaneRequest implements LaneSender.Request {
    private final Sent sent;
    private final long reservedBytes;

    LaneRequest(Sent sent, long reservedBytes) {
      this.sent = sent;
      this.reservedBytes = reservedBytes;
    }

    @Override
    public int kind() {
      return PeerCalls.APPEND_ENTRIES;
    }

    @Override
    public byte[] encode() {
      return sent.request.encode();
    }

    @Override
    public void meanwhile() {
      heartbeatIfDue(sent.request);
    }

    @Override
    public boolean replied(byte[] reply) {
      memory.release(reservedBytes);
      synchronized (laneReplyLock) {
        try {
          return isRunning() && recordReply(sent, AppendEntriesReplyProto.parseFrom(reply));
        } catch (IOException invalid) {
          recordFailure(invalid);
          return false;
        }
      }
    }

    @Override
    public void commit() {
      if (sent.hasEntries()) {
        CommitBridge.replied(Appender.this);
      }
    }

    @Override
    public void failed(IOException cause) {
      memory.release(reservedBytes);
      synchronized (laneReplyLock) {
        if (isRunning()) {
          recordFailure(cause);
        }
      }
    }

    @Override
    public void unsent() {
      schedule.unsent();
      memory.release(reservedBytes);
    }
  }

  private void stepDown(long followerTerm) {
    Thread.startVirtualThread(() -> onFollowerTerm(followerTerm));
  }

  /** Sends a parallel heartbeat if one is due. Called during a request; must not block. */
  private void heartbeatIfDue(AppendRequest request) {
    if (isRunning()
        && getHeartbeatWaitTimeMs() <= 0
        && parallelHeartbeat.compareAndSet(false, true)) {
      var heartbeat = request.proto().toBuilder().clearEntries();
      // The follower measures its lag by this index, and commits nothing because of it.
      heartbeat
          .addCommitInfosBuilder()
          .setServer(getServer().getPeer().getRaftPeerProto())
          .setCommitIndex(getRaftLog().getLastCommittedIndex());
      calls
          .parallelHeartbeats()
          .execute(
              () -> sendInParallel(new AppendRequest(heartbeat.build(), request.addedFields())));
    }
  }

  private void sendInParallel(AppendRequest heartbeat) {
    try {
      getFollower().updateLastRpcSendTime(true);
      long sentNanos = System.nanoTime();
      var reply = calls.appendEntries(heartbeat, () -> {});
      recordConfirmation(heartbeat.proto(), reply, sentNanos);
      getFollower().updateLastRpcResponseTime();
      if (reply.getResult() == AppendResult.NOT_LEADER) {
        onFollowerTerm(reply.getTerm());
      }
    } catch (IOException failed) {
      LOGGER.debug("{}: {}", this, failed.toString());
    } finally {
      parallelHeartbeat.set(false);
    }
  }

  /** Tells the follower to fetch a snapshot. Repeated until it has installed one. */
  private void askToInstall(TermIndex firstInLog)
      throws IOException, InterruptedException, ExecutionException {
    var follower = getFollower();
    var request =
        CompletableFuture.supplyAsync(
                () -> newInstallSnapshotNotificationRequest(firstInLog), Thread::startVirtualThread)
            .get();
    request = request.toBuilder().mergeUnknownFields(history(request.getLeaderTerm())).build();
    if (!isRunning()) {
      return; // the request may carry the term of another leader
    }
    holds.notifying(follower.getId().toString());
    follower.updateLastRpcSendTime(false);
    var reply = calls.installSnapshot(request);
    follower.updateLastRpcResponseTime();
    update(progress.notified(reply.getResult() == InstallSnapshotResult.IN_PROGRESS));
    switch (reply.getResult()) {
      case ALREADY_INSTALLED, SNAPSHOT_INSTALLED -> {
        holds.replicating(follower.getId().toString(), reply.getSnapshotIndex() + 1, false);
        follower.setSnapshotIndex(reply.getSnapshotIndex()); // may lower the match index
        update(progress.snapshotInstalled(reply.getSnapshotIndex()));
        follower.updateCommitIndex(reply.getSnapshotIndex());
        follower.setAttemptedToInstallSnapshot();
      }
      case SUCCESS, SNAPSHOT_UNAVAILABLE -> follower.setAttemptedToInstallSnapshot();
      case NOT_LEADER -> stepDown(reply.getTerm());
      case IN_PROGRESS ->
          holds.fetching(follower.getId().toString(), HoldFields.fetchProgress(reply));
      case CONF_MISMATCH, SNAPSHOT_EXPIRED, UNRECOGNIZED ->
          throw new IOException("result " + reply.getResult());
    }
  }

  @Override
  public boolean shouldInstallSnapshot(boolean hasSnapshot) {
    return progress.installsSnapshot()
        || super.shouldInstallSnapshot(hasSnapshot)
        || cannotCheckEntryZero();
  }

  /**
   * Ratis assumes that a follower has a snapshot at index 0 until it reports another. It would
   * therefore send entry 1 without the term of a purged entry 0, which may conflict.
   */
  private boolean cannotCheckEntryZero() {
    var follower = getFollower();
    return follower.getNextIndex() == 1
        && !follower.hasAttemptedToInstallSnapshot()
        && getRaftLog().getStartIndex() == 1
        && getPrevious(1) == null;
  }

  @Override
  public long getCallId() {
    return calls.nextCallId();
  }

  @Override
  public Comparator<Long> getCallIdComparator() {
    return Comparator.naturalOrder();
  }
}
