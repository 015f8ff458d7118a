package dev.stator.control.placement.history;

import dev.stator.model.Bytes;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.definition.BillingMode;
import dev.stator.model.definition.ReadWriteUnits;
import dev.stator.model.definition.TableDefinition;
import dev.stator.model.definition.Throughput;
import dev.stator.model.heat.KeyLoad;
import dev.stator.model.history.ClusterUsage;
import dev.stator.model.history.HistoryPage;
import dev.stator.model.history.LatencyHistogram;
import dev.stator.model.history.TableTraffic;
import dev.stator.model.history.Throttles;
import dev.stator.model.history.Traffic;
import dev.stator.model.history.TrafficReport;
import dev.stator.model.history.Usage;
import dev.stator.model.history.UsageKey;
import dev.stator.model.table.Derived;
import dev.stator.model.table.IndexProjection;
import dev.stator.model.table.IndexSchema;
import dev.stator.model.table.KeyAttribute;
import dev.stator.model.table.KeyType;
import dev.stator.model.table.TableSchema;
import dev.stator.proto.definition.TableDefinitionCodec;
import dev.stator.proto.history.HistoryPageCodec;
import dev.stator.proto.history.TrafficCodec;
import dev.stator.proto.history.UsageCodec;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The histories of some members, with one map and one clock. Their calls pass through the codecs.
 */
final class TestHistory {
  static final int TABLE = 0x02000000;
  static final long START_MILLIS = 1_800_000_000_000L;
  static final long HEAP_BYTES = 128 << 20;

  private static final KeyAttribute KEY = new KeyAttribute("pk", KeyType.S);
  private static final String DEFINITION =
      TableDefinitionCodec.encode(
          new TableDefinition(
              List.of(KEY),
              BillingMode.PROVISIONED,
              0,
              Throughput.of(BillingMode.PROVISIONED, new ReadWriteUnits(7, 3)),
              List.of(),
              List.of(),
              null,
              null,
              null,
              "",
              0,
              0,
              false,
              new TreeMap<>(),
              new TreeMap<>(),
              null,
              List.of()));

  long now = START_MILLIS;
  ClusterImage image = ClusterImage.EMPTY;
  @Nullable KeyLoad heat;
  final InstantSource clock = () -> Instant.ofEpochMilli(now);
  final LoadHistory leader = newMember();
  final HistoryUpdater updater = updater(leader);
  int recordsCopied;

  TestHistory() {
    tables(2);
  }

  LoadHistory newMember() {
    return new LoadHistory(() -> image, clock, HEAP_BYTES);
  }

  HistoryUpdater updater(LoadHistory member) {
    return new HistoryUpdater(member, () -> image, () -> heat, this::copy, clock);
  }

  private HistoryPage copy(HistoryPage.Cursor cursor) {
    var page = HistoryPageCodec.decode(HistoryPageCodec.encode(leader.changesAfter(cursor)));
    recordsCopied += page.records().size();
    return page;
  }

  /** Runs the leader's rounds for a while. */
  void pass(int seconds) {
    for (int i = 0; i < seconds; i += 2) {
      now += 2_000;
      updater.runRound(HistoryUpdater.Role.LEADER);
    }
  }

  /** Replaces the tables by T0, T1 and so on, each with 7 read units and 3 write units. */
  void tables(int count) {
    tables(
        IntStream.range(0, count)
            .mapToObj(i -> new TableSchema(TABLE + i, 1, "T" + i, KEY, null))
            .toList());
  }

  void addIndex(String name) {
    var index = IndexSchema.global(name, 0x03000000, List.of(KEY), 1, IndexProjection.ALL);
    tables(List.of(new TableSchema(TABLE, 2, "T0", KEY, null, 1, Derived.of(List.of(index)))));
  }

  private void tables(List<TableSchema> schemas) {
    var tables = new HashMap<String, TableRecord>();
    for (var schema : schemas) {
      tables.put(
          ClusterImage.tableKey("0", "r", schema.name()),
          new TableRecord("0", "r", schema, TableRecord.Status.ACTIVE, 0, "uuid", DEFINITION));
    }
    image = new ClusterImage("test", 1, Map.of(), image.partitions(), tables);
  }

  /** Replaces the partitions by ones with these start keys, numbered from 1. */
  void partitions(Bytes... starts) {
    var partitions = new TreeMap<Bytes, PartitionRecord>();
    for (int i = 0; i < starts.length; i++) {
      var end = i + 1 < starts.length ? starts[i + 1] : null;
      partitions.put(
          starts[i], new PartitionRecord(i + 1, starts[i], end, 1, List.of("a"), "a", true));
    }
    image = new ClusterImage("test", 1, Map.of(), partitions, image.tables());
  }

  /** Returns a report of the last complete step, in which each get took one unit and 1 ms. */
  TrafficReport report(long sequence, Map<Integer, Integer> getsByTable) {
    var usage = new HashMap<UsageKey, Usage>();
    var tables = new HashMap<Integer, Traffic>();
    getsByTable.forEach((table, gets) -> tables.put(table, gets(gets, 0)));
    var none = Usage.Requests.NONE;
    getsByTable.forEach((table, gets) ->
        usage.put(
            new UsageKey(table, ""),
            new Usage(
                new Usage.Requests(gets, gets, 0, gets),
                none,
                none,
                none,
                Throttles.NONE,
                Throttles.NONE,
                0,
                0,
                0)));
    int gets = getsByTable.values().stream().mapToInt(Integer::intValue).sum();
    return new TrafficReport(
        sequence,
        (now / 5_000 - 1) * 5_000,
        gets(gets, gets),
        usage,
        false,
        new TableTraffic(tables, true));
  }

  private static Traffic gets(int count, int units) {
    var latency = new long[LatencyHistogram.BUCKETS];
    latency[LatencyHistogram.bucket(1_000_000)] = count;
    var reads = new Traffic.Items(count, units, LatencyHistogram.of(latency));
    return new Traffic(count, reads, Traffic.Items.NONE, 0, 0, 0, Throttles.NONE);
  }

  long send(LoadHistory member, String router, long after, TrafficReport... reports) {
    return member.accept(
        TrafficCodec.decode(
            TrafficCodec.encode(new TrafficReport.Batch(router, after, now, List.of(reports)))));
  }

  static ClusterUsage usage(LoadHistory member) {
    return UsageCodec.decode(UsageCodec.encode(member.usage(null, null, 10_000)));
  }
}
