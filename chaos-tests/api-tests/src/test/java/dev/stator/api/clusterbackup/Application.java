package dev.stator.api.clusterbackup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpServer;
import dev.stator.api.authorization.Response;
import dev.stator.model.encryption.CustomerKey;
import dev.stator.model.encryption.EncryptionState;
import dev.stator.model.encryption.KeySource;
import dev.stator.model.trigger.AuthorizationValue;
import dev.stator.model.trigger.TriggerOptions;
import dev.stator.model.trigger.TriggerSpec;
import dev.stator.model.trigger.TriggerTarget;
import dev.stator.router.delivery.kinesis.KinesisDestination;
import dev.stator.rpc.control.PropertiesClient;
import dev.stator.runtime.concurrent.Parallel;
import dev.stator.runtime.retry.Poll;
import dev.stator.testing.Await;
import dev.stator.testing.Seeds;
import dev.stator.testing.Tier;
import dev.stator.testing.cluster.TestClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;

/**
 * Tables with every kind of setting, their user and trigger, and transfers between their balances.
 */
final class Application implements AutoCloseable {
  static final String HEADER = "Bearer a-secret-of-the-trigger";
  static final String MARKER = "a-value-of-an-item";

  /** The number of the table that has a vector index. Only the soak tier has one. */
  private static final int VECTOR_TABLE = Tier.choose(-1, 2);

  private static final String VECTOR_INDEX =
      ",`VectorIndexes`:[{`IndexName`:`near`,`VectorAttribute`:{`AttributeName`:`e`},`Dimensions`:1,`DistanceFunction`:`EUCLIDEAN`,`Projection`:{`ProjectionType`:`ALL`}}]";
  private static final String KINESIS_ARN = "arn:aws:kinesis:us-east-1:000000000000:stream/changes";
  private static final String ARN = "arn:aws:dynamodb:us-east-1:000000000000:table/";
  private static final String SCALED =
      "{'ServiceNamespace':'dynamodb','ResourceId':'table/t000/index/by-group','ScalableDimension':'dynamodb:index:ReadCapacityUnits'";
  private static final List<String> NEW_IN_A_RESTORE =
      List.of(
          "TableId",
          "CreationDateTime",
          "LatestStreamArn",
          "LatestStreamLabel",
          "ItemCount",
          "TableSizeBytes",
          "IndexSizeBytes",
          "LastUpdateToPayPerRequestDateTime",
          "EarliestRestorableDateTime",
          "LatestRestorableDateTime");

  private final List<String> tables;
  private final int items;
  private final HttpServer destination;
  private final List<String> deliveries = new CopyOnWriteArrayList<>();
  private AwsCredentials credentials = AwsBasicCredentials.create("none", "none");

  Application(int tables, int items) throws IOException {
    this.tables = IntStream.range(0, tables).mapToObj("t%03d"::formatted).toList();
    this.items = items;
    this.destination =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    destination.createContext(
        "/",
        exchange -> {
          try (exchange) {
            deliveries.add(
                exchange.getRequestHeaders().getFirst("Authorization")
                    + " "
                    + new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
            exchange.sendResponseHeaders(200, -1);
          }
        });
    destination.start();
  }

  AwsCredentials credentials() {
    return credentials;
  }

  /** Returns the authorization header and the body of each delivery that contains a text. */
  List<String> deliveries(String text) {
    return deliveries.stream().filter(each -> each.contains(text)).toList();
  }

  void install(Site site, Path customerKey) throws InterruptedException {
    var client = site.client();
    client.admin().settings().set("backup.cpu-percent", "100");
    client
        .keys()
        .change(
            keys -> keys.putCustomerKey("payments", new KeySource.Local(customerKey.toString())));
    createUser(site);
    Parallel.<RuntimeException>run(tables.size(), 8, i -> createTable(client, i));
    client.call(
        "UpdateTimeToLive",
        "{`TableName`:`t000`,`TimeToLiveSpecification`:{`Enabled`:true,`AttributeName`:`expires`}}");
    client.awaitActive("t000");
    client.call(
        "UpdateContributorInsights",
        "{`TableName`:`t000`,`IndexName`:`by-group`,`ContributorInsightsAction`:`ENABLE`}");
    ok(
        site.administrator()
            .call(
                "AnyScaleFrontendService.RegisterScalableTarget",
                SCALED + ",'MinCapacity':5,'MaxCapacity':50}"));
    for (String arn : List.of(ARN + "t000", streamArn(client))) {
      client.call(
          "PutResourcePolicy",
          """
          {`ResourceArn`:`%s`,`Policy`:`{\\`Version\\`:\\`2012-10-17\\`,\\`Statement\\`:{\\`Effect\\`:\\`Deny\\`,
          \\`Principal\\`:{\\`AWS\\`:\\`arn:aws:iam::000000000000:user/app\\`},\\`Action\\`:\\`dynamodb:Describe*\\`,\\`Resource\\`:\\`%s\\`}}`}
          """
              .replace("\n", "")
              .formatted(arn, arn));
    }
    // Routers without a Kinesis endpoint would refuse to enable a destination.
    var kinesis =
        KinesisDestination.enabling(KINESIS_ARN, KinesisDestination.Precision.MICROSECOND)
            .withStatus(KinesisDestination.Status.ACTIVE);
    var change = kinesis.replacing(null, client.table("t002"));
    var _ =
        client
            .admin()
            .ask(controlPlane ->
                new PropertiesClient(controlPlane).change(List.of(change), Await.TIMEOUT));
    var target =
        new TriggerTarget.Http("http://127.0.0.1:" + destination.getAddress().getPort() + "/");
    var spec =
        new TriggerSpec("000000000000", "us-east-1", "t000", "", target, TriggerOptions.DEFAULT);
    var _ =
        client
            .admin()
            .ask(controlPlane -> controlPlane.triggers().add(spec, new AuthorizationValue(HEADER)));
    var _ =
        client
            .admin()
            .ask(controlPlane ->
                controlPlane.triggers().pause(controlPlane.triggers().add(spec).triggerId()));
  }

  private void createUser(Site site) {
    var admin = site.administrator();
    ok(admin.query("iam:CreateUser", "UserName", "app"));
    ok(
        admin.query(
            "iam:AttachUserPolicy",
            "UserName",
            "app",
            "PolicyArn",
            "arn:aws:iam::aws:policy/AmazonDynamoDBFullAccess"));
    ok(
        admin.query(
            "iam:CreateRole",
            "RoleName",
            "reader",
            "AssumeRolePolicyDocument",
            "{'Version':'2012-10-17','Statement':{'Effect':'Allow','Action':'sts:AssumeRole','Principal':{'AWS':'arn:aws:iam::000000000000:user/app'}}}"));
    String key = ok(admin.query("iam:CreateAccessKey", "UserName", "app"));
    credentials =
        AwsBasicCredentials.create(element(key, "AccessKeyId"), element(key, "SecretAccessKey"));
  }

  static String element(String xml, String name) {
    return xml.replaceAll("(?s).*<" + name + ">(.*?)</.*", "$1");
  }

  private void createTable(TestClient client, int number) {
    String name = tables.get(number);
    String capacity = "`ProvisionedThroughput`:{`ReadCapacityUnits`:5,`WriteCapacityUnits`:7}";
    String options =
        switch (number % 10) {
          case 0 ->
              capacity
                  + """
                  ,`GlobalSecondaryIndexes`:[{`IndexName`:`by-group`,`KeySchema`:[{`AttributeName`:`g`,`KeyType`:`HASH`}],`Projection`:{`ProjectionType`:`ALL`},%s}],
                  `StreamSpecification`:{`StreamEnabled`:true,`StreamViewType`:`NEW_AND_OLD_IMAGES`},`DeletionProtectionEnabled`:true
                  """
                      .formatted(capacity);
          case 1 ->
              "`BillingMode`:`PAY_PER_REQUEST`,`SSESpecification`:{`Enabled`:true,`SSEType`:`KMS`,`KMSMasterKeyId`:`alias/payments`}";
          default -> "`BillingMode`:`PAY_PER_REQUEST`,`TableClass`:`STANDARD_INFREQUENT_ACCESS`";
        };
    client.call(
        "CreateTable",
        """
        {`TableName`:`%s`,`KeySchema`:[{`AttributeName`:`k`,`KeyType`:`HASH`}],`Tags`:[{`Key`:`number`,`Value`:`%d`}],
        `AttributeDefinitions`:[{`AttributeName`:`k`,`AttributeType`:`S`}%s],%s}
        """
            .formatted(
                name,
                number,
                number % 10 == 0 ? ",{`AttributeName`:`g`,`AttributeType`:`N`}" : "",
                options + (number == VECTOR_TABLE ? VECTOR_INDEX : "")));
    client.awaitActive(name);
    for (int first = 0; first < items; first += 25) {
      String puts =
          IntStream.range(first, Math.min(items, first + 25))
              .mapToObj(i ->
                  "{`PutRequest`:{`Item`:{`k`:{`S`:`%s-%d`},`g`:{`N`:`%d`},`v`:{`S`:`%s`},`e`:{`L`:[{`N`:`%2$d`}]}}}}"
                      .formatted(name, i, i % 3, MARKER))
              .collect(Collectors.joining(","));
      assertFalse(
          client
              .call("BatchWriteItem", "{`RequestItems`:{`%s`:[%s]}}".formatted(name, puts))
              .contains("PutRequest"));
    }
    client.call(
        "UpdateContinuousBackups",
        "{`TableName`:`%s`,`PointInTimeRecoverySpecification`:{`PointInTimeRecoveryEnabled`:true,`RecoveryPeriodInDays`:7}}"
            .formatted(name));
  }

  /** Moves amounts between the balances of different tables until the work is done. */
  void transferDuring(Site site, Runnable work) throws InterruptedException {
    var started = new CountDownLatch(2);
    var done = new AtomicBoolean();
    Parallel.<RuntimeException>run(
        3,
        3,
        thread -> {
          if (thread == 0) {
            started.await();
            work.run();
            done.set(true);
          }
          var random = new Random(Seeds.get() + thread);
          var pause = Poll.of(Poll.NO_TIMEOUT, Duration.ofMillis(Tier.choose(250, 10)));
          while (!done.get() && pause.pause()) {
            int from = random.nextInt(tables.size());
            int to = (from + 1 + random.nextInt(tables.size() - 1)) % tables.size();
            int amount = 1 + random.nextInt(1_000);
            site.client()
                .call(
                    "TransactWriteItems",
                    "{`ClientRequestToken`:`%s`,`TransactItems`:[%s,%s]}"
                        .formatted(
                            UUID.randomUUID(),
                            add(from, thread, -amount),
                            add(to, thread, amount)));
            started.countDown();
          }
        });
  }

  private String add(int table, int account, int amount) {
    return "{`Update`:{`TableName`:`%s`,`Key`:{`k`:{`S`:`account-%d`}},`UpdateExpression`:`ADD balance :n`,`ExpressionAttributeValues`:{`:n`:{`N`:`%d`}}}}"
        .formatted(tables.get(table), account, amount);
  }

  void assertTransfersAreWhole(Site site) {
    var balances =
        tables.stream()
            .flatMap(table -> scan(site.client(), table, "").stream())
            .filter(item -> item.has("balance"))
            .map(item -> item.at("/balance/N").asLong())
            .toList();
    assertTrue(balances.size() >= 2, "The restored state has transfers");
    assertEquals(0, balances.stream().mapToLong(Long::longValue).sum(), balances::toString);
  }

  /** Returns everything that must be equal after a restore, by subject. */
  Map<String, Object> state(Site site) {
    var client = site.client();
    var state = new TreeMap<String, Object>();
    if (VECTOR_TABLE >= 0) {
      state.put("vector search", search(client));
    }
    for (var table : site.image().tables().values()) {
      String name = table.name();
      for (String operation :
          List.of("DescribeTable", "DescribeTimeToLive", "DescribeContinuousBackups")) {
        state.put(name + " " + operation, read(client, operation, "{`TableName`:`" + name + "`}"));
      }
      state.put(
          name + " tags",
          read(client, "ListTagsOfResource", "{`ResourceArn`:`" + ARN + name + "`}"));
      state.put(name + " items", Set.copyOf(scan(client, name, "")));
      table
          .schema()
          .globalIndexes()
          .forEach(index ->
              state.put(
                  name + " index",
                  Set.copyOf(scan(client, name, ",`IndexName`:`" + index.name() + "`"))));
    }
    var kinesis = Objects.requireNonNull(KinesisDestination.of(site.image(), client.table("t002")));
    state.put("Kinesis", List.of(kinesis.streamArn(), kinesis.precision()));
    state.put(
        "insights",
        read(client, "DescribeContributorInsights", "{`TableName`:`t000`,`IndexName`:`by-group`}")
            .path("ContributorInsightsStatus"));
    state.put(
        "scaling",
        ok(
            site.administrator()
                .call(
                    "AnyScaleFrontendService.DescribeScalableTargets",
                    "{'ServiceNamespace':'dynamodb'}")));
    for (String arn : List.of(ARN + "t000", streamArn(client))) {
      state.put(
          "policy " + arn.contains("stream"),
          client.call("GetResourcePolicy", "{`ResourceArn`:`" + arn + "`}").replace(arn, "ARN"));
    }
    state.put(
        "triggers",
        site.triggers().stream()
            .map(trigger ->
                List.of(trigger.spec().table(), trigger.spec().target(), trigger.paused()))
            .toList());
    state.put(
        "customer keys",
        EncryptionState.customerKeys(site.image().propertySet()).values().stream()
            .map(CustomerKey::source)
            .toList());
    site.image()
        .properties()
        .forEach((key, value) -> {
          if (key.matches(
              "setting/.*|backup-schedule/.*|iam/\\d+/(user|group|role|policy)/(?!admin$).*")) {
            state.put(key, value);
          }
        });
    return state;
  }

  /** Waits for the backfill that follows a restore. */
  private JsonNode search(TestClient client) {
    String table = "`TableName`:`" + tables.get(VECTOR_TABLE) + "`";
    client.await(
        "the vector index is active",
        () -> !client.call("DescribeTable", "{" + table + "}").contains("CREATING"));
    var results =
        read(
            client,
            "SearchVectors",
            "{" + table + ",`IndexName`:`near`,`TopK`:3,`SearchVector`:[{`N`:`0`}]}");
    assertEquals(Math.min(3, items), results.path("SearchResults").size(), results::toString);
    return results;
  }

  private static String streamArn(TestClient client) {
    return client
        .attempt("DescribeTable", "{`TableName`:`t000`}")
        .json()
        .at("/Table/LatestStreamArn")
        .asText();
  }

  private static JsonNode read(TestClient client, String operation, String body) {
    var json = client.attempt(operation, body).require(operation).json();
    removeNewValues(json);
    return json;
  }

  private static void removeNewValues(JsonNode json) {
    if (json instanceof ObjectNode object) {
      object.remove(NEW_IN_A_RESTORE);
    }
    json.forEach(Application::removeNewValues);
  }

  private static List<JsonNode> scan(TestClient client, String table, String index) {
    var page =
        client
            .attempt(
                "Scan",
                "{`TableName`:`%s`%s}"
                    .formatted(table, index.isEmpty() ? ",`ConsistentRead`:true" : index))
            .require("Scan")
            .json();
    assertFalse(page.has("LastEvaluatedKey"));
    var found = new ArrayList<JsonNode>();
    page.path("Items").forEach(found::add);
    return found;
  }

  static String ok(Response response) {
    assertEquals(200, response.status(), response.body());
    return response.body();
  }

  @Override
  public void close() {
    destination.stop(0);
  }
}
