package dev.stator.api.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.stator.client.HostPort;
import dev.stator.client.experiment.result.Check;
import dev.stator.client.experiment.result.LoadResult;
import dev.stator.client.experiment.result.ResultFile;
import dev.stator.client.support.discovery.Routers;
import dev.stator.client.support.http.DynamoClient;
import dev.stator.client.support.table.TableClient;
import dev.stator.testing.LocalStator;
import dev.stator.testing.Slow;
import dev.stator.testing.TestProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code stator workload} as a user does. */
@Slow
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class WorkloadTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(5);
  private static final String TABLE =
      """
      {"TableName": "%s", "BillingMode": "PAY_PER_REQUEST",
       "KeySchema": [{"AttributeName": "PK", "KeyType": "HASH"}, {"AttributeName": "SK", "KeyType": "RANGE"}],
       "AttributeDefinitions": [{"AttributeName": "PK", "AttributeType": "S"},
         {"AttributeName": "SK", "AttributeType": "S"}, {"AttributeName": "state", "AttributeType": "S"}],
       "GlobalSecondaryIndexes": [{"IndexName": "ByState", "Projection": {"ProjectionType": "ALL"},
         "KeySchema": [{"AttributeName": "state", "KeyType": "HASH"}]}]}
      """;

  private static LocalStator server;
  private static DynamoClient client;

  @TempDir Path directory;

  @BeforeAll
  static void start() {
    server = LocalStator.singleNode();
    client = Routers.of(List.of(HostPort.parse(endpoint()))).client(TIMEOUT, TIMEOUT);
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  private static String endpoint() {
    return server.endpoint().toString();
  }

  private static JsonNode call(String operation, String body) {
    return client.call(operation, body).require(operation).json();
  }

  private static void create(String table) throws InterruptedException {
    call("CreateTable", TABLE.formatted(table));
    new TableClient(Routers.of(List.of(HostPort.parse(endpoint()))), table).awaitActive();
  }

  private static int count(String table) {
    return call("Scan", "{\"TableName\":\"" + table + "\",\"ConsistentRead\":true}")
        .path("Count")
        .asInt();
  }

  private static boolean exists(String table) {
    return client.call("DescribeTable", "{\"TableName\":\"" + table + "\"}").ok();
  }

  private void write(String file, String text) throws IOException {
    Files.writeString(directory.resolve(file), text);
  }

  private TestProcess start(String arguments) {
    return TestProcess.start(
        TestProcess.stator(arguments.replace("$URL", endpoint()).split(" ", -1))
            .directory(directory.toFile()));
  }

  private String stator(int exitCode, String arguments, String... texts) {
    try (var process = start(arguments)) {
      var result = process.awaitExit(TIMEOUT);
      assertEquals(exitCode, result.exitCode(), result.output());
      Stream.of(texts)
          .forEach(
              text -> assertTrue(result.output().contains(text), text + " in " + result.output()));
      return result.output();
    }
  }

  private LoadResult results(String file) {
    return ResultFile.read(directory.resolve(file)).load();
  }

  /** The data would take minutes within the limits, and the load must meet them again. */
  @Test
  void findsAHotIndexKeyOnATemporaryCluster() throws IOException {
    write("tables.json", TABLE.formatted("Shop"));
    write(
        "shop.yaml",
        """
        tables: tables.json
        values: {order: {sequence: 1}, any-order: {uniform: order}}
        data: [{table: Shop, count: 300, item: &order {PK: O#<order>, SK: ORDER, state: OPEN}}]
        patterns:
          place: {weight: 4, PutItem: {TableName: Shop, Item: *order}}
          view: {GetItem: {TableName: Shop, Key: {PK: O#<any-order>, SK: ORDER}}}
        stages: [{rate: 3750, for: 12s}]
        scale: 100
        attempts: 1
        expect: {sent: 1%, failed: 100%, patterns: {place: {throttled: 0}, view: {throttled: 0}}}
        """);

    stator(
        1,
        "workload run shop.yaml --single-node --results run.json --report run.html",
        "ByState",
        "OPEN");

    var result = ResultFile.read(directory.resolve("run.json"));
    assertEquals(100, result.info().scale());
    assertEquals(450, result.load().total().offered().total(), 1);
    assertEquals(
        List.of("place throttled"),
        result.checks().stream().filter(check -> !check.met()).map(Check::name).toList());
    assertTrue(Files.readString(directory.resolve("run.html")).contains("ByState"));
  }

  @Test
  void sendsEveryOperationAndDeletesOnlyItsOwnTable() throws Exception {
    create("Theirs");
    write(
        "tables.json",
        TABLE.formatted("Theirs")
            + TABLE.formatted("Own").replaceFirst("\\{", "{\"DeletionProtectionEnabled\": true,"));
    write(
        "all.yaml",
        """
        tables: tables.json
        values: {user: {zipf: 30}, event: {sequence: 1}, text: {size: 1500}}
        data: [{table: Own, for-each: user, item: {PK: <user>, SK: A, state: NEW, text: <text>}}]
        patterns:
          get: {GetItem: {TableName: Own, Key: &key {PK: <user>, SK: A}}}
          miss: {GetItem: {TableName: Own, Key: {PK: <user>, SK: B}}}
          put: {PutItem: {TableName: Theirs, Item: {PK: <event>, SK: é}}}
          update: {UpdateItem: {TableName: Own, Key: *key, UpdateExpression: "ADD n :n", ExpressionAttributeValues: {":n": 1}}}
          delete: {DeleteItem: {TableName: Own, Key: {PK: <user>, SK: C}}}
          scan: {Scan: {TableName: Own, Limit: 5}}
          query:
            Query:
              TableName: Own
              IndexName: ByState
              KeyConditionExpression: "#s = :s"
              ExpressionAttributeNames: {"#s": state}
              ExpressionAttributeValues: {":s": NEW}
          batch-get: {BatchGetItem: {RequestItems: {Own: {Keys: [{repeat: 10, PK: <user>, SK: A}]}}}}
          batch-put: {BatchWriteItem: {RequestItems: {Own: [{repeat: 5, PutRequest: {Item: {PK: <user>, SK: D}}}]}}}
          read-all: {TransactGetItems: {TransactItems: [{repeat: 2, Get: {TableName: Own, Key: {PK: <event>, SK: E}}}]}}
          write-all: {TransactWriteItems: {TransactItems: [{repeat: 2, Put: {TableName: Own, Item: {PK: <event>, SK: F}}}]}}
          rejected:
            TransactWriteItems:
              TransactItems: [ConditionCheck: {TableName: Own, Key: {PK: <event>, SK: G}, ConditionExpression: attribute_exists(PK)}]
        stages: [{rate: 20..100, for: 2s}]
        expect: {sent: 1%}
        """);

    String output =
        stator(
            0,
            "workload run all.yaml --endpoint $URL --yes --results run.json",
            "did not create Theirs at",
            "does not enforce capacity",
            "100% of the reads of miss found no item");

    assertFalse(output.contains("reads of get found"), output);
    assertFalse(exists("Own"));
    var load = results("run.json");
    assertEquals(load.pattern("put").orElseThrow().completed().count(), count("Theirs"));
    for (var pattern : load.patterns()) {
      assertTrue(pattern.completed().count() > 0, pattern.name());
      assertEquals(pattern.name().equals("rejected"), pattern.units().isEmpty(), pattern.name());
    }
  }

  @Test
  void anInvalidExpressionStopsTheRunBeforeAnyWrite() throws Exception {
    create("Untouched");
    write(
        "bad.yaml",
        """
        data: [{table: Untouched, item: {PK: a, SK: b}}]
        patterns:
          good: {PutItem: {TableName: Untouched, Item: {PK: c, SK: d}}}
          bad: {UpdateItem: {TableName: Untouched, Key: {PK: a, SK: b}, UpdateExpression: REMOVE status}}
        stages: [{rate: 10, for: 1s}]
        """);

    stator(2, "workload run bad.yaml --endpoint $URL --yes", "bad.yaml:4: ", "reserved keyword");

    assertEquals(0, count("Untouched"));
  }

  @Test
  void aStarterFileFollowsTheKeysOfATableAndRuns() throws Exception {
    create("Existing");
    String put =
        "{\"TableName\":\"Existing\",\"Item\":{\"PK\":{\"S\":\"USER#ada\"},\"SK\":{\"S\":\"%s\"}%s}}";
    call("PutItem", put.formatted("PROFILE", ""));
    call("PutItem", put.formatted("ORDER#17", ",\"state\":{\"S\":\"OPEN\"}"));

    stator(0, "workload new start.yaml --table Existing --endpoint $URL");
    stator(2, "workload new start.yaml --table Existing --endpoint $URL", "already exists");

    String text = Files.readString(directory.resolve("start.yaml"));
    assertTrue(text.contains("{PK: USER#<user>, SK: ORDER#<order>, state: OPEN,"), text);
    assertFalse(text.contains("ada"), text);
    write("start.yaml", text.replaceAll("for: \\d+s", "for: 1s") + "  sent: 1%\n");
    String output =
        stator(
            0,
            "workload run start.yaml --endpoint $URL --yes",
            "query-order-by-state",
            "get-profile");
    assertFalse(output.contains("reads of get-"), output);
  }

  @Test
  void anInterruptedLoadRestoresTheLimitsOfAKeptTable() throws Exception {
    write("tables.json", TABLE.formatted("Kept"));
    write(
        "kept.yaml",
        """
        tables: tables.json
        values: {n: {sequence: 1}}
        data: [{table: Kept, count: 10000000, item: &item {PK: <n>, SK: A}}]
        patterns: {put: {PutItem: {TableName: Kept, Item: *item}}}
        stages: [{rate: 1, for: 1s}]
        """);
    try (var run = start("workload run kept.yaml --endpoint $URL --keep-tables")) {
      run.awaitOutput("items into Kept");
      assertEquals(1, tags("Kept").size());
      run.terminate();
      run.awaitExit(TIMEOUT);
    }
    assertEquals(0, tags("Kept").size());
  }

  private static JsonNode tags(String table) {
    var arn = call("DescribeTable", "{\"TableName\":\"" + table + "\"}").at("/Table/TableArn");
    return call("ListTagsOfResource", "{\"ResourceArn\":" + arn + "}").path("Tags");
  }

  /** A slow machine can miss the start. The generators then say so, and get more time. */
  @Test
  void twoGeneratorsShareTheRateAndTheSequence() throws Exception {
    for (int seconds = 8; ; seconds *= 3) {
      String table = "Shared" + seconds;
      write("tables.json", TABLE.formatted(table));
      write(
          "shared.yaml",
          """
          tables: tables.json
          values: {n: {sequence: 1}}
          data: [{table: %s, count: 7, item: &item {PK: <n>, SK: A}}]
          patterns: {put: {PutItem: {TableName: %1$s, Item: *item}}}
          stages: [{rate: 25, for: 3s}]
          expect: {sent: 1%%}
          """
              .formatted(table));
      String run =
          "workload run shared.yaml --endpoint $URL --yes --start-at "
              + Instant.now().plusSeconds(seconds);
      try (var first = start(run + " --generator 1/2 --results 1.json");
          var second = start(run + " --generator 2/2 --results 2.json")) {
        var ends = List.of(first.awaitExit(TIMEOUT), second.awaitExit(TIMEOUT));
        if (seconds < 60 && ends.stream().anyMatch(end -> end.output().contains("--start-at"))) {
          continue;
        }
        ends.forEach(end -> assertEquals(0, end.exitCode(), end.output()));
      }
      var totals = List.of(results("1.json").total(), results("2.json").total());
      assertEquals(
          List.of(38L, 37L), totals.stream().map(total -> total.offered().count()).toList());
      assertEquals(
          7 + totals.stream().mapToLong(total -> total.completed().count()).sum(), count(table));
      stator(0, "results show 1.json", "covers 1 of 2 generators");
      String merged = stator(0, "results merge 1.json 2.json", "75 operations offered");
      assertFalse(merged.contains("of 2 generators"), merged);
      return;
    }
  }

  /** Each item consumes one unit, unless a retry also repeats the processed part of its batch. */
  @Test
  void runsInAnExperimentAndResendsOnlyUnprocessedItems() throws IOException {
    write("tables.json", TABLE.formatted("Events"));
    write(
        "events.yaml",
        """
        tables: tables.json
        values: {n: {sequence: 1}}
        patterns:
          import: {BatchWriteItem: {RequestItems: {Events: [{repeat: 10, PutRequest: {Item: {PK: <n>, SK: A}}}]}}}
        stages: [{rate: 10, for: 6s}]
        attempts: 30
        expect: {sent: 1%, patterns: {import: {throttled: 0}}}
        """);
    write(
        "faults.yaml",
        """
        cluster: {single-node: true}
        load: {workload: events.yaml}
        timeline: [{at: 0s, fault: unprocessed, table: Events, probability: 0.3}]
        expect: {failed: 0}
        """);

    stator(1, "experiment run faults.yaml --output out");

    var result = ResultFile.read(directory.resolve("out/results.json"));
    assertEquals(
        List.of("import throttled"),
        result.checks().stream().filter(check -> !check.met()).map(Check::name).toList());
    var total = result.load().total();
    assertEquals(10 * total.completed().count(), total.units().getFirst().units().count());
  }
}
