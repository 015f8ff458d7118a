package dev.stator.api.fault;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static software.amazon.awssdk.services.dynamodb.model.AttributeValue.fromN;
import static software.amazon.awssdk.services.dynamodb.model.AttributeValue.fromS;

import dev.stator.api.harness.RawClient;
import dev.stator.api.harness.Tables;
import dev.stator.api.vector.VectorTable;
import dev.stator.client.CommandFailure;
import dev.stator.client.HostPort;
import dev.stator.client.experiment.fault.ApiFaultClient;
import dev.stator.client.support.discovery.Routers;
import dev.stator.model.fault.ApiFault;
import dev.stator.model.fault.FaultKind;
import dev.stator.testing.Await;
import dev.stator.testing.LocalStator;
import dev.stator.testing.Slow;
import dev.stator.testing.cluster.TestClient;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.retries.api.BackoffStrategy;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.BatchStatementRequest;
import software.amazon.awssdk.services.dynamodb.model.CancellationReason;
import software.amazon.awssdk.services.dynamodb.model.DynamoDbException;
import software.amazon.awssdk.services.dynamodb.model.GlobalSecondaryIndex;
import software.amazon.awssdk.services.dynamodb.model.InternalServerErrorException;
import software.amazon.awssdk.services.dynamodb.model.KeysAndAttributes;
import software.amazon.awssdk.services.dynamodb.model.ProvisionedThroughputExceededException;
import software.amazon.awssdk.services.dynamodb.model.QueryResponse;
import software.amazon.awssdk.services.dynamodb.model.TransactGetItem;
import software.amazon.awssdk.services.dynamodb.model.TransactWriteItem;
import software.amazon.awssdk.services.dynamodb.model.TransactionCanceledException;
import software.amazon.awssdk.services.dynamodb.model.TransactionConflictException;
import software.amazon.awssdk.services.dynamodb.model.WriteRequest;

/**
 * Each kind of fault as the AWS SDK sees it. Faults are set on an on-demand table, and each test
 * uses its own partition key.
 */
@Slow
@Execution(ExecutionMode.SAME_THREAD)
class ApiFaultsTest {
  private static final int ITEMS = 12;
  private static final List<Integer> ALL = IntStream.range(0, ITEMS).boxed().toList();
  private static final AtomicInteger NEXT_NAME = new AtomicInteger();

  private static LocalStator local;
  private static DynamoDbClient dynamo;
  private static ApiFaultClient faults;
  private static String table;
  private static String provisioned;

  private final String partitionKey = "p" + NEXT_NAME.incrementAndGet();

  @BeforeAll
  static void start() {
    local = LocalStator.inMemory("--lab", "--single-node");
    dynamo = client(1);
    faults = new ApiFaultClient(Routers.of(HostPort.parseAll(local.endpoint().toString())));
    var tables = new Tables(dynamo, () -> "Faults" + NEXT_NAME.incrementAndGet());
    table =
        tables.create(request -> {
          Tables.keys(request, "p:S", "s:N");
          request
              .attributeDefinitions(Stream.of("p:S", "s:N", "g:S").map(Tables::attribute).toList())
              .globalSecondaryIndexes(
                  GlobalSecondaryIndex.builder()
                      .indexName("byG")
                      .keySchema(Tables.keySchema("g:S"))
                      .projection(projection -> projection.projectionType("ALL"))
                      .build());
        });
    provisioned =
        tables.create(request -> {
          Tables.keys(request, "p:S", "s:N");
          request
              .billingMode("PROVISIONED")
              .provisionedThroughput(units -> units.readCapacityUnits(5L).writeCapacityUnits(5L));
        });
  }

  private static DynamoDbClient client(int attempts) {
    var retries =
        AwsRetryStrategy.standardRetryStrategy().toBuilder()
            .maxAttempts(attempts)
            .backoffStrategy(BackoffStrategy.retryImmediately())
            .build();
    return TestClient.sdk(local.endpoint())
        .httpClientBuilder(Apache5HttpClient.builder())
        .overrideConfiguration(config -> config.retryStrategy(retries))
        .build();
  }

  @AfterEach
  void clear() {
    faults.clearAll();
  }

  @AfterAll
  static void stop() {
    dynamo.close();
    local.close();
  }

  @Test
  void aVectorSearchIsThrottledOrFails() {
    var raw = new RawClient(local.endpoint());
    var vectors = new VectorTable("Vectors", VectorTable.api(raw)).create("COSINE");
    String search =
        "{'TableName':'Vectors','IndexName':'COSINE','TopK':1,'SearchVector':%s}"
            .formatted(Collections.nCopies(16, "{'N':'1'}"))
            .replace('\'', '"');
    for (String kind : List.of("error-before", "error-after")) {
      set(kind, "table=Vectors");
      assertEquals(500, raw.call("SearchVectors", search).status(), kind);
      faults.clearAll();
    }
    set("throttle", "operations=SearchVectors");
    set("short-page", "table=Vectors");
    vectors.assertSearches("COSINE");
    set("throttle", "table=Vectors", "operations=SearchVectors");
    String throttled = raw.call("SearchVectors", search).text();
    assertTrue(throttled.contains("ThrottlingException"), throttled);
  }

  @Test
  void throttlingAffectsOnlyTheChosenTableAndOperation() {
    set("throttle", "operations=PutItem,Query");
    var error = assertThrows(DynamoDbException.class, () -> put(1));
    assertEquals("ThrottlingException", error.awsErrorDetails().errorCode());
    assertTrue(error.isThrottlingException());
    assertTrue(error.getMessage().startsWith("Throughput exceeds the current capacity"));
    assertFalse(exists(1));
    dynamo.putItem(put -> put.tableName(provisioned).item(key(1)));

    set("throttle", "table=" + provisioned);
    var exceeded =
        assertThrows(
            ProvisionedThroughputExceededException.class,
            () -> dynamo.getItem(get -> get.tableName(provisioned).key(key(1))));
    assertEquals(
        "TableReadKeyRangeThroughputExceeded", exceeded.throttlingReasons().getFirst().reason());
    dynamo.describeTable(describe -> describe.tableName(provisioned));
  }

  @Test
  void aSeedRepeatsItsDecisions() {
    var first = failuresWithSeed(7);
    assertTrue(first.contains(true) && first.contains(false), first::toString);
    assertEquals(first, failuresWithSeed(7));
    assertNotEquals(first, failuresWithSeed(8));
  }

  private List<Boolean> failuresWithSeed(int seed) {
    faults.clearAll();
    set("error-before", "probability=0.5", "seed=" + seed);
    return IntStream.range(0, 20).mapToObj(_ -> readFails()).toList();
  }

  private boolean readFails() {
    try {
      exists(0);
      return false;
    } catch (InternalServerErrorException e) {
      return true;
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"error-before", "error-after", "drop-before", "drop-after"})
  void aFailedWriteTakesEffectOnlyIfTheFaultFollowsIt(String kind) {
    set(kind, "operations=PutItem");
    if (kind.startsWith("drop")) {
      assertThrows(SdkClientException.class, () -> put(1));
    } else {
      var error = assertThrows(InternalServerErrorException.class, () -> put(1));
      assertEquals(500, error.statusCode());
      assertEquals("Internal server error", error.awsErrorDetails().errorMessage());
    }
    assertEquals(kind.endsWith("after"), exists(1));
  }

  @Test
  void theRetriesOfAnSdkAreStillAppliedOnce() {
    set("error-after", "operations=UpdateItem", "probability=0.4");
    set("drop-after", "operations=UpdateItem", "probability=0.4");
    try (var retrying = client(30)) {
      for (int i = 0; i < ITEMS; i++) {
        retrying.updateItem(update ->
            update
                .tableName(table)
                .key(key(0))
                .updateExpression("ADD n :one")
                .expressionAttributeValues(Map.of(":one", fromN("1"))));
      }
    }
    assertEquals(
        fromN("" + ITEMS), dynamo.getItem(get -> get.tableName(table).key(key(0))).item().get("n"));
  }

  @Test
  void latencyHoldsARequestUntilTheFaultIsCleared() {
    set("latency", "operations=PutItem", "delay=1m");
    var write = CompletableFuture.runAsync(() -> put(1), Thread::startVirtualThread);
    Await.until("the request waits", () -> metrics().contains("{kind=\"latency\",} 1.0"));
    assertFalse(exists(1));
    faults.clear(FaultKind.LATENCY, table);
    write.join();
    assertTrue(exists(1));
  }

  private static String metrics() throws Exception {
    var url = local.process().awaitOutput("\\(metrics (\\S+)\\)").group(1);
    try (var in = URI.create(url).toURL().openStream()) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  @Test
  void aFaultExpires() {
    set("error-before", "duration=300ms");
    Await.until("reads succeed", () -> !readFails());
    Await.until("it is not listed", () -> faults.list().isEmpty());
  }

  @ParameterizedTest
  @ValueSource(strings = {"0.5", "1"})
  void unprocessedItemsAreNotWrittenAndEveryBatchMakesProgress(String probability) {
    set("unprocessed", "probability=" + probability);
    int batches = 0;
    for (var left = writes(); !left.isEmpty(); batches++) {
      var sent = left;
      left =
          dynamo
              .batchWriteItem(batch -> batch.requestItems(Map.of(table, sent)))
              .unprocessedItems()
              .getOrDefault(table, List.of());
      assertTrue(left.size() < sent.size());
      var unwritten = numbers(left.stream().map(write -> write.putRequest().item()));
      assertEquals(ALL.stream().filter(n -> !unwritten.contains(n)).toList(), stored());
    }
    assertTrue(batches > 1);

    var keys = KeysAndAttributes.builder().keys(ALL.stream().map(this::key).toList()).build();
    var pages =
        dynamo.batchGetItemPaginator(batch -> batch.requestItems(Map.of(table, keys))).stream()
            .map(page -> page.responses().get(table))
            .toList();
    assertTrue(pages.size() > 1 && pages.stream().noneMatch(List::isEmpty));
    assertEquals(ALL, numbers(pages.stream().flatMap(List::stream)).stream().sorted().toList());
  }

  @Test
  void aBatchWhoseItemsAreAllThrottledFails() {
    set("throttle", "operations=BatchWriteItem");
    assertTrue(assertThrows(DynamoDbException.class, this::putAll).isThrottlingException());
    assertEquals(List.of(), stored());
  }

  @ParameterizedTest
  @ValueSource(strings = {"short-page", "empty-page"})
  void pagingEndsAndReturnsEveryItemOnce(String kind) {
    putAll();
    set(kind);
    var wanted = List.of(3, 7, 11);
    var values = Map.of(":p", fromS(partitionKey), ":m", fromN("3"));
    for (boolean forwards : List.of(true, false)) {
      var pages =
          dynamo
              .queryPaginator(query ->
                  query
                      .tableName(table)
                      .keyConditionExpression("p = :p")
                      .filterExpression("m = :m")
                      .projectionExpression("s")
                      .scanIndexForward(forwards)
                      .expressionAttributeValues(values))
              .stream()
              .toList();
      assertEquals(
          forwards ? wanted : wanted.reversed(),
          numbers(pages.stream().flatMap(page -> page.items().stream())));
      assertEquals(ITEMS, pages.stream().mapToInt(QueryResponse::scannedCount).sum());
      assertTrue(pages.getFirst().scannedCount() < ITEMS);
      assertTrue(
          kind.equals("short-page")
              || pages.stream().anyMatch(page -> page.count() == 0 && page.hasLastEvaluatedKey()));
    }
    var scanned =
        dynamo.scanPaginator(scan ->
            scan.tableName(table)
                .filterExpression("p = :p AND m = :m")
                .expressionAttributeValues(values));
    assertEquals(wanted, numbers(scanned.items().stream()));

    var selected = selectPages("SELECT s FROM %s WHERE p = '%s'".formatted(table, partitionKey));
    assertTrue(selected.size() > 1);
    assertEquals(ALL, selected.stream().flatMap(List::stream).toList());
  }

  private static List<List<Integer>> selectPages(String statement) {
    var pages = new ArrayList<List<Integer>>();
    var page = dynamo.executeStatement(select -> select.statement(statement));
    pages.add(numbers(page.items().stream()));
    while (page.nextToken() != null) {
      var token = page.nextToken();
      page = dynamo.executeStatement(select -> select.statement(statement).nextToken(token));
      pages.add(numbers(page.items().stream()));
    }
    return pages;
  }

  @Test
  void aConflictRejectsWritesButNotPlainReads() {
    set("conflict");
    assertThrows(TransactionConflictException.class, () -> put(1));
    assertEquals(List.of("None", "TransactionConflict"), cancellation("conflict"));
    var insert = "INSERT INTO %s VALUE {'p': '%s', 's': 1}".formatted(table, partitionKey);
    var batch =
        dynamo.batchExecuteStatement(request ->
            request.statements(BatchStatementRequest.builder().statement(insert).build()));
    assertEquals("TransactionConflict", batch.responses().getFirst().error().codeAsString());
    assertThrows(
        TransactionCanceledException.class,
        () ->
            dynamo.transactGetItems(request ->
                request.transactItems(
                    TransactGetItem.builder()
                        .get(get -> get.tableName(table).key(key(1)))
                        .build())));
    assertEquals(
        List.of(List.of()),
        selectPages("SELECT s FROM %s WHERE p = '%s'".formatted(table, partitionKey)));
    assertFalse(dynamo.getItem(get -> get.tableName(provisioned).key(key(1))).hasItem());
  }

  @Test
  void aCommittedTransactionIsNeverReportedAsCancelled() {
    transact("committed");
    set("throttle");
    assertEquals(List.of("None", "ThrottlingError"), cancellation("throttled"));
    transact("committed");
  }

  private List<String> cancellation(String token) {
    return assertThrows(TransactionCanceledException.class, () -> transact(token))
        .cancellationReasons()
        .stream()
        .map(CancellationReason::code)
        .toList();
  }

  private void transact(String token) {
    var writes =
        Stream.of(provisioned, table)
            .map(name ->
                TransactWriteItem.builder().put(put -> put.tableName(name).item(key(1))).build())
            .toList();
    dynamo.transactWriteItems(request -> request.clientRequestToken(token).transactItems(writes));
  }

  @Test
  void aDelayedIndexIsStaleUntilTheFaultEnds() {
    set("index-delay", "delay=1m");
    var written = new AtomicInteger();
    // The node can receive the fault a moment after the router. Until then, the index can lack
    // the latest write because of its normal lag.
    Await.until(
        "the index lacks several writes",
        () -> {
          var item = new HashMap<>(key(written.incrementAndGet()));
          item.put("g", fromS(partitionKey));
          dynamo.putItem(put -> put.tableName(table).item(item));
          return written.get() - indexed() >= 10;
        });
    assertTrue(exists(written.get()));
    assertTrue(indexed() < written.get());
    faults.clearAll();
    Await.until("the index has every write", () -> indexed() == written.get());
  }

  private int indexed() {
    return dynamo
        .query(query ->
            query
                .tableName(table)
                .indexName("byG")
                .keyConditionExpression("g = :g")
                .expressionAttributeValues(Map.of(":g", fromS(partitionKey))))
        .count();
  }

  @Test
  void theNumberOfFaultsIsLimitedAndAnEqualTargetReplacesAFault() {
    IntStream.range(0, 32).forEach(i -> set("throttle", "table=other" + i));
    var error = assertThrows(CommandFailure.class, () -> set("throttle"));
    assertTrue(String.valueOf(error.getMessage()).contains("At most 32"), error.getMessage());
    set("throttle", "table=other0", "probability=0.5");
    assertEquals(
        List.of(0.5),
        faults.clear(null, "other0").stream().map(each -> each.fault().probability()).toList());
    assertEquals(31, faults.list().size());
  }

  private static void set(String kind, String... options) {
    var fields = new HashMap<>(Map.of("kind", kind, "table", table));
    Stream.of(options).map(each -> each.split("=")).forEach(each -> fields.put(each[0], each[1]));
    faults.set(ApiFault.parse(fields));
  }

  private Map<String, AttributeValue> key(int number) {
    return Map.of("p", fromS(partitionKey), "s", fromN("" + number));
  }

  private void put(int number) {
    dynamo.putItem(put -> put.tableName(table).item(key(number)));
  }

  private boolean exists(int number) {
    return dynamo.getItem(get -> get.tableName(table).key(key(number))).hasItem();
  }

  private List<WriteRequest> writes() {
    return ALL.stream()
        .map(n -> Map.of("p", fromS(partitionKey), "s", fromN("" + n), "m", fromN("" + n % 4)))
        .map(item -> WriteRequest.builder().putRequest(put -> put.item(item)).build())
        .toList();
  }

  private void putAll() {
    dynamo.batchWriteItem(batch -> batch.requestItems(Map.of(table, writes())));
  }

  private List<Integer> stored() {
    return numbers(
        dynamo
            .query(query ->
                query
                    .tableName(table)
                    .keyConditionExpression("p = :p")
                    .expressionAttributeValues(Map.of(":p", fromS(partitionKey))))
            .items()
            .stream());
  }

  private static List<Integer> numbers(Stream<Map<String, AttributeValue>> items) {
    return items.map(item -> Integer.valueOf(item.get("s").n())).toList();
  }
}
