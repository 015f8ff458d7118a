package dev.stator.replication.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.replication.Futures;
import dev.stator.replication.LoopbackCluster;
import dev.stator.replication.Peer;
import dev.stator.replication.memory.TestMemory;
import dev.stator.replication.ratis.message.RatisCalls;
import dev.stator.replication.transport.ClusterCheck;
import dev.stator.runtime.security.Security;
import dev.stator.testing.Slow;
import dev.stator.testing.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * A follower says that it holds an entry only when that is on its disk, also when the leader sends
 * entries again while they are being written. On this every acknowledged write rests.
 */
@Execution(ExecutionMode.CONCURRENT)
@Slow
class AppendAnswerTest {
  private static final long TERM = 1_000;
  private static final int ROUNDS = 200;

  @TempDir Path dir;

  private final RaftGroupId group = RaftGroupId.valueOf(UUID.randomUUID());
  private long calls;
  private volatile CompletableFuture<Void> flushing = CompletableFuture.completedFuture(null);

  @Test
  void aFollowerAnswersForNoEntryThatItDoesNotHold() throws Exception {
    try (var follower = follower()) {
      var log = follower.getDivision(group).getRaftLog();
      var port = new PeerAnswers(follower);
      for (long last = -1, i = 0; i < ROUNDS; i++, last += 3) {
        var first = send(port, last, 2);
        var longer = Futures.get(send(port, last, 3));
        assertEquals(AppendResult.SUCCESS, Futures.get(first).getResult());
        assertEquals(AppendResult.SUCCESS, longer.getResult());
        assertEquals(last + 3, longer.getMatchIndex());
        assertNotNull(log.getTermIndex(last + 3), "entry " + (last + 3) + ", said to be held");
      }
    }
  }

  @Test
  void aFollowerAnswersForEntriesSentAgainWhenTheyAreOnDisk() throws Exception {
    try (var follower = follower()) {
      var log = follower.getDivision(group).getRaftLog();
      var port = new PeerAnswers(follower);
      for (long last = -1, i = 0; i < ROUNDS; i++, last += 2) {
        var first = send(port, last, 2);
        var again = send(port, last, 2).thenApply(answer -> log.getFlushIndex());
        assertEquals(last + 2, Futures.get(again), "the last entry on disk");
        assertEquals(AppendResult.SUCCESS, Futures.get(first).getResult());
      }
    }
  }

  @Test
  void entriesThatALaterLeaderMayHaveReplacedAreNotAcknowledged() throws Exception {
    try (var follower = follower()) {
      var port = new PeerAnswers(follower);
      flushing = new CompletableFuture<>();
      var earlier = send(port, -1, 2);
      var later = port.append(request(-1, 3).setLeaderTerm(TERM + 1).build());
      flushing.complete(null);
      assertEquals(AppendResult.SUCCESS, Futures.get(later).getResult());
      assertNotNull(Futures.get(earlier.handle((_, failure) -> failure)));
    }
  }

  @Test
  void nobodyWaitsForTheDiskOfALogThatWasClosed() throws Exception {
    CompletableFuture<AppendEntriesReplyProto> again;
    try (var follower = follower()) {
      var port = new PeerAnswers(follower);
      flushing = new CompletableFuture<>();
      var _ = send(port, -1, 2);
      again = send(port, -1, 2);
      assertFalse(again.isDone());
    }
    boolean failed = Futures.get(again.handle((answer, failure) -> failure != null));
    assertTrue(failed);
  }

  @Test
  void aRequestThatWasOvertakenIsRefusedUnlessANewLeaderSentIt() throws Exception {
    try (var follower = follower()) {
      var port = new PeerAnswers(follower);
      var late = request(-1, 2);
      Futures.get(send(port, -1, 3));
      assertThrows(IOException.class, () -> port.append(late.build()));
      var ofNewLeader = port.append(late.setLeaderTerm(TERM + 1).build());
      assertEquals(AppendResult.SUCCESS, Futures.get(ofNewLeader).getResult());
    }
  }

  @Test
  void whatIsMeantForAnotherNodeAtThisAddressIsRefused() throws Exception {
    try (var follower = follower()) {
      var request = request(-1, 1);
      request.getServerRequestBuilder().setReplyId(RaftPeerId.valueOf("n0").toByteString());
      assertThrows(IOException.class, () -> new PeerAnswers(follower).append(request.build()));
      assertEquals(0, follower.getDivision(group).getRaftLog().getNextIndex());
    }
  }

  @Test
  void aLateSnapshotNotificationDoesNotReplaceNewerVoters() throws Exception {
    try (var follower = follower()) {
      var port = new PeerAnswers(follower);
      var change = request(-1, 2).addEntries(voters(TERM, 2, "n1", "n2", "n4"));
      assertEquals(AppendResult.SUCCESS, Futures.get(port.append(change.build())).getResult());

      for (long term : new long[] {TERM - 1, TERM}) {
        var late =
            InstallSnapshotRequestProto.newBuilder()
                .setServerRequest(change.getServerRequest())
                .setLeaderTerm(term)
                .setLastRaftConfigurationLogEntryProto(voters(term, 0, "n1", "n2", "n3"));
        late.getNotificationBuilder()
            .setFirstAvailableTermIndex(TermIndex.valueOf(term, 1).toProto());
        Futures.get(port.answer(PeerCalls.INSTALL_SNAPSHOT, late.build().toByteArray()));
        assertEquals(2, follower.getDivision(group).getRaftConf().getLogEntryIndex());
      }
    }
  }

  private static LogEntryProto voters(long term, long index, String... ids) throws Exception {
    var entry = LogEntryProto.newBuilder().setTerm(term).setIndex(index);
    for (String id : ids) {
      entry.getConfigurationEntryBuilder().addPeers(RatisCalls.peer(peer(id)).getRaftPeerProto());
    }
    return entry.build();
  }

  private CompletableFuture<AppendEntriesReplyProto> send(
      PeerAnswers port, long previous, int count) throws Exception {
    return port.append(request(previous, count).build());
  }

  private AppendEntriesRequestProto.Builder request(long previous, int count) {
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
                    .mapToObj(AppendAnswerTest::entry)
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
        .setStateMachineLogEntry(StateMachineLogEntryProto.getDefaultInstance())
        .build();
  }

  /** One of three, whose peers are this test. */
  private RaftServer follower() throws Exception {
    var peers = List.of(peer("n1"), peer("n2"), peer("n3"));
    var config = LoopbackCluster.manualElectionConfig(dir, peers.getFirst());
    var log = Files.createDirectories(dir.resolve("log"));
    var trash = Files.createDirectories(dir.resolve("trash"));
    var server =
        RaftServer.newBuilder()
            .setServerId(RaftPeerId.valueOf("n1"))
            .setGroup(RaftGroup.valueOf(group, RatisCalls.peers(peers)))
            .setProperties(RaftSettings.of(config, log, trash))
            .setParameters(PeerRpc.parameters(TestMemory.ample(), Security.NONE, ClusterCheck.NONE))
            .setOption(RaftStorage.StartupOption.FORMAT)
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

  private static Peer peer(String id) throws Exception {
    return new Peer(id, "127.0.0.1:" + TestPorts.reserve(), "");
  }
}
