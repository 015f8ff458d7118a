package dev.stator.storage.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.stator.model.Bytes;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.NodeRecord;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.replication.GroupStatus;
import dev.stator.replication.LagLimits;
import dev.stator.storage.health.ReplicaReadiness.Progress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ReplicaReadinessTest {
  private static final List<String> VOTERS = List.of("n1", "n2", "n3");

  private final Map<String, NodeRecord> nodes = new HashMap<>(Map.of("n1", node("n1", null)));
  private final TreeMap<Bytes, PartitionRecord> partitions = new TreeMap<>();
  private final Map<Long, Progress> replicas = new HashMap<>();
  private long seconds;
  private @Nullable Duration verifyingVectors;
  private final ReplicaReadiness readiness =
      new ReplicaReadiness(
          "n1",
          LagLimits.of(Duration.ofSeconds(1)),
          replicas::get,
          () -> Duration.ofSeconds(seconds).toNanos());

  @Test
  void aNodeWithoutReplicasIsReadyOnceTheMapListsIt() {
    assertEquals(
        "the cluster map does not list this node yet",
        readiness.notReadyBecause(ClusterImage.EMPTY));
    assertNull(reason());
  }

  @Test
  void aReplicaMustBeOpenAndCaughtUp() {
    assign(1, VOTERS);
    assertBehind("partition 1 is not open");
    follow(1, null, null);
    assertBehind("partition 1 has no leader");
    follow(1, "n2", Duration.ofSeconds(5));
    assertBehind("partition 1 is behind its leader n2");
    follow(1, "n2", Duration.ofSeconds(1));
    assertNull(reason());
  }

  @Test
  void aReadyNodeToleratesAnElectionButNotALostQuorum() {
    assign(1, VOTERS);
    follow(1, "n2", Duration.ZERO);
    assertNull(reason());
    follow(1, null, Duration.ofSeconds(5));
    assertNull(reason());
    follow(1, null, Duration.ofSeconds(11));
    assertBehind("partition 1 has no leader");
  }

  @Test
  void vectorIndexesMustBeVerifiedButAReadyNodeToleratesAShortVerification() {
    assign(1, VOTERS);
    verifyVectors(Duration.ZERO);
    assertBehind("partition 1 is comparing a vector index with its table");
    verifyVectors(null);
    assertNull(reason());
    verifyVectors(Duration.ofSeconds(5));
    assertNull(reason());
    verifyVectors(Duration.ofSeconds(11));
    assertBehind("partition 1 is comparing a vector index with its table");
  }

  private void verifyVectors(@Nullable Duration elapsed) {
    verifyingVectors = elapsed;
    follow(1, "n2", Duration.ZERO);
  }

  @Test
  void aReadyNodeGivesANewPartitionTimeToStart() {
    assertNull(reason());
    assign(1, VOTERS);
    assertNull(reason());
    seconds = 11;
    assertBehind("partition 1 is not open");
  }

  @Test
  void aPartitionIsNotNewIfTheLastCheckWasLongAgo() {
    assertNull(reason());
    assign(1, VOTERS);
    follow(1, null, null);
    seconds = 3_600;
    assertBehind("partition 1 has no leader");
  }

  @Test
  void learnersAndMovedReplicasDoNotCount() {
    assign(1, List.of("n2", "n3", "n4"));
    follow(1, null, null);
    assertNull(reason());
  }

  @Test
  void aStoppedReplicaCounts() {
    assign(1, VOTERS);
    replicas.put(
        1L,
        new Progress(
            new GroupStatus("CLOSED", null, false, 1, 1, 1, VOTERS, 0, false, "x"), null, null));
    assertBehind("partition 1 has stopped");
  }

  @Test
  void aReplacementIsNotReadyUntilItHasTheReplicasOfAllItsPredecessors() {
    nodes.put("n8", node("n8", "n9"));
    nodes.put("n9", node("n9", "n1"));
    assign(1, List.of("n8", "n2", "n3"));
    assertBehind("partition 1 is being copied to replace a lost node");
  }

  private void assertBehind(String reason) {
    assertEquals("1 of 1 replicas have not caught up: " + reason, reason());
  }

  private @Nullable String reason() {
    return readiness.notReadyBecause(new ClusterImage("test", 1, nodes, partitions, Map.of()));
  }

  private void assign(long id, List<String> voters) {
    partitions.put(
        Bytes.EMPTY, new PartitionRecord(id, Bytes.EMPTY, null, 1, voters, "n2", true, List.of()));
  }

  private void follow(long id, @Nullable String leader, @Nullable Duration lag) {
    replicas.put(
        id,
        new Progress(
            new GroupStatus("FOLLOWER", leader, false, 1, 1, 1, VOTERS, 0, true, ""),
            lag,
            verifyingVectors));
  }

  private static NodeRecord node(String id, @Nullable String replacedBy) {
    return new NodeRecord(id, "r", "A", id, id + ":1", id + ":2", id + ":3", replacedBy, false);
  }
}
