package dev.stator.storage.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.cluster.PartitionRecord;
import dev.stator.proto.log.LogCommand;
import dev.stator.proto.node.FencingToken;
import dev.stator.proto.node.OrderResult;
import dev.stator.rpc.node.NodeSurveyClient;
import dev.stator.runtime.file.MirroredFile;
import dev.stator.runtime.grpc.GrpcChannels;
import dev.stator.runtime.net.Hosts;
import dev.stator.storage.fixture.Commands;
import dev.stator.storage.replica.Catalog;
import dev.stator.storage.replica.CatalogEntry;
import dev.stator.storage.store.Tamper;
import dev.stator.storage.store.file.ReplicaFolder;
import dev.stator.testing.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests one partition on real nodes: orders, failures, and adding and removing replicas. */
@NullMarked
class StorageNodesTest extends StorageNodesFixture {
  @Test
  void aNodeRejectsALateVoterChangeAlthoughTheNewLeaderHasSentItNoOrder() {
    createPartition();
    var deposed = new OrderResult.Refused("The order is from a former leader of the control plane");
    announceFencingTerm(2);
    for (String id : nodes.keySet()) {
      Await.until(
          id + " rejects the order",
          () -> client(id).changeVoters(token(id), 1, ANY_TERM, peers()).equals(deposed));
      assertEquals(deposed, client(id).changeVoters(token(id), 1, ANY_TERM, peers().subList(0, 2)));
      assertEquals(deposed, client(id).removeReplica(token(id), 1));
    }
    Await.until(
        "the new leader's order is accepted",
        () -> {
          String id = leader();
          return client(id).changeVoters(new FencingToken(2, 1, id), 1, ANY_TERM, peers())
              instanceof OrderResult.Done;
        });
  }

  @Test
  void writesSurviveLeadersAndRestartsAndANewReplicaCatchesUp() throws Exception {
    createPartition();
    assertEquals(new OrderResult.Done(), propose(new LogCommand.SetTable(Commands.TABLE)));
    for (int i = 0; i < 50; i++) {
      put("k" + i, i);
    }
    assertEquals(Commands.item("k7", 7), get("k7"));
    assertVerifiedEqual(1, 3);

    String leader = leader();
    stopNode(leader);
    put("after", 1);
    assertEquals(Commands.item("k7", 7), get("k7"));

    startNode(leader.substring(1).toUpperCase(java.util.Locale.ROOT));
    put("again", 2);
    assertVerifiedEqual(2, 3);

    var ids = List.copyOf(nodes.keySet());
    for (var node : List.copyOf(nodes.values())) {
      node.close();
    }
    nodes.clear();
    for (String id : ids) {
      startNode(id.substring(1).toUpperCase(java.util.Locale.ROOT));
    }
    assertEquals(Commands.item("after", 1), get("after"));
    assertVerifiedEqual(3, 3);
    replaceAReplica();
  }

  @Test
  void aSurveyMayUseAnyAddressOfANode() throws Exception {
    String alias =
        "localhost:" + Hosts.portOf(Objects.requireNonNull(nodes.get("na")).serviceAddress());
    try (var channels = new GrpcChannels()) {
      assertEquals("na", new NodeSurveyClient(channels::to).survey(alias).node().nodeId());
    }
  }

  /** Otherwise the cleanup could delete a replica that an order has just created. */
  @Test
  void whatNoReplicaNeedsIsGoneBeforeANodeTakesOrders() throws Exception {
    var left = root.resolve("A").resolve("partitions");
    stopNode("na");
    for (int i = 0; i < 3000; i++) {
      Files.createDirectories(left.resolve("9" + i));
    }
    startNode("A");
    try (var folders = Files.list(left)) {
      assertEquals(0, folders.count());
    }
  }

  @Test
  void aReplicaThatIsFoundWrongStopsAndTheOthersGoOn() throws Exception {
    createPartition();
    assertEquals(new OrderResult.Done(), propose(new LogCommand.SetTable(Commands.TABLE)));
    for (int i = 0; i < 50; i++) {
      put("k" + i, i);
    }
    String led = leader();
    assertEquals(
        new OrderResult.Done(), client(led).stopReplica(FencingToken.NONE, 1, "for the test"));
    put("without", 1);
    assertTrue(!leader().equals(led));
    assertEquals("for the test", fault(led));
    restart(led, store -> {});
    assertVerifiedEqual(1, 3);

    String changed = follower();
    restart(changed, Tamper::changeRow);
    await(() ->
        client(leader()).verify(FencingToken.NONE, 1, 2).order() instanceof OrderResult.Done
            ? true
            : null);
    assertTrue(!digest(changed, 2).equals(digest(leader(), 2)));

    String damaged = follower();
    restart(damaged, Tamper::flipRawByte);
    put("after", 1);
    await(() ->
        client(leader()).verify(FencingToken.NONE, 1, 3).order() instanceof OrderResult.Done
            ? true
            : null);
    assertTrue(!await(() -> fault(damaged)).isEmpty());
  }

  @Test
  void anAbandonedOrUnlistedReplicaKeepsItsFiles() throws Exception {
    createPartition();
    assertEquals(new OrderResult.Done(), propose(new LogCommand.SetTable(Commands.TABLE)));
    put("only-copy", 1);
    assertVerifiedEqual(1, 3);

    var token = token("na");
    for (int attempt = 0; attempt < 2; attempt++) {
      assertEquals(new OrderResult.Done(), client("na").setAsideReplica(token, 1));
    }
    assertEquals("removed", fault("na"));
    assertTrue(Files.notExists(root.resolve("A/partitions/1")));
    assertKeptOnce("A");

    stopNode("nb");
    var catalog = root.resolve("B/catalog");
    MirroredFile.of(catalog).delete();
    Catalog.open(catalog).put(new CatalogEntry(9, 1, 1, null, List.of(), false));
    startNode("B");
    assertKeptOnce("B");

    assertEquals(new OrderResult.Done(), client("nc").removeReplica(token("nc"), 1));
    assertTrue(Files.notExists(root.resolve("C/abandoned")));
  }

  private void assertKeptOnce(String zone) throws Exception {
    try (var kept = Files.walk(root.resolve(zone).resolve("abandoned"))) {
      var names = kept.map(file -> file.getFileName().toString()).toList();
      assertEquals(1, Collections.frequency(names, "replica"), names.toString());
      assertTrue(names.stream().anyMatch(name -> name.startsWith("MANIFEST")), names.toString());
      assertTrue(names.stream().anyMatch(name -> name.startsWith("log_")), names.toString());
    }
  }

  @Test
  void aStoppedReplicaThatCouldNotBeRemovedIsStillReportedAsStopped() throws Exception {
    createPartition();
    assertEquals(
        new OrderResult.Done(), client("na").stopReplica(FencingToken.NONE, 1, "no space"));
    var obstacle = Files.createDirectory(root.resolve("A").resolve("catalog.new"));
    var token = token("na");
    assertInstanceOf(OrderResult.Refused.class, client("na").removeReplica(token, 1));
    assertEquals("no space", fault("na"));

    Files.delete(obstacle);
    assertEquals(new OrderResult.Done(), client("na").removeReplica(token, 1));
    restart("na", store -> {});
    assertEquals("removed", fault("na"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"No space left on device", "Input/output error"})
  void replicasThatAllHadADiskErrorComeBackByThemselves(String fault) throws Exception {
    createPartition();
    assertEquals(new OrderResult.Done(), propose(new LogCommand.SetTable(Commands.TABLE)));
    put("before", 1);
    for (var id : nodes.keySet()) {
      assertEquals(new OrderResult.Done(), client(id).stopReplica(FencingToken.NONE, 1, fault));
    }
    put("after", 2);
    assertEquals(Commands.item("before", 1), get("before"));
    assertVerifiedEqual(1, 3);
  }

  /**
   * I2: an empty initial voter would lose the data that the range held before the split or merge.
   */
  @Test
  void aRangeThatWasSplitOrMergedIsNotFoundedByOrder() {
    var whole = partition();
    var split = new PartitionRecord(1, whole.start(), whole.end(), 2, whole.replicas(), "na", true);
    assertEquals(
        new OrderResult.Refused("Partition 1 was split or merged: a replica of it can only join"),
        client("na").createReplica(token("na"), split, peers(), true));
    assertEquals(List.of(), client("na").status().replicas());
    assertEquals(
        new OrderResult.Done(), client("na").createReplica(token("na"), split, List.of(), false));
    assertEquals(
        new OrderResult.Done(), client("na").createReplica(token("na"), split, peers(), true));
  }

  /** Damages a store while its node is down. */
  private interface Mischief {
    void to(Path store) throws Exception;
  }

  private void restart(String id, Mischief mischief) throws Exception {
    String az = id.substring(1).toUpperCase(java.util.Locale.ROOT);
    stopNode(id);
    mischief.to(new ReplicaFolder(root.resolve(az).resolve("partitions").resolve("1")).current());
    startNode(az);
    await(() -> client(id).status().replicas().isEmpty() ? null : true);
  }

  private String follower() {
    String leader = leader();
    return nodes.keySet().stream().filter(id -> !id.equals(leader)).findFirst().orElseThrow();
  }

  /** Why the node's replica stopped, or null while it runs. */
  private @Nullable String fault(String id) {
    var replica = client(id).status().replicas().getFirst();
    return replica.alive() ? null : replica.fault();
  }

  /** A fourth node joins, fetches what it lacks, and takes the place of one that leaves. */
  private void replaceAReplica() throws Exception {
    startNode("D");
    var leaving =
        nodes.keySet().stream()
            .filter(id -> !id.equals(leader()) && !id.equals("nd"))
            .findFirst()
            .orElseThrow();
    assertEquals(
        new OrderResult.Done(),
        client("nd").createReplica(token("nd"), partition(), List.of(), false));
    var voters = new ArrayList<>(peers());
    voters.removeIf(peer -> peer.nodeId().equals(leaving));
    await(() ->
        client(leader()).changeVoters(token(leader()), 1, ANY_TERM, voters)
                instanceof OrderResult.Done
            ? true
            : null);
    assertEquals(new OrderResult.Done(), client(leaving).removeReplica(token(leaving), 1));
    assertInstanceOf(
        OrderResult.Refused.class,
        client(leaving).createReplica(token(leaving), partition(), peers(), false));
    var late = new FencingToken(0, 0, leaving);
    assertInstanceOf(
        OrderResult.Refused.class,
        client(leaving).createReplica(late, partition(), List.of(), false));
    stopNode(leaving);
    put("moved", 3);
    assertVerifiedEqual(4, 3);
  }
}
