package dev.stator.replication.ratis;

import dev.stator.replication.Futures;
import dev.stator.replication.LoopbackCluster;
import dev.stator.replication.Peer;
import dev.stator.replication.lease.LeaseStamp;
import dev.stator.replication.ratis.message.RatisCalls;
import dev.stator.replication.replica.EntryFrame;
import dev.stator.testing.TestPorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** Runs n1 of a group of three. The test sends the requests of its leader, n2. */
abstract class FollowerFixture {
  static final long TERM = 1_000;
  private static final ClientId LEADER_CLIENT = ClientId.randomId();

  @TempDir Path dir;

  RaftGroupId group;
  private LoopbackCluster cluster;
  private long calls;
  private CompletableFuture<Void> fsyncResumed = CompletableFuture.completedFuture(null);

  @BeforeEach
  void createCluster() throws IOException {
    cluster = new LoopbackCluster(dir, 3, false).manualElections();
    group = RaftGroupId.valueOf(cluster.groupId());
  }

  @AfterEach
  void closeCluster() {
    resumeFsync();
    cluster.close();
  }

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
    var frame = EntryFrame.encode(new LeaseStamp(1, index + 1, 0, 0), new byte[0], List.of());
    return LogEntryProto.newBuilder()
        .setTerm(TERM)
        .setIndex(index)
        .setStateMachineLogEntry(
            StateMachineLogEntryProto.newBuilder()
                .setClientId(LEADER_CLIENT.toByteString())
                .setCallId(index)
                .setLogData(ByteString.copyFrom(frame)))
        .build();
  }

  /** Starts n1, or restarts it with its files. */
  RaftServer follower() throws IOException {
    stopFollower();
    cluster.start(cluster.peers().getFirst(), cluster.peers());
    return division().getRaftServer();
  }

  void stopFollower() {
    cluster.stop("n1");
  }

  RaftServer.Division division() throws IOException {
    return ((RatisGroup<?>) cluster.log("n1")).log().division();
  }

  /** Holds the monitor under which entries become durable, until {@link #resumeFsync}. */
  void stallFsync() throws IOException, ReflectiveOperationException {
    var field = GroupStorage.class.getDeclaredField("durability");
    field.setAccessible(true);
    var monitor = field.get(RatisStateMachine.of(division()).storage());
    var held = new CompletableFuture<Void>();
    var resumed = new CompletableFuture<Void>();
    fsyncResumed = resumed;
    var _ =
        Futures.runAsync(() -> {
          synchronized (monitor) {
            held.complete(null);
            resumed.join();
          }
        });
    Futures.get(held);
  }

  void resumeFsync() {
    fsyncResumed.complete(null);
  }

  static LogEntryProto voters(long term, long index, String... ids) throws Exception {
    var entry = LogEntryProto.newBuilder().setTerm(term).setIndex(index);
    for (String id : ids) {
      entry.getConfigurationEntryBuilder().addPeers(RatisCalls.peer(peer(id)).getRaftPeerProto());
    }
    return entry.build();
  }

  static Peer peer(String id) throws Exception {
    return new Peer(id, "127.0.0.1:" + TestPorts.reserve(), "");
  }
}
