package dev.stator.replication.ratis;

import dev.stator.replication.GroupRecovery;
import dev.stator.replication.LogPosition;
import dev.stator.replication.Peer;
import dev.stator.replication.ReplicatedState;
import dev.stator.replication.lease.LeaseStamp;
import dev.stator.replication.ratis.disk.StoredLog;
import dev.stator.replication.ratis.message.RatisCalls;
import dev.stator.replication.replica.EntryFrame;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.impl.DivisionBridge;
import org.apache.ratis.server.impl.VoteBridge;
import org.apache.ratis.server.protocol.RaftServerAsynchronousProtocol;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/**
 * Forces a configuration on a replica by sending it the append request of a leader that does not
 * exist. Ratis therefore stores the term and the entries as it does on any follower, and a restart
 * at any point finds an ordinary log. The configuration is the last entry and the only one of the
 * given term, so the log's last term shows whether the change is complete.
 */
final class RatisRecovery implements GroupRecovery {
  private static final String LEADER = "recovery";
  private static final long APPEND_TIMEOUT_SECONDS = 10;

  /** Belongs to no replica's incarnation and grants no lease. */
  private static final LeaseStamp NO_LEASE = new LeaseStamp(0, 0, 0, 0);

  private final Map<RaftGroupId, RatisStateMachine<?>> stateMachines;
  private final Path directory;
  private volatile Map<UUID, List<String>> rejected = Map.of();

  RatisRecovery(Map<RaftGroupId, RatisStateMachine<?>> stateMachines, Path directory) {
    this.directory = directory;
    this.stateMachines = stateMachines;
  }

  @Override
  public void rejectPeers(Map<UUID, List<String>> nodesByGroup) {
    rejected = Map.copyOf(nodesByGroup);
  }

  boolean rejects(UUID groupId, String nodeId) {
    return rejected.getOrDefault(groupId, List.of()).contains(nodeId);
  }

  @Override
  public LogEnd logEnd(UUID groupId) throws IOException {
    var log = running(groupId);
    return new LogEnd(log.lastPosition(), log.peers().leaderContactMillis());
  }

  @Override
  public LogPosition storedLogEnd(UUID groupId, LogPosition applied) throws IOException {
    return StoredLog.end(directory, groupId, applied);
  }

  @Override
  public synchronized void forceSoleVoter(
      UUID groupId, Peer self, long term, ReplicatedState<?> state, List<byte[]> commands)
      throws IOException {
    var log = running(groupId);
    var division = log.division();
    VoteGuard.of(division).limitToTerm(term);
    if (log.lastPosition().term() >= term) {
      return;
    }
    GroupStorage.historyOf(division).recovered(term);
    // The first request ends any leadership or candidacy, so that the log no longer changes.
    long leaderTerm = Math.max(term, division.getInfo().getCurrentTerm() + 1);
    synchronized (log.configurationLock()) {
      var _ = append(log, leaderTerm, List.of());
    }

    var last = log.lastPosition();
    if (last.index() < 0) {
      throw new IOException("the replica's log is empty");
    }
    var entries = new ArrayList<LogEntryProto>();
    long index = last.index();
    for (byte[] command : commands) {
      byte[] frame =
          state.encodeEntry(EntryFrame.encode(NO_LEASE, state.stamp(), List.of(command)));
      var data =
          StateMachineLogEntryProto.newBuilder()
              .setClientId(ClientId.randomId().toByteString())
              .setLogData(ByteString.copyFrom(frame));
      entries.add(
          LogEntryProto.newBuilder()
              .setTerm(term - 1)
              .setIndex(++index)
              .setStateMachineLogEntry(data)
              .build());
    }
    var voters =
        RaftConfigurationProto.newBuilder().addPeers(RatisCalls.peer(self).getRaftPeerProto());
    entries.add(
        LogEntryProto.newBuilder()
            .setTerm(term)
            .setIndex(++index)
            .setConfigurationEntry(voters)
            .build());
    var result = append(log, leaderTerm, entries);
    if (result != AppendResult.SUCCESS) {
      throw new IOException("the replica rejected the new configuration: " + result);
    }
    DivisionBridge.forgetLeader(division, LEADER);
    VoteBridge.letNoLeaverCampaign(division); // restarts the election timer of a former leaver
    var _ = DivisionBridge.campaign(division, true);
  }

  private RatisLog running(UUID groupId) throws IOException {
    var stateMachine = stateMachines.get(RatisCalls.id(groupId));
    if (stateMachine == null
        || !stateMachine.runs()
        || !stateMachine.log().division().getInfo().isAlive()) {
      throw new IOException("the replica does not run");
    }
    return stateMachine.log();
  }

  private static AppendResult append(RatisLog log, long leaderTerm, List<LogEntryProto> entries)
      throws IOException {
    var division = log.division();
    var request =
        AppendEntriesRequestProto.newBuilder()
            .setLeaderTerm(leaderTerm)
            .setLeaderCommit(division.getRaftLog().getLastCommittedIndex())
            .addAllEntries(entries);
    request
        .getServerRequestBuilder()
        .setRequestorId(RaftPeerId.valueOf(LEADER).toByteString())
        .setReplyId(division.getId().toByteString())
        .getRaftGroupIdBuilder()
        .setId(division.getMemberId().getGroupId().toByteString());
    if (!entries.isEmpty()) {
      request
          .getPreviousLogBuilder()
          .setTerm(log.lastPosition().term())
          .setIndex(entries.getFirst().getIndex() - 1);
    }
    try {
      return ((RaftServerAsynchronousProtocol) division)
          .appendEntriesAsync(request.build())
          .get(APPEND_TIMEOUT_SECONDS, TimeUnit.SECONDS)
          .getResult();
    } catch (ExecutionException | TimeoutException e) {
      throw new IOException("the replica could not log the new configuration", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", e);
    }
  }
}
