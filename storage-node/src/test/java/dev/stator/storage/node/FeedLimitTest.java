package dev.stator.storage.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.cluster.ClusterProperties;
import dev.stator.model.settings.FeedSettings;
import dev.stator.proto.log.CommandCodec;
import dev.stator.proto.log.FeedCommand;
import dev.stator.proto.log.LogCommand;
import dev.stator.proto.node.FencingToken;
import dev.stator.proto.node.OrderResult;
import dev.stator.storage.fixture.Commands;
import dev.stator.testing.Await;
import dev.stator.testing.Soak;
import java.util.Locale;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** A consumer's backlog survives a failover, and the new leader enforces the cluster's limit. */
class FeedLimitTest extends StorageNodesFixture {
  @Test
  void aConsumerOverflowsOnEveryReplicaWhenTheLimitIsLowered() {
    createPartition();
    propose(new LogCommand.RaiseSemanticsVersion(2));
    propose(new LogCommand.SetTable(Commands.TABLE));
    var add =
        CommandCodec.encode(
            LogCommand.of(new FeedCommand.AddConsumer(Commands.TABLE.tableId(), "pitr", false)));
    long version =
        await(() -> {
          var result = client(leader()).proposeForVersion(FencingToken.NONE, 1, add);
          return result.order() instanceof OrderResult.Done ? result.version() : null;
        });
    assertNotEquals(0, version);
    for (int i = 0; i < 30; i++) {
      put("k" + i, i);
    }
    stopNode(leader());
    Await.until("the backlog shows", () -> metric(leader(), "backlog_bytes") > 1_024);

    var limit = FeedSettings.BACKLOG_LIMIT.set("1KiB");
    publish(ClusterProperties.EMPTY.with(limit.key(), limit.value()), partition());
    for (var id : nodes.keySet()) {
      Await.until("the consumer overflows", () -> metric(id, "overflows_total") == 1);
    }
    put("later", 1);
    assertVerifiedEqual(1, 2);
    nodes.keySet().forEach(id -> assertEquals(0, metric(id, "backlog_bytes")));
  }

  @Test
  @Soak
  void aFollowerWithAFullDiskHasTheLeaderStopTheConsumer() throws Exception {
    createPartition();
    propose(new LogCommand.RaiseSemanticsVersion(2));
    propose(new LogCommand.SetTable(Commands.TABLE));
    propose(new FeedCommand.AddConsumer(Commands.TABLE.tableId(), "pitr", false));
    String leader = leader();
    var random = new Random(1);
    for (int i = 0; i < 180; i++) {
      propose(new LogCommand.WriteItem(Commands.putRandom("a", 390_000, random)));
    }
    assertTrue(metric(leader, "backlog_bytes") > 64 << 20);

    String follower = leader.equals("nc") ? "nb" : "nc";
    stopNode(follower);
    startNode(follower.substring(1).toUpperCase(Locale.ROOT), Long.MAX_VALUE);
    publish(partition());
    Await.until("the consumer overflows", () -> metric(leader, "overflows_total") == 1);
    put("later", 1);
    assertEquals(leader, leader());
    assertVerifiedEqual(1, 3);
  }

  private double metric(String node, String name) {
    return metrics
        .get(node)
        .getSampleValue(
            "stator_partition_feed_" + name,
            new String[] {"node", "partition"},
            new String[] {node, "1"});
  }
}
