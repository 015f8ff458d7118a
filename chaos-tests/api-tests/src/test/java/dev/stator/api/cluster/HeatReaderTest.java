package dev.stator.api.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.admin.AdminException;
import dev.stator.admin.heat.HeatReader;
import dev.stator.admin.heat.NamedKey;
import dev.stator.api.harness.RawClient;
import dev.stator.client.HostPort;
import dev.stator.client.support.discovery.ClusterLocator;
import dev.stator.model.heat.HotKey;
import dev.stator.testing.Await;
import dev.stator.testing.LocalStator;
import dev.stator.testing.Slow;
import dev.stator.testing.TestProcess;
import dev.stator.testing.cluster.TestAdmin;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Load travels from a storage node and a router through the control plane to the admin client. */
@Slow
class HeatReaderTest {
  private static final String INDEX = "byTitle";
  private static final Duration PERIOD = Duration.ofMinutes(5);

  private static final String CREATE =
      """
      {"TableName": "Music", "BillingMode": "PAY_PER_REQUEST",
       "OnDemandThroughput": {"MaxWriteRequestUnits": 1},
       "KeySchema": [{"AttributeName": "pk", "KeyType": "HASH"}, {"AttributeName": "sk", "KeyType": "RANGE"}],
       "AttributeDefinitions": [{"AttributeName": "pk", "AttributeType": "S"},
         {"AttributeName": "sk", "AttributeType": "N"}, {"AttributeName": "title", "AttributeType": "S"}],
       "GlobalSecondaryIndexes": [{"IndexName": "byTitle", "Projection": {"ProjectionType": "ALL"},
         "KeySchema": [{"AttributeName": "title", "KeyType": "HASH"}]}]}\
      """;

  /** The partition key contains a line feed. */
  private static final String PUT =
      """
      {"TableName": "Music", "Item": {"pk": {"S": "a\\nb"}, "sk": {"N": "-1.5"}, "title": {"S": "t"}}}\
      """;

  private static final String QUERY =
      """
      {"TableName": "Music", "IndexName": "byTitle", "KeyConditionExpression": "title = :t",
       "ExpressionAttributeValues": {":t": {"S": "t"}}}\
      """;

  private static final String THROTTLED_KEY = "pk=\"a\\u000ab\", sk=-1.5";
  private static final String QUERIED_KEY = "title=\"t\"";

  @Test
  void accessedAndThrottledKeysAreNamedWithTheirTableOrIndex() {
    try (var stator = LocalStator.inMemory("--enforce-capacity")) {
      var router = stator.endpoint().getAuthority();
      var api = new RawClient(stator.endpoint());
      api.call("CreateTable", CREATE).ok();
      Await.until("the table accepts a write", () -> api.call("PutItem", PUT).status() == 200);
      var controlPlane =
          new ClusterLocator().controlPlaneOf(HostPort.parseAll(router), "--endpoint");
      try (var admin = TestAdmin.connect(List.of(controlPlane.split(",")))) {
        Await.until("the map has the table", () -> !admin.image().tables().isEmpty());
        var table = admin.image().tables().values().iterator().next();
        var reader = new HeatReader(admin);

        Await.until(
            "the history and the overview show the load",
            () -> {
              for (int i = 0; i < 25; i++) {
                api.call("Query", QUERY).ok();
                api.call("PutItem", PUT);
              }
              var view = reader.overview(1);
              return texts(reader.hotKeys(table, null, PERIOD), HotKey.Kind.THROTTLED_KEY)
                      .contains(THROTTLED_KEY)
                  && texts(view.hotKeys(), HotKey.Kind.ACCESSED_PARTITION_KEY).contains(QUERIED_KEY)
                  && view.nodes().size() == view.image().nodes().size()
                  && view.partitions().size() == 1
                  && view.tables().stream()
                      .anyMatch(load -> INDEX.equals(load.index()) && load.rates().readUnits() > 0);
            });

        var ofIndex = reader.hotKeys(table, INDEX, PERIOD);
        assertEquals(List.of(QUERIED_KEY), texts(ofIndex, HotKey.Kind.ACCESSED_PARTITION_KEY));
        assertEquals(INDEX, ofIndex.getFirst().index());
        var unknown =
            assertThrows(AdminException.class, () -> reader.hotKeys(table, "other", PERIOD));
        assertTrue(unknown.isInvalidInput());
      }

      var result =
          TestProcess.run(
              TestProcess.stator("insights", "Music", "--period", "300", "--endpoint", router));
      assertEquals(0, result.exitCode(), result.output());
      assertTrue(result.output().contains(THROTTLED_KEY), result.output());
    }
  }

  private static List<String> texts(List<NamedKey> keys, HotKey.Kind kind) {
    return keys.stream().filter(key -> key.kind() == kind).map(NamedKey::text).toList();
  }
}
