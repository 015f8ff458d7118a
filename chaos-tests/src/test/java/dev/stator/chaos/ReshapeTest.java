package dev.stator.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.admin.AdminClient;
import dev.stator.admin.AdminException;
import dev.stator.admin.verify.IndexVerification;
import dev.stator.admin.verify.Verification;
import dev.stator.chaos.crash.Moves;
import dev.stator.client.support.cluster.ClusterSpec;
import dev.stator.client.support.cluster.ServerProcess;
import dev.stator.client.support.cluster.ServerRole;
import dev.stator.client.support.cluster.ThrowawayCluster;
import dev.stator.client.support.http.DynamoClient;
import dev.stator.client.support.http.DynamoReply;
import dev.stator.model.Bytes;
import dev.stator.model.cluster.JobRecord;
import dev.stator.model.cluster.JobSpec;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.Keyspace;
import dev.stator.model.table.TableSchema;
import dev.stator.proto.node.ReplicaReport;
import dev.stator.testing.Soak;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * A cluster of real processes that is split, moved, merged, drained and rebuilt by jobs while a
 * client writes and indexes are built, and whose control plane is killed in the middle. Every write
 * is acknowledged, and found in the end, in the indexes, too.
 */
@Timeout(420)
@Soak
@Isolated("its servers must answer clients with short timeouts")
class ReshapeTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final int KEYS = 200;

  private final Map<String, Integer> acknowledged = new ConcurrentHashMap<>();
  private final AtomicBoolean writing = new AtomicBoolean(true);
  private volatile String refused = "";

  @Test
  void aClusterIsReshapedWhileItServes() throws InterruptedException {
    try (var cluster = ThrowawayCluster.start(new ClusterSpec(1, 4, 1, null))) {
      var client =
          new DynamoClient(cluster.endpoints(), Duration.ofSeconds(5), Duration.ofSeconds(30));
      // Provisioned for two partitions: it has them for itself before it is ACTIVE.
      ok(
          client.call(
              "CreateTable",
              "{\"TableName\":\"Music\",\"KeySchema\":[{\"AttributeName\":\"k\",\"KeyType\":\"HASH\"}],"
                  + "\"AttributeDefinitions\":[{\"AttributeName\":\"k\",\"AttributeType\":\"S\"}],"
                  + "\"ProvisionedThroughput\":{\"ReadCapacityUnits\":10,\"WriteCapacityUnits\":2000}}"));
      var admin = cluster.admin();
      await("the table's partitions", () -> partitionsOfMusic(admin) == 2);
      await("the table", () -> describe(client).contains("\"TableStatus\":\"ACTIVE\""));
      var writer = Thread.ofVirtual().start(() -> write(client));
      await("the items", () -> acknowledged.size() == KEYS);

      var split = admin.submit(new JobSpec.Split(holding(admin).partitionId(), null, 0));
      var again = admin.submit(new JobSpec.Split(holding(admin).partitionId(), null, 0));
      restart(cluster.processes(ServerRole.CONTROL_PLANE).getFirst());
      done(admin, split);
      done(admin, again);
      assertEquals(4, partitionsOfMusic(admin));

      move(admin, client);
      merge(admin, client);
      var victim = holding(admin).replicas().getFirst();
      done(admin, admin.submit(new JobSpec.Drain(victim), /* acceptZoneRisk= */ true));
      empties(admin, victim);
      stopForAWhile(cluster, victim);
      done(admin, admin.submit(new JobSpec.Undrain(victim)));
      killAndRebuild(cluster, holding(admin).replicas().getLast());

      writing.set(false);
      writer.join();
      check(client);
      var verdicts = new Verification(admin, TIMEOUT).run();
      verdicts.forEach(verdict -> assertTrue(verdict.equal(), verdict.line()));
      verifyIndexes(admin);
    }
  }

  /**
   * While the second half of the table is adopted by the first, items are brought into an index.
   */
  private static void merge(AdminClient admin, DynamoClient client) throws InterruptedException {
    active(client);
    var left = holding(admin);
    var right = admin.image().partitionOf(Objects.requireNonNull(left.end()));
    assertNotNull(right);
    var job = admin.submit(new JobSpec.Merge(left.partitionId(), right.partitionId()));
    createIndex(client, "duringMerge", "v", "N");
    done(admin, job);
    active(client);
  }

  private static void createIndex(DynamoClient client, String name, String key, String type) {
    ok(
        client.call(
            "UpdateTable",
            "{\"TableName\":\"Music\",\"AttributeDefinitions\":[{\"AttributeName\":\"%s\",\"AttributeType\":\"%s\"}],"
                    .formatted(key, type)
                + "\"GlobalSecondaryIndexUpdates\":[{\"Create\":{\"IndexName\":\"%s\","
                    .formatted(name)
                + "\"KeySchema\":[{\"AttributeName\":\"%s\",\"KeyType\":\"HASH\"}],".formatted(key)
                + "\"Projection\":{\"ProjectionType\":\"ALL\"},"
                + "\"ProvisionedThroughput\":{\"ReadCapacityUnits\":10,\"WriteCapacityUnits\":10}}}]}"));
  }

  private static void active(DynamoClient client) throws InterruptedException {
    await(
        "the indexes",
        () -> {
          var described = describe(client);
          return !described.contains("CREATING") && !described.contains("UPDATING");
        });
  }

  private static void verifyIndexes(AdminClient admin) throws InterruptedException {
    var verdicts = new IndexVerification(admin, TIMEOUT).run();
    assertEquals(2, verdicts.size());
    for (var verdict : verdicts) {
      assertTrue(verdict.good() && verdict.rows() == KEYS, verdict.line());
    }
  }

  private static void move(AdminClient admin, DynamoClient client) throws InterruptedException {
    var move = Moves.toFreeNode(admin.image(), holding(admin));
    var job = admin.submit(move);
    createIndex(client, "duringMove", "p", "S");
    done(admin, job);
    var moved = Set.copyOf(holding(admin).replicas());
    assertTrue(moved.contains(move.to()) && !moved.contains(move.from()), moved.toString());
    await("nothing left of what was moved by " + move, () -> Moves.left(admin, move));
  }

  private static ServerProcess processOf(ThrowawayCluster cluster, String nodeId) {
    var node = cluster.admin().image().nodes().get(nodeId);
    return cluster.processOf(Objects.requireNonNull(node));
  }

  /** Nobody needs it: each request is answered at once, though nobody sends it twice. */
  private static void stopForAWhile(ThrowawayCluster cluster, String drained) {
    var process = processOf(cluster, drained);
    var once = new DynamoClient(cluster.endpoints(), Duration.ofSeconds(5), Duration.ZERO);
    for (int i = 0; i < 3 * KEYS; i++) {
      if (i == KEYS) {
        process.stop(Duration.ofSeconds(10));
      } else if (i == 2 * KEYS) {
        process.start();
      }
      get(once, "key-" + i % KEYS);
    }
  }

  private static void restart(ServerProcess process) {
    process.kill();
    process.start();
  }

  /** A dead node's replicas are made on another; what it still has is removed when it is back. */
  private static void killAndRebuild(ThrowawayCluster cluster, String nodeId)
      throws InterruptedException {
    var admin = cluster.admin();
    var process = processOf(cluster, nodeId);
    process.kill();
    done(admin, drain(admin, nodeId));
    assertFalse(
        admin.image().partitions().values().stream()
            .anyMatch(partition -> partition.replicas().contains(nodeId)));
    process.start();
    empties(admin, nodeId);
  }

  /** Refused while a node that was started again is not yet known to live. */
  private static JobRecord drain(AdminClient admin, String nodeId) throws InterruptedException {
    var submitted = new AtomicReference<JobRecord>();
    await(
        "a node for what is on " + nodeId,
        () -> {
          try {
            submitted.set(admin.submit(new JobSpec.Drain(nodeId), /* acceptZoneRisk= */ true));
            return true;
          } catch (AdminException noRoomYet) {
            return false;
          }
        });
    return Objects.requireNonNull(submitted.get());
  }

  private static void empties(AdminClient admin, String nodeId) throws InterruptedException {
    await(
        nodeId + " to be empty",
        () -> {
          var report = admin.snapshot().reports().get(nodeId);
          return report != null
              && report.replicas().stream()
                  .allMatch(replica -> replica.role().equals(ReplicaReport.REMOVED));
        });
  }

  private static PartitionRecord holding(AdminClient admin) {
    var partition = admin.image().partitionOf(Keyspace.tableStart(music(admin).tableId()));
    assertNotNull(partition);
    return partition;
  }

  private static long partitionsOfMusic(AdminClient admin) {
    var image = admin.image();
    if (image.tables().isEmpty()) {
      return 0;
    }
    var range = Keyspace.tableRanges(music(admin)).getFirst();
    return image.partitions().values().stream()
        .filter(each -> within(range, each.start(), each.end()))
        .count();
  }

  private static boolean within(KeyRange range, Bytes start, @Nullable Bytes end) {
    var part = new KeyRange(start, end);
    return part.equals(range.intersection(part));
  }

  private static TableSchema music(AdminClient admin) {
    return admin.image().tables().values().iterator().next().schema();
  }

  private static void done(AdminClient admin, JobRecord submitted) throws InterruptedException {
    await(
        submitted.spec().text(),
        () -> {
          var job = admin.job(submitted.jobId());
          assertTrue(job == null || job.state() != JobRecord.State.FAILED, String.valueOf(job));
          return job != null && job.state() == JobRecord.State.DONE;
        });
  }

  private static void await(String what, BooleanSupplier condition) throws InterruptedException {
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() > deadline) {
        throw new AssertionError("waited in vain for " + what);
      }
      Thread.sleep(20);
    }
  }

  private static String describe(DynamoClient client) {
    return client.call("DescribeTable", "{\"TableName\":\"Music\"}").body();
  }

  private static String ok(DynamoReply reply) {
    assertTrue(reply.ok(), reply.body());
    return reply.body();
  }

  private static String get(DynamoClient client, String key) {
    return ok(
        client.call(
            "GetItem",
            "{\"TableName\":\"Music\",\"ConsistentRead\":true,\"Key\":{\"k\":{\"S\":\"%s\"}}}"
                .formatted(key)));
  }

  private void write(DynamoClient client) {
    for (int i = 0; writing.get(); i++) {
      var key = "key-" + i % KEYS;
      var reply =
          client.call(
              "PutItem",
              "{\"TableName\":\"Music\",\"Item\":{\"k\":{\"S\":\"%s\"},\"v\":{\"N\":\"%d\"},\"p\":{\"S\":\"%s\"}}}"
                  .formatted(key, i, "x".repeat(300)));
      if (!reply.ok()) {
        refused = reply.body();
        return;
      }
      acknowledged.put(key, i);
    }
  }

  private void check(DynamoClient client) {
    assertEquals("", refused);
    assertEquals(KEYS, acknowledged.size());
    acknowledged.forEach((key, value) -> {
      var item = get(client, key);
      assertTrue(item.contains("\"v\":{\"N\":\"%d\"}".formatted(value)), key + ": " + item);
    });
    var scanned =
        ok(
            client.call(
                "Scan", "{\"TableName\":\"Music\",\"Select\":\"COUNT\",\"ConsistentRead\":true}"));
    assertTrue(scanned.contains("\"Count\":" + KEYS), scanned);
  }
}
