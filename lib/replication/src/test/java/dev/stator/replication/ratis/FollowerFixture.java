package dev.stator.replication.ratis;

import dev.stator.replication.LoopbackCluster;
import dev.stator.replication.Peer;
import dev.stator.replication.memory.TestMemory;
import dev.stator.replication.ratis.internals.RaftSettings;
import dev.stator.replication.ratis.message.RatisCalls;
import dev.stator.replication.transport.ClusterCheck;
import dev.stator.runtime.security.Security;
import dev.stator.testing.TestPorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.junit.jupiter.api.io.TempDir;

/** Runs n1 of a group of three. The test sends the requests of its leader, n2. */
abstract class FollowerFixture {
  static final long TERM = 1_000;

  @TempDir Path dir;

  final RaftGroupId group = RaftGroupId.valueOf(UUID.randomUUID());
  private long calls;
  volatile CompletableFuture<Void> flushing = CompletableFuture.completedFuture(null);

  CompletableFuture<AppendEntriesReplyProto> send(PeerAnswers port, long previous, int count)
      throws Exception {
    return port.append(request(previous, count).build());
  }

  AppendEntriesRequestProto.Builder request(long previous, int count) {
    var request =
        AppendEntriesRequestProto.newBuilder()
            .setServerRequest(
                RaftRpcRequestProto.newBuilder()
                    .setCallId(++calls)
                    .setRequestorId(RaftPeerId.valueOf("n2").toByteString())
                    .setReplyId(RaftPeerId.valueOf("n1").toByteString())
                    .setRaftGroupId(RaftGroupIdProto.newBuilder().setId(group.toByteString())))
            .setLeaderTerm(TERM)
            .setLeaderCommit(-1)
            .addAllEntries(
                LongStream.rangeClosed(previous + 1, previous + count)
                    .mapToObj(FollowerFixture::entry)
                    .toList());
    if (previous >= 0) {
      request.setPreviousLog(TermIndex.valueOf(TERM, previous).toProto());
    }
    return request;
  }

  private static LogEntryProto entry(long index) {
    return LogEntryProto.newBuilder()
        .setTerm(TERM)
        .setIndex(index)
        .setStateMachineLogEntry(
            StateMachineLogEntryProto.newBuilder().setClientId(ClientId.randomId().toByteString()))
        .build();
  }

  RaftServer follower() throws Exception {
    return follower(RaftStorage.StartupOption.FORMAT);
  }

  RaftServer follower(RaftStorage.StartupOption option) throws Exception {
    var peers = List.of(peer("n1"), peer("n2"), peer("n3"));
    var config = LoopbackCluster.manualElectionConfig(dir, peers.getFirst());
    var log = Files.createDirectories(dir.resolve("log"));
    var trash = Files.createDirectories(dir.resolve("trash"));
    var server =
        RaftServer.newBuilder()
            .setServerId(RaftPeerId.valueOf("n1"))
            .setGroup(RaftGroup.valueOf(group, RatisCalls.peers(peers)))
            .setProperties(RaftSettings.of(config, new PeerRpc(), log, trash))
            .setParameters(PeerRpc.parameters(TestMemory.ample(), Security.NONE, ClusterCheck.NONE))
            .setOption(option)
            .setStateMachine(new SlowToFlush())
            .build();
    server.start();
    return server;
  }

  /** The log waits for it with every flush. */
  private final class SlowToFlush extends BaseStateMachine {
    @Override
    public CompletableFuture<Void> flush(long index) {
      return flushing;
    }
  }

  static Peer peer(String id) throws Exception {
    return new Peer(id, "127.0.0.1:" + TestPorts.reserve(), "");
  }
}
