package dev.stator.proto.definition;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.ClusterProperties;
import dev.stator.model.cluster.PropertyChange;
import dev.stator.model.cluster.ResourcePolicyKeys;
import dev.stator.model.cluster.TableRecord;
import dev.stator.proto.json.JsonFactories;
import dev.stator.proto.json.JsonText;
import dev.stator.proto.json.JsonTree;
import dev.stator.proto.pitr.PitrProperties;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the tags and the resource-based policy of a deleted table in {@link ClusterProperties}, so
 * that a Deny protects its items for as long as they can be read: from its streams, or through
 * point-in-time recovery.
 */
public final class DeletedTableAccess {
  public static final int SINCE_VERSION = 6;

  private static final String PREFIX = "deleted-table/";
  private static final String SEPARATOR = "|";
  private static final String TAGS = "tags/";

  private DeletedTableAccess() {}

  /** Returns the changes that must precede the removal of a table. */
  public static List<PropertyChange> changes(ClusterImage image, TableRecord table) {
    var changes = new ArrayList<PropertyChange>();
    if (image.clusterVersion() < SINCE_VERSION) {
      return changes;
    }
    String tableKey = ClusterImage.tableKey(table.account(), table.region(), table.name());
    boolean archived = hasArchive(image, tableKey, table.tableUuid());
    if (!archived && !hasStream(image, table)) {
      return changes;
    }
    var definition = TableDefinitionCodec.current(table);
    var tagsByLabel = new TreeMap<>(definition.streamTags());
    if (archived) {
      tagsByLabel.put("", definition.tags());
      String policy = image.properties().get(ResourcePolicyKeys.of(table, ""));
      if (policy != null) {
        changes.add(
            PropertyChange.put(policyKey(tableKey, table.tableUuid()), encodePolicy(policy)));
      }
    }
    tagsByLabel.forEach((label, tags) -> {
      if (!tags.isEmpty()) {
        changes.add(
            PropertyChange.put(key(tableKey, table.tableUuid(), TAGS + label), encode(tags)));
      }
    });
    return changes;
  }

  private static String encodePolicy(String stored) {
    return JsonText.compact(
        JsonFactories.TABLE_DEFINITION,
        out -> {
          out.writeStartObject();
          out.writeStringField("Policy", stored);
          out.writeEndObject();
        });
  }

  /** Returns the value that a live table's policy would have, or null. */
  public static @Nullable String policy(ClusterImage image, String policyKey) {
    String stored = image.properties().get(policyKey);
    return stored == null ? null : JsonTree.read(stored).text("Policy");
  }

  private static String encode(Map<String, String> tags) {
    return JsonText.compact(
        JsonFactories.TABLE_DEFINITION,
        out -> {
          out.writeStartObject();
          TableDefinitionCodec.writeTags(out, "Tags", tags);
          out.writeEndObject();
        });
  }

  /**
   * Returns the tags that a table or one of its streams had.
   *
   * @param streamLabel empty for the table
   */
  public static Map<String, String> tags(
      ClusterImage image, String tableKey, String tableUuid, String streamLabel) {
    String stored = image.properties().get(key(tableKey, tableUuid, TAGS + streamLabel));
    return stored == null
        ? Map.of()
        : TableDefinitionCodec.tags(JsonTree.read(stored).object("Tags"));
  }

  public static String policyKey(String tableKey, String tableUuid) {
    return key(tableKey, tableUuid, ResourcePolicyKeys.TABLE_SUFFIX);
  }

  private static String key(String tableKey, String tableUuid, String name) {
    return PREFIX + String.join(SEPARATOR, tableKey, tableUuid, name);
  }

  /** Returns the keys that no longer protect anything. */
  public static List<String> orphans(ClusterImage image) {
    return ClusterProperties.withPrefix(image, PREFIX).keySet().stream()
        .filter(key -> !isNeeded(image, key))
        .toList();
  }

  private static boolean isNeeded(ClusterImage image, String key) {
    var parts = key.substring(PREFIX.length()).split("\\" + SEPARATOR, -1);
    if (parts.length != 3) {
      return false;
    }
    var table = image.tables().get(parts[0]);
    if (table != null && table.tableUuid().equals(parts[1])) {
      return true;
    }
    String label = parts[2].startsWith(TAGS) ? parts[2].substring(TAGS.length()) : "";
    return label.isEmpty()
        ? hasArchive(image, parts[0], parts[1])
        : image.endedStreams().containsKey(parts[0] + "/" + label);
  }

  private static boolean hasStream(ClusterImage image, TableRecord table) {
    return table.schema().stream() != null
        || image.endedStreams().values().stream()
            .anyMatch(ended -> ended.table().tableUuid().equals(table.tableUuid()));
  }

  private static boolean hasArchive(ClusterImage image, String tableKey, String tableUuid) {
    return PitrProperties.named(image, tableKey).stream()
        .anyMatch(archive -> archive.table().tableUuid().equals(tableUuid));
  }
}
