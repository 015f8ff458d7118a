package dev.stator.api.conformance.item;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.api.harness.Conformance;
import dev.stator.api.harness.RawAnswer;
import dev.stator.api.harness.RawClient;
import dev.stator.api.harness.Tables;
import dev.stator.testing.Slow;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.BillingMode;
import software.amazon.awssdk.services.dynamodb.model.Tag;

/** An SDK repeats a write whose response was lost, after the table has used up its capacity. */
@Slow
@Conformance
class ThrottledRetriesTest {
  private static final String EXCEEDED = "ProvisionedThroughputExceeded";
  private static final String KEY = "{'pk':{'S':'counter'}}";

  private final RawClient raw;
  private final DynamoDbClient dynamo;
  private final Tables tables;
  private final String invocationId = UUID.randomUUID().toString();
  private String table;

  ThrottledRetriesTest(RawClient raw, DynamoDbClient dynamo, Tables tables) {
    this.raw = raw;
    this.dynamo = dynamo;
    this.tables = tables;
  }

  @BeforeEach
  void createTable() {
    table =
        tables.create(request -> {
          Tables.keys(request, "pk:S");
          request
              .tags(Tag.builder().key("stator:enforce-capacity").value("true").build())
              .billingMode(BillingMode.PROVISIONED)
              .provisionedThroughput(
                  units -> units.readCapacityUnits(1_000L).writeCapacityUnits(1L));
        });
  }

  private RawAnswer send(String operation, String body, String id, int attempt) {
    return raw.send(
        raw.request(operation, body.replace('\'', '"').replace('`', '\''))
            .with("amz-sdk-invocation-id", id)
            .with("amz-sdk-request", "attempt=" + attempt + "; max=10"));
  }

  /** The write costs 381 units, so the table throttles every other one for minutes. */
  private String largeValue() {
    return "{'S':'" + "x".repeat(390_000) + "'}";
  }

  private AttributeValue stored(String key, String attribute) {
    return dynamo
        .getItem(request ->
            request
                .tableName(table)
                .key(Map.of("pk", AttributeValue.fromS(key)))
                .consistentRead(true))
        .item()
        .get(attribute);
  }

  @Test
  void updateReturnsItsOriginalResultAndOtherRetriesAreThrottled() {
    String update =
        "{'TableName':'%s','Key':%s,'UpdateExpression':'ADD n :one SET v = :v','ExpressionAttributeValues':{':one':{'N':'1'},':v':%s},'ReturnValues':'UPDATED_NEW'}"
            .formatted(table, KEY, largeValue());
    var first = send("UpdateItem", update, invocationId, 1).ok();

    assertEquals(first, send("UpdateItem", update, invocationId, 2).ok());

    String other = UUID.randomUUID().toString();
    assertEquals(EXCEEDED + "Exception", send("UpdateItem", update, other, 2).errorType());
    assertEquals(EXCEEDED + "Exception", send("UpdateItem", update, other, 3).errorType());
    assertEquals("1", stored("counter", "n").n());
  }

  @Test
  void appliedStatementOfABatchIsNotReportedAsThrottled() {
    String batch =
        "{'Statements':[{'Statement':'INSERT INTO \\'%s\\' VALUE {`pk`: `new`, `n`: 1, `v`: ?}','Parameters':[%s]}]}"
            .formatted(table, largeValue());
    var first = send("BatchExecuteStatement", batch, invocationId, 1);
    assertFalse(first.text().contains("Error"), first.text());

    assertEquals(first.ok(), send("BatchExecuteStatement", batch, invocationId, 2).ok());

    var other = send("BatchExecuteStatement", batch, UUID.randomUUID().toString(), 1);
    assertTrue(other.text().contains(EXCEEDED), other.text());
    assertEquals("1", stored("new", "n").n());
  }
}
