package dev.stator.api.conformance.item;

import static dev.stator.api.conformance.ItemCalls.json;
import static dev.stator.api.conformance.item.TransactionCalls.cancelled;
import static dev.stator.api.conformance.item.TransactionCalls.item;
import static dev.stator.api.conformance.item.TransactionCalls.itemOfSize;
import static dev.stator.api.conformance.item.TransactionCalls.parse;
import static dev.stator.api.conformance.item.TransactionCalls.times;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.api.conformance.Definitions;
import dev.stator.api.conformance.ItemCalls;
import dev.stator.api.conformance.StreamedTables;
import dev.stator.api.harness.Conformance;
import dev.stator.api.harness.OpenClusterOnly;
import dev.stator.api.harness.RawAnswer;
import dev.stator.api.harness.RawClient;
import dev.stator.api.harness.Tables;
import dev.stator.testing.Await;
import dev.stator.testing.Soak;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.streams.DynamoDbStreamsClient;

/**
 * TransactWriteItems: atomicity, cancellation reasons, validation, tokens, capacity, indexes and
 * streams.
 */
@Conformance
class TransactWriteItemsTest {
  private static final String MISMATCH = "The provided key element does not match the schema";

  private final RawClient raw;
  private final Tables tables;
  private final StreamedTables streams;
  private final TransactionCalls tx;
  private final TransactionCalls other;
  private final ItemCalls items;

  TransactWriteItemsTest(
      RawClient raw, Tables tables, DynamoDbClient dynamo, DynamoDbStreamsClient streams) {
    this.raw = raw;
    this.tables = tables;
    this.streams = new StreamedTables(dynamo, streams, tables);
    tx = new TransactionCalls(raw, tables.create("pk:S"));
    other = new TransactionCalls(raw, tables.create("pk:S"));
    items = tx.items();
  }

  @Test
  void appliesAllKindsOfActionsInSeveralTables() {
    tx.write(tx.put("updated", 1), tx.put("deleted", 1), tx.put("checked", 1)).is("{}");
    tx.write(
            tx.add("updated", 2),
            tx.action("Delete", "deleted", ""),
            tx.exists("checked"),
            other.put("updated", 7),
            other.add("created", 1))
        .is("{}");
    items.holds(item("updated", 3), "updated");
    items.get("deleted").is("{}");
    items.holds(item("checked", 1), "checked");
    other.items().holds(item("updated", 7), "updated");
    other.items().holds(item("created", 1), "created");
  }

  @Test
  void reportsEveryFailedConditionInOrderAndWritesNothing() {
    items.put(item("old", 1)).ok();
    var failing =
        tx.action(
            "Delete",
            "old",
            ",'ConditionExpression':'attribute_not_exists(pk)','ReturnValuesOnConditionCheckFailure':'ALL_OLD'");
    var answer =
        tx.writeWith(
            ",'ReturnConsumedCapacity':'TOTAL'",
            tx.put("never", 1),
            failing,
            other.exists("absent"));
    var failed = "{'Code':'ConditionalCheckFailed','Message':'The conditional request failed'";
    assertEquals(
        parse("[{'Code':'None'}," + failed + ",'Item':" + item("old", 1) + "}," + failed + "}]"),
        cancelled("None, ConditionalCheckFailed, ConditionalCheckFailed", answer));
    assertFalse(answer.json().containsKey("ConsumedCapacity"));
    items.get("never").is("{}");
    items.holds(item("old", 1), "old");
    items.put(item("never", 2)).is("{}"); // The lock is released.
  }

  @Test
  void acceptsPlaceholdersOnlyInAnActionWithoutExpression() {
    String names = ",'ExpressionAttributeNames':{'#v':'version'}";
    String values = ",'ExpressionAttributeValues':{':v':{'N':'1'}}";
    items.put(item("unused", 1)).ok();
    tx.write(tx.action("Delete", "unused", names + values)).is("{}");
    items.get("unused").is("{}");
    var refused =
        tx.write(
            tx.action("Delete", "unused", names + ",'ConditionExpression':'attribute_exists(pk)'"));
    assertTrue(refused.message().contains("unused in expressions"), refused.message());
  }

  @Test
  void takesOneHundredActions() {
    tx.write(times(100, i -> tx.put("many" + i, i))).is("{}");
    IntStream.range(0, 100).forEach(i -> items.holds(item("many" + i, i), "many" + i));
    var tooMany = tx.write(times(101, i -> tx.put("many" + i, i)));
    assertEquals("ValidationException", tooMany.errorType());
    assertTrue(
        tooMany
            .message()
            .endsWith(
                "at 'transactItems' failed to satisfy constraint: Member must have length less than or equal to 100"));
    tx.write()
        .invalid(
            "1 validation error detected: Value '[]' at 'transactItems' failed to satisfy constraint: Member must have length greater than or equal to 1");
  }

  /** Includes the secure server, which can exceed the request timeout beside CI's chaos run. */
  @Soak
  @Test
  void everyLayoutAcceptsFourMegabytes() {
    checkTheLimitOfFourMegabytes();
  }

  @OpenClusterOnly
  @Test
  void limitsTheRequestToFourMegabytesButNotTheStoredItems() {
    checkTheLimitOfFourMegabytes();
  }

  private void checkTheLimitOfFourMegabytes() {
    IntFunction<String> put =
        i -> tx.action("Put", "'Item':" + itemOfSize("large" + i, 256 * 1024));
    tx.write(times(17, i -> i < 16 ? put.apply(i) : tx.put("large16", 1)))
        .invalid("Transaction payload size cannot exceed 4MB. Payload Size: 4194316");
    tx.write(times(16, put)).is("{}");
    items.holds(itemOfSize("large15", 256 * 1024), "large15");
    tx.write(put.apply(16)).is("{}");
    tx.write(times(17, i -> tx.add("large" + i, 1))).is("{}");
  }

  @Test
  void errorsThatTheRequestAloneShowsArePlain() {
    var wrongKey = tx.action("Delete", "'Key':{'pk':{'N':'1'}}");
    tx.write(wrongKey, tx.put("twice", 1), tx.exists("twice"))
        .invalid("Transaction request cannot include multiple operations on one item");
    tx.write(wrongKey, tx.put("", 1))
        .invalid(
            "One or more parameter values are not valid. The AttributeValue for a key attribute cannot contain an empty string value. Key: pk");
    tx.write(tx.action("Put", "'Item':" + itemOfSize("a", 400 * 1024 + 1)))
        .invalid("Item size has exceeded the maximum allowed size");
    tx.write(tx.action("Update", "a", ",'UpdateExpression':'SET n = :n'"))
        .invalid(
            "Invalid UpdateExpression: An expression attribute value used in expression is not defined; attribute value: :n");
    tx.write(
            tx.action(
                "Update",
                "a",
                ",'UpdateExpression':'REMOVE n','ExpressionAttributeNames':{'#a':'a'}"))
        .invalid("Value provided in ExpressionAttributeNames unused in expressions: keys: {#a}");
    tx.write(tx.action("ConditionCheck", "a", ""))
        .invalid(
            "1 validation error detected: Value null at 'transactItems.1.member.conditionCheck.conditionExpression' failed to satisfy constraint: Member must not be null");
    tx.write("{}")
        .invalid(
            "Invalid Request: TransactWriteRequest should contain Delete or Put or Update request");
    var two = tx.put("a", 1).replaceFirst(".$", ",") + tx.exists("b").substring(1);
    tx.write(two).invalid("TransactItems can only contain one of Check, Put, Update or Delete");
    tx.write(wrongKey, new TransactionCalls(raw, "no-such-table").put("a", 1))
        .refused("ResourceNotFoundException", "Requested resource not found");
  }

  @Test
  void firstErrorThatNeedsTheSchemaOrTheItemCancels() {
    var wrongKey = tx.action("Delete", "'Key':{'pk':{'N':'1'}}");
    assertEquals(
        parse(
            "[{'Code':'None'},{'Code':'ValidationError','Message':'"
                + MISMATCH
                + "'},{'Code':'None'}]"),
        cancelled(
            "None, ValidationError, None",
            tx.write(tx.exists("absent"), wrongKey, tx.action("Put", "'Item':{'n':{'N':'1'}}"))));

    items.put(itemOfSize("full", 400 * 1024)).ok();
    assertEquals(
        parse(
            "[{'Code':'None'},{'Code':'ValidationError','Message':'Item size to update has exceeded the maximum allowed size'}]"),
        cancelled("None, ValidationError", tx.write(tx.exists("absent"), tx.add("full", 1))));
  }

  @Test
  void tokenAppliesARequestOnceAndChargesItsReplayAsReads() {
    var more = token() + ",'ReturnConsumedCapacity':'TOTAL'";
    var capacity =
        "{'ConsumedCapacity':[{'TableName':'"
            + tx.table()
            + "','CapacityUnits':4.0,'KINDCapacityUnits':4.0}]}";
    var first =
        tx.action(
            "Put",
            "'Item':{'pk':{'S':'first'},'m':{'L':[{'M':{'a':{'N':'1'},'b':{'SS':['x','y']}}}]}},'ConditionExpression':'attribute_not_exists(pk)'");
    var reordered =
        tx.action(
            "Put",
            "'ConditionExpression':'attribute_not_exists(pk)','Item':{'m':{'L':[{'M':{'b':{'SS':['y','x']},'a':{'N':'1.0'}}}]},'pk':{'S':'first'}}");
    tx.writeWith(more, first, tx.add("once", 1)).is(json(capacity.replace("KIND", "Write")));
    tx.writeWith(more, reordered, tx.add("once", 1)).is(json(capacity.replace("KIND", "Read")));
    assertEquals(
        "IdempotentParameterMismatchException",
        tx.writeWith(more, first, tx.add("once", 2)).errorType());
    assertEquals(
        "IdempotentParameterMismatchException",
        tx.writeWith(more, first.replace("'y'", "'z'"), tx.add("once", 1)).errorType());
    items.holds(item("once", 1), "once");
  }

  @Test
  void tokenOfACancelledTransactionCanBeUsedAgain() {
    var token = token();
    cancelled(
        "ConditionalCheckFailed, None",
        tx.writeWith(token, tx.exists("later"), tx.add("again", 1)));
    items.put(item("later", 1)).ok();
    tx.writeWith(token, tx.exists("later"), tx.add("again", 1)).is("{}");
    items.holds(item("again", 1), "again");
  }

  @Test
  void aReplaySucceedsAlthoughANewIndexHasMadeItInvalid() {
    var changing = new TransactionCalls(raw, tables.create("pk:S"));
    var token = token();
    changing.writeWith(token, changing.put("a", 1)).is("{}");
    raw.call(
            "UpdateTable",
            json(
                "{'TableName':'"
                    + changing.table()
                    + "','AttributeDefinitions':[{'AttributeName':'n','AttributeType':'S'}],"
                    + "'GlobalSecondaryIndexUpdates':[{'Create':"
                    + Definitions.index("global", "n", "")
                    + "}]}"))
        .ok();
    tables.awaitActive(changing.table());

    cancelled("ValidationError", changing.writeWith(token(), changing.put("a", 1)));
    changing.writeWith(token, changing.put("a", 1)).is("{}");
  }

  private static String token() {
    return ",'ClientRequestToken':'" + UUID.randomUUID() + "'";
  }

  @Test
  void withoutATokenOnlyRetriesOfAnInvocationAreDeduplicated() {
    var id = UUID.randomUUID().toString();
    attempt(id, 1).is("{}");
    attempt(id, 2).is("{}");
    items.holds(item("invoked", 1), "invoked");
    attempt(id, 1).is("{}");
    items.holds(item("invoked", 2), "invoked");

    var overtaken = UUID.randomUUID().toString();
    attempt(overtaken, 2).is("{}");
    attempt(overtaken, 3).is("{}");
    assertEquals("ValidationException", attempt(overtaken, 1).errorType());
    items.holds(item("invoked", 3), "invoked");
  }

  private RawAnswer attempt(String invocationId, int attempt) {
    return raw.send(
        raw.request("TransactWriteItems", TransactionCalls.body("", tx.add("invoked", 1)))
            .with("amz-sdk-invocation-id", invocationId)
            .with("amz-sdk-request", "attempt=" + attempt + "; max=3"));
  }

  @Test
  void costsTwiceTheWriteUnitsOfEachItem() {
    items.put(itemOfSize("sized", 2049)).ok();
    tx.writeWith(
            ",'ReturnConsumedCapacity':'TOTAL','ReturnItemCollectionMetrics':'SIZE'",
            tx.exists("sized"),
            other.put("small", 1),
            tx.action("Delete", "absent", ""))
        .is(
            json(
                "{'ConsumedCapacity':[{'TableName':'"
                    + tx.table()
                    + "',"
                    + units(8)
                    + "},{'TableName':'"
                    + other.table()
                    + "',"
                    + units(2)
                    + "}]}"));
  }

  private static String units(int units) {
    return "'CapacityUnits':" + units + ".0,'WriteCapacityUnits':" + units + ".0";
  }

  @Test
  void indexesAndStreamSeeEachCommittedChangeOnce() {
    var name = tables.newName();
    new Definitions(raw)
        .create(
            name,
            "pk:S,sk:S,n:N",
            "pk,sk",
            Definitions.ON_DEMAND
                + Definitions.locals(Definitions.index("local", "pk,n", ""))
                + Definitions.globals(Definitions.index("global", "n", ""))
                + ",'StreamSpecification':{'StreamEnabled':true,'StreamViewType':'NEW_IMAGE'}")
        .ok();
    tables.awaitActive(name);
    var indexed = new TransactionCalls(raw, name);
    Function<String, String> key = sk -> "'Key':{'pk':{'S':'p'},'sk':{'S':'" + sk + "'}}";
    Function<String, String> add =
        sk ->
            indexed.action(
                "Update",
                key.apply(sk)
                    + ",'UpdateExpression':'ADD n :n','ExpressionAttributeValues':{':n':{'N':'1'}}");
    var check =
        indexed.action(
            "ConditionCheck", key.apply("b") + ",'ConditionExpression':'attribute_exists(n)'");

    cancelled("None, ConditionalCheckFailed", indexed.write(add.apply("cancelled"), check));
    var more = token() + ",'ReturnConsumedCapacity':'INDEXES','ReturnItemCollectionMetrics':'SIZE'";
    indexed
        .writeWith(more, add.apply("a"), add.apply("b"))
        .is(
            json(
                "{'ConsumedCapacity':[{'TableName':'"
                    + name
                    + "',"
                    + units(8)
                    + ",'Table':{"
                    + units(4)
                    + "},'LocalSecondaryIndexes':{'local':{"
                    + units(2)
                    + "}},'GlobalSecondaryIndexes':{'global':{"
                    + units(2)
                    + "}}}],'ItemCollectionMetrics':{'"
                    + name
                    + "':[{'ItemCollectionKey':{'pk':{'S':'p'}},'SizeEstimateRangeGB':[0.0,1.0]}]}}"));
    indexed.writeWith(more, add.apply("a"), add.apply("b")).ok();
    indexed.write(add.apply("a"), check).is("{}");

    for (var index : List.of("local", "global")) {
      Await.until(
          index + " has the committed items",
          () ->
              streams.dynamo().scan(r -> r.tableName(name).indexName(index)).items().stream()
                  .map(row -> row.get("sk").s() + row.get("n").n())
                  .sorted()
                  .toList()
                  .equals(List.of("a2", "b1")));
    }
    assertEquals(
        List.of("INSERT a1", "INSERT b1", "MODIFY a2"),
        streams.records(name).stream()
            .map(change ->
                change.eventNameAsString()
                    + " "
                    + change.dynamodb().newImage().get("sk").s()
                    + change.dynamodb().newImage().get("n").n())
            .toList());
  }
}
