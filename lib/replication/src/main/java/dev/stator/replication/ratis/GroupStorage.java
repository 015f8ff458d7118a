package dev.stator.replication.ratis;

import dev.stator.replication.ratis.disk.FsyncMark;
import dev.stator.replication.ratis.disk.HardState;
import dev.stator.replication.ratis.disk.LogRepair;
import dev.stator.replication.replica.FaultHandler;
import dev.stator.runtime.file.SimulatedDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.Executor;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.impl.CandidateTimeouts;
import org.apache.ratis.server.impl.PollingBridge;
import org.apache.ratis.server.raftlog.segmented.FlushBridge;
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
  private volatile @Nullable FsyncMark mark;
  private volatile @Nullable LogDurability durability;

  GroupStorage(HardState state, RatisLog log, FaultHandler faults, Executor executor) {
    this.state = state;
    this.log = log;
    this.faults = faults;
    this.executor = executor;
    this.votes = new VoteGuard(state, log, faults, executor);
  }

  VoteGuard votes() {
    return votes;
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
      FlushBridge.install(opened, listener);
      PollingBridge.stopApplyPolling(log.division());
      CandidateTimeouts.install(log.division(), log.candidacy()::extraWaitNanos);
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
        CandidateTimeouts.endFirstElection(log.division());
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

  void syncMark() {
    try {
      Objects.requireNonNull(mark).sync();
    } catch (IOException failed) {
      faults.stop(failed);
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
    } catch (IOException failed) {
      faults.stop(failed);
    }
  }

  /** Call after the division is closed. */
  void close() {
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
