package dev.stator.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.admin.AdminClient;
import dev.stator.deploy.local.LocalCluster;
import dev.stator.deploy.local.LocalConfig;
import dev.stator.deploy.local.LocalLayout;
import dev.stator.rpc.control.ControlPlaneClient;
import dev.stator.rpc.diagnostics.KnownRouter;
import dev.stator.rpc.health.ClusterSurveyor;
import dev.stator.rpc.health.HealthReport;
import dev.stator.rpc.membership.MemberProbe;
import dev.stator.rpc.membership.MemberReport;
import dev.stator.runtime.file.TemporaryDirectory;
import dev.stator.runtime.security.Security;
import dev.stator.testing.Await;
import dev.stator.testing.Slow;
import io.prometheus.client.CollectorRegistry;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeDefinition;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.BillingMode;
import software.amazon.awssdk.services.dynamodb.model.ConditionalCheckFailedException;
import software.amazon.awssdk.services.dynamodb.model.KeySchemaElement;
import software.amazon.awssdk.services.dynamodb.model.KeyType;
import software.amazon.awssdk.services.dynamodb.model.ReturnValue;
import software.amazon.awssdk.services.dynamodb.model.ScalarAttributeType;
import software.amazon.awssdk.services.dynamodb.model.TableStatus;

/**
 * Local mode from the outside: the AWS SDK against a whole cluster in this process, stopped and
 * started again.
 */
@Slow
class LocalClusterTest {
  private static final Map<String, AttributeValue> KEY = Map.of("id", AttributeValue.fromS("a"));

  private static final int PUTS = 20;

  @TempDir Path data;

  @Test
  void theStatusSkipsAnAddressThatHangsAndEveryRoleTestsItsLinks() throws Exception {
    try (var cluster = start();
        var hung = new ServerSocket(0, 50, InetAddress.ofLiteral("127.0.0.1"));
        var admin =
            new AdminClient(
                List.of("127.0.0.1:" + hung.getLocalPort(), cluster.controlPlaneAddress()),
                Security.NONE,
                Await.TIMEOUT)) {
      Await.until(
          "the responding member comes first",
          () -> {
            admin.preferRespondingMember();
            return admin
                .ask(ControlPlaneClient::addresses)
                .getFirst()
                .equals(cluster.controlPlaneAddress());
          });
      var surveyor = new ClusterSurveyor(admin::channel, /* quick= */ true);
      Await.until(
          "a healthy survey with the router's heartbeat",
          () -> {
            var survey =
                surveyor.survey(
                    admin.image(),
                    () ->
                        MemberReport.collect(
                            new MemberProbe(admin::channel, Await.TIMEOUT),
                            List.of(cluster.controlPlaneAddress())));
            return HealthReport.of(survey).forStatus().healthy()
                && survey.facts().values().stream()
                    .noneMatch(facts -> facts.ports().reachable().isEmpty())
                && survey.routers().stream()
                    .map(KnownRouter::address)
                    .toList()
                    .equals(List.of(cluster.address()));
          });
    }
  }

  @Test
  void writesSurviveARestart() throws Exception {
    try (var cluster = start();
        var dynamo = client(cluster)) {
      createTable(dynamo);
      dynamo.putItem(r ->
          r.tableName("Songs")
              .item(Map.of("id", AttributeValue.fromS("a"), "n", AttributeValue.fromN("1"))));
      var updated =
          dynamo.updateItem(r ->
              r.tableName("Songs")
                  .key(KEY)
                  .updateExpression(
                      "SET n = n + :one, tags = list_append(if_not_exists(tags, :empty), :tag)")
                  .conditionExpression("n = :one")
                  .expressionAttributeValues(
                      Map.of(
                          ":one", AttributeValue.fromN("1"),
                          ":empty", AttributeValue.fromL(List.of()),
                          ":tag", AttributeValue.fromL(List.of(AttributeValue.fromS("x")))))
                  .returnValues(ReturnValue.ALL_NEW));
      assertEquals(AttributeValue.fromN("2"), updated.attributes().get("n"));
      assertThrows(
          ConditionalCheckFailedException.class,
          () ->
              dynamo.putItem(r ->
                  r.tableName("Songs").item(KEY).conditionExpression("attribute_not_exists(id)")));
    }
    try (var cluster = start();
        var dynamo = client(cluster)) {
      var item = dynamo.getItem(r -> r.tableName("Songs").key(KEY).consistentRead(true)).item();
      assertEquals(AttributeValue.fromN("2"), item.get("n"));
      assertEquals(AttributeValue.fromL(List.of(AttributeValue.fromS("x"))), item.get("tags"));
      dynamo.deleteItem(r -> r.tableName("Songs").key(KEY));
      assertFalse(dynamo.getItem(r -> r.tableName("Songs").key(KEY)).hasItem());
      dynamo.deleteTable(r -> r.tableName("Songs"));
      Await.until("the table is gone", () -> dynamo.listTables().tableNames().isEmpty());
    }
  }

  @Test
  void aSingleNodeFsyncsEveryPutUnlessItsDataIsTemporary() throws Exception {
    var fsynced = new ArrayList<Path>();
    try (var temporary = TemporaryDirectory.create();
        var recording = new Recording()) {
      recording.enable("jdk.FileForce").withoutThreshold().withoutStackTrace();
      recording.start();
      putOnSingleNode(data.resolve("durable"), /* durable= */ true);
      putOnSingleNode(temporary.path(), /* durable= */ false);
      recording.stop();
      recording.dump(data.resolve("fsyncs.jfr"));
      for (var event : RecordingFile.readAllEvents(data.resolve("fsyncs.jfr"))) {
        fsynced.add(Path.of(event.getString("path")));
      }

      var durableLog = data.resolve("durable/node-a/raft");
      assertTrue(
          fsynced.stream().filter(file -> file.startsWith(durableLog) && isSegment(file)).count()
              >= PUTS,
          fsynced::toString);
      // Ratis fsyncs the founders, and a new segment and configuration after each election.
      var remaining = fsynced.stream().filter(file -> file.startsWith(temporary.path())).toList();
      assertTrue(
          remaining.size() < PUTS
              && remaining.stream()
                  .allMatch(file ->
                      isSegment(file)
                          || file.endsWith("raft-meta.conf.tmp")
                          || file.endsWith("raft-meta.bootstrap.tmp")),
          remaining::toString);
      try (var files = Files.walk(temporary.path())) {
        var names = files.map(file -> file.getFileName().toString()).toList();
        assertTrue(names.contains("CURRENT") && !names.contains("IDENTITY"), names::toString);
      }
    }
    assertEquals(
        Optional.of(LocalLayout.SINGLE_NODE), LocalLayout.storedIn(data.resolve("durable")));
    assertFalse(Files.exists(data.resolve("durable/node-b")));
  }

  private static boolean isSegment(Path file) {
    return file.getFileName().toString().startsWith("log_");
  }

  private static void putOnSingleNode(Path directory, boolean durable) throws Exception {
    var config = LocalConfig.onFreePort(1, durable).withLayout(LocalLayout.SINGLE_NODE);
    try (var cluster = start(directory, config);
        var dynamo = client(cluster)) {
      createTable(dynamo);
      for (int i = 0; i < PUTS; i++) {
        dynamo.putItem(r -> r.tableName("Songs").item(KEY));
      }
      assertEquals(KEY, dynamo.getItem(r -> r.tableName("Songs").key(KEY)).item());
    }
  }

  private LocalCluster start() throws Exception {
    return start(data, LocalConfig.onFreePort(1, /* durable= */ true));
  }

  private static LocalCluster start(Path directory, LocalConfig config) throws Exception {
    var cluster = new LocalCluster(directory, config, new CollectorRegistry());
    Await.until("the cluster is ready", cluster::ready);
    return cluster;
  }

  private static DynamoDbClient client(LocalCluster cluster) {
    return DynamoDbClient.builder()
        .endpointOverride(URI.create("http://" + cluster.address()))
        .region(Region.US_EAST_1)
        .credentialsProvider(
            StaticCredentialsProvider.create(AwsBasicCredentials.create("test", "test")))
        .httpClient(UrlConnectionHttpClient.create())
        .build();
  }

  private static void createTable(DynamoDbClient dynamo) {
    dynamo.createTable(r ->
        r.tableName("Songs")
            .attributeDefinitions(
                AttributeDefinition.builder()
                    .attributeName("id")
                    .attributeType(ScalarAttributeType.S)
                    .build())
            .keySchema(KeySchemaElement.builder().attributeName("id").keyType(KeyType.HASH).build())
            .billingMode(BillingMode.PAY_PER_REQUEST));
    Await.until(
        "the table is active",
        () ->
            dynamo.describeTable(r -> r.tableName("Songs")).table().tableStatus()
                == TableStatus.ACTIVE);
  }
}
