package dev.stator.chaos.workload;

import static dev.stator.chaos.workload.DynamoTable.call;
import static dev.stator.chaos.workload.DynamoTable.number;
import static dev.stator.chaos.workload.WorkloadTables.attribute;
import static dev.stator.chaos.workload.WorkloadTables.keys;

import dev.stator.client.HostPort;
import dev.stator.client.support.http.ClientSecurity;
import dev.stator.model.Bytes;
import dev.stator.model.item.ItemWriter;
import dev.stator.model.key.CollectionBounds;
import dev.stator.model.key.Keyspace;
import dev.stator.model.table.TableSchema;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import software.amazon.awssdk.awscore.client.builder.AwsClientBuilder;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.client.builder.SdkSyncClientBuilder;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.retries.api.BackoffStrategy;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.ReturnValue;
import software.amazon.awssdk.services.dynamodb.model.ScalarAttributeType;
import software.amazon.awssdk.services.dynamodb.model.ScanResponse;
import software.amazon.awssdk.services.dynamodb.model.Select;
import software.amazon.awssdk.services.dynamodb.model.TableStatus;
import software.amazon.awssdk.services.dynamodb.model.Tag;
import software.amazon.awssdk.services.dynamodb.streams.DynamoDbStreamsClient;

/**
 * Numbers in tables of the cluster, through the AWS SDK with its own retries. Keys are spread over
 * several tables, so that they lie in several partitions.
 *
 * <p>A call as a whole takes at most {@link #CALL}: less than the ten seconds for which a cluster
 * remembers what became of a request id. Within them, retries must not be seen; after them the
 * outcome is unknown.
 */
public final class DynamoStore implements NumberStore, AutoCloseable {
  private static final Duration CALL = Duration.ofSeconds(8);
  private static final Duration SILENCE = Duration.ofMillis(2500);
  private static final Duration CONNECT = Duration.ofMillis(700);
  private static final int ATTEMPTS_MAX = 8;

  private static final String KEY = "id";
  private static final String VALUE = "v";
  private static final int ENTRY_NUMBERS = 5_000;

  static {
    // HttpURLConnection would resend a POST after a broken connection, still marked as the first
    // attempt, and Stator applies every first attempt. Only the SDK may retry.
    System.setProperty("sun.net.http.retryPost", "false");
    // A retry goes to another router with the signed Host header, as through a load balancer.
    System.setProperty("sun.net.http.allowRestrictedHeaders", "true");
  }

  private final DynamoDbClient client;
  private final List<String> tables;
  private final ItemApis apis;
  private final AtomicInteger increments = new AtomicInteger();
  private final DynamoEntries entries;
  private final DynamoIndexed indexed;
  private final DynamoDbStreamsClient streams;
  private final DynamoStreamed streamed;

  /**
   * @param routers the client's own router first
   * @param tables of numbers
   */
  public DynamoStore(
      List<URI> routers,
      ClientSecurity security,
      List<String> tables,
      String entryTable,
      String indexedTable,
      String streamedTable) {
    this.tables = List.copyOf(tables);
    client = to(routers, security, DynamoDbClient.builder()).build();
    streams = to(routers, security, DynamoDbStreamsClient.builder()).build();
    apis = new ItemApis(client, key("absent-0"));
    entries = new DynamoEntries(client, entryTable);
    indexed = new DynamoIndexed(client, indexedTable);
    streamed = new DynamoStreamed(client, streams, streamedTable);
  }

  private static <B extends AwsClientBuilder<B, C> & SdkSyncClientBuilder<B, C>, C> B to(
      List<URI> routers, ClientSecurity security, B builder) {
    var first = HostPort.parse(routers.getFirst().toString());
    var http = UrlConnectionHttpClient.builder().socketTimeout(SILENCE).connectionTimeout(CONNECT);
    if (first.tls()) {
      http.tlsTrustManagersProvider(security.authorities()::managers);
    }
    return builder
        .region(Region.US_EAST_1)
        .endpointOverride(routers.getFirst())
        .credentialsProvider(security.providerFor(first))
        .httpClient(new RouterTransport(http.build(), routers))
        .overrideConfiguration(o ->
            o.apiCallTimeout(CALL)
                .retryStrategy(
                    new WriteAttempts(
                        AwsRetryStrategy.standardRetryStrategy().toBuilder()
                            .maxAttempts(ATTEMPTS_MAX)
                            .circuitBreakerEnabled(false)
                            .backoffStrategy(
                                BackoffStrategy.exponentialDelay(
                                    Duration.ofMillis(50), Duration.ofSeconds(1)))
                            .build())));
  }

  public DynamoDbClient client() {
    return client;
  }

  /** Returns the tables of numbers, whose only key attribute is the string {@code id}. */
  public List<String> numberTables() {
    return tables;
  }

  public EntryStore entries() {
    return entries;
  }

  public IndexedStore indexed() {
    return indexed;
  }

  public StreamedStore streamed() {
    return streamed;
  }

  /** Creates the tables; those that exist are left. */
  public void createTables() {
    for (var table : tables) {
      WorkloadTables.create(
          client,
          table,
          b ->
              b.attributeDefinitions(attribute(KEY, ScalarAttributeType.S))
                  .keySchema(keys(KEY, null)));
    }
    entries.createTable();
    indexed.createTable();
    streamed.createTable();
  }

  /** Whether every table can be written, and items expire where they are to. */
  public boolean tablesActive() {
    return streamed.expires()
        && allTables()
            .allMatch(table ->
                client.describeTable(b -> b.tableName(table)).table().tableStatus()
                    == TableStatus.ACTIVE);
  }

  /** Limits the write units per second of each table of numbers or entries. -1 lifts the limit. */
  public void limitWrites(long units) {
    var enforce = Tag.builder().key("stator:enforce-capacity").value(String.valueOf(units > 0));
    for (var table : Stream.concat(tables.stream(), Stream.of(entries.table)).toList()) {
      var updated =
          client.updateTable(
              b -> b.tableName(table).onDemandThroughput(t -> t.maxWriteRequestUnits(units)));
      var arn = updated.tableDescription().tableArn();
      client.tagResource(b -> b.resourceArn(arn).tags(enforce.build()));
    }
  }

  /** The tables of which DescribeTable tells another number of items than a scan finds. */
  public List<String> miscounted() {
    var wrong = new ArrayList<String>();
    allTables()
        .forEach(table -> {
          long counted = client.describeTable(b -> b.tableName(table)).table().itemCount();
          long found =
              client
                  .scanPaginator(b -> b.tableName(table).consistentRead(true).select(Select.COUNT))
                  .stream()
                  .mapToLong(ScanResponse::count)
                  .sum();
          if (counted != found) {
            wrong.add(table + ": ItemCount " + counted + ", found " + found);
          }
        });
    return wrong;
  }

  private Stream<String> allTables() {
    return Stream.concat(tables.stream(), Stream.of(entries.table, indexed.table, streamed.table));
  }

  @Override
  public Answer<Long> read(String key) {
    return call(() -> {
      var value = apis.read(table(key), KEY, AttributeValue.fromS(key)).get(VALUE);
      return value == null ? 0L : Long.parseLong(value.n());
    });
  }

  @Override
  public Answer<Long> write(String key, long value) {
    return WriteAttempts.call(() -> {
      apis.put(table(key), item(key, value));
      return value;
    });
  }

  @Override
  public Answer<Boolean> compareAndSet(String key, long expected, long value) {
    var answer =
        DynamoTable.write(() -> {
          if (value == 0) {
            deleteIfEqual(key, expected);
          } else if (value % 2 == 0) {
            executeIfEqual(key, expected, value);
          } else {
            writeIfEqual(key, expected, value);
          }
        });
    return answer instanceof Answer.NotApplied<Boolean>(var reason, _)
            && reason == Answer.Reason.CONDITION_FAILED
        ? new Answer.Known<>(false)
        : answer;
  }

  private void deleteIfEqual(String key, long expected) {
    client.deleteItem(b ->
        b.tableName(table(key))
            .key(key(key))
            .conditionExpression(VALUE + " = :old")
            .expressionAttributeValues(Map.of(":old", number(expected))));
  }

  private void writeIfEqual(String key, long expected, long value) {
    var condition = expected == 0 ? "attribute_not_exists(" + VALUE + ")" : VALUE + " = :old";
    var values = new HashMap<String, AttributeValue>();
    if (expected != 0) {
      values.put(":old", number(expected));
    }
    if (value % 4 == 1) {
      client.putItem(b ->
          b.tableName(table(key))
              .item(item(key, value))
              .conditionExpression(condition)
              .expressionAttributeValues(values.isEmpty() ? null : values));
    } else {
      values.put(":new", number(value));
      client.updateItem(b ->
          b.tableName(table(key))
              .key(key(key))
              .updateExpression("SET " + VALUE + " = :new")
              .conditionExpression(condition)
              .expressionAttributeValues(values));
    }
  }

  /** Like {@link #writeIfEqual}, in PartiQL. Every item has a number. */
  private void executeIfEqual(String key, long expected, long value) {
    var statement =
        expected == 0
            ? ItemApis.insertStatement(table(key), item(key, value))
            : ItemApis.statement(
                "UPDATE \"%1$s\" SET %3$s = ? WHERE %2$s = ? AND %3$s = ?"
                    .formatted(table(key), KEY, VALUE),
                List.of(number(value), AttributeValue.fromS(key), number(expected)));
    var _ = apis.execute(table(key), statement);
  }

  @Override
  public Answer<Long> increment(String key) {
    return WriteAttempts.call(() -> {
      var updated = increments.getAndIncrement() % 2 == 0 ? add(key) : executeIncrement(key);
      var value = updated.get(VALUE);
      // An answer without the value is a wrong one: zero is never right after an increment.
      return value == null ? 0L : Long.parseLong(value.n());
    });
  }

  private Map<String, AttributeValue> add(String key) {
    return client
        .updateItem(b ->
            b.tableName(table(key))
                .key(key(key))
                .updateExpression("ADD #v :one")
                .expressionAttributeNames(Map.of("#v", VALUE))
                .expressionAttributeValues(Map.of(":one", number(1)))
                .returnValues(ReturnValue.UPDATED_NEW))
        .attributes();
  }

  /** Fails its condition until {@link #add} has created the item. */
  private Map<String, AttributeValue> executeIncrement(String key) {
    var update =
        "UPDATE \"%1$s\" SET %3$s = %3$s + 1 WHERE %2$s = ? RETURNING MODIFIED NEW *"
            .formatted(table(key), KEY, VALUE);
    return apis.execute(table(key), ItemApis.statement(update, List.of(AttributeValue.fromS(key))));
  }

  /** Returns the table of numbers that holds a key. */
  public String table(String key) {
    return tables.get(tableOf(key, tables.size()));
  }

  /**
   * Returns which of {@code tables} tables holds {@code key}. Keys with the same text before a
   * colon share a table.
   */
  public static int tableOf(String key, int tables) {
    int colon = key.indexOf(':');
    return Math.floorMod((colon < 0 ? key : key.substring(0, colon)).hashCode(), tables);
  }

  /** The key of its item, as the cluster encodes it. */
  public static Bytes keyOf(String key) {
    return new ItemWriter().beginItem().name(KEY).string(key).endItem().take();
  }

  /**
   * A row of a table of the run that may or may not be there, or the border of a collection that
   * must not be cut.
   */
  public static Bytes anyRow(TableSchema schema, Random random) {
    if (schema.hasLocalIndexes()) {
      var row = Keyspace.rowOfKey(schema, DynamoIndexed.anyKey(random));
      var collection = CollectionBounds.cutBy(schema, row);
      return collection == null ? row : collection.start();
    }
    return Keyspace.rowOfKey(
        schema,
        schema.sortKey() == null
            ? keyOf("any-" + random.nextInt())
            : DynamoEntries.keyOf(1 + random.nextInt(ENTRY_NUMBERS)));
  }

  private static Map<String, AttributeValue> item(String key, long value) {
    return Map.of(KEY, AttributeValue.fromS(key), VALUE, number(value));
  }

  private static Map<String, AttributeValue> key(String key) {
    return Map.of(KEY, AttributeValue.fromS(key));
  }

  @Override
  public void close() {
    client.close();
    streams.close();
  }
}
