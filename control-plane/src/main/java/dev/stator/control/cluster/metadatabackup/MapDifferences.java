package dev.stator.control.cluster.metadatabackup;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.NodeRecord;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.encryption.EncryptionState;
import dev.stator.model.table.IndexSchema;
import dev.stator.model.table.VectorIndex;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Describes how a restored cluster map differs from the backup's. It shows no property values,
 * which can be secrets.
 */
final class MapDifferences {
  private MapDifferences() {}

  static List<String> describe(ClusterImage before, ClusterImage after) {
    var lines = new ArrayList<String>();
    if (before.clusterVersion() != after.clusterVersion()) {
      lines.add("The cluster version is %d.".formatted(after.clusterVersion()));
    }
    compare("Node", before.nodes(), after.nodes(), MapDifferences::describe, lines);
    compare("Partition", partitions(before), partitions(after), MapDifferences::describe, lines);
    compare("Table", before.tables(), after.tables(), MapDifferences::describe, lines);
    compare("Property", properties(before), properties(after), _ -> "", lines);
    return lines;
  }

  private static <K extends Comparable<K>, V> void compare(
      String kind,
      Map<K, V> before,
      Map<K, V> after,
      Function<V, String> details,
      List<String> lines) {
    var keys = new TreeSet<>(before.keySet());
    keys.addAll(after.keySet());
    for (K key : keys) {
      V old = before.get(key);
      V now = after.get(key);
      if (now == null) {
        lines.add("%s %s was removed.".formatted(kind, key));
      } else if (!now.equals(old)) {
        lines.add(
            "%s %s was %s%s."
                .formatted(kind, key, old == null ? "added" : "changed", details.apply(now)));
      }
    }
  }

  private static Map<Long, PartitionRecord> partitions(ClusterImage map) {
    return map.partitions().values().stream()
        .collect(Collectors.toMap(PartitionRecord::partitionId, each -> each));
  }

  /** Omits the counters and revisions, which change with every other property. */
  private static Map<String, String> properties(ClusterImage map) {
    var properties = new HashMap<>(map.properties());
    properties
        .keySet()
        .removeIf(key ->
            key.startsWith("control-plane/")
                || key.endsWith("/revision")
                || key.equals(EncryptionState.LAST_KEY_ID));
    return properties;
  }

  private static String describe(NodeRecord node) {
    return ": %s in zone %s%s%s"
        .formatted(
            node.serviceAddress(),
            node.az(),
            node.draining() ? ", draining" : "",
            node.replacedBy() == null ? "" : ", replaced by " + node.replacedBy());
  }

  private static String describe(PartitionRecord partition) {
    return ": range epoch %d, replicas %s"
        .formatted(partition.rangeEpoch(), String.join(" ", partition.replicas()));
  }

  private static String describe(TableRecord table) {
    var indexes =
        Stream.concat(
                table.schema().indexes().stream().map(IndexSchema::name),
                table.schema().vectorIndexes().stream().map(VectorIndex::name))
            .toList();
    return ": %s, ID %08x%s%s"
        .formatted(
            table.status(),
            table.schema().tableId(),
            indexes.isEmpty() ? "" : ", indexes " + String.join(" ", indexes),
            table.schema().stream() == null ? "" : ", stream");
  }
}
