package dev.stator.replication.ratis;

import dev.stator.replication.LogPosition;
import dev.stator.replication.ratis.disk.FsyncMark;
import dev.stator.replication.ratis.disk.HardState;
import dev.stator.replication.ratis.disk.HistoryFiles;
import dev.stator.replication.ratis.disk.LogRepair;
import dev.stator.replication.ratis.history.DirectoryState;
import dev.stator.replication.ratis.history.GuardedReplica;
import dev.stator.replication.ratis.history.HistoryGuard;
import dev.stator.replication.ratis.history.HistoryMessages;
import dev.stator.replication.ratis.history.HistoryRecorder;
import dev.stator.replication.replica.FaultHandler;
import dev.stator.replication.replica.Replica;
import dev.stator.runtime.file.SimulatedDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.DivisionBridge;
import org.apache.ratis.server.impl.DivisionTimeouts;
import org.apache.ratis.server.impl.PollingBridge;
import org.apache.ratis.server.raftlog.segmented.FlushBridge;
import org.apache.ratis.server.raftlog.segmented.SegmentReader;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.server.storage.RaftStorageMetadataFile;
import org.apache.ratis.server.storage.StorageBridge;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects a division to its checked files: repairs the log before Ratis opens it, stores votes and
 * voters in the {@link HardState}, and stops the replica when a write fails. Thread-safe.
 */
final class GroupStorage implements RaftStorageMetadataFile {
  private static final Logger LOG = LoggerFactory.getLogger(GroupStorage.class);

  private final HardState state;
  private final RatisLog log;
  private final FaultHandler faults;
  private final Executor executor;
  private final VoteGuard votes;
  private final HistoryFiles historyFiles;
  private final HistoryGuard history;
  private volatile @Nullable FsyncMark mark;
  private volatile @Nullable LogDurability durability;
  private volatile @Nullable FlushBridge flushIndex;

  GroupStorage(
      HardState state,
      RatisLog log,
      Replica<?> replica,
      Supplier<DirectoryState> directory,
      FaultHandler faults,
      Executor executor) {
    this.state = state;
    this.log = log;
    this.faults = faults;
    this.executor = executor;
    this.historyFiles = new HistoryFiles(state.group(), state.fsync());
    var guarded = new Guarded(replica);
    var recorder = new HistoryRecorder(guarded, historyFiles, log.clientId());
    this.history = new HistoryGuard(guarded, recorder, historyFiles, directory, executor);
    this.votes = new VoteGuard(state, log, history, faults, executor);
  }

  private final class Guarded implements GuardedReplica {
    private final Replica<?> replica;

    Guarded(Replica<?> replica) {
      this.replica = replica;
    }

    @Override
    public String groupName() {
      return replica.groupName();
    }

    @Override
    public String nodeId() throws IOException {
      return log.division().getId().toString();
    }

    @Override
    public long term() throws IOException {
      return log.division().getInfo().getCurrentTerm();
    }

    @Override
    public long firstIndex() throws IOException {
      return log.division().getRaftLog().getStartIndex();
    }

    @Override
    public long termOf(long index) throws IOException {
      var entry = log.division().getRaftLog().getTermIndex(index);
      return entry == null ? -1 : entry.getTerm();
    }

    @Override
    public boolean isAlive() {
      return log.isAlive();
    }

    @Override
    public LogPosition applied() {
      return replica.applied();
    }

    @Override
    public LogPosition last() throws IOException {
      return log.lastPosition();
    }

    @Override
    public @Nullable LogEntryProto read(long index) throws IOException {
      var raftLog = log.division().getRaftLog();
      var entries = SegmentReader.read(raftLog, SegmentReader.span(raftLog, index, 1, 0));
      return entries.isEmpty() ? null : entries.getFirst();
    }

    @Override
    public Collection<RaftPeer> voters() throws IOException {
      return votes.voters(log.division());
    }

    @Override
    public void resign() {
      long term = log.term();
      try {
        if (log.resign(term)) {
          executor.execute(replica::resigned);
          DivisionBridge.stepDown(log.division(), term);
        }
      } catch (IOException closed) {
        // A closed replica does not lead.
      }
    }

    @Override
    public HistoryMessages.Report ask(RaftPeer peer, boolean conflict) throws IOException {
      var division = log.division();
      var calls = (PeerCalls) division.getRaftServer().getServerRpc();
      return calls.history(division.getMemberId().getGroupId(), peer, conflict);
    }
  }

  static HistoryGuard historyOf(RaftServer.Division division) {
    return RatisStateMachine.of(division).storage().history;
  }

  HistoryGuard history() {
    return history;
  }

  VoteGuard votes() {
    return votes;
  }

  /** Returns the error that keeps Ratis from storing the voters, or null. */
  @Nullable IOException votersWriteError() {
    try {
      state.requireRatisVotersWritable();
      return null;
    } catch (IOException failed) {
      return failed;
    }
  }

  Path directory() {
    return state.group();
  }

  /** Call after the replica's state is opened, and before the log is. */
  void open(RaftStorage storage, String nodeId, long stateIndex) throws IOException {
    mark = LogRepair.run(state, nodeId, stateIndex);
    StorageBridge.useMetadataFile(storage, this);
  }

  /**
   * This is Ratis's only call between opening the log and starting the election timer and the apply
   * thread.
   */
  @Override
  public RaftStorageMetadata getMetadata() throws IOException {
    if (durability == null) {
      var opened = log.division().getRaftLog();
      var listener =
          new LogDurability(
              state,
              Objects.requireNonNull(mark),
              opened.getFlushIndex(),
              log.timer(),
              e -> executor.execute(() -> faults.stop(e)));
      flushIndex = FlushBridge.install(opened, listener);
      history.recorder().open();
      PollingBridge.stopApplyPolling(log.division());
      DivisionTimeouts.install(
          log.division(),
          log.electionTimer()::candidateExtraNanos,
          log.electionTimer()::leaderExtraNanos);
      durability = listener;
    }
    return state.vote();
  }

  @Override
  public void persist(RaftStorageMetadata vote) throws IOException {
    try {
      boolean campaigns =
          !vote.equals(state.vote()) && log.division().getId().equals(vote.getVotedFor());
      if (campaigns) {
        votes.requireElectable(); // a shortened log can end at a configuration with no other voter
      }
      long startNanos = System.nanoTime();
      state.saveVote(vote);
      if (campaigns) {
        log.candidacy().votedForSelf(System.nanoTime() - startNanos);
        DivisionTimeouts.endFirstElection(log.division());
      }
    } catch (IOException failed) {
      faults.stop(failed);
      throw failed;
    }
  }

  void saveVoters(LogEntryProto configuration) {
    try {
      state.saveVoters(configuration);
    } catch (IOException failed) {
      faults.stop(failed);
    }
  }

  /** Called on the log's thread before it fsyncs. Prevents that unless the log is durable. */
  void beforeFsync() throws IOException {
    log.timer().fsyncStarted();
    SimulatedDisk.PROCESS.beforeFsync();
    if (!state.fsync()) {
      FlushBridge.writeWithoutFsync(log.division().getRaftLog());
    }
  }

  /** See {@link LogDurability#truncating}. */
  void truncating(long index) {
    Objects.requireNonNull(durability).truncating(index);
  }

  /** See {@link FlushBridge#expectSnapshot}. */
  void expectSnapshot() {
    Objects.requireNonNull(flushIndex).expectSnapshot();
  }

  void syncMark() {
    try {
      Objects.requireNonNull(mark).sync();
    } catch (IOException failed) {
      faults.stop(failed);
    }
  }

  /** The next call repeats a failed write. The replica does not depend on the file. */
  void saveHistory(boolean durable) {
    try {
      history.recorder().save(durable);
    } catch (IOException failed) {
      LOG.debug("Cannot write the history of {}: {}", directory(), failed.toString());
    }
  }

  /** See {@link FsyncMark#rewrite}. Returns whether it succeeded. */
  boolean rewriteMark() {
    try {
      Objects.requireNonNull(mark).rewrite();
      return true;
    } catch (IOException failed) {
      faults.stop(failed);
      return false;
    }
  }

  /** Checks and repairs all files except the segments. */
  void scrub() {
    try {
      state.scrub();
      Objects.requireNonNull(mark).scrub();
      history.recorder().scrub();
    } catch (IOException failed) {
      faults.stop(failed);
    }
  }

  /** Call after the division is closed. */
  void close() {
    if (durability != null) {
      saveHistory(/* durable= */ false);
    }
    historyFiles.close();
    state.close();
    var opened = mark;
    try {
      if (opened != null) {
        opened.close();
      }
    } catch (IOException failed) {
      LOG.warn("Cannot close the files of {}: {}", directory(), failed.toString());
    }
  }
}
