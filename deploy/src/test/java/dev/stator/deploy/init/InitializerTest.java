package dev.stator.deploy.init;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.stator.client.HostPort;
import dev.stator.client.support.http.DynamoClient;
import dev.stator.deploy.init.definition.Deployment;
import dev.stator.deploy.init.document.InitException;
import dev.stator.deploy.local.LocalCluster;
import dev.stator.deploy.local.LocalConfig;
import dev.stator.runtime.observe.Health;
import dev.stator.testing.Await;
import dev.stator.testing.Slow;
import io.prometheus.client.CollectorRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each run reads the record from its file again, as a restart does. */
@Slow
class InitializerTest {
  private static final String ACCOUNT = "000000000000";
  private static final String REGION = "us-east-1";
  private static final Health HEALTH = new Health();

  private static LocalCluster cluster;

  @TempDir Path data;
  @TempDir Path files;

  @BeforeAll
  static void start(@TempDir Path directory) throws IOException {
    HEALTH.blockClients("initializing tables");
    var config = LocalConfig.onFreePort(1, /* durable= */ false);
    cluster = new LocalCluster(directory, config, new CollectorRegistry(), HEALTH);
    cluster.awaitReady(directory);
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @Test
  void clientsAreRejectedMeanwhile() {
    var client =
        new DynamoClient(List.of(HostPort.parse(cluster.address())), Await.TIMEOUT, Duration.ZERO);
    var reply = client.call("ListTables", "{}");
    assertEquals(503, reply.status());
    assertEquals("The server is not ready: initializing tables.", reply.errorMessage());
  }

  @Test
  void tablesAreLoadedOnceAndExistingOnesNever() throws Exception {
    call("CreateTable", Files.readString(InitPlanTest.SAMPLE.resolve("users.json")));
    run(plan(InitPlanTest.SAMPLE));
    assertEquals(
        List.of(0, 2, 2, 1, 1),
        List.of(
            count("Users"), count("dev-orders"), count("Songs"), count("Carts"), count("Prices")));
    String key = "{\"TableName\": \"dev-orders\", \"Key\": {\"id\": {\"S\": \"a\"}}}";
    assertEquals("9.5", call("GetItem", key).at("/Item/total/N").asText());
    assertEquals(
        "expires",
        call("DescribeTimeToLive", "{\"TableName\": \"dev-orders\"}")
            .at("/TimeToLiveDescription/AttributeName")
            .asText());

    call("DeleteItem", key);
    calls("Songs").delete();
    run(plan(InitPlanTest.SAMPLE));
    assertEquals(1, count("dev-orders"));
    assertFalse(calls("Songs").exists());
  }

  @Test
  void anUnfinishedTableIsReplacedOrRemoved() throws Exception {
    define("Broken", "DeletionProtectionEnabled: true");
    failWhileLoading();
    run(InitPlan.EMPTY);
    assertFalse(calls("Broken").exists());

    failWhileLoading();
    Files.writeString(files.resolve("Broken.csv"), "id\nnew\n");
    run(plan(files));
    assertEquals(
        "[{\"id\":{\"S\":\"new\"}}]",
        call("Scan", "{\"TableName\": \"Broken\"}").path("Items").toString());
  }

  @Test
  void anotherTableWithTheSameNameIsNeitherLoadedNorDeleted() throws Exception {
    define("Shared", "");
    Files.writeString(files.resolve("Shared.csv"), "id\nfile\n");
    var plan = plan(files);
    // As a pending replica does, the table appears between the check and CreateTable.
    run(plan, _ -> createWithItem(plan.tables().getFirst()));
    assertEquals(1, count("Shared"));

    record().set(REGION, List.of("Shared"), InitRecord.State.LOADING);
    run(InitPlan.EMPTY);
    record().startLoading(REGION, "Shared", "another-id");
    run(InitPlan.EMPTY);
    assertEquals(1, count("Shared"));
    assertEquals(List.of(), record().unfinished(REGION));

    // A start that is killed right after CreateTable leaves an empty table and no ID.
    call("DeleteItem", "{\"TableName\": \"Shared\", \"Key\": {\"id\": {\"S\": \"user\"}}}");
    record().set(REGION, List.of("Shared"), InitRecord.State.LOADING);
    run(InitPlan.EMPTY);
    assertFalse(calls("Shared").exists());
  }

  private static void createWithItem(InitPlan.Table table) {
    var calls = calls(table.name());
    var put = calls.request();
    put.putObject("Item").putObject("id").put("S", "user");
    try {
      calls.require("CreateTable", table.spec().request(), "ResourceInUseException");
      calls.awaitActive();
      calls.require("PutItem", put);
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  private void failWhileLoading() throws Exception {
    Files.writeString(files.resolve("Broken.csv"), "id,x\nold,1\n,2\n");
    var error = assertThrows(InitException.class, () -> run(plan(files)));
    assertTrue(error.text().contains("Broken.csv:3"), error.text());
    assertEquals(1, count("Broken"));
  }

  /** At one unit a second, the items would take hours. */
  @Test
  void capacityLimitsApplyOnlyAfterTheLoad() throws Exception {
    define(
        "Limited",
        "ProvisionedThroughput: {ReadCapacityUnits: 1, WriteCapacityUnits: 1}, Tags: {\"stator:enforce-capacity\": true}");
    Files.writeString(
        files.resolve("Limited.csv"),
        IntStream.range(0, 40)
            .mapToObj(i -> i + "," + "x".repeat(390_000) + "\n")
            .collect(Collectors.joining("", "id,text\n", "")));
    assertTimeoutPreemptively(Await.TIMEOUT, () -> run(plan(files)));
    var arn = calls("Limited").describe().path("TableArn");
    assertEquals(
        "[{\"Key\":\"stator:enforce-capacity\",\"Value\":\"true\"}]",
        call("ListTagsOfResource", "{\"ResourceArn\": " + arn + "}").path("Tags").toString());
  }

  @Test
  void aStreamGetsItsTags() throws Exception {
    define(
        "Tagged", "StreamSpecification: {StreamViewType: KEYS_ONLY, Tags: [{Key: a, Value: b}]}");
    run(plan(files));
    var arn = calls("Tagged").describe().path("LatestStreamArn");
    assertEquals(
        "[{\"Key\":\"a\",\"Value\":\"b\"}]",
        call("ListTagsOfResource", "{\"ResourceArn\": " + arn + "}").path("Tags").toString());
  }

  private void define(String table, String properties) throws IOException {
    Files.writeString(
        files.resolve("t.yaml"),
        "Resources: {%s: {Type: \"AWS::Serverless::SimpleTable\", Properties: {%s}}}"
            .formatted(table, properties));
  }

  private static InitPlan plan(Path path) {
    return InitPlan.read(path, new Deployment(ACCOUNT, List.of(REGION), Map.of()), _ -> {});
  }

  private void run(InitPlan plan) throws Exception {
    run(plan, _ -> {});
  }

  private void run(InitPlan plan, Consumer<String> status) throws Exception {
    var regions = new LinkedHashMap<>(Map.of(REGION, InitApi.of(cluster.router().api())));
    new Initializer(regions, record(), status).run(plan);
  }

  private InitRecord record() throws IOException {
    return InitRecord.read(Map.of(REGION, data), ACCOUNT);
  }

  private static TableCalls calls(String table) {
    return new TableCalls(InitApi.of(cluster.router().api()), table);
  }

  private static JsonNode call(String operation, String body) throws InterruptedException {
    return calls("").send(operation, body).require(operation).json();
  }

  private static int count(String table) throws InterruptedException {
    return call("Scan", "{\"TableName\": \"" + table + "\"}").path("Count").asInt();
  }
}
