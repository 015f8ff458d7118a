package dev.stator.client.operate.top;

import dev.stator.admin.advisor.ThrottledTable;
import dev.stator.admin.heat.TableLoad;
import dev.stator.client.Columns;
import dev.stator.client.operate.top.TopSnapshot.KeyRow;
import dev.stator.client.operate.top.TopSnapshot.NodeRow;
import dev.stator.client.operate.top.TopSnapshot.PartitionRow;
import dev.stator.model.cluster.TableRecord;
import dev.stator.runtime.text.Figures;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Formats a snapshot as tables. */
final class TopText {
  private final List<String> lines = new ArrayList<>();
  private final int rowsMax;

  private TopText(int rowsMax) {
    this.rowsMax = rowsMax;
  }

  /**
   * @param rowsMax for each section
   */
  static List<String> lines(TopSnapshot unsorted, SortOrder order, int rowsMax) {
    var snapshot = unsorted.sorted(order);
    var text = new TopText(rowsMax);
    text.lines.add(
        "%s   nodes %d   partitions %d   sorted by %s"
            .formatted(
                snapshot.time().truncatedTo(ChronoUnit.SECONDS),
                snapshot.nodes().size(),
                snapshot.partitionCount(),
                order.label()));
    text.section(
        "lrl",
        List.of("TABLE", "THROTTLED/s", "THROTTLED BY"),
        snapshot.throttling(),
        TopText::throttling);
    text.section(
        "llrrrrrll",
        List.of(
            "PARTITION",
            "LEADER",
            "RCU/s",
            "WCU/s",
            "THROTTLED/s",
            "SIZE",
            "APPLY",
            "TABLE",
            "NOTE"),
        snapshot.partitions(),
        TopText::partition);
    text.section(
        "lrrrr",
        List.of("TABLE", "RCU/s", "WCU/s", "THROTTLED/s", "SIZE"),
        snapshot.tables(),
        TopText::table);
    text.section(
        "llrrrl",
        List.of("NODE", "AZ", "REPLICAS", "CPU", "DISK", "NOTE"),
        snapshot.nodes(),
        TopText::node);
    text.section(
        "lrrl",
        List.of("TABLE", "PARTITION LIMIT", "THROTTLED/s", "HOT KEY"),
        snapshot.keys(),
        TopText::key);
    return text.lines;
  }

  /** Returns as many rows of each section as fit into {@code height} lines, but at least one. */
  static List<String> fit(TopSnapshot snapshot, SortOrder order, int rowsMax, int height) {
    int rows = Math.max(1, Math.min(rowsMax, height));
    var lines = lines(snapshot, order, rows);
    while (lines.size() > height && rows > 1) {
      lines = lines(snapshot, order, --rows);
    }
    return lines;
  }

  private <T> void section(
      String alignment, List<String> header, List<T> rows, Function<T, List<String>> cells) {
    if (rows.isEmpty()) {
      return;
    }
    lines.add("");
    lines.addAll(
        Columns.table(
            alignment,
            Stream.concat(Stream.of(header), rows.stream().limit(rowsMax).map(cells)).toList()));
    if (rows.size() > rowsMax) {
      lines.add("(" + (rows.size() - rowsMax) + " more)");
    }
  }

  private static List<String> throttling(ThrottledTable row) {
    return List.of(
        name(row.table(), row.index()), Figures.rate(row.perSecond()), row.description());
  }

  private static List<String> partition(PartitionRow row) {
    String id = Long.toString(row.id());
    if (row.leader() == null) {
      return List.of(id, "-", "-", "-", "-", "-", "-", "", "no report");
    }
    var rates = row.rates();
    return List.of(
        id,
        row.leader(),
        Figures.rate(rates.readUnits()),
        Figures.rate(rates.writeUnits()),
        Figures.rate(rates.throttled()),
        Figures.size(row.bytes()),
        Figures.percent(row.applyBusy()),
        row.table(),
        note(row));
  }

  static String name(TableRecord table, @Nullable String index) {
    return index == null ? table.name() : table.name() + "/" + index;
  }

  private static String note(PartitionRow row) {
    String pattern =
        switch (row.advice().pattern()) {
          case UNKNOWN, SPREAD -> "";
          case SINGLE_KEY -> "hot key";
          case SINGLE_COLLECTION -> "hot item collection";
          case INCREASING_SORT_KEY -> "increasing sort key";
          case DECREASING_SORT_KEY -> "decreasing sort key";
        };
    return pattern.isEmpty()
        ? ""
        : pattern + " (" + Figures.percent(row.advice().hotShare()) + ") " + row.hotKey();
  }

  private static List<String> table(TableLoad row) {
    var rates = row.rates();
    return List.of(
        name(row.table(), row.index()),
        Figures.rate(rates.readUnits()),
        Figures.rate(rates.writeUnits()),
        Figures.rate(rates.throttled()),
        Figures.size(row.bytes()));
  }

  private static List<String> node(NodeRow row) {
    var heat = row.heat();
    String replicas = Integer.toString(row.replicas());
    return heat == null
        ? List.of(row.id(), row.az(), replicas, "-", "-", "no report")
        : List.of(
            row.id(),
            row.az(),
            replicas,
            Figures.percent(heat.cpu()),
            Figures.percent((double) heat.diskUsedBytes() / Math.max(1, heat.diskTotalBytes())),
            "");
  }

  private static List<String> key(KeyRow row) {
    return List.of(
        name(row.key().table(), row.key().index()),
        Figures.rate(100 * row.limitShare()) + "%",
        Figures.rate(row.throttled()),
        row.key().text());
  }
}
