package dev.stator.deploy.local;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.client.HostPort;
import dev.stator.client.support.http.DynamoClient;
import dev.stator.runtime.observe.Health;
import dev.stator.testing.Await;
import dev.stator.testing.Soak;
import io.prometheus.client.CollectorRegistry;
import java.io.IOException;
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

  private DynamoClient client;

  @Test
  void replicasAreAddedSinglyAndNeedAutoScaling(@TempDir Path data) throws IOException {
    var names = List.of("us-east-1", "eu-west-1");
    try (var regions =
        new LocalRegions(
            data, names, StrictModeTest.config(), new CollectorRegistry(), new Health())) {
      regions.pair(Duration.ZERO);
      var address = HostPort.parse(regions.clusters().get("us-east-1").address());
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
          "only one replica",
          "UpdateTable",
          ADD.formatted(",{'Create':{'RegionName':'us-west-2'}}"));
      expect("AutoScaled", "UpdateTable", ADD.formatted(""));
      scaleWrites();
      expect("'RegionName':'eu-west-1'", "UpdateTable", ADD.formatted(""));
      expect("GlobalTableNotFound", "DescribeGlobalTable", "{'GlobalTableName':'Items'}");
      expect("'GlobalTables':[]", "ListGlobalTables", "{}");
    }
  }

  private void scaleWrites() {
    var reply =
        client.callTarget(
            "AnyScaleFrontendService.RegisterScalableTarget",
            """
            {"ServiceNamespace":"dynamodb","ResourceId":"table/Items",
            "ScalableDimension":"dynamodb:table:WriteCapacityUnits","MinCapacity":5,"MaxCapacity":10}
            """);
    assertTrue(reply.ok(), reply.body());
  }

  private String call(String operation, String request) {
    return client.call(operation, request.replace('\'', '"')).body().replace('"', '\'');
  }

  private void expect(String text, String operation, String request) {
    String reply = call(operation, request);
    assertTrue(reply.contains(text), reply);
  }
}
