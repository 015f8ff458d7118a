package dev.stator.replication.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.stator.replication.LoopbackCluster;
import dev.stator.replication.ratis.message.HeartbeatBatch;
import dev.stator.replication.ratis.message.HeartbeatBatch.Heartbeat;
import dev.stator.replication.transport.PeerClient;
import dev.stator.testing.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BatchedHeartbeatReceiveTest {
  @Test
  void aFollowerAcceptsOnlyAHeartbeatThatChangesNothing(@TempDir Path dir) throws IOException {
    try (var cluster = new LoopbackCluster(dir, 2, false).startWithStableLeader();
        var client = new PeerClient(Await.TIMEOUT)) {
      var position = cluster.put("first").position();
      var follower = cluster.log("n2");
      cluster.await("n2 commits", () -> follower.status().committedIndex() == position.index());
      var group = cluster.groupId();
      var current = new Heartbeat(group, position.term(), position.index());
      var heartbeats =
          List.of(
              new Heartbeat(group, position.term() - 1, position.index()),
              new Heartbeat(group, position.term() + 1, position.index()),
              new Heartbeat(group, position.term(), position.index() - 1),
              new Heartbeat(group, position.term(), position.index() + 1),
              new Heartbeat(UUID.randomUUID(), position.term(), position.index()),
              current);
      String address = cluster.peers().get(1).raftAddress();
      byte[] batch = new HeartbeatBatch("n1", "n2", heartbeats).encode();
      byte[] fromAnother = new HeartbeatBatch("n3", "n2", heartbeats).encode();
      byte[] toAnother = new HeartbeatBatch("n1", "n3", heartbeats).encode();
      byte[] truncated = Arrays.copyOf(batch, batch.length - 1);

      assertEquals(List.of(heartbeats.indexOf(current)), accepted(client, address, batch));
      assertEquals(List.of(), accepted(client, address, fromAnother));
      assertThrows(IOException.class, () -> accepted(client, address, toAnother));
      assertThrows(IOException.class, () -> accepted(client, address, truncated));

      ((RatisGroup<?>) follower).log().notices().beginShutdown();
      assertEquals(List.of(), accepted(client, address, batch));
    }
  }

  private static List<Integer> accepted(PeerClient client, String address, byte[] batch)
      throws IOException {
    var reply = client.call(address, PeerCalls.HEARTBEATS, batch, () -> {});
    return BitSet.valueOf(reply).stream().boxed().toList();
  }
}
