package dev.stator.rpc.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.stator.model.Bytes;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.NodeRecord;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.proto.item.StorageReply;
import dev.stator.proto.node.OrderResult;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class LeaderFinderTest {
  private static final PartitionRecord PARTITION =
      new PartitionRecord(1, Bytes.EMPTY, null, 1, List.of("n1", "n2", "n3"), "n1", true);
  private static final StorageReply SUCCESS = new StorageReply.Shipped();

  private final Map<String, NodeRecord> nodes = new HashMap<>();
  private final List<String> asked = new ArrayList<>();
  private final LeaderFinder finder = new LeaderFinder();

  LeaderFinderTest() {
    for (String id : List.of("n1", "n2", "n3", "n4")) {
      nodes.put(id, new NodeRecord(id, "r", id, id, "", "", "", null, false));
    }
  }

  private ClusterImage image() {
    return new ClusterImage("c", 1, nodes, new TreeMap<>(Map.of(Bytes.EMPTY, PARTITION)), Map.of());
  }

  /** A node without a reply in {@code replies} is a follower that knows no leader. */
  private StorageReply send(Map<String, StorageReply> replies) throws InterruptedException {
    return finder.send(image(), PARTITION, node -> reply(replies, node), SUCCESS::equals);
  }

  @Test
  void followsAHintBeyondTheReplicasAndRemembersTheLeader() throws Exception {
    var replies = Map.of("n1", new StorageReply.NotLeader("n4"), "n4", SUCCESS);
    assertEquals(SUCCESS, send(replies));
    assertEquals(SUCCESS, send(replies));
    assertEquals(List.of("n1", "n4", "n4"), asked);
  }

  @Test
  void forgetsTheLeadersOfMergedPartitionsOnly() throws Exception {
    var replies = Map.of("n3", SUCCESS);
    send(replies);
    for (long id = 2; id < 100; id++) {
      finder.send(image(), partition(id), node -> reply(replies, node), SUCCESS::equals);
    }
    asked.clear();

    send(replies);
    finder.send(image(), partition(2), node -> reply(replies, node), SUCCESS::equals);

    assertEquals(List.of("n3", "n1", "n2", "n3"), asked);
  }

  private static PartitionRecord partition(long id) {
    return new PartitionRecord(id, Bytes.EMPTY, null, 1, PARTITION.replicas(), "n1", true);
  }

  private StorageReply reply(Map<String, StorageReply> replies, NodeRecord node) {
    asked.add(node.nodeId());
    return replies.getOrDefault(node.nodeId(), new StorageReply.NotLeader(null));
  }

  @Test
  void asksEachNodeOnceWhenHintsFormACycle() throws Exception {
    send(Map.of("n1", new StorageReply.NotLeader("n3"), "n3", new StorageReply.NotLeader("n1")));
    assertEquals(List.of("n1", "n3", "n2"), asked);
  }

  @Test
  void skipsAReplacedNodeEvenIfItIsHinted() throws Exception {
    nodes.computeIfPresent("n1", (_, node) -> node.withReplacedBy("n4"));
    send(Map.of("n2", new StorageReply.NotLeader("n1")));
    assertEquals(List.of("n2", "n3"), asked);
  }

  @Test
  void repliesOfFollowersDoNotHideAnUnknownOutcome() throws Exception {
    var unknown = new StorageReply.Unknown(null);
    assertEquals(unknown, send(Map.of("n1", unknown, "n3", new StorageReply.NoPartition())));
    assertEquals(List.of("n1", "n2", "n3"), asked);
  }

  @Test
  void anOrderStartsAtTheReportedLeaderAndEndsAtARefusal() {
    var refused = new OrderResult.Refused("busy");
    OrderResult result =
        new LeaderFinder(_ -> "n3")
            .<OrderResult>call(
                image(),
                PARTITION,
                node -> {
                  asked.add(node.nodeId());
                  return node.nodeId().equals("n3") ? new OrderResult.NotLeader("n2") : refused;
                },
                reply -> reply,
                reply -> reply);
    assertEquals(refused, result);
    assertEquals(List.of("n3", "n2"), asked);
  }

  @Test
  void aNodeThatIsNotInTheMapIsReturnedOnlyById() {
    assertNull(new LeaderSearch(image(), List.of("n9")).next());
    assertEquals("n9", new LeaderSearch(image(), List.of("n9")).nextId());
  }
}
