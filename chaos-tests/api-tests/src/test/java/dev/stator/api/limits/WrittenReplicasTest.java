package dev.stator.api.limits;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.client.support.cluster.ClusterSpec;
import dev.stator.client.support.cluster.ServerRole;
import dev.stator.client.support.cluster.ThrowawayCluster;
import dev.stator.model.cluster.JobSpec;
import dev.stator.model.key.Keyspace;
import dev.stator.testing.Await;
import dev.stator.testing.ProductionJvm;
import dev.stator.testing.Seeds;
import dev.stator.testing.Soak;
import dev.stator.testing.cluster.TestClient;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeDefinition;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.KeySchemaElement;
import software.amazon.awssdk.services.dynamodb.model.KeyType;
import software.amazon.awssdk.services.dynamodb.model.ScalarAttributeType;
import software.amazon.awssdk.services.dynamodb.model.TableStatus;

/**
 * Writes large items to many partitions while a storage node is killed and restarted. Their logs
 * would not fit into a node's heap. Each node has 120 written replicas. The replication module's
 * LogLimitsTest checks the log's limits in CI.
 */
@Soak
@Timeout(value = 15, unit = TimeUnit.MINUTES)
@Isolated("its load needs all cores")
@ProductionJvm
class WrittenReplicasTest {
  private static final int TABLES = 4;
  private static final String NODE_MEMORY = "2g";
  private static final int ITEMS_PER_PHASE = 1_600;

  /** A table with 12,000 WCU starts with 12 partitions. */
  private static final int FIRST_PARTITIONS = 12;

  /** With the partitions between the tables, that is close to a node's limit of 128 replicas. */
  private static final int PARTITIONS_PER_TABLE = 30;

  private static final int LARGE_ITEM_BYTES = 200_000;
  private static final int LARGEST_ITEM_BYTES = 400_000;

  private final long seed = Seeds.get();
  private ThrowawayCluster cluster;
  private DynamoDbClient dynamo;
  private NodeMemoryPeaks peaks;

  @BeforeEach
  void start(@TempDir Path directory) {
    cluster =
        ThrowawayCluster.start(
            new ClusterSpec(1, 3, 1, directory)
                .withStorageNodeFlags(List.of("--memory", NODE_MEMORY)));
    peaks = new NodeMemoryPeaks(cluster.processes(ServerRole.STORAGE_NODE));
    dynamo =
        TestClient.sdk(
                URI.create(
                    "http://" + cluster.processes(ServerRole.ROUTER).getFirst().serviceAddress()))
            .build();
  }

  @AfterEach
  void stop() {
    dynamo.close();
    cluster.processes().forEach(process -> process.kill());
    cluster.close();
  }

  @Test
  void noProcessDiesAndEveryItemIsReadBack() throws Exception {
    createTables();
    runPhase(0, 4, this::put);
    cluster.process("n2").kill();
    runPhase(1, 4, this::put);
    cluster.process("n2").start();
    runPhase(2, 16, this::put);
    awaitCaughtUp();

    // The restarted node now leads some of the partitions, so reads check its copy too.
    cluster.process("n1").kill();
    for (int phase = 0; phase < 3; phase++) {
      runPhase(phase, 4, this::assertStored);
    }
    System.out.println(peaks);
    peaks.assertRaftLogsWithinLimit();
    var written =
        cluster.admin().snapshot().reports().get("n3").replicas().stream()
            .filter(replica -> replica.commandsApplied() >= ITEMS_PER_PHASE / TABLES / 40);
    assertTrue(written.count() >= (long) TABLES * PARTITIONS_PER_TABLE);
  }

  private void createTables() {
    var names = IntStream.range(0, TABLES).mapToObj(WrittenReplicasTest::table).toList();
    for (var name : names) {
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
              .provisionedThroughput(
                  units -> units.readCapacityUnits(1L).writeCapacityUnits(12_000L)));
    }
    for (var name : names) {
      Await.until(
          name + " is active",
          () ->
              dynamo.describeTable(table -> table.tableName(name)).table().tableStatus()
                  == TableStatus.ACTIVE);
    }
    // Cuts partitions into thirds until there are enough.
    IntStream.range(0, 3 * FIRST_PARTITIONS)
        .filter(part -> part % 3 != 0)
        .limit(PARTITIONS_PER_TABLE - FIRST_PARTITIONS)
        .forEach(part -> splitEveryTable(part, 3 * FIRST_PARTITIONS));
  }

  private void splitEveryTable(int part, int parts) {
    var admin = cluster.admin();
    var image = admin.image();
    for (var table : image.tables().values()) {
      var cut = Keyspace.segmentRanges(table.schema().rows(), part, parts).getFirst().start();
      admin.submit(new JobSpec.Split(image.partitionOf(cut).partitionId(), cut, 0));
    }
    Await.until(
        "the splits are done",
        () -> admin.image().partitions().size() == image.partitions().size() + TABLES);
  }

  /** Runs a request for each item of a phase, and checks the processes until all are answered. */
  private void runPhase(int phase, int clients, IntConsumer request)
      throws InterruptedException, ExecutionException {
    var threads = Executors.newFixedThreadPool(clients);
    try {
      var requests = new ArrayList<Future<?>>();
      IntStream.range(phase * ITEMS_PER_PHASE, (phase + 1) * ITEMS_PER_PHASE)
          .forEach(item -> requests.add(threads.submit(() -> request.accept(item))));
      threads.shutdown();
      do {
        checkProcesses();
      } while (!threads.awaitTermination(1, TimeUnit.SECONDS));
      checkProcesses();
      for (var answer : requests) {
        answer.get();
      }
    } finally {
      threads.shutdownNow();
    }
  }

  private void checkProcesses() {
    for (var process : cluster.processes()) {
      assertFalse(process.endedByItself(), () -> process + " died:\n" + process.logTail(20));
    }
    peaks.sample();
  }

  private void awaitCaughtUp() {
    var target = cluster.admin().snapshot();
    Await.until(
        "n2 has caught up",
        () -> {
          checkProcesses();
          var now = cluster.admin().snapshot();
          return target.reports().get("n3").replicas().stream()
              .allMatch(other -> {
                var own = now.replica("n2", other.partitionId());
                return own != null && own.alive() && own.appliedIndex() >= other.appliedIndex();
              });
        });
  }

  private void put(int item) {
    dynamo.putItem(put -> put.tableName(table(item)).item(item(item)));
  }

  private void assertStored(int item) {
    var stored =
        dynamo.getItem(
            get -> get.tableName(table(item)).key(Map.of("k", key(item))).consistentRead(true));
    assertTrue(item(item).equals(stored.item()), "item " + item + " differs");
  }

  private Map<String, AttributeValue> item(int item) {
    var value = new byte[item < 2 * ITEMS_PER_PHASE ? LARGE_ITEM_BYTES : LARGEST_ITEM_BYTES];
    new SplittableRandom(seed + item).nextBytes(value);
    return Map.of("k", key(item), "v", AttributeValue.fromB(SdkBytes.fromByteArrayUnsafe(value)));
  }

  private static AttributeValue key(int item) {
    return AttributeValue.fromN(Integer.toString(item));
  }

  private static String table(int item) {
    return "table" + item % TABLES;
  }
}
