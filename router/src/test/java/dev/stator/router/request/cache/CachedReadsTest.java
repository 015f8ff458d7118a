package dev.stator.router.request.cache;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.Bytes;
import dev.stator.model.key.Keyspace;
import dev.stator.model.settings.CacheSettings;
import dev.stator.model.settings.ClusterSetting;
import dev.stator.model.throughput.TableLimits;
import dev.stator.model.write.Outcome;
import dev.stator.proto.item.StorageCall;
import dev.stator.proto.item.StorageReply;
import dev.stator.proto.log.CommandCodec;
import dev.stator.proto.log.TransactionCommand;
import dev.stator.router.request.compile.ItemCompiler;
import dev.stator.router.request.operation.TestRouter;
import dev.stator.router.request.pipeline.RequestContext;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Sends API requests for a cached table, and checks which of them reach storage. */
class CachedReadsTest {
  private static final String KEY = "'p':{'S':'a'},'s':{'N':'1'}";
  private static final String CAPACITY = "'ReturnConsumedCapacity':'TOTAL'";

  private final CacheFixture fixture = new CacheFixture();
  private final TestRouter router = fixture.router;

  @BeforeEach
  void enable() {
    put("a", 1, "first");
    assertEquals("", fixture.tag(CacheSettings.TABLE_TAG, "true"));
  }

  @AfterEach
  void close() {
    fixture.close();
  }

  @Test
  void aHitConsumesNoCapacityAndIsProjectedFromTheWholeItem() {
    String projected = "'Key':{" + KEY + "},'ProjectionExpression':'v'," + CAPACITY;
    assertContains(
        fixture.call("GetItem", projected), "{'Item':{'v':{'S':'first'}}", "'CapacityUnits':0.5");

    assertContains(
        fixture.call("GetItem", projected), "{'Item':{'v':{'S':'first'}}", "'CapacityUnits':0.0");
    assertContains(get(), "'p':{'S':'a'}", "first");
    assertContains(statement("SELECT v FROM Music WHERE p = ? AND s = 1"), "first");
    assertEquals(1, fixture.storageReads.get());
  }

  @Test
  void aBatchReadsOnlyItsMissesAndCachesAbsentItems() {
    get();
    String request =
        "{'RequestItems':{'Music':{'Keys':[{'p':{'S':'x'},'s':{'N':'1'}},{"
            + KEY
            + "},{'p':{'S':'y'},'s':{'N':'1'}}]}},"
            + CAPACITY
            + "}";

    assertContains(router.call("BatchGetItem", request), "first", "'CapacityUnits':1.0");
    assertContains(router.call("BatchGetItem", request), "first", "'CapacityUnits':0.0");
    assertEquals(3, fixture.storageReads.get());
  }

  @Test
  void stronglyConsistentReadsBypassTheCache() {
    get();
    for (int i = 0; i < 2; i++) {
      assertFalse(
          fixture.hits(() -> fixture.call("GetItem", "'Key':{" + KEY + "},'ConsistentRead':true")));
      assertFalse(
          fixture.hits(() ->
              router.call(
                  "BatchGetItem",
                  "{'RequestItems':{'Music':{'ConsistentRead':true,'Keys':[{" + KEY + "}]}}}")));
      assertFalse(fixture.hits(() -> fixture.call("Scan", "'ConsistentRead':true")));
    }
  }

  @Test
  void theTagOverridesTheClusterSettingAndDaxOverridesBoth() {
    fixture.tag(CacheSettings.TABLE_TAG, "false");
    set(CacheSettings.ENABLED, "true");
    get();
    assertFalse(fixture.hits(this::get));
    assertFalse(router.invalidations.watched);

    getThroughDax();
    assertTrue(fixture.hits(this::getThroughDax));
    put("a", 1, "second");
    assertFalse(fixture.hits(this::getThroughDax), "A write on the ordinary endpoint invalidates");

    router.call(
        "UntagResource", "{'ResourceArn':'" + CacheFixture.ARN + "','TagKeys':['stator:cache']}");
    assertTrue(fixture.hits(this::get));
    set(CacheSettings.ENABLED, "false");
    assertFalse(fixture.hits(this::get));
  }

  @Test
  void theTagNeedsAValidValueAndClusterVersion() {
    assertContains(fixture.tag(CacheSettings.TABLE_TAG, "yes"), "must be true or false");
    router.cluster.clusterVersion(1);
    assertContains(fixture.tag(CacheSettings.TABLE_TAG, "true"), "stator upgrade finalize");
    get();
    assertFalse(fixture.hits(this::get));
  }

  @Test
  void writesAreReadBackAndThoseThatRevealTheItemAreCached() {
    get();
    put("a", 1, "put");
    assertTrue(fixture.hits(() -> assertContains(get(), "put")));

    String update =
        "'Key':{"
            + KEY
            + "},'UpdateExpression':'SET v = :v','ExpressionAttributeValues':{':v':{'S':'%s'}}";
    fixture.call("UpdateItem", update.formatted("returned") + ",'ReturnValues':'ALL_NEW'");
    assertTrue(fixture.hits(() -> assertContains(get(), "returned", "'p':")));
    fixture.call("UpdateItem", update.formatted("updated") + ",'ReturnValues':'UPDATED_NEW'");
    assertContains(get(), "updated", "'p':");
    statement("UPDATE Music SET v = 7 WHERE p = ? AND s = 1");
    assertContains(get(), "'v':{'N':'7'}");

    router.call(
        "BatchWriteItem", "{'RequestItems':{'Music':[{'DeleteRequest':{'Key':{" + KEY + "}}}]}}");
    assertTrue(fixture.hits(() -> assertEquals("{}", get())));
  }

  @Test
  void aRetryOfAnOverwrittenPutIsNotCached() {
    get();
    putAsAttempt(1);
    put("a", 1, "newer");
    putAsAttempt(2);

    assertContains(get(), "newer");
  }

  @Test
  void aWriteWithAnUnknownOutcomeInvalidates() {
    get();
    query("a");
    fixture.script(call ->
        call instanceof StorageCall.Write ? new StorageReply.Written(new Outcome.Expired()) : null);

    assertContains(
        router.call("PutItem", "{'TableName':'Music','Item':{" + KEY + "}}"),
        "InternalServerError");

    assertFalse(fixture.hits(() -> assertContains(get(), "first")));
    assertFalse(fixture.hits(() -> query("a")));
  }

  @Test
  void aTransactionInvalidatesItsItemsAndTheirPages() {
    get();
    query("a");
    var applied = new Outcome.Each(List.of(new Outcome.Applied(null, null, 0, 5, 7)));
    fixture.script(call -> {
      if (!(call instanceof StorageCall.Write write)) {
        return null;
      }
      return new StorageReply.Written(
          switch (CommandCodec.decode(write.command()).body()) {
            case TransactionCommand.Execute _ -> applied;
            default -> new Outcome.Done();
          });
    });

    assertEquals(
        "{}",
        router.call(
            "TransactWriteItems",
            "{'TransactItems':[{'Put':{'TableName':'Music','Item':{" + KEY + "}}}]}"));

    assertFalse(fixture.hits(this::get));
    assertFalse(fixture.hits(() -> query("a")));
  }

  @Test
  void aChangeInvalidatesOnlyTheQueriesOfItsItemCollection() {
    query("a");
    query("b");
    assertTrue(fixture.hits(() -> assertContains(query("a"), "'Count':1")));

    put("a", 2, "second");
    assertTrue(fixture.hits(() -> query("b")));
    assertContains(query("a"), "'Count':2");

    router.invalidations.listener().changed(fixture.rowKey("b", 9), 1);
    assertTrue(fixture.hits(() -> query("a")));
    assertFalse(fixture.hits(() -> query("b")));
  }

  @Test
  void pagesWithOtherFiltersLimitsOrSegmentsDoNotShareAnEntry() {
    String filter = "'FilterExpression':'v = :v','ExpressionAttributeValues':{':v':{'S':'%s'}}";
    var scans =
        List.of(
            "",
            "'Limit':1",
            "'Select':'COUNT'",
            "'ProjectionExpression':'v'",
            filter.formatted("first"),
            filter.formatted("other"),
            "'Segment':0,'TotalSegments':2",
            "'Segment':1,'TotalSegments':2");
    scans.forEach(
        members -> assertFalse(fixture.hits(() -> fixture.call("Scan", members)), members));
    scans.forEach(
        members -> assertTrue(fixture.hits(() -> fixture.call("Scan", members)), members));
  }

  @Test
  void aChangeInvalidatesOnlyTheScanPagesThatCanContainItsRow() {
    var partitions = new TreeMap<Bytes, String>();
    for (int i = 0; i < 20; i++) {
      put("key" + i, 1, "x");
      partitions.put(fixture.rowKey("key" + i, 1), "key" + i);
    }
    fixture.call("Scan", "'Limit':2");
    fixture.call("Scan", "");

    put(partitions.lastEntry().getValue(), 1, "changed");
    assertTrue(fixture.hits(() -> fixture.call("Scan", "'Limit':2")));
    assertContains(fixture.call("Scan", ""), "changed");
    put(partitions.firstEntry().getValue(), 1, "changed");
    assertContains(fixture.call("Scan", "'Limit':2"), "changed");
  }

  @Test
  void nothingIsServedWhileTheSubscriptionIsBehindOrAfterALoss() {
    List<Runnable> reads = List.of(this::get, () -> query("a"), () -> fixture.call("Scan", ""));
    reads.forEach(Runnable::run);

    router.invalidations.current = false;
    reads.forEach(read -> assertFalse(fixture.hits(read)));
    assertFalse(
        fixture.hits(() ->
            router.call("BatchGetItem", "{'RequestItems':{'Music':{'Keys':[{" + KEY + "}]}}}")));
    router.invalidations.current = true;
    reads.forEach(read -> assertTrue(fixture.hits(read)));

    Keyspace.tableRanges(fixture.table().schema()).forEach(router.invalidations.listener()::lost);
    reads.forEach(read -> assertFalse(fixture.hits(read)));
    reads.forEach(read -> assertTrue(fixture.hits(read)));
  }

  @Test
  void entriesExpireAfterTheirTimeToLive() {
    set(CacheSettings.QUERY_TTL, "10s");
    get();
    query("a");

    router.nowMillis += 10_000;
    assertFalse(fixture.hits(() -> query("a")));
    router.nowMillis += 289_999;
    assertTrue(fixture.hits(this::get));
    router.nowMillis += 1;
    assertFalse(fixture.hits(this::get));

    set(CacheSettings.QUERY_TTL, "0s");
    query("a");
    assertFalse(fixture.hits(() -> query("a")));
  }

  @Test
  void hitsAreNotThrottledButMissesAre() {
    put("a", 1, "x".repeat(390_000));
    fixture.call(
        "UpdateTable",
        "'BillingMode':'PROVISIONED','ProvisionedThroughput':{'ReadCapacityUnits':1,'WriteCapacityUnits':1}");
    fixture.tag(TableLimits.ENFORCE_TAG, "true");
    get();

    assertTrue(fixture.hits(this::get));
    assertContains(
        statement("SELECT s FROM Music WHERE p = ? AND s IN [1, 2]"),
        "ProvisionedThroughputExceeded");
  }

  @Test
  void largeItemsStayWithinTheMemoryLimitAndLeaveWithTheirTable() {
    get();
    for (int i = 0; i < 15; i++) {
      put("large", i, "x".repeat(400_000));
    }
    router.cache.sweep();
    long limit = router.cacheMemory.limitBytes();
    assertTrue(fixture.metric("stator_cache_evictions_total") >= 5);
    assertTrue(
        router.cacheMemory.usedBytes() > limit / 2 && router.cacheMemory.usedBytes() <= limit);

    fixture.call("DeleteTable", "");
    router.cache.sweep();
    assertEquals(0, fixture.metric("stator_cache_entries"));
    assertEquals(0, router.cacheMemory.usedBytes());
  }

  private void set(ClusterSetting<?> setting, String value) {
    router.properties = router.properties.with(setting.set(value).key(), setting.normalize(value));
  }

  private String get() {
    return fixture.call("GetItem", "'Key':{" + KEY + "}");
  }

  private void getThroughDax() {
    var plan = ItemCompiler.get(fixture.table(), CacheFixture.key("a", 1), false, null);
    router.pipeline.execute(plan, RequestContext.background(CacheFixture.CALLER).cacheEveryTable());
  }

  private String query(String partition) {
    return fixture.call(
        "Query",
        "'KeyConditionExpression':'p = :p','ExpressionAttributeValues':{':p':{'S':'"
            + partition
            + "'}}");
  }

  private String statement(String text) {
    return router.call("ExecuteStatement", "{'Statement':'" + text + "','Parameters':[{'S':'a'}]}");
  }

  private void put(String partition, int sort, String value) {
    fixture.call(
        "PutItem",
        "'Item':{'p':{'S':'%s'},'s':{'N':'%d'},'v':{'S':'%s'}}".formatted(partition, sort, value));
  }

  private void putAsAttempt(int attempt) {
    var headers =
        Map.of(
            "authorization",
            TestRouter.AUTHORIZATION,
            "x-amz-date",
            "20260101T000000Z",
            "amz-sdk-invocation-id",
            "6f1c0b52-7d0e-4c57-9d1b-2f6a3c8e4a10",
            "amz-sdk-request",
            "attempt=" + attempt + "; max=3");
    assertEquals(
        "{}", router.call("PutItem", "{'TableName':'Music','Item':{" + KEY + "}}", headers));
  }

  private static void assertContains(String reply, String... parts) {
    for (String part : parts) {
      assertTrue(reply.contains(part), () -> part + " is not in " + reply);
    }
  }
}
