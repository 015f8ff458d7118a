package dev.stator.api.smoke;

import static java.util.Comparator.comparing;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toList;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static software.amazon.awssdk.services.dynamodb.model.AttributeValue.fromN;
import static software.amazon.awssdk.services.dynamodb.model.AttributeValue.fromS;

import dev.stator.api.harness.Json;
import dev.stator.api.harness.Splits;
import dev.stator.api.harness.Tables;
import dev.stator.api.smoke.ConsumerProcess.Change;
import dev.stator.client.support.cluster.ClusterSpec;
import dev.stator.client.support.cluster.ThrowawayCluster;
import dev.stator.client.support.http.SdkConnection;
import dev.stator.testing.Await;
import dev.stator.testing.Soak;
import dev.stator.testing.VaultServer;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.Shard;
import software.amazon.awssdk.services.dynamodb.streams.DynamoDbStreamsClient;

/**
 * Flink's connector, the Kinesis Client Library and Vault share one cluster while its partitions
 * split, a storage node is killed and shards close by age.
 */
@Soak
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Isolated("rebuilds the projects in deploy/smoke, which ClientsTest also uses")
class ApplicationsTest {
  private static final String ITEMS = "items";
  private static final String SECRETS = "secrets";
  private static final int ITEM_COUNT = 24;

  @AutoClose private ConsumerProcess flink;
  @AutoClose private ConsumerProcess kcl;
  @AutoClose private VaultServer vault;
  @AutoClose private Splits splits;
  @AutoClose private DynamoDbClient dynamo;
  @AutoClose private DynamoDbStreamsClient streams;
  @AutoClose private ThrowawayCluster cluster;

  private final Map<String, Integer> writeCounts = new TreeMap<>();
  private final Map<String, List<String>> secrets = new TreeMap<>(); // names by folder
  private String streamArn;

  @BeforeAll
  void writeThroughSplitsAndAKill(@TempDir Path directory)
      throws IOException, GeneralSecurityException {
    start(directory);
    writeRound();
    flink.awaitRecords(writeCounts);
    kcl.awaitRecords(writeCounts);

    // The last split is of the half with the shorter log. Flink finds its shards only if their IDs
    // sort after those of the other half, which it already knows.
    writeDuring(() -> splitTables(0.5));
    String lowestId = dynamo.scan(scan -> scan.tableName(ITEMS)).items().getFirst().get("id").s();
    IntStream.range(0, 300).forEach(_ -> writeItem(lowestId));
    writeDuring(() -> splitTables(0.25));
    flink.awaitRecords(writeCounts);
    long partition = writeDuring(() -> splitTables(0.75));

    Await.until("the partition has a leader", () -> cluster.leaderOf(partition) != null);
    var leader = cluster.leaderOf(partition);
    writeDuring(() -> {
      leader.kill();
      return leader;
    });

    var open = openShards();
    Await.until(
        "the shards close by age",
        () -> {
          List.copyOf(writeCounts.keySet()).forEach(this::writeItem); // an empty shard stays open
          return openShards().stream().noneMatch(open::contains);
        });
    writeRound();
  }

  /** The connector reads a shard and its parent concurrently, so it orders only within a shard. */
  @Test
  void flinkReceivesEveryRecordOnceAndEachShardInOrder() {
    flink.awaitRecords(writeCounts);
    var changes = flink.changes();
    var bySequenceNumber = comparing(Change::sequenceNumber);
    assertEveryWriteInOrder(changes.stream().sorted(bySequenceNumber));
    for (var shard : changes.stream().collect(groupingBy(Change::shard)).values()) {
      assertEquals(shard.stream().sorted(bySequenceNumber).toList(), shard);
    }
  }

  /** A worker that loses a lease repeats the records after its checkpoint. */
  @Test
  void kinesisClientLibraryReceivesEveryRecordInOrder() {
    kcl.awaitRecords(writeCounts);
    assertEveryWriteInOrder(kcl.changes().stream().distinct());
  }

  @Test
  void vaultListsAndReadsEverySecret() {
    secrets.forEach((folder, names) -> {
      assertEquals(Map.of("keys", names), vaultData(folder + "?list=true"));
      for (String name : names) {
        String path = folder + "/" + name;
        assertEquals(Map.of("value", "value of " + path), vaultData(path));
      }
    });
  }

  private void start(Path directory) throws IOException, GeneralSecurityException {
    cluster =
        ThrowawayCluster.start(
            new ClusterSpec(1, 3, 1, null).withSettings(Map.of("stream.shard-age", "10s")));
    var router = cluster.endpoints().getFirst();
    var security = cluster.clientSecurity();
    dynamo = SdkConnection.configure(DynamoDbClient.builder(), router, security, 2).build();
    streams = SdkConnection.configure(DynamoDbStreamsClient.builder(), router, security, 2).build();
    splits = new Splits(URI.create(router.url()));
    new Tables(dynamo, () -> ITEMS)
        .create(table -> {
          Tables.keys(table, "id:S");
          table.streamSpecification(
              stream -> stream.streamEnabled(true).streamViewType("NEW_IMAGE"));
        });
    streamArn = dynamo.describeTable(table -> table.tableName(ITEMS)).table().latestStreamArn();
    // The Kinesis Client Library starts first, because it waits up to 40 seconds before it reads.
    kcl = new ConsumerProcess("kcl", router.url(), streamArn);
    flink = new ConsumerProcess("flink", router.url(), streamArn);
    vault = startVault(directory, router.url());
    vault.post("sys/mounts/kv", "{'type':'kv'}");
  }

  /** Without its cache, Vault reads every secret from the table. */
  private static VaultServer startVault(Path directory, String endpoint)
      throws IOException, GeneralSecurityException {
    String config =
        """
        disable_cache = true
        storage "dynamodb" {
          endpoint   = "%s"
          region     = "us-east-1"
          table      = "%s"
          access_key = "test"
          secret_key = "test"
          ha_enabled = "true"
        }
        """
            .formatted(endpoint, SECRETS);
    var file = Files.writeString(directory.resolve("vault.hcl"), config);
    return VaultServer.start(directory, "-config=" + file);
  }

  /** Splits both tables at a share of their key ranges. Returns the new partition of the items. */
  private long splitTables(double share) {
    splits.split(SECRETS, share);
    return splits.split(ITEMS, share);
  }

  /** Writes one round concurrently with an action, and one after it. */
  private <T> T writeDuring(Supplier<T> action) {
    var result = CompletableFuture.supplyAsync(action, Thread::startVirtualThread);
    writeRound();
    T value = result.join();
    writeRound();
    return value;
  }

  /** Writes each item, and adds a secret for it. Vault uses the folder as the partition key. */
  private void writeRound() {
    for (int i = 0; i < ITEM_COUNT; i++) {
      String id = "item" + i;
      String name = "%04d".formatted(writeItem(id));
      String folder = "kv/" + id;
      vault.post(folder + "/" + name, "{'value':'value of %s/%s'}".formatted(folder, name));
      secrets.computeIfAbsent(folder, _ -> new ArrayList<>()).add(name);
    }
  }

  private int writeItem(String id) {
    int n = writeCounts.merge(id, 1, Integer::sum);
    dynamo.putItem(put -> put.tableName(ITEMS).item(Map.of("id", fromS(id), "n", fromN("" + n))));
    return n;
  }

  private List<String> openShards() {
    return streams
        .describeStream(stream -> stream.streamArn(streamArn))
        .streamDescription()
        .shards()
        .stream()
        .filter(shard -> shard.sequenceNumberRange().endingSequenceNumber() == null)
        .map(Shard::shardId)
        .toList();
  }

  private Object vaultData(String path) {
    return ((Map<?, ?>) Json.parse(vault.get(path))).get("data");
  }

  private void assertEveryWriteInOrder(Stream<Change> changes) {
    var received = changes.collect(groupingBy(Change::id, mapping(Change::n, toList())));
    assertEquals(writeCounts.keySet(), received.keySet());
    writeCounts.forEach((id, count) ->
        assertEquals(IntStream.rangeClosed(1, count).boxed().toList(), received.get(id), id));
  }
}
