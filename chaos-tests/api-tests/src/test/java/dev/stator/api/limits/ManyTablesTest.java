package dev.stator.api.limits;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.api.harness.RawAnswer;
import dev.stator.api.harness.RawClient;
import dev.stator.api.harness.RawRequest;
import dev.stator.client.support.cluster.ClusterSpec;
import dev.stator.client.support.cluster.ServerProcess;
import dev.stator.client.support.cluster.ServerRole;
import dev.stator.client.support.cluster.ThrowawayCluster;
import dev.stator.model.Bytes;
import dev.stator.runtime.file.MirroredFile;
import dev.stator.testing.Await;
import dev.stator.testing.ProductionJvm;
import dev.stator.testing.Soak;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Fills a cluster with tables until it refuses more, then kills its processes. It reaches the limit
 * of 10,000 tables and the limit in bytes, with a map above gRPC's 16 MB. The control plane's
 * LargeMetadataTest checks both limits in CI.
 */
@Soak
@Isolated("its load needs all cores")
@ProductionJvm
class ManyTablesTest {
  private static final int TABLES = 10_000;
  private static final int CLIENTS = 8;
  private static final String KEY = "{\"id\":{\"S\":\"k\"}}";

  /** A letter that takes four bytes, both in UTF-8 and on the heap. */
  private static final String WIDE_LETTER = Character.toString(0x20000);

  private static final String LARGEST_TAGS =
      IntStream.range(10, 60)
          .mapToObj(i ->
              "{\"Key\":\"%d%s\",\"Value\":\"%s\"}"
                  .formatted(i, WIDE_LETTER.repeat(126), WIDE_LETTER.repeat(256)))
          .collect(Collectors.joining(",", ",\"Tags\":[", "]"));

  @TempDir Path directory;
  private RawClient client;

  @Test
  void aFullClusterRefusesTablesAndSurvivesKills() throws Exception {
    try (var cluster = ThrowawayCluster.start(new ClusterSpec(1, 3, 1, directory))) {
      client = new RawClient(URI.create("http://" + cluster.endpoints().getFirst()));
      inParallel(TABLES, this::createWithItem);
      create("extra", "")
          .refused(
              "LimitExceededException",
              "Subscriber limit exceeded: There is a limit of 10000 tables per subscriber");

      int deleted = TABLES / 10;
      inParallel(deleted, number -> call("DeleteTable", name(number), "").ok());
      int total = TABLES - deleted + fillWithLargeTables();
      var metrics = metrics();
      assertFalse(metrics.contains(name(0)), "the series of a deleted table are removed");
      assertTrue(metrics.lines().count() < 200_000, "the number of series is bounded");

      var controlPlane = cluster.processes(ServerRole.CONTROL_PLANE).getFirst();
      var router = cluster.processes(ServerRole.ROUTER).getFirst();
      var node = cluster.processes(ServerRole.STORAGE_NODE).getFirst();
      for (var process : List.of(controlPlane, router, node)) {
        assertTrue(process.isAlive(), process.name());
        process.kill();
      }
      router.start();
      node.start();
      Await.until("the router to serve from its map file", () -> hasItem(TABLES - 1));

      controlPlane.start();
      router.kill();
      MirroredFile.of(router.dataFolder().resolve("map")).delete();
      router.start();
      Await.until("the router to fetch the whole map", () -> hasItem(TABLES - 1));
      Await.until("all tables to be listed", () -> countTables() == total);
      inParallel(TABLES - deleted, number -> assertTrue(hasItem(deleted + number)));

      assertEquals(
          "LimitExceededException", create("extra-with-a-longer-name", LARGEST_TAGS).errorType());
      call("DeleteTable", "large", "").ok();
      Await.until("the deletion", () -> call("DescribeTable", "large", "").status() == 400);
      create("again", LARGEST_TAGS).ok();
      assertEquals(
          List.of(), cluster.processes().stream().filter(ServerProcess::endedByItself).toList());
    }
  }

  private void createWithItem(int number) {
    var stream =
        ",\"StreamSpecification\":{\"StreamEnabled\":true,\"StreamViewType\":\"KEYS_ONLY\"}";
    create(name(number), stream).ok();
    Await.until(
        name(number) + " to accept an item",
        () -> call("PutItem", name(number), ",\"Item\":" + KEY).status() == 200);
  }

  private int fillWithLargeTables() throws Exception {
    create("large", LARGEST_TAGS).ok();
    var created = new AtomicInteger(1);
    inParallel(CLIENTS, writer -> created.addAndGet(createUntilRefused("large-" + writer + "-")));
    return created.get();
  }

  private int createUntilRefused(String prefix) {
    for (int created = 0; ; created++) {
      var answer = create(prefix + created, LARGEST_TAGS);
      if (answer.status() != 200) {
        answer.refused(
            "LimitExceededException",
            "Subscriber limit exceeded: There is a limit of 40 MB for the definitions of all"
                + " tables. Delete tables, indexes or tags.");
        return created;
      }
    }
  }

  private boolean hasItem(int number) {
    try {
      var answer = call("GetItem", name(number), ",\"ConsistentRead\":true,\"Key\":" + KEY);
      return answer.status() == 200 && answer.json().containsKey("Item");
    } catch (UncheckedIOException notListeningYet) {
      return false;
    }
  }

  private int countTables() {
    int count = 0;
    for (var request = "{}"; ; ) {
      var page = client.call("ListTables", request).ok();
      count += ((List<?>) page.get("TableNames")).size();
      if (!(page.get("LastEvaluatedTableName") instanceof String last)) {
        return count;
      }
      request = "{\"ExclusiveStartTableName\":\"" + last + "\"}";
    }
  }

  private String metrics() {
    var request = new RawRequest("GET", "/metrics", List.of(), Bytes.EMPTY);
    var answer = client.send(request.with("Host", client.endpoint().getAuthority()));
    assertEquals(200, answer.status());
    assertTrue(answer.text().contains("SuccessfulRequestLatency_count{TableName=\"table-"));
    return answer.text();
  }

  private RawAnswer create(String name, String more) {
    return call(
        "CreateTable",
        name,
        ",\"BillingMode\":\"PAY_PER_REQUEST\""
            + ",\"AttributeDefinitions\":[{\"AttributeName\":\"id\",\"AttributeType\":\"S\"}]"
            + ",\"KeySchema\":[{\"AttributeName\":\"id\",\"KeyType\":\"HASH\"}]"
            + more);
  }

  private RawAnswer call(String operation, String table, String more) {
    return client.call(operation, "{\"TableName\":\"" + table + "\"" + more + "}");
  }

  private static String name(int number) {
    return "table-%05d".formatted(number);
  }

  private static void inParallel(int count, IntConsumer action) throws Exception {
    var tasks = new ArrayList<Callable<Object>>();
    IntStream.range(0, count).forEach(i -> tasks.add(Executors.callable(() -> action.accept(i))));
    try (var clients = Executors.newFixedThreadPool(CLIENTS)) {
      for (var result : clients.invokeAll(tasks)) {
        result.get();
      }
    }
  }
}
