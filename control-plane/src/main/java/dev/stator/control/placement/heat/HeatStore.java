package dev.stator.control.placement.heat;

import dev.stator.model.Bytes;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.ScanInterval;
import dev.stator.model.heat.ClusterHeat;
import dev.stator.model.heat.HeatOverview;
import dev.stator.model.heat.HeatRates;
import dev.stator.model.heat.HeatReport;
import dev.stator.model.heat.HotKey;
import dev.stator.model.heat.KeyBand;
import dev.stator.model.heat.KeyLoad;
import dev.stator.model.heat.NodeHeat;
import dev.stator.model.heat.PartitionHeat;
import dev.stator.model.heat.SplitAdvice;
import dev.stator.model.heat.TableHeat;
import dev.stator.model.heat.TableLookup;
import dev.stator.model.key.ItemOrder;
import dev.stator.model.key.KeyFields;
import dev.stator.model.key.Keyspace;
import dev.stator.model.table.TableSchema;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Holds each storage node's latest heat report and a few minutes of hot keys. Kept in the leader's
 * memory; a new leader has the reports after one window, and starts a new key history. Thread-safe.
 */
public final class HeatStore {
  private static final long REPORT_AGE_NANOS_MAX = Duration.ofSeconds(7).toNanos();

  private static final long KEY_LOAD_AGE_NANOS_MAX = Duration.ofSeconds(4).toNanos();

  // These limits keep an overview far below gRPC's message limit.
  private static final int OVERVIEW_PARTITIONS_MAX = 10_000;
  private static final int OVERVIEW_TABLES_MAX = 10_000;
  private static final long OVERVIEW_DETAIL_BYTES_MAX = 1 << 20;
  private static final long OVERVIEW_KEY_BYTES_MAX = 256 << 10;
  private static final int OVERVIEW_KEYS_PER_RANKING_MAX = 10;

  private record Combined(long untilNanos, ClusterHeat heat) {}

  private record Received(long atNanos, HeatReport report) {}

  private final LongSupplier nanoTime;
  private final Map<String, Received> reports = new HashMap<>();
  private final KeyHistory history = new KeyHistory();
  private final RouterThrottles routerThrottles = new RouterThrottles();
  private long prunedNanos;
  private volatile @Nullable Combined combined;
  private TableLookup lookup = TableLookup.of(ClusterImage.EMPTY);

  public HeatStore(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
    this.prunedNanos = nanoTime.getAsLong();
  }

  /** Replaces a node's report. Ignores a node that is not in the map. */
  public synchronized void accept(HeatReport report, ClusterImage image) {
    if (!image.nodes().containsKey(report.node().nodeId())) {
      return;
    }
    long now = nanoTime.getAsLong();
    if (now - prunedNanos > REPORT_AGE_NANOS_MAX) {
      prunedNanos = now;
      reports.values().removeIf(received -> now - received.atNanos > REPORT_AGE_NANOS_MAX);
    }
    reports.put(report.node().nodeId(), new Received(now, report));
    var counts = history.current(now);
    report.hotKeys().forEach(key -> counts.add(key, key.perSecond() * report.windowMillis() / 1e3));
  }

  /**
   * Records requests that a router throttled. They count for their table or index, but not for a
   * partition, because a split would not help them.
   *
   * @param rowKey the key of an item or index row, or the start of a query; null if there is none
   */
  public synchronized void recordThrottled(
      ClusterImage image, int tableOrIndexId, @Nullable Bytes rowKey, boolean write, double count) {
    lookup = lookup.updated(image);
    var table = lookup.table(tableOrIndexId);
    if (table == null) {
      return;
    }
    var schema = table.schema();
    int indexId = tableOrIndexId == schema.tableId() ? 0 : tableOrIndexId;
    var keys = rowKey == null ? List.<HotKey>of() : throttledKeys(schema, indexId, rowKey);
    long now = nanoTime.getAsLong();
    var counts = new HeatRates(0, 0, write ? 0 : count, write ? count : 0);
    routerThrottles.add(
        new TableHeat(schema.tableId(), indexId, counts, 0, SplitAdvice.NONE), keys, now);
    var bucket = history.current(now);
    keys.forEach(key -> bucket.add(key, count));
  }

  /** A write that an index's limit rejects has the item's key, which counts for the table. */
  private static List<HotKey> throttledKeys(TableSchema table, int indexId, Bytes rowKey) {
    var order = ItemOrder.of(table, Keyspace.isOf(table, rowKey) ? 0 : indexId);
    var key = Bytes.copyOf(rowKey.toArray());
    var collection = KeyFields.collection(order, key);
    if (collection == null) {
      return List.of();
    }
    var keys = new ArrayList<HotKey>();
    keys.add(
        new HotKey(
            table.tableId(), order.number(), HotKey.Kind.THROTTLED_PARTITION_KEY, collection, 0));
    var item = KeyFields.item(order, key);
    if (item != null && (order.global() || key.get(collection.length()) == Keyspace.FAMILY_BASE)) {
      keys.add(new HotKey(table.tableId(), order.number(), HotKey.Kind.THROTTLED_KEY, item, 0));
    }
    return List.copyOf(keys);
  }

  /** Returns the recent measurements of the nodes and ranges in a map. */
  public ClusterHeat current(ClusterImage image) {
    var heat = combine(recent(image), image);
    var interval = ScanInterval.LOAD.of(image);
    combined =
        interval.isZero()
            ? null
            : new Combined(nanoTime.getAsLong() + 2 * interval.toNanos(), heat);
    return heat;
  }

  /** Like {@link #current}, but a large cluster reuses the result of the balancer's last round. */
  public ClusterHeat forDisplay(ClusterImage image) {
    var last = combined;
    return last != null && nanoTime.getAsLong() - last.untilNanos() < 0
        ? last.heat()
        : current(image);
  }

  private synchronized List<HeatReport> recent(ClusterImage image) {
    long now = nanoTime.getAsLong();
    return reports.values().stream()
        .filter(received -> now - received.atNanos <= REPORT_AGE_NANOS_MAX)
        .sorted(Comparator.comparingLong(received -> now - received.atNanos))
        .map(Received::report)
        .filter(report -> image.nodes().containsKey(report.node().nodeId()))
        .toList();
  }

  /**
   * @param reports newest first, so that a new leader takes precedence over its predecessor
   */
  private static ClusterHeat combine(List<HeatReport> reports, ClusterImage image) {
    var epochs = new HashMap<Long, Long>();
    image
        .partitions()
        .values()
        .forEach(partition -> epochs.put(partition.partitionId(), partition.rangeEpoch()));
    var nodes = new HashMap<String, NodeHeat>();
    var partitions = new HashMap<Long, PartitionHeat>();
    var others = new ArrayList<PartitionHeat>();
    for (var report : reports) {
      nodes.put(report.node().nodeId(), report.node());
      for (var partition : report.partitions()) {
        if (epochs.getOrDefault(partition.partitionId(), -1L) != partition.rangeEpoch()) {
          continue;
        }
        if (partition.leader().isEmpty()) {
          others.add(partition);
        } else {
          partitions.putIfAbsent(partition.partitionId(), partition);
        }
      }
    }
    for (var other : others) {
      partitions.computeIfPresent(
          other.partitionId(),
          (_, leader) ->
              leader.with(
                  leader.rates().plus(other.rates()),
                  leader.split(),
                  sumByTable(Stream.concat(leader.tables().stream(), other.tables().stream()))));
    }
    return new ClusterHeat(nodes, partitions);
  }

  private static List<TableHeat> sumByTable(Stream<TableHeat> tables) {
    return tables
        .collect(Collectors.toMap(TableHeat::id, table -> table, HeatStore::sum))
        .values()
        .stream()
        .sorted(TableHeat.BUSIEST_FIRST)
        .toList();
  }

  /** Adds rates and sizes, and keeps the first argument's advice. */
  static TableHeat sum(TableHeat first, TableHeat second) {
    return new TableHeat(
        first.tableId(),
        first.indexId(),
        first.rates().plus(second.rates()),
        first.bytes() + second.bytes(),
        first.split());
  }

  /** Returns the current load for display. */
  public HeatOverview overview(ClusterImage image, int partitionsMax) {
    var recent = recent(image);
    var heat = forDisplay(image);
    var keys = new KeyCounts(8 * OVERVIEW_KEY_BYTES_MAX);
    var tables = new ArrayList<TableHeat>();
    synchronized (this) {
      long now = nanoTime.getAsLong();
      routerThrottles.keys(now).forEach(key -> keys.add(key, key.perSecond()));
      tables.addAll(routerThrottles.tables(now));
    }
    recent.forEach(report -> report.hotKeys().forEach(key -> keys.add(key, key.perSecond())));
    heat.partitions().values().forEach(partition -> tables.addAll(partition.tables()));
    return new HeatOverview(
        heat.nodes().values().stream()
            .sorted(Comparator.comparing(NodeHeat::nodeId))
            .map(node ->
                new NodeHeat(
                    node.nodeId(),
                    node.cpu(),
                    node.machineCpu(),
                    node.diskUsedBytes(),
                    node.diskTotalBytes(),
                    Map.of(),
                    node.process()))
            .toList(),
        PartitionHeat.bounded(heat.partitions().values(), OVERVIEW_DETAIL_BYTES_MAX).stream()
            .limit(Math.clamp(partitionsMax, 0, OVERVIEW_PARTITIONS_MAX))
            .toList(),
        sumByTable(tables.stream()).stream()
            .limit(OVERVIEW_TABLES_MAX)
            .map(table ->
                new HeatOverview.TableTotal(
                    table.tableId(), table.indexId(), table.rates(), table.bytes()))
            .toList(),
        HotKey.bounded(keys.rates(1), OVERVIEW_KEYS_PER_RANKING_MAX, OVERVIEW_KEY_BYTES_MAX));
  }

  /**
   * Returns the current load by key, including the requests that routers throttled, or null if no
   * node has reported lately. A key or band can occur several times.
   */
  public synchronized @Nullable KeyLoad keyLoad() {
    long now = nanoTime.getAsLong();
    var fresh =
        reports.values().stream()
            .filter(received -> now - received.atNanos <= KEY_LOAD_AGE_NANOS_MAX)
            .map(Received::report)
            .toList();
    var bands = new ArrayList<>(routerThrottles.bands(now));
    var keys = new ArrayList<>(routerThrottles.keys(now));
    for (var report : fresh) {
      bands.addAll(report.bands().isEmpty() ? tableBands(report) : report.bands());
      keys.addAll(report.hotKeys());
    }
    return fresh.isEmpty() ? null : new KeyLoad(bands, keys);
  }

  /** A node of an earlier release reports only the rates of whole tables. */
  private static List<KeyBand> tableBands(HeatReport report) {
    return report.partitions().stream()
        .flatMap(partition -> partition.tables().stream())
        .filter(table -> table.rates().demand() > 0)
        .map(table -> KeyBand.whole(table.id(), table.rates()))
        .toList();
  }

  /** Returns the hottest keys of a table or index with their mean rates over up to five minutes. */
  public synchronized List<HotKey> hotKeys(int tableId, int indexId, Duration period) {
    return history.hottest(tableId, indexId, period, nanoTime.getAsLong());
  }
}
