package dev.stator.replication.ratis;

import dev.stator.replication.DiskNotice;
import dev.stator.replication.LogPosition;
import dev.stator.replication.Peer;
import dev.stator.replication.ratis.disk.HardState;
import dev.stator.replication.ratis.disk.SegmentFile;
import dev.stator.replication.ratis.history.DirectoryState;
import dev.stator.replication.ratis.message.EntryBytes;
import dev.stator.replication.ratis.message.PendingAppend;
import dev.stator.replication.ratis.monitor.LagTracker;
import dev.stator.replication.replica.EntryLog;
import dev.stator.replication.replica.FaultHandler;
import dev.stator.replication.replica.Replica;
import dev.stator.replication.retention.LogHolds;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.StateMachineException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.CommitBridge;
import org.apache.ratis.server.impl.InlineReplyExecutor;
import org.apache.ratis.server.impl.JointConfigurationBridge;
import org.apache.ratis.server.impl.PollingBridge;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.segmented.SegmentBridge;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.statemachine.impl.FileListSnapshotInfo;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;

/**
 * Adapts Ratis' state machine callbacks to a {@link Replica}.
 *
 * <p>The replica's durable state is the snapshot: {@link #getLatestSnapshot} returns the flushed
 * position and no files. Ratis replays from there after a restart, and {@link LogPurger} purges no
 * further. A follower that needs purged entries fetches a snapshot itself ({@link
 * FollowerSnapshots}), and {@link #reinitialize} installs it on the apply thread.
 *
 * <p>Nothing is thrown on the apply thread. Ratis would close the division on that thread, which
 * deadlocks if another thread is closing it and waiting for the apply thread. A failed replica is
 * therefore closed from another thread, and ignores entries until then.
 */
final class RatisStateMachine<R> extends BaseStateMachine {
  private static final long SNAPSHOT_BYTES = 64 << 20;
  private static final long REPLAY_ENTRIES_TO_FLUSH_MIN = 100;

  private final Replica<R> replica;
  private final RatisLog log;
  private final LongSupplier monotonic;
  private final Executor executor;
  private final FaultHandler faults;
  private final Runnable snapshotWanted;
  private final long entriesKeptAtOpen;
  private final GroupStorage storage;
  private final LogScrub scrub;
  private final LogHolds holds;
  private final LagTracker lag;
  private final LeaderResignation resignation;
  private final FollowerSnapshots snapshots;
  private final AtomicReference<@Nullable EntryCache> cache = new AtomicReference<>();
  private volatile @Nullable TermIndex flushed;
  private final Map<TermIndex, RaftConfigurationProto> configurations = new ConcurrentHashMap<>();

  private volatile @Nullable Thread logThread;
  private volatile boolean starting = true;
  private long bytesSinceSnapshot;

  /** The end of a replay after which the state is flushed, so that no later crash repeats it. */
  private volatile long replayEnd = Long.MAX_VALUE;

  /**
   * @param executor runs tasks that block, or that must not run under the division's monitor
   * @param snapshotWanted asks Ratis for a snapshot and waits for it
   * @param entriesKeptAtOpen older entries that the state holds are purged before the log is opened
   */
  RatisStateMachine(
      Replica<R> replica,
      RatisLog log,
      HardState hardState,
      Supplier<DirectoryState> directory,
      LongSupplier monotonic,
      Executor executor,
      FaultHandler faults,
      Runnable snapshotWanted,
      long entriesKeptAtOpen) {
    this.replica = replica;
    this.log = log;
    this.monotonic = monotonic;
    this.executor = executor;
    this.faults = faults;
    this.snapshotWanted = snapshotWanted;
    this.entriesKeptAtOpen = entriesKeptAtOpen;
    this.storage = new GroupStorage(hardState, log, replica, directory, faults, executor);
    this.resignation = new LeaderResignation(log, replica, storage, executor);
    this.scrub = new LogScrub(this, faults, executor);
    this.holds = new LogHolds(monotonic);
    this.lag = new LagTracker(replica::applied, System::nanoTime);
    this.snapshots = new FollowerSnapshots(replica, log, executor, snapshotWanted);
  }

  /** Returns the state machine of a division. {@link RatisProcess} creates no other kind. */
  static RatisStateMachine<?> of(RaftServer.Division division) {
    return (RatisStateMachine<?>) division.getStateMachine();
  }

  @Override
  public void initialize(RaftServer server, RaftGroupId group, RaftStorage storage)
      throws IOException {
    super.initialize(server, group, storage);
    try {
      getLifeCycle().startAndTransition(() -> markFlushed(replica.open()), IOException.class);
      SegmentBridge.purgeBeforeOpen(storage, flushedIndex(), entriesKeptAtOpen);
      this.storage.open(storage, server.getId().toString(), flushedIndex());
    } catch (IOException | RuntimeException failed) {
      storage.close(); // Ratis would leave it locked, which would prevent a retry
      throw failed;
    }
  }

  /**
   * Tracked here because Ratis reports neither that a division is open nor that it is about to
   * close.
   */
  boolean runs() {
    return !starting && !faults.stopped();
  }

  void started() throws IOException {
    PollingBridge.stopWriterPolling(log.division());
    InlineReplyExecutor.install(log.division(), () -> Thread.currentThread().equals(logThread));
    CommitBridge.install(log.division());
    cache().segments().evictLoaded();
    if (log.lastIndex() - flushedIndex() >= REPLAY_ENTRIES_TO_FLUSH_MIN) {
      replayEnd = log.lastIndex();
    }
    starting = false;
  }

  /** Returns the cache of this replica's log, which must be open. */
  EntryCache cache() {
    if (cache.get() == null) {
      try {
        cache.compareAndSet(null, new EntryCache(log.division(), log.memory()));
      } catch (IOException gone) {
        throw new UncheckedIOException(gone);
      }
    }
    return Objects.requireNonNull(cache.get());
  }

  GroupStorage storage() {
    return storage;
  }

  LogScrub scrub() {
    return scrub;
  }

  boolean installsSnapshot() {
    return snapshots.installing();
  }

  LogHolds holds() {
    return holds;
  }

  LeaderResignation resignation() {
    return resignation;
  }

  LagTracker lag() {
    return lag;
  }

  long fetchProgress() {
    return replica.fetchProgress();
  }

  private long flushedIndex() {
    var at = flushed;
    return at == null ? -1 : at.getIndex();
  }

  /**
   * Purges the log through {@code index}, as far as the state is flushed. Not during a snapshot
   * installation: Ratis then drops the log's queued tasks, which would leave a gap in the files.
   */
  void purge(long index) {
    if (!snapshots.installing()) {
      cache().segments().purge(Math.min(index, flushedIndex()));
    }
  }

  /** See {@link dev.stator.replication.ReplicatedLog#purgeThrough}. Blocks. */
  boolean purgeThrough(long index) throws IOException {
    if (!runs() || snapshots.installing() || replica.applied().index() < index) {
      return false;
    }
    if (SegmentFile.list(storage.directory()).stream()
        .allMatch(file -> file.firstIndex() > index)) {
      return true;
    }
    long end = cache().segments().closeSegmentOf(index);
    if (log.role() != EntryLog.Role.FOLLOWING && log.lastIndex() <= end) {
      replica.renew(); // a leader keeps at least one entry, which its next request refers to
    } else if (end < holds.heldIndex()) {
      if (needsSnapshotToPurge(end)) {
        snapshot();
      }
      purge(end);
    }
    return false;
  }

  /** Whether a snapshot can be taken now and would allow a purge through {@code index}. */
  boolean needsSnapshotToPurge(long index) {
    return flushedIndex() < index
        && replica.applied().index() >= index
        && !snapshots.installing()
        && !log.joining();
  }

  void snapshot() {
    snapshotWanted.run();
  }

  private void markFlushed(LogPosition position) {
    if (position.index() >= 0) {
      var at = TermIndex.valueOf(position.term(), position.index());
      setLastAppliedTermIndex(at);
      flushed = at;
    }
  }

  @Override
  public @Nullable SnapshotInfo getLatestSnapshot() {
    var at = flushed;
    return at == null ? null : new FileListSnapshotInfo(List.of(), at);
  }

  @Override
  public long takeSnapshot() throws IOException {
    bytesSinceSnapshot = 0;
    if (faults.stopped()) {
      throw new IOException("this replica has stopped");
    }
    var position = flush();
    if (position.index() < 0) {
      return -1;
    }
    flushed = TermIndex.valueOf(position.term(), position.index());
    return position.index();
  }

  /**
   * Wraps failures in an IOException, which Ratis logs and tolerates: a later flush may succeed.
   */
  private LogPosition flush() throws IOException {
    try {
      return replica.flush();
    } catch (RuntimeException failed) {
      throw new IOException(failed);
    }
  }

  /** Called on the log's thread before each fsync. */
  @Override
  public CompletableFuture<Void> flush(long logIndex) {
    logThread = Thread.currentThread();
    try {
      storage.beforeFsync();
    } catch (IOException failed) {
      return CompletableFuture.failedFuture(failed);
    }
    return CompletableFuture.completedFuture(null);
  }

  /** Called under the log's write lock, before the files are truncated. */
  @Override
  public CompletableFuture<Void> truncate(long logIndex) {
    storage.truncating(logIndex);
    return CompletableFuture.completedFuture(null);
  }

  /** On the leader: uses the request's bytes as the entry. */
  @Override
  public TransactionContext startTransaction(RaftClientRequest request) {
    return TransactionContext.newBuilder()
        .setStateMachine(this)
        .setClientRequest(request)
        .setStateMachineContext(request.getMessage())
        .build();
  }

  /** Ratis holds the division's monitor from here to the append, so the term cannot change. */
  @Override
  public TransactionContext preAppendTransaction(TransactionContext transaction)
      throws StateMachineException {
    if (transaction.getStateMachineContext() instanceof PendingAppend pending) {
      if (!log.isInTerm(pending.term())) { // INV-11
        throw new StateMachineException(
            "term " + pending.term() + " has ended", /* leaderShouldStepDown= */ false);
      }
      pending.beginsLogging();
      cache().proposing(pending.getContent().size());
    }
    return transaction;
  }

  /**
   * Records an entry's arrival time on a follower. Ratis calls this once per (term, index) and
   * forgets truncated entries. An evicted entry, or one from before a restart, is seen only when it
   * is applied, which just lengthens the lease wait.
   */
  @Override
  public TransactionContext startTransaction(LogEntryProto entry, RaftPeerRole role) {
    if (cache().segments().isWriting()) {
      cache().receiving(entry);
    }
    return super.startTransaction(entry, role).setStateMachineContext(monotonic.getAsLong());
  }

  @Override
  public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
    var entry = transaction.getLogEntry();
    var data = entry.getStateMachineLogEntry().getLogData();
    var arrived = transaction.getStateMachineContext() instanceof Long at ? at : null;
    storage.history().recorder().applying(entry);
    unlessStopped(() ->
        replica.apply(
            new LogPosition(entry.getTerm(), entry.getIndex()), EntryBytes.of(data), arrived));
    updateLastAppliedTermIndex(entry.getTerm(), entry.getIndex());
    cache().applied(entry.getIndex());
    countTowardsSnapshot(entry.getIndex(), data.size());
    return CompletableFuture.completedFuture(Message.EMPTY);
  }

  /**
   * Called on the apply thread just before {@link #notifyTermIndexUpdated} for the same entry.
   * After a snapshot, also called on another thread for an entry that is not being applied.
   */
  @Override
  public void notifyConfigurationChanged(
      long term, long index, RaftConfigurationProto configuration) {
    var entry =
        LogEntryProto.newBuilder()
            .setTerm(term)
            .setIndex(index)
            .setConfigurationEntry(configuration);
    unlessStopped(() -> storage.saveVoters(entry.build()));
    configurations.put(TermIndex.valueOf(term, index), configuration);
  }

  /** Applies an entry without commands. */
  @Override
  public void notifyTermIndexUpdated(long term, long index) {
    var at = TermIndex.valueOf(term, index);
    var configuration = configurations.remove(at);
    configurations.keySet().removeIf(former -> former.getIndex() <= index);
    storage
        .history()
        .recorder()
        .applying(LogEntryProto.newBuilder().setTerm(term).setIndex(index).build());
    unlessStopped(() -> applyWithoutCommands(new LogPosition(term, index), configuration));
    super.notifyTermIndexUpdated(term, index);
    cache().applied(index);
    countTowardsSnapshot(index, 0);
  }

  private void applyWithoutCommands(
      LogPosition position, @Nullable RaftConfigurationProto configuration) {
    if (configuration == null) {
      replica.skip(position);
      return;
    }
    var voters =
        configuration.getPeersList().stream().map(peer -> peer.getId().toStringUtf8()).toList();
    replica.configured(position, voters, configuration.getOldPeersCount() > 0);
  }

  private void countTowardsSnapshot(long index, int bytes) {
    bytesSinceSnapshot += bytes;
    if (bytesSinceSnapshot >= SNAPSHOT_BYTES || (index >= replayEnd && !log.joining())) {
      bytesSinceSnapshot = 0;
      replayEnd = Long.MAX_VALUE;
      executor.execute(snapshotWanted);
    }
  }

  private void unlessStopped(Runnable step) {
    if (!faults.stopped()) {
      try {
        step.run();
      } catch (Throwable broken) {
        faults.stop(broken);
      }
    }
  }

  @Override
  public void notifyLogFailed(Throwable cause, LogEntryProto failedEntry) {
    faults.stop(cause);
  }

  @Override
  public void notifyLeaderReady() {
    replica.ready();
  }

  @Override
  public void notifyLeaderChanged(RaftGroupMemberId member, RaftPeerId leader) {
    if (leader.equals(member.getPeerId())) {
      startTerm();
    }
    executor.execute(replica::roleChanged);
    try {
      var division = log.division();
      if (leader.equals(member.getPeerId()) && division.getRaftConf().getAllPeers().size() > 1) {
        log.candidacy()
            .won(
                member.getGroupId().getUuid(),
                replica.groupName(),
                leader.toString(),
                division.getInfo().getCurrentTerm());
      }
      log.candidacy().leaderKnown(leader.toString());
    } catch (IOException closed) {
      // A closed replica takes no part in elections.
    }
  }

  /** Throws on failure, so that Ratis does not start the term with only the new voters. */
  private void startTerm() {
    try {
      JointConfigurationBridge.startTerm(log.division());
    } catch (IOException | RuntimeException failed) {
      if (log.isAlive()) {
        faults.stop(failed); // Ratis would remain a leader that sends nothing
      }
      throw new IllegalStateException("cannot start the term", failed);
    }
  }

  @Override
  public void notifyNotLeader(Collection<TransactionContext> pending) {
    executor.execute(replica::roleChanged);
  }

  @Override
  public CompletableFuture<TermIndex> notifyInstallSnapshotFromLeader(
      RoleInfoProto role, TermIndex firstInLog) {
    var leader = role.getFollowerInfo().getLeaderInfo().getId();
    return snapshots.requested(
        new Peer(leader.getId().toStringUtf8(), leader.getAddress(), leader.getClientAddress()),
        firstInLog);
  }

  /** Ratis calls this just before it replaces the log with a snapshot, on the same thread. */
  @Override
  public void pause() {
    storage.expectSnapshot();
    if (getLifeCycleState() == LifeCycle.State.RUNNING) {
      getLifeCycle().transition(LifeCycle.State.PAUSING);
      getLifeCycle().transition(LifeCycle.State.PAUSED);
    }
  }

  /**
   * Runs on the apply thread. Ends at or after the position that {@link
   * #notifyInstallSnapshotFromLeader} reported.
   */
  @Override
  public void reinitialize() {
    try {
      markFlushed(snapshots.install());
    } catch (IOException | RuntimeException broken) {
      faults.stop(broken);
      flushed = snapshots.promised(); // the position that was reported to Ratis
    }
    snapshots.finished();
    cache().applied(flushedIndex());
    getLifeCycle().transition(LifeCycle.State.STARTING);
    getLifeCycle().transition(LifeCycle.State.RUNNING);
  }

  @Override
  public void close() {
    var opened = cache.get();
    if (opened != null) {
      opened.close();
    }
    replica.close();
  }

  LogPosition applied() {
    return replica.applied();
  }

  boolean isFitToLead() {
    return replica.isFitToLead() && !log.electionTimer().backoff().isStarved();
  }

  DiskNotice diskNotice() {
    return replica.diskNotice();
  }

  RatisLog log() {
    return log;
  }
}
