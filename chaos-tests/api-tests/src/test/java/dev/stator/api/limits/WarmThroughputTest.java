package dev.stator.api.limits;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.stator.api.harness.RawClient;
import dev.stator.api.harness.RawRequest;
import dev.stator.model.Bytes;
import dev.stator.testing.Await;
import dev.stator.testing.LocalStator;
import dev.stator.testing.Soak;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A request that names the on-demand default of 12,000 and 4,000 warm units gets partitions. */
@Soak
class WarmThroughputTest {
  private static final String WARM =
      "'WarmThroughput':{'ReadUnitsPerSecond':12000,'WriteUnitsPerSecond':4000}";
  private static final String DEFINITION =
      "'BillingMode':'PAY_PER_REQUEST','KeySchema':[{'AttributeName':'id','KeyType':'HASH'}],"
          + "'AttributeDefinitions':[{'AttributeName':'id','AttributeType':'S'}]";

  /** Four partitions take five cuts: three inside the table and one at each end. */
  private static final int CUTS = 5;

  @Test
  void explicitWarmThroughputSplitsANewAndAnExistingTable() {
    try (var stator = LocalStator.inMemory()) {
      var client = new RawClient(stator.endpoint());
      int initial = partitions(client);
      change(client, "CreateTable", "plain", DEFINITION);
      assertEquals(initial, partitions(client));
      change(client, "CreateTable", "warm", DEFINITION + "," + WARM);
      assertEquals(initial + CUTS, partitions(client));
      change(client, "UpdateTable", "plain", WARM);
      // As in DynamoDB, the table stays ACTIVE while its warm throughput changes.
      Await.until("the splits", () -> partitions(client) >= initial + 2 * CUTS);
      assertEquals(initial + 2 * CUTS, partitions(client));
    }
  }

  private static void change(RawClient client, String operation, String table, String members) {
    var name = "{\"TableName\":\"" + table + "\"";
    client.call(operation, name + "," + members.replace('\'', '"') + "}").ok();
    Await.until(
        table + " to be active",
        () ->
            client.call("DescribeTable", name + "}").text().contains("\"TableStatus\":\"ACTIVE\""));
  }

  private static int partitions(RawClient client) {
    var request = new RawRequest("GET", "/console/status.json", List.of(), Bytes.EMPTY);
    var status = client.send(request.with("Host", client.endpoint().getAuthority())).ok();
    return ((List<?>) status.get("partitions")).size();
  }
}
