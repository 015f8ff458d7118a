package dev.stator.chaos.crash;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.stator.admin.verify.IndexVerdict;
import dev.stator.admin.verify.IndexVerification;
import dev.stator.client.support.cluster.ClusterSpec;
import dev.stator.client.support.cluster.ServerProcess;
import dev.stator.client.support.cluster.ThrowawayCluster;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.key.Keyspace;
import dev.stator.model.table.IndexSchema;
import dev.stator.model.table.TableSchema;
import dev.stator.testing.Soak;
import dev.stator.testing.cluster.TestClient;
import dev.stator.testing.cluster.TestCluster;
import dev.stator.testing.cluster.Timeouts;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * A table of a cluster of real processes is given an index while it is written to, and processes
 * are killed when some of its items are in the index and others are not. The index is shown as
 * active when it has every item, not before, and equals what the items say.
 */
@NullMarked
@TestInstance(Lifecycle.PER_CLASS)
@Timeout(300)
@Soak
@Isolated("its servers must answer clients with short timeouts")
class IndexCrashTest {
  private static final int ITEMS = 10_000;

  /** A log entry brings so many bytes of items into an index that it takes hundreds of them. */
  private static final int PADDING = 4_000;

  private static final int WRITES_WITHOUT_THEM = 50;
  private static final Pattern PROGRESS =
      Pattern.compile(
          "\"BackfillProgress\":\\{\"ItemsDone\":([1-9]\\d*),\"ItemsAbout\":(\\d+),\"MillisLeft\":");
  private static final Duration TIMEOUT = Duration.ofSeconds(90);

  private final TestCluster cluster =
      new TestCluster(
          ThrowawayCluster.start(new ClusterSpec(1, 3, 1, null)),
          Timeouts.DEFAULT.withCondition(TIMEOUT).withPollInterval(Duration.ofMillis(5)));
  private final TestClient client = cluster.client;
  private final AckedWrites writes = new AckedWrites(cluster.processes.endpoints(), ITEMS, PADDING);

  @BeforeAll
  void load() {
    writes.load();
  }

  @BeforeEach
  void write() {
    writes.start();
  }

  @AfterAll
  void close() {
    writes.close();
    cluster.close();
  }

  @Test
  void theLeaderOfTheItemsDies() {
    add("byItems");
    dieMidway("byItems", () -> List.of(leader(items())));
  }

  @Test
  void theLeaderOfTheIndexRowsDies() {
    add("byRows");
    while (rows("byRows").equals(items())) {
      update("{\"Delete\":{\"IndexName\":\"byRows\"}}");
      client.await("the index is gone", () -> !described("byRows").contains("IndexStatus"));
      add("byRows");
    }
    dieMidway("byRows", () -> List.of(leader(rows("byRows"))));
  }

  @Test
  void theControlPlaneDies() {
    add("byControlPlane");
    dieMidway("byControlPlane", () -> List.of(controlPlane()));
  }

  @Test
  void aBackfillSurvivesTheLossOfTheTableLeaderAndTheControlPlane() {
    add("byBoth");
    dieMidway("byBoth", () -> List.of(leader(items()), controlPlane()));
  }

  private void dieMidway(String index, Supplier<List<ServerProcess>> victims) {
    var dying = victims.get();
    client.await("some items are in " + index, () -> midway(index));
    dying.forEach(ServerProcess::kill);
    long before = writes.acknowledged();
    client.await("writes go on", () -> writes.acknowledged() >= before + WRITES_WITHOUT_THEM);
    dying.forEach(ServerProcess::start);
    client.await(
        index + " is active", () -> described(index).contains("\"IndexStatus\":\"ACTIVE\""));
    writes.stop();
    assertFalse(described(index).contains("BackfillProgress"));
    client.await("the inspector's map is as far as the router's", () -> noneIsBuilt(record()));
    assertEqual();
    // An eventually consistent read may be answered by who was just started.
    client.await(index + " shows every item", () -> count(index) == ITEMS);
  }

  private boolean midway(String index) {
    var progress = PROGRESS.matcher(described(index));
    return progress.find() && Long.parseLong(progress.group(1)) < Long.parseLong(progress.group(2));
  }

  private void assertEqual() {
    try {
      var verdicts = new IndexVerification(cluster.admin(), TIMEOUT).run();
      assertEquals(
          List.of(),
          verdicts.stream()
              .filter(verdict -> !verdict.good() || verdict.backfilling())
              .map(IndexVerdict::line)
              .toList());
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  private void add(String index) {
    update(
        """
        {"Create":{"IndexName":"%s","Projection":{"ProjectionType":"KEYS_ONLY"},
         "KeySchema":[{"AttributeName":"id","KeyType":"HASH"},{"AttributeName":"n","KeyType":"RANGE"}]}}\
        """
            .formatted(index));
    client.await(
        "items are brought into " + index,
        () -> !described(index).contains("\"Backfilling\":false"));
  }

  private void update(String change) {
    writes.must(
        "UpdateTable",
        """
        {"TableName":"Acked","GlobalSecondaryIndexUpdates":[%s],
         "AttributeDefinitions":[{"AttributeName":"id","AttributeType":"S"},
                                 {"AttributeName":"n","AttributeType":"N"}]}\
        """
            .formatted(change));
  }

  /** What DescribeTable says of an index: empty when there is none. */
  private String described(String index) {
    var table = writes.must("DescribeTable", "{\"TableName\":\"Acked\"}");
    int at = table.indexOf("{\"IndexName\":\"" + index + "\"");
    int next = table.indexOf("{\"IndexName\"", at + 1);
    return at < 0 ? "" : table.substring(at, next < 0 ? table.length() : next);
  }

  private int count(String index) {
    var page = "{\"TableName\":\"Acked\",\"Select\":\"COUNT\",\"IndexName\":\"" + index + "\"}";
    return Integer.parseInt(writes.must("Scan", page).replaceAll(".*\"Count\":(\\d+).*", "$1"));
  }

  private static boolean noneIsBuilt(TableRecord table) {
    return table.schema().globalIndexes().stream().noneMatch(table::builds);
  }

  private TableRecord record() {
    return cluster.admin().image().tables().values().iterator().next();
  }

  private TableSchema table() {
    return record().schema();
  }

  private PartitionRecord items() {
    return partitionAt(table().tableId());
  }

  private PartitionRecord rows(String index) {
    return partitionAt(
        table().globalIndexes().stream()
            .filter(each -> each.name().equals(index))
            .mapToInt(IndexSchema::id)
            .findFirst()
            .orElseThrow());
  }

  private PartitionRecord partitionAt(int id) {
    return client.partitionOf(Keyspace.tableStart(id));
  }

  private ServerProcess leader(PartitionRecord partition) {
    client.await(
        "a partition is led", () -> cluster.processes.leaderOf(partition.partitionId()) != null);
    return Objects.requireNonNull(cluster.processes.leaderOf(partition.partitionId()));
  }

  private ServerProcess controlPlane() {
    return Objects.requireNonNull(cluster.processes.controlPlaneLeader());
  }
}
