package dev.stator.router.request.lag;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.cluster.ClusterProperties;
import dev.stator.model.fault.StrictMode;
import dev.stator.model.fault.StrictRule;
import dev.stator.model.fault.StrictRules;
import dev.stator.proto.cluster.TableChange;
import dev.stator.router.request.operation.TestRouter;
import dev.stator.router.request.table.TableArn;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Strict mode's delays and batch order, with a clock that only the tests advance. */
class StrictDelaysTest {
  private static final String ACCOUNT = "000000000000";
  private static final TableArn TABLE = new TableArn(ACCOUNT, "us-east-1", "Items");
  private static final String ARN = "'ResourceArn':'" + TABLE + "'";
  private static final String ITEM = "'Item':{'p':{'S':'a'}}";
  private static final String KEY = "'Key':{'p':{'S':'a'}}";
  private static final String DEFINITION =
      "'AttributeDefinitions':[{'AttributeName':'p','AttributeType':'S'}],'KeySchema':[{'AttributeName':'p','KeyType':'HASH'}],"
          + units(1);

  private final TestRouter router = new TestRouter();

  StrictDelaysTest() {
    use(StrictRules.ALL);
  }

  private void use(StrictRules rules) {
    router.properties = router.properties.with(StrictMode.KEY, StrictMode.encode(rules));
  }

  private void leaveOut(StrictRule rule) {
    use(StrictRules.ALL.without(StrictRules.of(rule)));
  }

  private static String units(int write) {
    return "'ProvisionedThroughput':{'ReadCapacityUnits':1,'WriteCapacityUnits':" + write + "}";
  }

  private String call(String operation, String members) {
    return router.call(
        operation, "{'TableName':'Items'" + (members.isEmpty() ? "" : ",") + members + "}");
  }

  private void expect(String text, String operation, String members) {
    String reply = call(operation, members);
    assertTrue(reply.contains(text), reply);
  }

  private String ok(String operation, String members) {
    String reply = call(operation, members);
    assertTrue(reply.isEmpty() || reply.startsWith("{"), reply);
    return reply;
  }

  private void endDelays() {
    assertEquals("{'Account':'" + ACCOUNT + "'}", router.callStator("EndDelays", "{}"));
  }

  private void createActiveTable() {
    ok("CreateTable", DEFINITION);
    router.nowMillis += 1_000;
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "PutItem|" + ITEM + "|ResourceNotFoundException",
        "Scan|'Limit':1|ResourceNotFoundException",
        "DeleteTable|\"\"|Table is being created",
        "UpdateTable|'DeletionProtectionEnabled':true|Table is being created",
        "UpdateTimeToLive|'TimeToLiveSpecification':{'Enabled':true,'AttributeName':'t'}|is being created",
        "UpdateContinuousBackups|'PointInTimeRecoverySpecification':{'PointInTimeRecoveryEnabled':false}|ContinuousBackupsUnavailable"
      })
  void aNewTableRefusesRequestsForOneSecond(String operation, String members, String error) {
    ok("CreateTable", DEFINITION);
    router.nowMillis += 999;
    expect("'TableStatus':'CREATING'", "DescribeTable", "");
    expect("Table is being created", "CreateTable", DEFINITION);
    expect(error, operation, members);
    router.nowMillis += 1;
    expect("'TableStatus':'ACTIVE'", "DescribeTable", "");
    ok(operation, members);
  }

  @Test
  void anUpdateBlocksOtherChangesButNotItems() {
    createActiveTable();
    ok("UpdateTable", units(2));
    expect("'TableStatus':'UPDATING'", "DescribeTable", "");
    expect("'WriteCapacityUnits':1", "DescribeTable", "");
    expect("IOPS are currently being updated", "UpdateTable", units(3));
    expect("in the process of being updated", "DeleteTable", "");
    ok("PutItem", ITEM);
    router.nowMillis += 1_000;
    expect("'WriteCapacityUnits':2", "DescribeTable", "");
    ok("UpdateTable", units(3));
  }

  @Test
  void anUpdateThatAWaiterCannotSeeBlocksNothing() {
    createActiveTable();
    expect("'TableStatus':'ACTIVE'", "UpdateTable", "'SSESpecification':{'Enabled':true}");
    ok("DeleteTable", "");
  }

  @Test
  void aNewIndexBackfillsAfterTheTableIsActive() {
    createActiveTable();
    ok(
        "UpdateTable",
        "'AttributeDefinitions':[{'AttributeName':'g','AttributeType':'S'}],'GlobalSecondaryIndexUpdates':[{'Create':{'IndexName':'byG',"
            + "'KeySchema':[{'AttributeName':'g','KeyType':'HASH'}],'Projection':{'ProjectionType':'ALL'},"
            + units(1)
            + "}}]");
    expect("backfilling global secondary index", "Scan", "'IndexName':'byG'");
    router.nowMillis += 1_999;
    expect("'TableStatus':'ACTIVE'", "DescribeTable", "");
    expect("'IndexStatus':'CREATING'", "DescribeTable", "");
    expect("backfilling global secondary index", "Scan", "'IndexName':'byG'");
    expect("while indexes are being created", "DeleteTable", "");
    router.nowMillis += 1;
    expect("'IndexStatus':'ACTIVE'", "DescribeTable", "");
    ok("DeleteTable", "");
  }

  @Test
  void aDeletedTableKeepsItsNameForOneSecond() {
    createActiveTable();
    router.withMusic();
    ok("DeleteTable", "");
    expect("'TableStatus':'DELETING'", "DescribeTable", "");
    expect("ResourceInUseException", "CreateTable", DEFINITION);
    expect("Table is being deleted", "DeleteTable", "");
    expect("ResourceNotFoundException", "PutItem", ITEM);
    assertEquals("{'TableNames':['Items','Music']}", router.call("ListTables", "{}"));
    assertEquals(
        "{'TableNames':['Music']}",
        router.call("ListTables", "{'ExclusiveStartTableName':'Items'}"));
    router.nowMillis += 1_000;
    assertEquals("{'TableNames':['Music']}", router.call("ListTables", "{}"));
    expect("ResourceNotFoundException", "DescribeTable", "");
    ok("CreateTable", DEFINITION);
  }

  @Test
  void aChangeIsNotShownAsCompleteBeforeItsRequestReturns() {
    var statuses = router.pipeline.delays().statuses();
    duringChange(statuses, "CreateTable", DEFINITION, "'TableStatus':'CREATING'");
    duringChange(statuses, "UpdateTable", units(2), "'WriteCapacityUnits':1");
    duringChange(statuses, "DeleteTable", "", "'TableStatus':'DELETING'");
    expect("ResourceNotFoundException", "DescribeTable", "");
  }

  private void duringChange(TableStatuses statuses, String operation, String members, String seen) {
    var _ =
        statuses.change(
            TABLE,
            () -> {
              use(StrictRules.NONE);
              ok(operation, members);
              use(StrictRules.ALL);
              expect(seen, "DescribeTable", "");
              return new TableChange.NotFound();
            });
  }

  @Test
  void tagsAreStaleForOneSecond() {
    createActiveTable();
    ok("TagResource", ARN + ",'Tags':[{'Key':'k','Value':'v'}]");
    ok("TagResource", ARN + ",'Tags':[{'Key':'k','Value':'w'}]");
    assertEquals("{'Tags':[]}", ok("ListTagsOfResource", ARN));
    router.nowMillis += 1_000;
    expect("'Value':'w'", "ListTagsOfResource", ARN);
    ok("UntagResource", ARN + ",'TagKeys':['k']");
    expect("'Value':'w'", "ListTagsOfResource", ARN);
    endDelays();
    assertEquals("{'Tags':[]}", ok("ListTagsOfResource", ARN));
  }

  @Test
  void aPolicyIsStaleUntilTheDelaysEnd() {
    router.propertyWriter =
        (_, changes) -> {
          changes.forEach(
              each -> router.properties = router.properties.with(each.key(), each.value()));
          return true;
        };
    createActiveTable();
    String policy =
        "{'Statement':{'Effect':'Deny','Principal':'*','Action':'dynamodb:GetItem','Resource':'*'}}";
    ok("PutResourcePolicy", ARN + ",'Policy':'" + policy.replace("'", "\\'") + "'");
    expect("PolicyNotFoundException", "GetResourcePolicy", ARN);
    endDelays();
    ok("DeleteResourcePolicy", ARN);
    expect("dynamodb:GetItem", "GetResourcePolicy", ARN);
    router.nowMillis += 1_000;
    expect("PolicyNotFoundException", "GetResourcePolicy", ARN);
  }

  @Test
  void itemCountsChangeEverySixHoursOrWhenTheDelaysEnd() {
    createActiveTable();
    ok("PutItem", ITEM);
    router.nowMillis += Duration.ofHours(5).toMillis();
    expect("'TableSizeBytes':0,'ItemCount':0", "DescribeTable", "");
    router.nowMillis += Duration.ofHours(1).toMillis();
    expect("'ItemCount':1", "DescribeTable", "");
    ok("PutItem", "'Item':{'p':{'S':'b'}}");
    expect("'ItemCount':1", "DescribeTable", "");
    endDelays();
    ok("PutItem", "'Item':{'p':{'S':'c'}}");
    expect("'ItemCount':2", "DescribeTable", "");
    leaveOut(StrictRule.ITEM_COUNTS);
    expect("'ItemCount':3", "DescribeTable", "");
  }

  @Test
  void noItemOfABatchKeepsItsPosition() {
    createActiveTable();
    var keys = IntStream.range(0, 7).mapToObj(i -> "{'p':{'S':'" + i + "'}}").toList();
    keys.forEach(key -> ok("PutItem", "'Item':" + key));
    for (int round = 0; round < 20; round++) {
      var items = batch(keys);
      assertEquals(keys, items.stream().sorted().toList());
      IntStream.range(0, keys.size()).forEach(i -> assertNotEquals(keys.get(i), items.get(i)));
    }
    leaveOut(StrictRule.BATCH_ORDER);
    assertEquals(keys, batch(keys));
  }

  private List<String> batch(List<String> keys) {
    String reply =
        ok("BatchGetItem", "'RequestItems':{'Items':{'ConsistentRead':true,'Keys':" + keys + "}}");
    return Pattern.compile("\\{'p':.*?}}")
        .matcher(reply)
        .results()
        .map(each -> each.group())
        .toList();
  }

  @Test
  void endingTheDelaysShowsEarlierChangesOfOneAccount() {
    ok("CreateTable", DEFINITION);
    router.pipeline.delays().end("111111111111");
    expect("ResourceNotFoundException", "PutItem", ITEM);
    endDelays();
    ok("PutItem", ITEM);
    router.pipeline.delays().end("111111111111");
    assertEquals("{}", ok("GetItem", KEY));
    endDelays();
    expect("Item", "GetItem", KEY);
    ok("DeleteItem", KEY);
    expect("Item", "GetItem", KEY);
  }

  @Test
  void rulesThatAreLeftOutDelayNothing() {
    use(StrictRules.of(StrictRule.RETRIES));
    ok("CreateTable", DEFINITION);
    ok("PutItem", ITEM);
    expect("Item", "GetItem", KEY);
    ok("TagResource", ARN + ",'Tags':[{'Key':'k','Value':'v'}]");
    expect("'Value':'v'", "ListTagsOfResource", ARN);
    String reply = router.callStator("DeleteExpiredItems", "{}");
    assertTrue(reply.contains("the rule expiry"), reply);
  }

  @Test
  void endingTheDelaysHasNoEffectWithoutStrictMode() {
    router.properties = ClusterProperties.EMPTY;
    endDelays();
    assertFalse(router.pipeline.delays().endedSince(ACCOUNT, 0));
  }

  @Test
  void statorsCommandsSeeTheActualStatus() {
    ok("CreateTable", DEFINITION);
    var headers =
        Map.of(
            "authorization", TestRouter.AUTHORIZATION,
            "x-amz-date", "20260101T000000Z",
            "user-agent", "stator-cli");
    String reply = router.call("DescribeTable", "{'TableName':'Items'}", headers);
    assertTrue(reply.contains("'TableStatus':'ACTIVE'"), reply);
  }

  @Test
  void theOldestValuesAreDroppedAtTheMemoryLimit() {
    var values =
        new ExpiringValues<Long>(
            InstantSource.fixed(Instant.EPOCH), Duration.ofSeconds(1), bytes -> bytes);
    for (String name : List.of("a", "b", "b", "b")) {
      values.put(ACCOUNT, name, 1_000_000L);
    }
    assertEquals(2, values.values(ACCOUNT).size());
    values.put(ACCOUNT, "c", 1_000_000L);
    assertNull(values.get(ACCOUNT, "a"));
    assertEquals(2, values.values(ACCOUNT).size());
  }
}
