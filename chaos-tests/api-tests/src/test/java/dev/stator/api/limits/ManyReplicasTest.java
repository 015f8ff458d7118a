package dev.stator.api.limits;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.admin.AdminClient;
import dev.stator.admin.AdminException;
import dev.stator.model.cluster.JobSpec;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.key.Keyspace;
import dev.stator.runtime.concurrent.Parallel;
import dev.stator.testing.Await;
import dev.stator.testing.ProductionJvm;
import dev.stator.testing.Soak;
import dev.stator.testing.TestPorts;
import dev.stator.testing.TestProcess;
import dev.stator.testing.TestServers;
import dev.stator.testing.cluster.TestAdmin;
import dev.stator.testing.cluster.TestClient;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeDefinition;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.BillingMode;
import software.amazon.awssdk.services.dynamodb.model.KeySchemaElement;
import software.amazon.awssdk.services.dynamodb.model.KeyType;
import software.amazon.awssdk.services.dynamodb.model.ScalarAttributeType;
import software.amazon.awssdk.services.dynamodb.model.TableStatus;

/** Three storage nodes with many replicas each take writes while one is killed and restarted. */
@Soak
@Timeout(value = 20, unit = TimeUnit.MINUTES)
@Isolated("its load needs all cores")
@ProductionJvm
class ManyReplicasTest {
  private static final int ITEMS_PER_PHASE = 600;
  private static final int CLIENTS = 16;
  private static final List<String> ZONES = List.of("A", "B", "C");

  private final TestServers servers = new TestServers();
  @TempDir Path directory;
  private int replicas;
  private int electionTimeoutMillis;
  private String controlPlane;
  private AdminClient admin;
  private DynamoDbClient dynamo;
  private int tables;

  private void start() throws IOException {
    int servicePort = TestPorts.reserve();
    int apiPort = TestPorts.reserve();
    controlPlane = "127.0.0.1:" + servicePort;
    servers.start(
        "control-plane",
        TestProcess.stator(
            "control-plane",
            "--data=" + directory.resolve("control-plane"),
            "--service-port=" + servicePort,
            "--raft-port=" + TestPorts.reserve(),
            "--metrics-port=0",
            "--initial-partitions=" + replicas,
            "--election-timeout-ms=" + electionTimeoutMillis,
            "--split-new-tables=64"));
    ZONES.forEach(this::startNode);
    servers.start(
        "router",
        TestProcess.stator(
            "router",
            "--data=" + directory.resolve("router"),
            "--control-plane=" + controlPlane,
            "--port=" + apiPort,
            "--election-timeout-ms=" + electionTimeoutMillis,
            "--metrics-port=0"));
    servers.get("A").awaitOutput("storage node in AZ");
    admin = TestAdmin.connect(List.of(controlPlane));
    dynamo = TestClient.sdk(URI.create("http://127.0.0.1:" + apiPort)).build();
  }

  /** The limit is set, because test machines allow fewer open files than large replicas need. */
  private void startNode(String zone) {
    servers.start(
        zone,
        TestProcess.stator(
            "storage-node",
            "--data=" + directory.resolve(zone),
            "--control-plane=" + controlPlane,
            "--az=" + zone,
            "--metrics-port=0",
            "--memory=12g",
            "--election-timeout-ms=" + electionTimeoutMillis,
            "--replicas-max=" + replicas));
  }

  @AfterEach
  void stop() {
    servers.close();
    dynamo.close();
    admin.close();
  }

  /** Nodes with 512 replicas need 8 cores each. Sharing two, their elections need more time. */
  @ParameterizedTest
  @CsvSource({"512, 10000", "128, 1000"})
  void everyItemIsReadBackAfterAKillAndARestart(int replicasPerNode, int timeoutMillis)
      throws IOException, InterruptedException {
    replicas = replicasPerNode;
    electionTimeoutMillis = timeoutMillis;
    start();
    await(
        "all partitions are active",
        () ->
            admin.image().partitions().values().stream().filter(PartitionRecord::active).count()
                == replicas);
    var refused =
        assertThrows(AdminException.class, () -> admin.submit(new JobSpec.Split(1, null, 0)));
    assertTrue(
        String.valueOf(refused.getMessage()).contains("limit of " + replicas), refused::toString);
    createTables();

    write(0);
    servers.kill("B");
    write(1);
    startNode("B");
    write(2);
    awaitCaughtUp();
    // The restarted node is now needed for every majority.
    servers.kill("A");

    Parallel.run(3 * ITEMS_PER_PHASE, CLIENTS, this::assertStored);
    log("every item was read");
  }

  /** Each table has 64 slices. Adds tables until their slices lie in half of the partitions. */
  private void createTables() {
    while (partitionsWithTables() < replicas / 2) {
      var name = "table" + tables++;
      dynamo.createTable(table ->
          table
              .tableName(name)
              .attributeDefinitions(
                  AttributeDefinition.builder()
                      .attributeName("k")
                      .attributeType(ScalarAttributeType.N)
                      .build())
              .keySchema(
                  KeySchemaElement.builder().attributeName("k").keyType(KeyType.HASH).build())
              .billingMode(BillingMode.PAY_PER_REQUEST));
      await(
          name + " is active",
          () ->
              dynamo.describeTable(table -> table.tableName(name)).table().tableStatus()
                  == TableStatus.ACTIVE);
    }
  }

  private long partitionsWithTables() {
    var image = admin.image();
    return image.tables().values().stream()
        .flatMap(table -> Keyspace.ranges(table.schema().rows()).stream())
        .map(range -> image.partitionOf(range.start()))
        .distinct()
        .count();
  }

  private void write(int phase) throws InterruptedException {
    Parallel.run(
        ITEMS_PER_PHASE,
        CLIENTS,
        index -> {
          int item = phase * ITEMS_PER_PHASE + index;
          dynamo.putItem(put -> put.tableName(table(item)).item(item(item)));
        });
    log("phase " + phase + " is written");
  }

  private void awaitCaughtUp() {
    var target = admin.snapshot();
    await(
        "every replica has caught up",
        () -> {
          var now = admin.snapshot();
          return now.reports().size() == ZONES.size()
              && target.reports().values().stream()
                  .flatMap(report -> report.replicas().stream())
                  .allMatch(other ->
                      now.reports().keySet().stream()
                          .map(nodeId -> now.replica(nodeId, other.partitionId()))
                          .allMatch(own ->
                              own != null
                                  && own.alive()
                                  && own.appliedIndex() >= other.appliedIndex()));
        });
  }

  private void assertStored(int item) {
    var key = Map.of("k", item(item).get("k"));
    var stored = dynamo.getItem(get -> get.tableName(table(item)).key(key).consistentRead(true));
    assertEquals(item(item), stored.item());
  }

  private String table(int item) {
    return "table" + item % tables;
  }

  private static Map<String, AttributeValue> item(int item) {
    var text = Integer.toString(item);
    return Map.of("k", AttributeValue.fromN(text), "v", AttributeValue.fromS(text.repeat(200)));
  }

  private static void await(String description, Callable<Boolean> condition) {
    Await.until(description, Duration.ofMinutes(8), Duration.ofMillis(500), condition);
    log(description);
  }

  private static void log(String step) {
    System.out.println(Instant.now() + " " + step);
  }
}
