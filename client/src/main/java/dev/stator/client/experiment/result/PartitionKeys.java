package dev.stator.client.experiment.result;

import com.fasterxml.jackson.databind.JsonNode;
import dev.stator.runtime.text.Figures;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;

/** Finds the partition key values of tables and indexes in requests. Thread-safe. */
final class PartitionKeys {
  private static final int VALUE_CHARS_MAX = 256;

  private final Map<Resource, List<String>> attributes =
      new java.util.concurrent.ConcurrentHashMap<>();

  void addTable(JsonNode table) {
    String name = table.path("TableName").asText();
    attributes.put(new Resource(name, ""), hashKeys(table));
    for (var index : table.path("GlobalSecondaryIndexes")) {
      attributes.put(new Resource(name, index.path("IndexName").asText()), hashKeys(index));
    }
  }

  /** The partition key of a global index can have several attributes. */
  private static List<String> hashKeys(JsonNode tableOrIndex) {
    return tableOrIndex
        .path("KeySchema")
        .valueStream()
        .filter(key -> key.path("KeyType").asText().equals("HASH"))
        .map(key -> key.path("AttributeName").asText())
        .toList();
  }

  /** Returns the tables and indexes whose limits can throttle a part of a request. */
  List<Resource> usedBy(RequestPart part) {
    var table = new Resource(part.resource().table(), "");
    if (part.write()) {
      return attributes.keySet().stream()
          .filter(each -> each.table().equals(table.table()))
          .toList();
    }
    // A local index uses the partitions of its table.
    return List.of(attributes.containsKey(part.resource()) ? part.resource() : table);
  }

  /** Returns nothing if the request lacks the key, as when an update leaves it unchanged. */
  Optional<Throttling.Key> keyOf(RequestPart part, Resource resource) {
    var names = attributes.getOrDefault(resource, List.of());
    if (names.isEmpty()
        || !resource.table().equals(part.resource().table())
        || !part.attributes().keySet().containsAll(names)) {
      return Optional.empty();
    }
    String value =
        names.stream()
            .map(name -> text(Objects.requireNonNull(part.attributes().get(name))))
            .collect(Collectors.joining(", "));
    return Optional.of(new Throttling.Key(resource, String.join(", ", names), shorten(value)));
  }

  private static String text(JsonNode value) {
    return value.has("N")
        ? value.path("N").asText()
        : value.path(value.has("B") ? "B" : "S").toString();
  }

  /** The hash keeps long keys with a common prefix apart. */
  private static String shorten(String value) {
    return value.codePointCount(0, value.length()) <= VALUE_CHARS_MAX
        ? value
        : Figures.format(
            "%s... (hash %08x)",
            value.substring(0, value.offsetByCodePoints(0, VALUE_CHARS_MAX)), value.hashCode());
  }
}
