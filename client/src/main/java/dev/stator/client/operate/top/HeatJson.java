package dev.stator.client.operate.top;

import com.fasterxml.jackson.core.json.JsonWriteFeature;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.stator.admin.heat.NamedKey;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.heat.HeatRates;
import dev.stator.model.heat.HotKey;
import dev.stator.proto.json.JsonMappers;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;

/**
 * Formats the output of {@code top} and {@code insights}. The field names are a public interface.
 */
final class HeatJson {
  private HeatJson() {}

  static String top(TopSnapshot snapshot, int rowsMax, boolean indented) {
    var root =
        JsonMappers.standard()
            .createObjectNode()
            .put("timeMillis", snapshot.time().toEpochMilli())
            .put("partitionCount", snapshot.partitionCount());
    var partitions = root.putArray("partitions");
    snapshot.partitions().stream()
        .limit(rowsMax)
        .forEach(row -> partition(partitions.addObject(), row));
    var tables = root.putArray("tables");
    snapshot.tables().stream()
        .limit(rowsMax)
        .forEach(row ->
            rates(table(tables.addObject(), row.table(), row.index()), row.rates())
                .put("bytes", row.bytes()));
    var nodes = root.putArray("nodes");
    snapshot.nodes().stream().limit(rowsMax).forEach(row -> node(nodes.addObject(), row));
    var keys = root.putArray("hotKeys");
    snapshot.keys().stream()
        .limit(rowsMax)
        .forEach(row ->
            key(table(keys.addObject(), row.key().table(), row.key().index()), row.key())
                .put("loadPerSecond", row.load())
                .put("throttledPerSecond", row.throttled()));
    var throttling = root.putArray("throttling");
    snapshot.throttling().stream()
        .limit(rowsMax)
        .forEach(row ->
            table(throttling.addObject(), row.table(), row.index())
                .put("reason", row.reason())
                .put("throttledPerSecond", row.perSecond()));
    return format(root, indented);
  }

  static String insights(InsightsReport report) {
    var root = table(JsonMappers.standard().createObjectNode(), report.table(), report.index());
    root.put("enabled", report.mode() != null)
        .put("mode", report.mode() == null ? null : report.mode().name());
    root.put("periodSeconds", report.period().toSeconds());
    for (var kind : HotKey.Kind.values()) {
      var ranking =
          root.putArray(
              switch (kind) {
                case ACCESSED_PARTITION_KEY -> "mostAccessedPartitionKeys";
                case ACCESSED_KEY -> "mostAccessedKeys";
                case THROTTLED_PARTITION_KEY -> "mostThrottledPartitionKeys";
                case THROTTLED_KEY -> "mostThrottledKeys";
              });
      for (var key : report.ranking(kind)) {
        key(ranking.addObject(), key)
            .put(kind.throttled() ? "throttledPerSecond" : "loadPerSecond", key.perSecond());
      }
    }
    return format(root, true);
  }

  private static void partition(ObjectNode json, TopSnapshot.PartitionRow row) {
    json.put("partition", row.id()).put("reported", row.leader() != null);
    if (row.leader() != null) {
      rates(json.put("leader", row.leader()), row.rates())
          .put("bytes", row.bytes())
          .put("applyBusy", row.applyBusy())
          .put("busiestTable", row.table())
          .put("keyPattern", row.advice().pattern().name())
          .put("hotKey", row.hotKey())
          .put("hotKeyShare", row.advice().hotShare());
    }
  }

  private static void node(ObjectNode json, TopSnapshot.NodeRow row) {
    var heat = row.heat();
    json.put("node", row.id())
        .put("az", row.az())
        .put("replicas", row.replicas())
        .put("reported", heat != null);
    if (heat != null) {
      json.put("cpu", heat.cpu())
          .put("diskUsedBytes", heat.diskUsedBytes())
          .put("diskTotalBytes", heat.diskTotalBytes());
    }
  }

  private static ObjectNode table(ObjectNode json, TableRecord table, @Nullable String index) {
    return json.put("account", table.account())
        .put("region", table.region())
        .put("table", table.name())
        .put("index", index);
  }

  private static ObjectNode rates(ObjectNode json, HeatRates rates) {
    return json.put("readUnitsPerSecond", rates.readUnits())
        .put("writeUnitsPerSecond", rates.writeUnits())
        .put("throttledReadsPerSecond", rates.throttledReads())
        .put("throttledWritesPerSecond", rates.throttledWrites());
  }

  /** The key has DynamoDB's JSON format. */
  private static ObjectNode key(ObjectNode json, NamedKey key) {
    var attributes = json.putObject("key");
    key.attributes()
        .forEach(attribute ->
            attributes.putObject(attribute.name()).put(attribute.type().name(), attribute.value()));
    return json;
  }

  /** Escaping non-ASCII characters keeps C1 and bidirectional controls away from terminals. */
  private static String format(ObjectNode root, boolean indented) {
    var writer =
        indented
            ? JsonMappers.standard().writerWithDefaultPrettyPrinter()
            : JsonMappers.standard().writer();
    try {
      return writer.with(JsonWriteFeature.ESCAPE_NON_ASCII).writeValueAsString(root);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
