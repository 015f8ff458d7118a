package dev.stator.client.experiment.workload.command;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import dev.stator.model.table.KeyAttribute;
import dev.stator.model.table.KeyType;
import dev.stator.model.table.TableSchema;
import dev.stator.proto.json.JsonMappers;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Writes a workload for existing tables. It learns the forms of their keys from sample items, so a
 * single-table design gets data and patterns for each kind of item. Of a sample, only the
 * upper-case words in its keys and its size reach the file.
 */
final class StarterFile {
  private static final int KINDS_MAX = 5;
  private static final int DEFAULT_ITEM_BYTES = 500;
  private static final Pattern WORD = Pattern.compile("[A-Z][A-Z_]*");
  private static final Pattern ISO_TIME = Pattern.compile("\\d{4}-\\d\\d-\\d\\dT.*");

  /**
   * @param samples items in DynamoDB JSON
   */
  record Table(TableSchema schema, List<JsonNode> samples) {}

  private final Map<String, String> values = new LinkedHashMap<>();
  private final Set<String> patternNames = new HashSet<>();
  private final StringBuilder data = new StringBuilder();
  private final StringBuilder patterns = new StringBuilder();

  private StarterFile() {}

  /**
   * @param definitions the path for {@code tables}
   */
  static String text(List<Table> tables, String definitions) {
    var file = new StarterFile();
    tables.forEach(file::addTable);
    var values = new StringBuilder();
    file.values.forEach((name, value) -> values.append("  " + name + ": " + value + "\n"));
    return """
    # Replace the guessed numbers and requests with those of your application.
    tables: %s

    # A request uses a value as <name>. Try {zipf: 100} or {hot: 100, share: 50%%} for skew.
    values:
    %s
    data:
    %s
    patterns:
    %s
    # Operations per second in production. One in 'scale' of them is sent.
    stages:
      - {rate: 100..1000, for: 20s}
      - {rate: 1000, for: 10s}
    scale: 10

    expect:
      failed: 0
      throttled: 0
    """
        .formatted(quote(definitions), values, file.data, file.patterns);
  }

  private void addTable(Table table) {
    var byKey = new LinkedHashMap<List<String>, List<JsonNode>>();
    for (var item : table.samples()) {
      var key = table.schema().keys().stream().map(attribute -> template(attribute, item)).toList();
      byKey.computeIfAbsent(key, _ -> new ArrayList<>()).add(item);
    }
    byKey.values().stream()
        .sorted(Comparator.comparingInt(items -> -items.size()))
        .limit(KINDS_MAX)
        .forEach(items -> addKind(table.schema(), items));
    if (byKey.isEmpty()) {
      addKind(table.schema(), List.of());
    }
  }

  /** Returns the form of a key, such as {@code CUSTOMER#<customer>}. */
  private static String template(KeyAttribute key, JsonNode item) {
    var parts = new ArrayList<String>();
    String subject = key.name();
    for (String part : item.path(key.name()).path("S").asText().split("#", -1)) {
      if (WORD.matcher(part).matches()) {
        parts.add(part);
        subject = part;
      } else {
        String name = ISO_TIME.matcher(part).matches() ? "now" : name(subject);
        parts.add("<" + name + ">");
        subject = subject + "-next";
      }
    }
    return String.join("#", parts);
  }

  private static String name(String text) {
    String name =
        text.replaceAll("(?<=[a-z])(?=[A-Z])", "-")
            .toLowerCase(Locale.ROOT)
            .replaceAll("[^a-z0-9]+", "-");
    return name.matches("[a-z].*") ? name : "key-" + name;
  }

  private void addKind(TableSchema schema, List<JsonNode> items) {
    JsonNode sample = items.isEmpty() ? JsonMappers.items().createObjectNode() : items.getFirst();
    var templates = new LinkedHashMap<KeyAttribute, String>();
    schema.keys().forEach(key -> templates.put(key, template(key, sample)));
    var indexes =
        schema.indexes().stream()
            .filter(index ->
                items.isEmpty() || index.keys().stream().allMatch(key -> sample.has(key.name())))
            .toList();
    indexes.forEach(
        index -> index.keys().forEach(key -> templates.put(key, template(key, sample))));
    var key = new LinkedHashSet<String>();
    schema.keys().forEach(attribute -> key.addAll(namesIn(templates.getOrDefault(attribute, ""))));
    boolean timed = key.remove("now");
    var loops = new ArrayList<>(key);
    for (String name : loops) {
      values.putIfAbsent(name, name.equals(loops.getFirst()) ? "{uniform: 100}" : "{uniform: 5}");
    }
    templates
        .values()
        .forEach(template ->
            namesIn(template)
                .forEach(name ->
                    values.putIfAbsent(
                        name, name.equals("now") ? "{time: iso}" : "{uniform: 100}")));
    String kind = kindName(schema, templates);
    values.put(kind + "-payload", "{size: " + payloadBytes(items, templates.keySet()) + "}");
    String filler =
        templates.keySet().stream().anyMatch(each -> each.name().equals("payload"))
            ? "payload-" + kind
            : "payload";
    String item =
        "{"
            + attributes(templates.keySet(), templates)
            + ", "
            + filler
            + ": <"
            + kind
            + "-payload>}";
    String table = quote(schema.name());
    data.append("  - table: " + table + "\n");
    if (!loops.isEmpty()) {
      data.append(
          "    for-each: ["
              + String.join(", ", loops.subList(0, Math.min(2, loops.size())))
              + "]\n");
    }
    data.append("    item: " + item + "\n");
    addPattern("put-" + kind, 1, "PutItem", table, List.of("Item: " + item));
    if (!timed && loops.size() <= 2) {
      addPattern(
          "get-" + kind,
          4,
          "GetItem",
          table,
          List.of("Key: {" + attributes(schema.keys(), templates) + "}"));
    }
    if (schema.sortKey() != null) {
      addQuery("query-" + kind, table, List.of(), List.of(schema.partitionKey()), templates);
    }
    for (var index : indexes) {
      var member = List.of("IndexName: " + quote(index.name()));
      addQuery(
          "query-" + kind + "-" + name(index.name()),
          table,
          member,
          index.partitionKeys(),
          templates);
    }
  }

  private static List<String> namesIn(String template) {
    return Pattern.compile("<([^>]+)>")
        .matcher(template)
        .results()
        .map(match -> match.group(1))
        .toList();
  }

  /** Names a kind of item after the last word of its key, or else after its table. */
  private String kindName(TableSchema schema, Map<KeyAttribute, String> templates) {
    String base =
        name(
            schema.keys().stream()
                .flatMap(key -> Stream.of(templates.getOrDefault(key, "").split("#")))
                .filter(WORD.asMatchPredicate())
                .reduce(schema.name(), (_, last) -> last));
    String kind = base;
    for (int number = 2; values.containsKey(kind + "-payload"); number++) {
      kind = base + "-" + number;
    }
    return kind;
  }

  /** Estimates the mean size of the attributes other than the keys. */
  private static long payloadBytes(List<JsonNode> items, Set<KeyAttribute> keys) {
    var names = keys.stream().map(KeyAttribute::name).toList();
    double mean =
        items.stream()
            .mapToLong(item -> bytes(item.<ObjectNode>deepCopy().remove(names)))
            .average()
            .orElse(DEFAULT_ITEM_BYTES);
    return Math.clamp(Math.round(mean), 1, 390 << 10);
  }

  private static long bytes(JsonNode attributes) {
    return attributes.properties().stream()
        .mapToLong(each -> each.getKey().getBytes(UTF_8).length + valueBytes(each.getValue()))
        .sum();
  }

  private static long valueBytes(JsonNode value) {
    var typed = value.properties().iterator().next();
    var content = typed.getValue();
    return switch (typed.getKey()) {
      case "M" -> 3 + content.size() + bytes(content);
      case "L" ->
          3 + content.size() + content.valueStream().mapToLong(StarterFile::valueBytes).sum();
      case "BOOL", "NULL" -> 1;
      default ->
          (content.isArray() ? content.valueStream() : Stream.of(content))
              .mapToLong(each -> scalarBytes(typed.getKey().charAt(0), each.asText()))
              .sum();
    };
  }

  private static long scalarBytes(char type, String text) {
    return switch (type) {
      case 'N' -> 1 + (text.length() + 1L) / 2;
      case 'B' -> text.length() * 3L / 4;
      default -> text.getBytes(UTF_8).length;
    };
  }

  private static String attributes(
      Collection<KeyAttribute> keys, Map<KeyAttribute, String> templates) {
    return keys.stream()
        .map(key -> quote(key.name()) + ": " + value(key, templates))
        .collect(Collectors.joining(", "));
  }

  private static String value(KeyAttribute key, Map<KeyAttribute, String> templates) {
    String text = quote(templates.getOrDefault(key, ""));
    return key.type() == KeyType.S ? text : "{" + key.type() + ": " + text + "}";
  }

  private void addQuery(
      String name,
      String table,
      List<String> more,
      List<KeyAttribute> keys,
      Map<KeyAttribute, String> templates) {
    var conditions = new ArrayList<String>();
    var names = new ArrayList<String>();
    var operands = new ArrayList<String>();
    for (var key : keys) {
      String id = "key" + (conditions.isEmpty() ? "" : conditions.size() + 1);
      conditions.add("#" + id + " = :" + id);
      names.add("\"#" + id + "\": " + quote(key.name()));
      operands.add("\":" + id + "\": " + value(key, templates));
    }
    var members = new ArrayList<>(more);
    members.add("KeyConditionExpression: " + quote(String.join(" AND ", conditions)));
    members.add("ExpressionAttributeNames: {" + String.join(", ", names) + "}");
    members.add("ExpressionAttributeValues: {" + String.join(", ", operands) + "}");
    members.add("Limit: 20");
    addPattern(name, 1, "Query", table, members);
  }

  private void addPattern(
      String name, int weight, String operation, String table, List<String> members) {
    String unique = name;
    for (int number = 2; !patternNames.add(unique); number++) {
      unique = name + "-" + number;
    }
    patterns.append("  " + unique + ":\n    weight: " + weight + "\n    " + operation + ":\n");
    patterns.append("      TableName: " + table + "\n");
    members.forEach(member -> patterns.append("      " + member + "\n"));
  }

  /** A JSON string is also a YAML string. */
  private static String quote(String text) {
    return text.matches("(?i)(?!(null|true|false)$)[a-z<][\\w#<>./-]*") && !text.equals("<<")
        ? text
        : TextNode.valueOf(text).toString();
  }
}
