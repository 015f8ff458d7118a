package dev.stator.router.request.capacity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.cluster.ClusterProperties;
import dev.stator.model.settings.CapacitySettings;
import dev.stator.model.throughput.CapacityShare;
import dev.stator.model.write.Outcome;
import dev.stator.proto.item.StorageCall;
import dev.stator.proto.item.StorageReply;
import dev.stator.proto.log.CommandCodec;
import dev.stator.proto.log.TransactionCommand;
import dev.stator.router.request.operation.TestRouter;
import dev.stator.router.request.plan.ConsumedUnits;
import io.prometheus.client.CollectorRegistry;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Throttling on a stopped clock and without a control plane, so each limit has one second's units.
 */
class CapacityLimiterTest {
  private static final String ENFORCED =
      ",'Tags':[{'Key':'stator:enforce-capacity','Value':'true'}]";
  private static final String ON_DEMAND = "'BillingMode':'PAY_PER_REQUEST'";
  private static final String ARN = "arn:aws:dynamodb:us-east-1:000000000000:table/Songs";

  private final TestRouter router = new TestRouter();

  private static String provisioned(int units) {
    return "'ProvisionedThroughput':{'ReadCapacityUnits':%d,'WriteCapacityUnits':%d}"
        .formatted(units, units);
  }

  private void create(String name, String settings) {
    var reply =
        router.call(
            "CreateTable",
            "{'TableName':'%s','AttributeDefinitions':[{'AttributeName':'p','AttributeType':'S'}],'KeySchema':[{'AttributeName':'p','KeyType':'HASH'}],%s}"
                .formatted(name, settings));
    assertTrue(reply.startsWith("{"), reply);
  }

  private String put(String more) {
    return router.call("PutItem", "{'TableName':'Songs','Item':{'p':{'S':'a'}}" + more + "}");
  }

  private String get(int key) {
    return router.call("GetItem", "{'TableName':'Songs','Key':{'p':{'S':'" + key + "'}}}");
  }

  /** Returns how many of the requests are not throttled. */
  private static long admitted(int requests, IntFunction<String> request) {
    return IntStream.range(0, requests)
        .mapToObj(request)
        .filter(reply -> !reply.contains("hrottlingReasons"))
        .count();
  }

  private static void assertContains(String expected, String reply) {
    assertTrue(reply.contains(expected), reply);
  }

  @Test
  void nothingIsThrottledWithoutEnforcementOrBeforeTheUpgrade() {
    create("Songs", provisioned(1));
    assertEquals(50, admitted(50, _ -> put("")));
    router.call("DeleteTable", "{'TableName':'Songs'}");
    create("Songs", provisioned(1) + ENFORCED);
    router.cluster.clusterVersion(1);
    assertEquals(50, admitted(50, _ -> put("")));
  }

  @Test
  void theClusterSettingAppliesToTablesWithoutTheTag() {
    create("Songs", provisioned(1));
    create("Exempt", provisioned(1) + ENFORCED.replace("true", "false"));
    var image = new AtomicReference<>(router.cluster.image());
    var cache = new TableLimitsCache(image::get);
    var songs = cache.of(image.get().table("000000000000", "us-east-1", "Songs"));
    var exempt = cache.of(image.get().table("000000000000", "us-east-1", "Exempt"));
    assertFalse(cache.isEnforced(songs));

    var change = CapacitySettings.ENFORCE.set("true");
    image.set(
        image.get().withProperties(ClusterProperties.EMPTY.with(change.key(), change.value())));
    assertTrue(cache.isEnforced(songs));
    assertFalse(cache.isEnforced(exempt));
  }

  @Test
  void readsAndWritesHaveSeparateLimitsThatRefill() {
    create("Songs", provisioned(10) + ENFORCED);
    assertEquals(10, admitted(30, _ -> put("")));
    assertEquals(20, admitted(30, this::get));
    router.nowMillis += 500;
    assertEquals(5, admitted(30, _ -> put("")));

    assertEquals(
        45,
        router.registry.getSampleValue(
            "ThrottledRequests_total",
            new String[] {"TableName", "Operation"},
            new String[] {"Songs", "PutItem"}));
    assertEquals(
        10,
        router.registry.getSampleValue(
            "ReadThrottleEvents_total",
            new String[] {"TableName", "GlobalSecondaryIndexName", "Reason"},
            new String[] {"Songs", "", "ProvisionedThroughputExceeded"}));
    assertEquals(
        10,
        router.registry.getSampleValue(
            "ProvisionedWriteCapacityUnits",
            new String[] {"TableName", "GlobalSecondaryIndexName"},
            new String[] {"Songs", ""}));
  }

  @Test
  void failedConditionsConsumeCapacity() {
    create("Songs", provisioned(3) + ENFORCED);
    assertEquals(3, admitted(10, _ -> put(",'ConditionExpression':'attribute_exists(p)'")));
  }

  @Test
  void aNewOnDemandTableHasDynamoDbsInitialThroughput() {
    create("Songs", ON_DEMAND + ENFORCED);
    assertEquals(4_000, admitted(4_010, _ -> put("")));
    assertContains(
        "#ThrottlingException','throttlingReasons':[{'reason':'TableWriteKeyRangeThroughputExceeded','resource':'"
            + ARN
            + "'}],'message':'Throughput exceeds the current capacity of your table or index.",
        put(""));
  }

  @Test
  void aPartitionsThrottleIsReportedAndNotChargedToTheTable() {
    create("Songs", provisioned(2) + ENFORCED);
    router.cluster.script(call ->
        call instanceof StorageCall.Limited ? new StorageReply.Throttled(true, 0, 0) : null);
    for (int i = 0; i < 5; i++) {
      assertContains(
          "#ProvisionedThroughputExceededException','ThrottlingReasons':[{'reason':'TableWriteKeyRangeThroughputExceeded','resource':'"
              + ARN
              + "'}]",
          put(""));
    }
    router.cluster.script(_ -> null);
    assertEquals(2, admitted(5, _ -> put("")));
  }

  @Test
  void aPartitionsThrottleCancelsTransactions() {
    create("Songs", provisioned(100) + ENFORCED);
    router.cluster.script(call -> {
      if (!(call instanceof StorageCall.Limited(var inner))) {
        return null;
      }
      return inner instanceof StorageCall.Write(_, var command)
              && CommandCodec.decode(command).body() instanceof TransactionCommand.Decide
          ? new StorageReply.Written(new Outcome.Decided(null))
          : new StorageReply.Throttled(inner instanceof StorageCall.Write, 0, 0);
    });
    var key = "{'TableName':'Songs','Key':{'p':{'S':'a'}}}";
    assertContains(
        "[ProvisionedThroughputExceeded]",
        router.call("TransactWriteItems", "{'TransactItems':[{'Delete':" + key + "}]}"));
    assertContains(
        "[ProvisionedThroughputExceeded]",
        router.call("TransactGetItems", "{'TransactItems':[{'Get':" + key + "}]}"));
    assertEquals(
        1,
        router.registry.getSampleValue(
            "ThrottledRequests_total",
            new String[] {"TableName", "Operation"},
            new String[] {"Songs", "TransactWriteItems"}));
  }

  @Test
  void aPartitionsThrottleCancelsOnlyTheActionsOnItsTable() {
    create("Others", ON_DEMAND + ENFORCED);
    create("Songs", provisioned(100) + ENFORCED);
    int songs =
        router.cluster.image().table("000000000000", "us-east-1", "Songs").schema().tableId();
    router.cluster.script(call -> {
      if (!(call instanceof StorageCall.Limited(StorageCall.Write(_, var command)))) {
        return null;
      }
      return CommandCodec.decode(command).body() instanceof TransactionCommand.Decide
          ? new StorageReply.Written(new Outcome.Decided(null))
          : new StorageReply.Throttled(true, songs, 0);
    });
    var delete = "{'Delete':{'TableName':'%s','Key':{'p':{'S':'a'}}}}";
    assertContains(
        "[None, ProvisionedThroughputExceeded]",
        router.call(
            "TransactWriteItems",
            "{'TransactItems':["
                + delete.formatted("Others")
                + ","
                + delete.formatted("Songs")
                + "]}"));
  }

  @Test
  void aBatchThatFailsNamesEveryTable() {
    create("Songs", provisioned(1) + ENFORCED);
    create("Others", provisioned(1) + ENFORCED);
    var both = "{'RequestItems':{'Songs':%1$s,'Others':%1$s}}";
    Map.of(
            "BatchWriteItem",
            "[{'DeleteRequest':{'Key':{'p':{'S':'a'}}}}]",
            "BatchGetItem",
            "{'ConsistentRead':true,'Keys':[{'p':{'S':'a'}}]}")
        .forEach((operation, items) -> {
          router.call(operation, both.formatted(items));
          var reply = router.call(operation, both.formatted(items));
          assertContains("table/Songs'}", reply);
          assertContains("table/Others'}", reply);
        });
  }

  @Test
  void theAccountsQuotaHasItsOwnError() {
    create("Songs", ON_DEMAND + ENFORCED);
    var quota = CapacitySettings.TABLE_QUOTA.set("4000");
    router.cluster.setProperty(quota.key(), quota.value());
    assertEquals(4_000, admitted(4_010, _ -> put("")));
    assertContains(
        "#RequestLimitExceeded','ThrottlingReasons':[{'reason':'TableWriteAccountLimitExceeded','resource':'"
            + ARN
            + "'}]",
        put(""));
  }

  @Test
  void theScaleFactorDividesATablesLimit() {
    create("Songs", provisioned(500) + ENFORCED);
    assertEquals("{}", get(0));
    var scale = CapacitySettings.SCALE.set("100");
    router.cluster.setProperty(scale.key(), scale.value());
    IntFunction<String> tenPerSecond =
        _ -> {
          router.nowMillis += 100;
          return put("");
        };
    admitted(100, tenPerSecond);
    assertEquals(50, (double) admitted(100, tenPerSecond), 1);
  }

  @Test
  void aSelectOfManyKeysIsAdmittedOnceAndChargedInFull() {
    create("Songs", provisioned(1) + ENFORCED);
    var select =
        "{'Statement':'SELECT * FROM Songs WHERE p IN [?,?,?,?]','Parameters':[{'S':'a'},{'S':'b'},{'S':'c'},{'S':'d'}]}";
    assertEquals("{'Items':[]}", router.call("ExecuteStatement", select));
    router.nowMillis += 900;
    assertContains(
        "TableReadProvisionedThroughputExceeded", router.call("ExecuteStatement", select));
  }

  @Test
  void aBatchReadsOtherTablesAfterAFullyThrottledRound() {
    create("Songs", provisioned(1) + ENFORCED);
    create("Others", ON_DEMAND);
    assertEquals(2, admitted(3, this::get));
    var keys =
        IntStream.range(0, 50)
            .mapToObj(i -> "{'p':{'S':'" + i + "'}}")
            .collect(Collectors.joining(","));
    var reply =
        router.call(
            "BatchGetItem",
            "{'RequestItems':{'Songs':{'Keys':[%s]},'Others':{'Keys':[%s]}}}"
                .formatted(keys, keys));
    assertContains("'UnprocessedKeys':{'Songs'", reply);
    assertFalse(reply.substring(reply.indexOf("UnprocessedKeys")).contains("Others"), reply);
  }

  @Test
  void replicatedWritesCountForTheirGlobalIndexes() {
    var reply =
        router.call(
            "CreateTable",
            "{'TableName':'Songs','AttributeDefinitions':[{'AttributeName':'p','AttributeType':'S'}],'KeySchema':[{'AttributeName':'p','KeyType':'HASH'}],%1$s,'GlobalSecondaryIndexes':[{'IndexName':'byP','KeySchema':[{'AttributeName':'p','KeyType':'HASH'}],'Projection':{'ProjectionType':'ALL'},%1$s}]}"
                .formatted(provisioned(1)));
    assertTrue(reply.startsWith("{"), reply);
    var table = router.cluster.image().table("000000000000", "us-east-1", "Songs");
    var shares = new RouterShares((_, _) -> new CapacityShare.Reply(List.of(), 1), () -> 0);

    new CapacityLimiter(router.cluster::image, shares, router.traffic, new CollectorRegistry())
        .countReplicated(table, 1, new ConsumedUnits(2, Map.of(), Map.of("byP", 3.0)));

    var limits = new TableLimitsCache(router.cluster::image).of(table).writes();
    assertEquals(
        List.of(2.0, 3.0),
        limits.stream().map(limit -> shares.bucket(limit).report(1).consumed()).toList());
  }
}
