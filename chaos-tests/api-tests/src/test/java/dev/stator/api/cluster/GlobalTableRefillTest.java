package dev.stator.api.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.api.harness.RawClient;
import dev.stator.client.support.cluster.ClusterSpec;
import dev.stator.client.support.cluster.ServerProcess;
import dev.stator.model.datajob.DataJob;
import dev.stator.model.recovery.PartitionRecovery;
import dev.stator.model.recovery.RecoveryOptions;
import dev.stator.runtime.file.DurableFile;
import dev.stator.testing.Await;
import dev.stator.testing.LocalStator;
import dev.stator.testing.Soak;
import dev.stator.testing.TestPorts;
import dev.stator.testing.TestProcess;
import dev.stator.testing.cluster.TestClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;

/** Loses partitions of a global table while the other region is down. */
@Soak
class GlobalTableRefillTest {
  private static final String WAITING = "being copied back from other regions";
  private static final String UPDATE =
      "{`TableName`:`Orders`,`Key`:{`id`:{`S`:`%s`}},`UpdateExpression`:`SET seen = :t`,`ExpressionAttributeValues`:{`:t`:{`BOOL`:true}}}";

  @TempDir Path directory;

  @Test
  void theOtherRegionCopiesTheItemsBackAndKeepsItsOwn() throws Exception {
    var europe = europe();
    try (var fixture = new RecoveryFixture(spec());
        var peer = LocalStator.start(europe);
        var other = TestClient.sdk(peer.endpoint()).region(Region.EU_WEST_1).build()) {
      var client = fixture.client;
      replicate(fixture, peer);
      // A refill from this backup would bring the deleted items back in both regions.
      var deleted = fixture.put("Orders", "deleted", 20, 10);
      client.call("CreateBackup", "{`TableName`:`Orders`,`BackupName`:`nightly`}");
      client.await("the backup ends", () -> DataJob.active(fixture.admin().image()).isEmpty());
      fixture.delete("Orders", deleted);
      var ids = Set.copyOf(fixture.put("Orders", "item", 30, 10));
      Await.until("the other region has the items", () -> ids(other).equals(ids));
      var kept = fixture.ids("Orders", 0);
      String lostId = fixture.ids("Orders", 1).iterator().next();
      peer.process().kill();
      loseUpperHalf(fixture);

      TestClient.expect(
          client.stator(
              "cluster", "recover", "--all", "--refill", "--accept-data-loss", "--timeout=0"),
          1,
          "copied back from its other regions");
      client.await(
          "the partition serves",
          () ->
              PartitionRecovery.all(fixture.admin().image().propertySet()).stream()
                  .allMatch(PartitionRecovery::restored));
      assertEquals(kept, fixture.ids("Orders", 0));
      assertRefusesRequests(fixture, lostId);
      client.call("UpdateItem", UPDATE.formatted(kept.iterator().next()));
      TestClient.expect(client.stator("doctor"), 1, WAITING);
      TestClient.expect(client.stator("cluster", "backup", "create"), 1, "The table lacks items");
      TestClient.expect(
          client.stator("cluster", "recover", "--all", "--timeout=0", "--json"),
          1,
          WAITING,
          "still lack items",
          "tablesAwaitingCopy");

      try (var _ = LocalStator.start(europe)) {
        client.command(0, "cluster", "recover", "--all", "--timeout=100");
        assertEquals(ids, fixture.ids("Orders"));
        assertFalse(TestProcess.run(client.stator("cluster", "status")).output().contains(WAITING));
        client.call("UpdateItem", UPDATE.formatted(lostId));
        Await.until(
            "both updates are replicated",
            () -> items(other).stream().filter(item -> item.containsKey("seen")).count() == 2);
        assertEquals(ids, ids(other));
        assertTrue(items(other).stream().allMatch(item -> item.containsKey("v")));
        client.await("the index has the items", () -> fixture.indexedIds("Orders").equals(ids));
      }
    }
  }

  @Test
  void aRecoveryAfterAMetadataRestoreRefusesWritesUntilTheOtherRegionAnswers() throws Exception {
    var europe = europe();
    try (var fixture = new RecoveryFixture(spec());
        var peer = LocalStator.start(europe);
        var other = TestClient.sdk(peer.endpoint()).region(Region.EU_WEST_1).build()) {
      var client = fixture.client;
      replicate(fixture, peer);
      var ids = Set.copyOf(fixture.put("Orders", "item", 5, 10));
      fixture.awaitApplied("n1");
      String backup = directory.resolve("metadata.backup").toString();
      client.command(0, "metadata", "backup", backup);
      peer.process().kill();

      try (var _ = replaceControlPlane(fixture)) {
        client.command(0, "metadata", "restore", backup, "--yes", "--accept-data-loss");
        fixture.processes.process("n2").kill();
        fixture.processes.process("n3").kill();
        fixture.awaitRecoverable("n1");
        TestClient.expect(
            client.stator("cluster", "recover", "--all", "--accept-data-loss", "--timeout=0"), 1);
        client.await(
            "the partitions serve",
            () ->
                PartitionRecovery.all(fixture.admin().image().propertySet()).stream()
                    .allMatch(PartitionRecovery::restored));

        assertEquals(ids, fixture.ids("Orders"));
        var refused =
            RawClient.of(fixture.processes)
                .call("UpdateItem", UPDATE.formatted("item0").replace('`', '"'));
        assertTrue(refused.text().contains("until it has reached the other"), refused.text());
        TestClient.expect(client.stator("doctor"), 1, "recovered after a metadata restore");

        try (var _ = LocalStator.start(europe)) {
          client.command(0, "cluster", "recover", "--all", "--timeout=100");
          client.call("UpdateItem", UPDATE.formatted("item0"));
          Await.until(
              "the update is replicated",
              () -> items(other).stream().anyMatch(item -> item.containsKey("seen")));
        }
      }
    }
  }

  private static TestProcess replaceControlPlane(RecoveryFixture fixture) throws IOException {
    var member = fixture.processes.process("c1");
    member.kill();
    DurableFile.delete(member.dataFolder());
    var command = new ArrayList<>(member.command());
    command.add("--await-restore");
    var process = TestProcess.start(TestProcess.command(command));
    process.awaitOutput("metrics http");
    return process;
  }

  private ClusterSpec spec() throws IOException {
    return new ClusterSpec(1, 3, 1, directory.resolve("cluster"))
        .withRouterFlags(List.of("--region-port=" + TestPorts.reserve()));
  }

  private ProcessBuilder europe() throws IOException {
    return TestProcess.stator(
        "local",
        "--region=eu-west-1",
        "--port=" + TestPorts.reserve(),
        "--region-port=" + TestPorts.reserve(),
        "--data=" + directory.resolve("eu"));
  }

  private static void assertRefusesRequests(RecoveryFixture fixture, String lostId)
      throws Exception {
    String item = "`TableName`:`Orders`,`Key`:{`id`:{`S`:`%s`}}".formatted(lostId);
    var requests =
        List.of(
            Map.entry("UpdateItem", UPDATE.formatted(lostId)),
            Map.entry("GetItem", "{" + item + "}"),
            Map.entry(
                "BatchGetItem",
                "{`RequestItems`:{`Orders`:{`Keys`:[{`id`:{`S`:`" + lostId + "`}}]}}}"),
            Map.entry("Scan", "{`TableName`:`Orders`}"),
            Map.entry("Scan", "{`TableName`:`Orders`,`IndexName`:`ByGroup`}"),
            Map.entry(
                "ExecuteStatement",
                "{`Statement`:`SELECT * FROM Orders WHERE id = '" + lostId + "'`}"),
            Map.entry("TransactGetItems", "{`TransactItems`:[{`Get`:{" + item + "}}]}"),
            Map.entry(
                "TransactWriteItems",
                "{`TransactItems`:[{`ConditionCheck`:{"
                    + item
                    + ",`ConditionExpression`:`attribute_not_exists(id)`}}]}"));
    for (var request : requests) {
      // The test client would retry until its timeout.
      String reply =
          RawClient.of(fixture.processes)
              .call(request.getKey(), request.getValue().replace('`', '"'))
              .text();
      assertTrue(
          reply.contains("has lost items") || reply.contains("ThrottlingError"),
          request + ": " + reply);
    }
    fixture.client.call("DescribeTable", "{`TableName`:`Orders`}");
  }

  private static void replicate(RecoveryFixture fixture, LocalStator peer) {
    var client = fixture.client;
    client.command(
        0,
        "region",
        "add",
        "--endpoint=" + fixture.processes.endpoints().getFirst(),
        "--peer=" + peer.endpoint());
    client.call(
        "CreateTable",
        """
        {`TableName`:`Orders`,`BillingMode`:`PAY_PER_REQUEST`,
         `AttributeDefinitions`:[{`AttributeName`:`id`,`AttributeType`:`S`},{`AttributeName`:`g`,`AttributeType`:`S`}],
         `KeySchema`:[{`AttributeName`:`id`,`KeyType`:`HASH`}],
         `GlobalSecondaryIndexes`:[{`IndexName`:`ByGroup`,`Projection`:{`ProjectionType`:`KEYS_ONLY`},
           `KeySchema`:[{`AttributeName`:`g`,`KeyType`:`HASH`}]}]}\
        """);
    client.awaitActive("Orders");
    client.split(client.segmentStart("Orders", 1, 2));
    client.call(
        "UpdateTable",
        "{`TableName`:`Orders`,`ReplicaUpdates`:[{`Create`:{`RegionName`:`eu-west-1`}}]}");
    client.awaitActive("Orders");
  }

  private static void loseUpperHalf(RecoveryFixture fixture) throws IOException {
    long lost =
        fixture.client.partitionOf(fixture.client.segmentStart("Orders", 1, 2)).partitionId();
    fixture.nodes().forEach(ServerProcess::kill);
    fixture.destroy(lost, "n1", "n2", "n3");
    fixture.nodes().forEach(ServerProcess::start);
    fixture.awaitPlan(
        new RecoveryOptions("", RecoveryOptions.Fallback.REFILL, List.of()),
        reports -> reports.size() == 1 && reports.getFirst().starts());
  }

  private static Set<String> ids(DynamoDbClient region) {
    return items(region).stream().map(item -> item.get("id").s()).collect(Collectors.toSet());
  }

  private static List<Map<String, AttributeValue>> items(DynamoDbClient region) {
    return region.scan(request -> request.tableName("Orders").consistentRead(true)).items();
  }
}
