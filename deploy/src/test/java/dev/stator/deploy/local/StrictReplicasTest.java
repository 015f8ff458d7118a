package dev.stator.deploy.local;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.client.HostPort;
import dev.stator.client.support.http.DynamoClient;
import dev.stator.runtime.observe.Health;
import dev.stator.testing.Await;
import dev.stator.testing.Soak;
import io.prometheus.client.CollectorRegistry;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The rules for global tables in strict mode. */
@Soak
class StrictReplicasTest {
  private static final String ADD =
      "{'TableName':'Items','ReplicaUpdates':[{'Create':{'RegionName':'eu-west-1'}}%s]}";

  private HostPort address;
  private DynamoClient client;

  @Test
  void replicasFollowDynamoDbsRules(@TempDir Path data) throws Exception {
    var names = List.of("us-east-1", "eu-west-1");
    try (var regions =
        new LocalRegions(
            data, names, StrictModeTest.config(), new CollectorRegistry(), new Health())) {
      regions.pair(Duration.ZERO);
      address = HostPort.parse(regions.clusters().get("us-east-1").address());
      client = new DynamoClient(List.of(address), Await.TIMEOUT, Await.TIMEOUT);
      expect(
          "CREATING",
          "CreateTable",
          """
          {'TableName':'Items','AttributeDefinitions':[{'AttributeName':'p','AttributeType':'S'}],
          'KeySchema':[{'AttributeName':'p','KeyType':'HASH'}],
          'ProvisionedThroughput':{'ReadCapacityUnits':5,'WriteCapacityUnits':5}}
          """);
      Await.until(
          "the table is active",
          () -> call("DescribeTable", "{'TableName':'Items'}").contains("'TableStatus':'ACTIVE'"));

      expect(
          "more than one create or delete",
          "UpdateTable",
          ADD.formatted(",{'Create':{'RegionName':'us-west-2'}}"));
      expect("AutoScaled", "UpdateTable", ADD.formatted(""));
      scaleWrites("RegisterScalableTarget", "'MinCapacity':5,'MaxCapacity':10");
      expect("AutoScaled", "UpdateTable", ADD.formatted(""));
      scaleWrites(
          "PutScalingPolicy",
          """
          'PolicyName':'writes','PolicyType':'TargetTrackingScaling','TargetTrackingScalingPolicyConfiguration':
          {'TargetValue':70,'PredefinedMetricSpecification':{'PredefinedMetricType':'DynamoDBWriteCapacityUtilization'}}
          """);
      expect("'RegionName':'eu-west-1'", "UpdateTable", ADD.formatted(""));
      expect("GlobalTableNotFound", "DescribeGlobalTable", "{'GlobalTableName':'Items'}");
      expect("'GlobalTables':[]", "ListGlobalTables", "{}");
      deleteTheSourceLast();
    }
  }

  private void deleteTheSourceLast() {
    String table = "{'TableName':'Items'}";
    Await.until(
        "the replica is active",
        () -> call("DescribeTable", table).contains("'ReplicaStatus':'ACTIVE'"));
    expect("acted as a source region", "DeleteTable", table);
    String removal = ADD.formatted("").replace("Create", "Delete");
    Await.until(
        "the replica is removed", () -> call("UpdateTable", removal).contains("TableDescription"));
    Await.until(
        "the source is deleted", () -> call("DeleteTable", table).contains("TableDescription"));
  }

  private void scaleWrites(String operation, String members) throws Exception {
    String request =
        "{'ServiceNamespace':'dynamodb','ResourceId':'table/Items','ScalableDimension':'dynamodb:table:WriteCapacityUnits',%s}"
            .formatted(members);
    var post =
        HttpRequest.newBuilder(URI.create("http://" + address))
            .header(
                "Authorization",
                "AWS4-HMAC-SHA256 Credential=test/20260101/us-east-1/application-autoscaling/aws4_request, SignedHeaders=host, Signature=abc")
            .header("X-Amz-Date", "20260101T000000Z")
            .header("Content-Type", "application/x-amz-json-1.1")
            .header("X-Amz-Target", "AnyScaleFrontendService." + operation)
            .POST(HttpRequest.BodyPublishers.ofString(request.replace('\'', '"')));
    try (var http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      var response = http.send(post.build(), HttpResponse.BodyHandlers.ofString());
      assertEquals(200, response.statusCode(), response.body());
    }
  }

  private String call(String operation, String request) {
    return client.call(operation, request.replace('\'', '"')).body().replace('"', '\'');
  }

  private void expect(String text, String operation, String request) {
    String reply = call(operation, request);
    assertTrue(reply.contains(text), reply);
  }
}
