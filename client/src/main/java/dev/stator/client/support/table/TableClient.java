package dev.stator.client.support.table;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.stator.client.CommandFailure;
import dev.stator.client.support.discovery.Routers;
import dev.stator.client.support.http.DynamoClient;
import dev.stator.client.support.http.DynamoReply;
import dev.stator.client.support.http.ErrorKind;
import dev.stator.model.key.Keyspace;
import dev.stator.model.table.Derived;
import dev.stator.model.table.DistanceFunction;
import dev.stator.model.table.IndexProjection;
import dev.stator.model.table.IndexSchema;
import dev.stator.model.table.KeyAttribute;
import dev.stator.model.table.KeyType;
import dev.stator.model.table.TableSchema;
import dev.stator.model.table.VectorIndex;
import dev.stator.proto.json.JsonMappers;
import dev.stator.runtime.retry.Backoff;
import dev.stator.runtime.retry.Poll;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The API calls for one table. They throw {@link CommandFailure} if no router responds.
 * Thread-safe.
 */
public final class TableClient {
  private static final Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(15);

  /** Long enough for a failover. */
  private static final Duration DATA_TIMEOUT = Duration.ofSeconds(60);

  private static final Duration FIRST_CALL_TIMEOUT_PER_ROUTER = Duration.ofSeconds(2);
  private static final Duration CREATION_TIMEOUT = Duration.ofMinutes(5);

  private final String table;
  private final String address;
  private final Duration timeout;
  private final DynamoClient firstCall;
  private final List<DynamoClient> clients = new ArrayList<>();

  /** What DescribeTable reports. The item count is an estimate. */
  public record Description(TableSchema schema, boolean creating, long itemCount) {}

  public TableClient(Routers routers, String table) {
    this(routers, table, ATTEMPT_TIMEOUT, DATA_TIMEOUT);
  }

  /**
   * @param timeout for a call with its retries, and for {@link #awaitActive}
   */
  public TableClient(Routers routers, String table, Duration attemptTimeout, Duration timeout) {
    this.table = table;
    this.timeout = timeout;
    this.address = routers.first().url();
    var endpoints = new ArrayList<>(routers.endpoints());
    firstCall =
        routers.client(
            attemptTimeout, FIRST_CALL_TIMEOUT_PER_ROUTER.multipliedBy(endpoints.size()));
    for (int i = 0; i < endpoints.size(); i++) {
      clients.add(new DynamoClient(endpoints, routers.security(), attemptTimeout, timeout));
      Collections.rotate(endpoints, -1);
    }
  }

  public String table() {
    return table;
  }

  /** Returns a request that names the table. */
  public ObjectNode request() {
    return JsonMappers.items().createObjectNode().put("TableName", table);
  }

  /** Calls the router that a worker prefers, and retries for as long as the call is throttled. */
  public DynamoReply call(int worker, String operation, String body) {
    while (true) {
      var reply = clients.get(worker % clients.size()).call(operation, body);
      if (reply.ok() || !ErrorKind.isThrottling(reply.body())) {
        return reply;
      }
    }
  }

  /** Returns the body of a successful response, or throws a {@link CommandFailure}. */
  public JsonNode require(String operation, String body) {
    return callWithinTimeout(operation, body).require(operation).json();
  }

  private DynamoReply callWithinTimeout(String operation, String body) {
    return clients.getFirst().call(operation, body);
  }

  /** Returns null if the table does not exist. */
  public @Nullable Description describe() {
    var reply = firstCall.call("DescribeTable", request().toString());
    if (reply.errorCode().equals("ResourceNotFoundException")) {
      return null;
    }
    var description = reply.require("DescribeTable").json().path("Table");
    var types = new HashMap<String, KeyType>();
    for (var attribute : description.path("AttributeDefinitions")) {
      types.put(
          attribute.path("AttributeName").asText(),
          KeyType.valueOf(attribute.path("AttributeType").asText()));
    }
    var indexes = new ArrayList<IndexSchema>();
    for (String kind : List.of("LocalSecondaryIndexes", "GlobalSecondaryIndexes")) {
      for (var index : description.path(kind)) {
        if (!index.path("IndexStatus").asText().equals("DELETING")) {
          int hashKeys =
              Collections.frequency(index.path("KeySchema").findValuesAsText("KeyType"), "HASH");
          indexes.add(
              IndexSchema.global(
                  index.path("IndexName").asText(),
                  IndexSchema.UNDRAWN,
                  keys(index, types),
                  hashKeys,
                  IndexProjection.ALL));
        }
      }
    }
    var vectorIndexes =
        description
            .path("VectorIndexes")
            .valueStream()
            .filter(index -> !index.path("IndexStatus").asText().equals("DELETING"))
            .map(index -> vectorIndex(index, types))
            .toList();
    var keys = keys(description, types);
    if (keys.isEmpty()) {
      throw reply.notDynamoDb();
    }
    return new Description(
        schema(table, keys).changed(Derived.of(indexes).withVectorIndexes(vectorIndexes)),
        description.path("TableStatus").asText().equals("CREATING"),
        description.path("ItemCount").asLong());
  }

  private static List<KeyAttribute> keys(JsonNode tableOrIndex, Map<String, KeyType> types) {
    return tableOrIndex.path("KeySchema").findValuesAsText("AttributeName").stream()
        .map(name -> new KeyAttribute(name, Objects.requireNonNull(types.get(name))))
        .toList();
  }

  /** Returns an index that serves only to check items. */
  private static VectorIndex vectorIndex(JsonNode index, Map<String, KeyType> types) {
    KeyAttribute hash = null;
    var filters = new ArrayList<KeyAttribute>();
    for (var element : index.path("SearchSchema")) {
      String name = element.path("AttributeName").asText();
      var attribute = new KeyAttribute(name, Objects.requireNonNull(types.get(name)));
      if (element.path("SearchSchemaElementType").asText().equals("HASH")) {
        hash = attribute;
      } else {
        filters.add(attribute);
      }
    }
    return new VectorIndex(
        VectorIndex.UNALLOCATED,
        index.path("IndexName").asText(),
        index.path("VectorAttribute").path("AttributeName").asText(),
        index.path("Dimensions").asInt(),
        DistanceFunction.COSINE,
        IndexProjection.ALL,
        hash,
        filters,
        /* backfilling= */ false);
  }

  /** Returns a schema that serves only to check keys. */
  public static TableSchema schema(String table, List<KeyAttribute> keys) {
    return new TableSchema(
        Keyspace.TABLE_ID_MIN, 1, table, keys.getFirst(), keys.size() > 1 ? keys.get(1) : null);
  }

  public CommandFailure missing(String advice) {
    return new CommandFailure("There is no table " + table + " at " + address + ".", advice);
  }

  /**
   * Creates the table. Returns false if it exists, which it also can after a retry.
   *
   * @param partitions 1 for an on-demand table; more for a provisioned one that starts with as many
   */
  public boolean create(List<KeyAttribute> keys, int partitions) {
    return create(request(), keys, partitions);
  }

  /** The same, with a {@link #request} that has further members of CreateTable. */
  public boolean create(ObjectNode request, List<KeyAttribute> keys, int partitions) {
    if (partitions == 1) {
      request.put("BillingMode", "PAY_PER_REQUEST");
    } else {
      // A new table gets one partition for every 3,000 read units or 1,000 write units.
      request
          .putObject("ProvisionedThroughput")
          .put("ReadCapacityUnits", partitions * 3_000)
          .put("WriteCapacityUnits", partitions * 1_000);
    }
    var definitions = request.putArray("AttributeDefinitions");
    var keySchema = request.putArray("KeySchema");
    for (var key : keys) {
      definitions
          .addObject()
          .put("AttributeName", key.name())
          .put("AttributeType", key.type().name());
      String role = keySchema.isEmpty() ? "HASH" : "RANGE";
      keySchema.addObject().put("AttributeName", key.name()).put("KeyType", role);
    }
    var reply = callWithinTimeout("CreateTable", request.toString());
    return !reply.errorCode().equals("ResourceInUseException") && reply.require("CreateTable").ok();
  }

  /** Returns a key of string attributes. */
  public static List<KeyAttribute> stringKeys(String... names) {
    return Stream.of(names).map(name -> new KeyAttribute(name, KeyType.S)).toList();
  }

  /** Asks for the table's deletion, and ignores a refusal. */
  public void delete() {
    callWithinTimeout("DeleteTable", request().toString());
  }

  /** Adds the table's first replica in a paired region, and waits until it is active. */
  public void addReplica(String region) throws InterruptedException {
    var request = request();
    request.putArray("ReplicaUpdates").addObject().putObject("Create").put("RegionName", region);
    require("UpdateTable", request.toString());
    awaitActive("The replica", "/Table/Replicas/0/ReplicaStatus");
  }

  public void awaitActive() throws InterruptedException {
    awaitActive("The table " + table, "/Table/TableStatus");
  }

  /**
   * Waits until the status at a JSON pointer into the DescribeTable response is ACTIVE at every
   * router, because each learns of it separately.
   */
  public void awaitActive(String subject, String statusPointer) throws InterruptedException {
    for (var client : clients) {
      awaitActive(client, subject, statusPointer);
    }
  }

  private void awaitActive(DynamoClient client, String subject, String statusPointer)
      throws InterruptedException {
    Predicate<DynamoReply> active =
        reply -> reply.ok() && reply.json().at(statusPointer).asText().equals("ACTIVE");
    var last =
        Poll.of(timeout, Duration.ofMillis(20))
            .until(() -> client.call("DescribeTable", request().toString()), active);
    if (!active.test(last)) {
      throw new CommandFailure(
          subject + " did not become ACTIVE: " + last.body() + ".",
          "Check the cluster with: stator cluster status");
    }
  }

  /** Waits until the table exists and is not being created. It may be UPDATING. */
  public Description awaitCreated() throws InterruptedException {
    var backoff = Backoff.ofMillis(25, 1000);
    var poll = Poll.of(CREATION_TIMEOUT, _ -> backoff.next());
    do {
      var description = describe();
      if (description != null && !description.creating()) {
        return description;
      }
    } while (poll.pause());
    throw new CommandFailure(
        "Table " + table + " is still not active.",
        "Check 'stator cluster status', then repeat the command.");
  }
}
