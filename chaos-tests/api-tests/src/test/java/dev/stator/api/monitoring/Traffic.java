package dev.stator.api.monitoring;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.client.support.http.DynamoClient;
import dev.stator.client.support.http.DynamoReply;
import dev.stator.testing.Await;
import java.util.List;

/** Requests that give every panel something to show. */
final class Traffic {
  private static final String KEY = "\"Key\": {\"id\": {\"S\": \"a\"}}";

  private final DynamoClient client;

  /** Creates the table Music, which has a stream and is cached. */
  Traffic(Deployment cluster) {
    client =
        DynamoClient.withoutThrottlingRetries(
            cluster.routers(), cluster.clientSecurity(), Await.TIMEOUT, Await.TIMEOUT);
    create(
        "Music",
        """
        "BillingMode": "PAY_PER_REQUEST", "StreamSpecification": {"StreamEnabled": true, "StreamViewType": "NEW_IMAGE"},
        "Tags": [{"Key": "stator:cache", "Value": "true"}]
        """);
  }

  /**
   * Whether these requests give a label of a query a value. They overload no table, and Prometheus
   * drops empty labels. The router's AdmissionTest checks that label.
   */
  static boolean setsLabel(String query, String label) {
    return !(query.contains("stator_router_overload_throttles_total") && label.equals("table"));
  }

  private void create(String table, String settings) {
    String keys =
        """
        , "KeySchema": [{"AttributeName": "id", "KeyType": "HASH"}],
        "AttributeDefinitions": [{"AttributeName": "id", "AttributeType": "S"}]
        """;
    var reply = call("CreateTable", table, settings + keys);
    assertTrue(reply.ok(), reply.body());
    Await.until(
        table + " is active", () -> call("DescribeTable", table, "").body().contains("\"ACTIVE\""));
  }

  /** Exceeds the read and write capacity of a second table. Enforcement must be on. */
  void getThrottled() {
    create(
        "Small",
        "\"ProvisionedThroughput\": {\"ReadCapacityUnits\": 1, \"WriteCapacityUnits\": 1}");
    String item =
        "\"Item\": {\"id\": {\"S\": \"a\"}, \"text\": {\"S\": \"" + "x".repeat(300_000) + "\"}}";
    Await.until("a write succeeds", () -> call("PutItem", "Small", item).ok());
    Await.until("a write is throttled", () -> isThrottled(call("PutItem", "Small", item)));
    Await.until(
        "a read is throttled",
        () -> isThrottled(call("GetItem", "Small", KEY + ", \"ConsistentRead\": true")));
  }

  void enablePointInTimeRecovery() {
    String specification =
        "\"PointInTimeRecoverySpecification\": {\"PointInTimeRecoveryEnabled\": true}";
    var reply = call("UpdateContinuousBackups", "Music", specification);
    assertTrue(reply.ok(), reply.body());
  }

  private static boolean isThrottled(DynamoReply reply) {
    return !reply.ok() && reply.errorCode().equals("ProvisionedThroughputExceededException");
  }

  /** Sends one request of each single-item operation. */
  void send() {
    for (var reply :
        List.of(
            call("PutItem", "Music", KEY.replace("Key", "Item")),
            call("UpdateItem", "Music", KEY + ", \"UpdateExpression\": \"REMOVE plays\""),
            call("GetItem", "Music", KEY),
            call("DeleteItem", "Music", KEY))) {
      assertTrue(reply.ok(), reply.body());
    }
  }

  private DynamoReply call(String operation, String table, String members) {
    return client.call(
        operation,
        "{\"TableName\": \"" + table + "\"" + (members.isEmpty() ? "" : ", " + members) + "}");
  }
}
