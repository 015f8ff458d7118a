package dev.stator.client.operate.top;

import dev.stator.admin.advisor.ThrottledTable;
import dev.stator.admin.heat.HeatView;
import dev.stator.admin.heat.NamedKey;
import dev.stator.admin.heat.PartitionShare;
import dev.stator.admin.heat.TableLoad;
import dev.stator.model.heat.HeatRates;
import dev.stator.model.heat.KeyText;
import dev.stator.model.heat.NodeHeat;
import dev.stator.model.heat.PartitionHeat;
import dev.stator.model.heat.SplitAdvice;
import dev.stator.model.heat.TableHeat;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/**
 * The rows of one refresh of {@code stator top}. Text in it is not escaped, unless stated.
 *
 * @param partitionCount of the whole cluster
 */
record TopSnapshot(
    Instant time,
    int partitionCount,
    List<NodeRow> nodes,
    List<PartitionRow> partitions,
    List<TableLoad> tables,
    List<KeyRow> keys,
    List<ThrottledTable> throttling) {
  /**
   * @param heat null if the node has not reported recently
   */
  record NodeRow(String id, String az, int replicas, @Nullable NodeHeat heat) {}

  /**
   * @param leader null if no leader has reported recently; the measurements are zero then
   * @param table the busiest table or index, or an empty string
   * @param hotKey the key that the pattern refers to, escaped for terminals, or an empty string
   */
  record PartitionRow(
      long id,
      @Nullable String leader,
      HeatRates rates,
      long bytes,
      double applyBusy,
      String table,
      SplitAdvice advice,
      String hotKey) {}

  /**
   * @param load read units plus three times the write units, per second
   * @param limitShare the load as a share of a DynamoDB partition's limit, at the cluster's scale
   * @param throttled requests per second
   */
  record KeyRow(NamedKey key, double load, double limitShare, double throttled) {}

  /**
   * @param tableId restricts the partitions, tables and keys to one table and its indexes
   */
  static TopSnapshot of(
      Instant time,
      HeatView view,
      List<NamedKey> hotKeys,
      List<ThrottledTable> throttling,
      boolean hasAllPartitions,
      @Nullable Integer tableId) {
    var partitions = new ArrayList<PartitionRow>();
    var reported = new HashSet<Long>();
    for (var heat : view.partitions()) {
      reported.add(heat.partitionId());
      var tables =
          heat.tables().stream()
              .filter(table -> tableId == null || table.tableId() == tableId)
              .toList();
      if (tableId == null) {
        partitions.add(partition(view, heat, tables, heat.rates(), heat.bytes(), heat.split()));
      } else if (!tables.isEmpty()) {
        var rates = tables.stream().map(TableHeat::rates).reduce(HeatRates.ZERO, HeatRates::plus);
        partitions.add(
            partition(
                view,
                heat,
                tables,
                rates,
                tables.stream().mapToLong(TableHeat::bytes).sum(),
                tables.getFirst().split()));
      }
    }
    for (var partition : view.image().partitions().values()) {
      if (hasAllPartitions && tableId == null && !reported.contains(partition.partitionId())) {
        partitions.add(
            new PartitionRow(
                partition.partitionId(), null, HeatRates.ZERO, 0, 0, "", SplitAdvice.NONE, ""));
      }
    }
    var tables =
        view.tables().stream()
            .filter(load -> tableId == null || load.table().schema().tableId() == tableId)
            .toList();
    var throttled =
        throttling.stream()
            .filter(row -> tableId == null || row.table().schema().tableId() == tableId)
            .toList();
    return new TopSnapshot(
        time,
        view.image().partitions().size(),
        nodes(view),
        partitions,
        tables,
        keys(hotKeys, PartitionShare.in(view.image())),
        throttled);
  }

  private static PartitionRow partition(
      HeatView view,
      PartitionHeat heat,
      List<TableHeat> tables,
      HeatRates rates,
      long bytes,
      SplitAdvice advice) {
    String busiest =
        tables.isEmpty()
            ? ""
            : view.names().name(tables.getFirst().tableId(), tables.getFirst().indexId());
    var key = advice.hotKey();
    var owner = key == null ? null : view.names().table(key.tableId());
    String keyText = key == null || owner == null ? "" : KeyText.describe(owner.schema(), key);
    return new PartitionRow(
        heat.partitionId(),
        heat.leader(),
        rates,
        bytes,
        heat.applyBusy(),
        busiest,
        advice,
        keyText);
  }

  private static List<NodeRow> nodes(HeatView view) {
    var replicas = new HashMap<String, Integer>();
    view.image()
        .partitions()
        .values()
        .forEach(partition ->
            partition.replicas().forEach(node -> replicas.merge(node, 1, Integer::sum)));
    var heat = new HashMap<String, NodeHeat>();
    view.nodes().forEach(node -> heat.put(node.nodeId(), node));
    return view.image().nodes().values().stream()
        .filter(node -> node.replacedBy() == null)
        .map(node ->
            new NodeRow(
                node.nodeId(),
                node.az(),
                replicas.getOrDefault(node.nodeId(), 0),
                heat.get(node.nodeId())))
        .toList();
  }

  /** Joins the rankings. Without a sort key, a key is in two rankings with the same rate. */
  private static List<KeyRow> keys(List<NamedKey> hotKeys, PartitionShare share) {
    var rows = new LinkedHashMap<List<?>, KeyRow>();
    for (var key : hotKeys) {
      rows.merge(
          Arrays.asList(key.table().schema().tableId(), key.index(), key.attributes()),
          key.kind().throttled()
              ? new KeyRow(key, 0, 0, key.perSecond())
              : new KeyRow(key, key.perSecond(), share.of(key.perSecond()), 0),
          (first, second) ->
              new KeyRow(
                  first.key(),
                  Math.max(first.load(), second.load()),
                  Math.max(first.limitShare(), second.limitShare()),
                  Math.max(first.throttled(), second.throttled())));
    }
    return List.copyOf(rows.values());
  }

  /** Partitions and nodes without a report come first, because they may need attention. */
  TopSnapshot sorted(SortOrder order) {
    return new TopSnapshot(
        time,
        partitionCount,
        sort(nodes, node -> node.heat() == null ? Double.MAX_VALUE : node.heat().cpu()),
        sort(
            partitions,
            row ->
                row.leader() == null
                    ? Double.MAX_VALUE
                    : order.value(row.rates(), row.bytes(), row.applyBusy())),
        sort(tables, row -> order.value(row.rates(), row.bytes(), row.rates().load())),
        sort(
            keys,
            row -> order == SortOrder.THROTTLED ? row.throttled() : row.load() + row.throttled()),
        throttling);
  }

  private static <T> List<T> sort(List<T> rows, ToDoubleFunction<T> value) {
    return rows.stream().sorted(Comparator.comparingDouble(value).reversed()).toList();
  }
}
