package dev.stator.client.experiment.workload.request;

import dev.stator.client.experiment.bench.driver.Op;
import dev.stator.client.experiment.workload.value.Value;
import dev.stator.client.experiment.workload.value.ValueReader;
import dev.stator.client.experiment.yaml.YamlValue;
import dev.stator.model.table.IndexSchema;
import dev.stator.model.table.KeyAttribute;
import dev.stator.model.table.TableSchema;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Compiles one request of a workload. It has the members of DynamoDB's API. Keys and index names
 * are checked if the table's schema is known; expressions are left to the server.
 */
public final class RequestReader {
  /** The operations by name. */
  public static final Map<String, Op> OPERATIONS = operations();

  private static final String CONDITION =
      " ConditionExpression ExpressionAttributeNames ExpressionAttributeValues ReturnValuesOnConditionCheckFailure";
  private static final String PROJECTION = " ProjectionExpression ExpressionAttributeNames";
  private static final String WRITE =
      " ReturnValues ReturnItemCollectionMetrics ReturnConsumedCapacity";
  private static final String PAGE =
      " IndexName FilterExpression ExpressionAttributeValues Select Limit ConsistentRead ExclusiveStartKey ReturnConsumedCapacity"
          + PROJECTION;

  /** The members of each operation and of its parts. Those before the slash are required. */
  private static final Map<String, String> MEMBERS =
      Map.ofEntries(
          Map.entry(
              "GetItem", "TableName Key / ConsistentRead ReturnConsumedCapacity" + PROJECTION),
          Map.entry("PutItem", "TableName Item /" + CONDITION + WRITE),
          Map.entry("UpdateItem", "TableName Key / UpdateExpression" + CONDITION + WRITE),
          Map.entry("DeleteItem", "TableName Key /" + CONDITION + WRITE),
          Map.entry("Query", "TableName KeyConditionExpression / ScanIndexForward" + PAGE),
          Map.entry("Scan", "TableName / Segment TotalSegments" + PAGE),
          Map.entry("BatchGetItem", "RequestItems / ReturnConsumedCapacity"),
          Map.entry(
              "BatchWriteItem",
              "RequestItems / ReturnItemCollectionMetrics ReturnConsumedCapacity"),
          Map.entry("TransactGetItems", "TransactItems / ReturnConsumedCapacity"),
          Map.entry(
              "TransactWriteItems",
              "TransactItems / ReturnItemCollectionMetrics ReturnConsumedCapacity"),
          Map.entry("KeysAndAttributes", "Keys / ConsistentRead" + PROJECTION),
          Map.entry("PutRequest", "Item /"),
          Map.entry("DeleteRequest", "Key /"),
          Map.entry("Get", "TableName Key /" + PROJECTION),
          Map.entry("Put", "TableName Item /" + CONDITION),
          Map.entry("Update", "TableName Key UpdateExpression /" + CONDITION),
          Map.entry("Delete", "TableName Key /" + CONDITION),
          Map.entry("ConditionCheck", "TableName Key ConditionExpression /" + CONDITION));

  private final Op op;
  private final Map<String, Value> values;
  private final Map<String, TableSchema> schemas;
  private final BodyBuilder out;
  private final AttributeWriter attributes;
  private final Map<String, YamlValue> tables = new TreeMap<>();
  private String table = "";
  private int entries;

  /**
   * @param tablePlaces where the file names each table
   */
  public record Read(CompiledRequest request, Map<String, YamlValue> tablePlaces) {}

  private RequestReader(
      Op op, YamlValue place, Map<String, Value> values, Map<String, TableSchema> schemas) {
    this.op = op;
    this.values = values;
    this.schemas = schemas;
    this.out = new BodyBuilder(place);
    this.attributes = new AttributeWriter(out, values);
  }

  private static Map<String, Op> operations() {
    var operations = new LinkedHashMap<String, Op>();
    Stream.of(
            Op.GET,
            Op.PUT,
            Op.UPDATE,
            Op.DELETE,
            Op.QUERY,
            Op.SCAN,
            Op.BATCH_GET,
            Op.BATCH_PUT,
            Op.TRANSACT_GET,
            Op.TRANSACT)
        .forEach(op -> operations.put(op.operation(), op));
    return Collections.unmodifiableMap(operations);
  }

  /** Compiles a request that also asks for the consumed capacity of each table and index. */
  public static Read request(
      Op op, YamlValue request, Map<String, Value> values, Map<String, TableSchema> schemas) {
    var reader = new RequestReader(op, request, values, schemas);
    reader.out.json("{\"ReturnConsumedCapacity\":\"INDEXES\"");
    if (op == Op.TRANSACT) {
      reader.out.json(",\"ClientRequestToken\":\"");
      reader.out.reference(new Reference(Value.TOKEN, 1, null, request));
      reader.out.json("\"");
    }
    reader.members(op.operation(), request);
    return reader.finish();
  }

  /** Compiles a PutItem of initial data. */
  public static Read put(
      YamlValue table,
      YamlValue item,
      Map<String, Value> values,
      Map<String, TableSchema> schemas) {
    var reader = new RequestReader(Op.PUT, item, values, schemas);
    reader.useTable(table.text(), table);
    reader.out.json("{");
    reader.member("TableName", table);
    reader.member("Item", item);
    return reader.finish();
  }

  private Read finish() {
    out.json("}");
    return new Read(out.build(op, List.copyOf(tables.keySet())), tables);
  }

  private void useTable(String name, YamlValue place) {
    table = place.tableName(name);
    tables.putIfAbsent(name, place);
  }

  private void members(String shape, YamlValue object) {
    var names = List.of(Objects.requireNonNull(MEMBERS.get(shape)).split(" ", -1));
    var members =
        object.members(names.stream().filter(name -> !name.equals("/")).distinct().toList());
    names.subList(0, names.indexOf("/")).forEach(name -> object.require(members, name));
    var tableName = members.get("TableName");
    if (tableName != null) {
      useTable(tableName.text(), tableName);
    }
    members.remove("ReturnConsumedCapacity");
    members.forEach(this::member);
  }

  private void object(String shape, YamlValue object) {
    out.json("{");
    members(shape, object);
    out.json("}");
  }

  private void member(String name, YamlValue value) {
    out.name(name);
    switch (name) {
      case "Item", "Key" -> item(value, AttributeWriter.attributes(value), name.equals("Key"));
      case "ExclusiveStartKey", "ExpressionAttributeValues" -> {
        out.json("{");
        AttributeWriter.attributes(value)
            .forEach((key, attribute) -> {
              out.name(key);
              attributes.write(attribute);
            });
        out.json("}");
      }
      case "ExpressionAttributeNames" -> {
        out.json("{");
        value
            .texts()
            .forEach((key, attribute) -> {
              out.name(key);
              out.string(attribute);
            });
        out.json("}");
      }
      case "ConsistentRead", "ScanIndexForward" -> out.json(Boolean.toString(value.flag()));
      case "Limit", "Segment", "TotalSegments" ->
          out.json(Long.toString(value.number(0, Integer.MAX_VALUE)));
      case "IndexName" -> out.string(indexName(value));
      case "RequestItems" -> requestItems(value);
      case "Keys" -> list(value, (entry, key) -> item(entry, key, true));
      case "TransactItems" ->
          actions(
              value,
              op.isWrite() ? List.of("Put", "Update", "Delete", "ConditionCheck") : List.of("Get"));
      default -> out.string(fixedText(value));
    }
  }

  private static String fixedText(YamlValue value) {
    if (AttributeWriter.PLACEHOLDER.matcher(value.text()).find()) {
      throw value.error(
          value.subject() + " cannot contain a generated value. Use ExpressionAttributeValues.");
    }
    return value.text();
  }

  private String indexName(YamlValue value) {
    var schema = schemas.get(table);
    var names = schema == null ? null : schema.indexes().stream().map(IndexSchema::name).toList();
    if (names != null && !names.contains(value.text())) {
      throw value.error(
          "The table %s has no index '%s'. It has %s."
              .formatted(table, value.text(), names.isEmpty() ? "none" : String.join(", ", names)));
    }
    return fixedText(value);
  }

  private void requestItems(YamlValue value) {
    var byTable = value.members(_ -> {});
    if (byTable.isEmpty()) {
      throw value.error("'RequestItems' needs a table.");
    }
    out.json("{");
    byTable.forEach((name, requests) -> {
      useTable(name, requests);
      out.name(name);
      if (op.isWrite()) {
        actions(requests, List.of("PutRequest", "DeleteRequest"));
      } else {
        object("KeysAndAttributes", requests);
      }
    });
    out.json("}");
  }

  private void actions(YamlValue list, List<String> kinds) {
    list(
        list,
        (entry, members) -> {
          if (members.size() != 1 || !kinds.containsAll(members.keySet())) {
            throw entry.error(
                entry.subject() + " needs exactly one of " + String.join(", ", kinds) + ".");
          }
          out.json("{");
          members.forEach((kind, action) -> {
            out.name(kind);
            object(kind, action);
          });
          out.json("}");
        });
  }

  /** Writes the items of a batch or transaction, each as often as its {@code repeat} says. */
  private void list(YamlValue list, BiConsumer<YamlValue, Map<String, YamlValue>> writer) {
    int limit = op == Op.BATCH_PUT ? 25 : 100;
    if (list.list().isEmpty()) {
      throw list.error(list.subject() + " needs at least one entry.");
    }
    out.json("[");
    for (var entry : list.list()) {
      var members = AttributeWriter.attributes(entry);
      var repeat = members.remove("repeat");
      var varied = repeat == null ? null : varied(members.remove("vary"));
      for (int copy = 0; copy < (repeat == null ? 1 : repeat.number(1, limit)); copy++) {
        if (++entries > limit) {
          throw entry.error(op.operation() + " allows at most " + limit + " items.");
        }
        attributes.setCopy(repeat == null ? null : new Reference.Copy(copy, varied));
        out.separate();
        writer.accept(entry, members);
      }
    }
    attributes.setCopy(null);
    out.json("]");
  }

  private @Nullable Set<Value> varied(@Nullable YamlValue names) {
    return names == null
        ? null
        : names.oneOrMore().stream()
            .map(name -> ValueReader.named(values, name.text(), name))
            .collect(Collectors.toSet());
  }

  private void item(YamlValue item, Map<String, YamlValue> members, boolean onlyKey) {
    var references = new HashMap<String, List<Reference>>();
    out.json("{");
    members.forEach((name, value) -> {
      int before = out.references().size();
      out.name(name);
      attributes.write(value);
      references.put(name, List.copyOf(out.references().subList(before, out.references().size())));
    });
    out.json("}");
    var schema = schemas.get(table);
    if (schema == null) {
      return;
    }
    checkKeys(schema, item, members, onlyKey);
    var shape = new StringBuilder(table);
    var keyReferences = new ArrayList<Reference>();
    for (var key : schema.keys()) {
      String text = AttributeWriter.typed(item.require(members, key.name())).getValue().exactText();
      var own = references.getOrDefault(key.name(), List.of());
      shape
          .append('\0')
          .append(AttributeWriter.PLACEHOLDER.matcher(text).replaceAll("\1"))
          .append(own.size());
      keyReferences.addAll(own);
    }
    out.key(shape.toString(), keyReferences, item);
  }

  private static void checkKeys(
      TableSchema schema, YamlValue item, Map<String, YamlValue> members, boolean onlyKey) {
    var names = schema.keys().stream().map(KeyAttribute::name).toList();
    if (!members.keySet().containsAll(names) || (onlyKey && members.size() > names.size())) {
      throw item.error(
          "The key of %s is %s, but this has %s."
              .formatted(
                  schema.name(),
                  String.join(" and ", names),
                  members.isEmpty() ? "no attribute" : String.join(", ", members.keySet())));
    }
    var keys = new ArrayList<>(schema.keys());
    schema.indexes().forEach(index -> keys.addAll(index.keys()));
    for (var key : keys) {
      var value = members.get(key.name());
      if (value != null && !AttributeWriter.typed(value).getKey().equals(key.type().name())) {
        throw value.error(
            "The key attribute %s has the type %s, not %s. Write its value as {%2$s: VALUE}."
                .formatted(key.name(), key.type(), AttributeWriter.typed(value).getKey()));
      }
    }
  }
}
