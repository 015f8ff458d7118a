package dev.stator.storage.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.Bytes;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.version.ClusterVersion;
import dev.stator.proto.log.LogCommand;
import dev.stator.proto.node.FencingToken;
import dev.stator.proto.node.OrderResult;
import dev.stator.replication.GroupStatus;
import dev.stator.runtime.file.DurableFile;
import dev.stator.storage.fixture.Commands;
import dev.stator.testing.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** INV-13 for a replica whose writes are missing from a group that an old copy has continued. */
@NullMarked
class ConflictingRemovalTest extends StorageNodesFixture {
  @Test
  void aReplicaIsDeletedOnlyIfTheVotersHaveItsWrites() throws Exception {
    divideHistories();

    // The replica is stopped, so that no election or leader reveals the conflict.
    start("A");
    stopReplica("na");
    assertRemovalRefused("No voter of partition 1 has confirmed");
    start("B", "C");
    lead("nb"); // so that nb knows every commit that nc knows
    awaitRemoval("na");
    try (var kept = Files.walk(root.resolve("A/abandoned"))) {
      assertTrue(kept.anyMatch(file -> file.getFileName().toString().startsWith("log_")));
    }

    stopReplica("nc");
    awaitRemoval("nc");
    assertTrue(Files.notExists(root.resolve("C/abandoned")));

    stopNode("na");
    restore("intact", "A");
    start("A");
    Await.until(
        "the replica knows of the conflict",
        () ->
            client("na").status().replicas().stream()
                .anyMatch(replica -> replica.role().equals(GroupStatus.CONFLICT)));
    assertRemovalRefused("Partition 1 has conflicting histories");
  }

  @Test
  void straysThatElectEachOtherConfirmNothing() throws Exception {
    clusterVersion = ClusterVersion.LATEST;
    createPartition();
    assertEquals(new OrderResult.Done(), propose(new LogCommand.SetTable(Commands.TABLE)));
    assertVerifiedEqual(1, 3);
    lead("nb");
    publish(new PartitionRecord(1, Bytes.EMPTY, null, 1, List.of("nc"), "nc", true));
    var stray = Objects.requireNonNull(nodes.get("na"));
    Await.until(
        "na has the map",
        () ->
            stray.map().partitions().values().stream()
                .anyMatch(each -> each.replicas().size() == 1));
    stopNode("nc");

    assertRemovalRefused("No voter of partition 1 has confirmed");
  }

  /** Leaves all nodes stopped. Only A has the acknowledged write. */
  private void divideHistories() throws Exception {
    clusterVersion = ClusterVersion.LATEST;
    createPartition();
    publish(partition());
    assertEquals(new OrderResult.Done(), propose(new LogCommand.SetTable(Commands.TABLE)));
    assertVerifiedEqual(1, 3);
    List.of("nc", "nb").forEach(this::stopNode);
    copy("B", "old");
    start("B");
    put("acknowledged", 1);
    assertVerifiedEqual(2, 2);
    List.of("nb", "na").forEach(this::stopNode);
    copy("A", "intact");

    restore("old", "B");
    start("B", "C");
    put("other", 2);
    assertVerifiedEqual(3, 2);
    List.of("nb", "nc").forEach(this::stopNode);
  }

  private void stopReplica(String id) {
    var node = Objects.requireNonNull(nodes.get(id));
    Await.until(
        id + " has its replica and the map",
        () -> node.ready() && node.map().clusterVersion() == ClusterVersion.LATEST);
    assertEquals(new OrderResult.Done(), client(id).stopReplica(FencingToken.NONE, 1, "test"));
  }

  private void assertRemovalRefused(String reason) {
    var result = client("na").removeReplica(token("na"), 1);
    assertInstanceOf(OrderResult.Refused.class, result);
    assertTrue(result.toString().contains(reason), result.toString());
    assertTrue(Files.exists(root.resolve("A/partitions/1")));
  }

  private void awaitRemoval(String id) {
    Await.until(
        id + " removes its replica",
        () -> client(id).removeReplica(token(id), 1) instanceof OrderResult.Done);
  }

  private void start(String... zones) throws Exception {
    for (String zone : zones) {
      startNode(zone);
    }
  }

  private void restore(String copy, String zone) throws IOException {
    DurableFile.delete(root.resolve(zone));
    Files.move(root.resolve(copy), root.resolve(zone));
  }

  private void copy(String zone, String copy) throws IOException {
    var from = root.resolve(zone);
    try (var paths = Files.walk(from)) {
      for (var path : paths.toList()) {
        Files.copy(path, root.resolve(copy).resolve(from.relativize(path)));
      }
    }
  }
}
