package dev.stator.replication.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.replication.Futures;
import dev.stator.replication.LoopbackCluster;
import dev.stator.replication.Peer;
import dev.stator.replication.memory.TestMemory;
import dev.stator.replication.ratis.internals.RaftSettings;
import dev.stator.replication.ratis.message.RatisCalls;
import dev.stator.replication.transport.ClusterCheck;
import dev.stator.runtime.security.Security;
import dev.stator.testing.Await;
import dev.stator.testing.Slow;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.DivisionBridge;
import org.apache.ratis.server.protocol.RaftServerAsynchronousProtocol;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * What leases take from Ratis: a follower's state machine is called when an entry is appended, well
 * before it is applied, once per entry; and what it notes then is there when the entry is applied.
 * Were the call to move to the time of apply, every failover would take a lease longer.
 */
@Execution(ExecutionMode.CONCURRENT)
@Slow
class ArrivalTest extends FollowerFixture {
  private static final int ENTRIES = 5;

  private final AtomicLong logicalClock = new AtomicLong();

  /** Notes when entries arrive and when they are applied. */
  private final class Noting extends BaseStateMachine {
    private final Map<TermIndex, Long> arrived = new ConcurrentHashMap<>();
    private final Map<TermIndex, Object> contexts = new ConcurrentHashMap<>();

    @Override
    public TransactionContext startTransaction(LogEntryProto entry, RaftPeerRole role) {
      long now = logicalClock.incrementAndGet();
      arrived.put(TermIndex.valueOf(entry), now);
      return super.startTransaction(entry, role).setStateMachineContext(now);
    }

    @Override
    public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
      var at = TermIndex.valueOf(transaction.getLogEntry());
      var context = transaction.getStateMachineContext();
      if (context != null) {
        contexts.put(at, context);
      }
      return super.applyTransaction(transaction);
    }
  }

  @Test
  void aFollowerIsToldOfAnEntryWhenItIsAppended() throws Exception {
    var machine = new Noting();
    try (var server = server(machine, peer("n1"), peer("n2"), peer("n3"))) {
      DivisionBridge.pauseElections(server.getDivision(group));
      var follower = (RaftServerAsynchronousProtocol) server;
      Futures.get(follower.appendEntriesAsync(request(-1, ENTRIES).build()));
      assertEquals(ENTRIES, machine.arrived.size());
      assertEquals(Map.of(), machine.contexts);

      Futures.get(
          follower.appendEntriesAsync(request(-1, ENTRIES).setLeaderCommit(ENTRIES - 1).build()));

      Await.until("all are applied", () -> machine.contexts.size() == ENTRIES);
      assertEquals(machine.arrived, machine.contexts, "the note of the append is there at apply");
      assertEquals(ENTRIES, logicalClock.get(), "an entry is announced once");
    }
  }

  @Test
  void theLeadersOwnEntriesDoNotArrive() throws Exception {
    var machine = new Noting();
    try (var server = server(machine, peer("n1"))) {
      var leader = server.getDivision(group);
      DivisionBridge.campaign(leader, true);
      Await.until("n1 leads", () -> leader.getInfo().isLeaderReady());

      var write = new RatisCalls("n1").write(group, Message.valueOf("entry"));

      assertTrue(Futures.get(server.submitClientRequestAsync(write)).isSuccess());
      assertEquals(Map.of(), machine.arrived);
    }
  }

  /** Starts the first peer with Ratis alone, which handles no request from the network. */
  private RaftServer server(Noting machine, Peer... peers) throws Exception {
    var peer = peers[0];
    var config = LoopbackCluster.manualElectionConfig(dir.resolve(peer.id()), peer);
    var log = Files.createDirectories(config.dir().resolve("log"));
    var trash = Files.createDirectories(config.dir().resolve("trash"));
    var server =
        RaftServer.newBuilder()
            .setServerId(RaftPeerId.valueOf(peer.id()))
            .setGroup(RaftGroup.valueOf(group, RatisCalls.peers(List.of(peers))))
            .setProperties(RaftSettings.of(config, new PeerRpc(), log, trash))
            .setParameters(PeerRpc.parameters(TestMemory.ample(), Security.NONE, ClusterCheck.NONE))
            .setOption(RaftStorage.StartupOption.FORMAT)
            .setStateMachine(machine)
            .build();
    server.start();
    return server;
  }
}
