package dev.stator.client.operate.top;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.admin.advisor.ThrottledTable;
import dev.stator.admin.heat.HeatView;
import dev.stator.admin.heat.NamedKey;
import dev.stator.admin.heat.TableLoad;
import dev.stator.model.Bytes;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.NodeRecord;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.heat.HeatRates;
import dev.stator.model.heat.HotKey;
import dev.stator.model.heat.KeyPattern;
import dev.stator.model.heat.KeyText;
import dev.stator.model.heat.NodeHeat;
import dev.stator.model.heat.PartitionHeat;
import dev.stator.model.heat.SplitAdvice;
import dev.stator.model.heat.TableHeat;
import dev.stator.model.heat.TableLookup;
import dev.stator.model.history.RecentThrottles;
import dev.stator.model.history.Throttles;
import dev.stator.model.history.UsageKey;
import dev.stator.model.item.ItemWriter;
import dev.stator.model.key.Keyspace;
import dev.stator.model.table.KeyAttribute;
import dev.stator.model.table.KeyType;
import dev.stator.model.table.TableSchema;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A cluster of two nodes and three partitions, of which one node and one partition are silent. */
final class HeatSamples {
  static final String HOSTILE = "a\033[2J\n\u009b";
  static final TableRecord MUSIC = table(Keyspace.TABLE_ID_MIN, "Music");
  static final TableRecord ORDERS = table(Keyspace.TABLE_ID_MIN + 1, "Orders");

  private HeatSamples() {}

  private static TableRecord table(int id, String name) {
    var schema = new TableSchema(id, 1, name, new KeyAttribute("pk", KeyType.S), null);
    return new TableRecord(
        "000000000000", "us-east-1", schema, TableRecord.Status.ACTIVE, 0, name, "{}");
  }

  static NamedKey key(HotKey.Kind kind, double rate, String... values) {
    var attributes =
        IntStream.range(0, values.length)
            .mapToObj(i -> new KeyText.Attribute(i == 0 ? "pk" : "sk", KeyType.S, values[i]))
            .toList();
    return new NamedKey(MUSIC, null, kind, attributes, rate);
  }

  private static ClusterImage image() {
    var nodes = new TreeMap<String, NodeRecord>();
    for (String id : List.of("n1", "n2")) {
      nodes.put(id, new NodeRecord(id, "us-east-1", "az-" + id, "", "", "", "", null, false));
    }
    var starts =
        List.of(Bytes.wrap(new byte[0]), Bytes.wrap(new byte[] {2}), Bytes.wrap(new byte[] {3}));
    var partitions = new TreeMap<Bytes, PartitionRecord>();
    for (int i = 0; i < 3; i++) {
      partitions.put(
          starts.get(i),
          new PartitionRecord(
              i + 1,
              starts.get(i),
              i == 2 ? null : starts.get(i + 1),
              1,
              List.of("n1", "n2"),
              "n1",
              true));
    }
    var tables =
        Stream.of(MUSIC, ORDERS)
            .collect(
                Collectors.toMap(
                    table -> ClusterImage.tableKey(table.account(), table.region(), table.name()),
                    table -> table));
    return new ClusterImage("test", 1, nodes, partitions, tables);
  }

  static TopSnapshot snapshot(Integer tableId) {
    return snapshot(tableId, Map.of());
  }

  static TopSnapshot snapshot(Integer tableId, Map<UsageKey, Throttles> throttles) {
    int music = MUSIC.schema().tableId();
    int orders = ORDERS.schema().tableId();
    var item = new ItemWriter().beginItem().name("pk");
    item.string("hit");
    var hotKey =
        new HotKey(
            music,
            0,
            HotKey.Kind.ACCESSED_KEY,
            Keyspace.baseRow(MUSIC.schema(), item.endItem().take()),
            3_000);
    var advice = new SplitAdvice(KeyPattern.SINGLE_KEY, null, 0, hotKey, 0.9);
    var writes = new HeatRates(0, 1_200, 0, 40);
    var reads = new HeatRates(2.5, 0, 0, 0);
    var partitions =
        List.of(
            new PartitionHeat(
                1,
                1,
                "n1",
                writes.plus(reads),
                3_000,
                9,
                0,
                0.42,
                advice,
                List.of(
                    new TableHeat(music, 0, writes, 2_000, advice),
                    new TableHeat(orders, 0, reads, 1_000, SplitAdvice.NONE))),
            new PartitionHeat(
                2,
                1,
                "n1",
                HeatRates.ZERO,
                5_000_000,
                9,
                0,
                0,
                SplitAdvice.NONE,
                List.of(new TableHeat(orders, 0, HeatRates.ZERO, 5_000_000, SplitAdvice.NONE))));
    var tables =
        List.of(
            new TableLoad(MUSIC, null, writes, 2_000),
            new TableLoad(ORDERS, null, reads, 5_001_000));
    var keys =
        List.of(
            key(HotKey.Kind.ACCESSED_PARTITION_KEY, 3_000, HOSTILE),
            key(HotKey.Kind.ACCESSED_KEY, 3_000, HOSTILE),
            key(HotKey.Kind.THROTTLED_KEY, 40, HOSTILE));
    var image = image();
    var view =
        new HeatView(
            image,
            List.of(new NodeHeat("n1", 0.5, 0.5, 1, 4, Map.of())),
            partitions,
            tables,
            keys,
            TableLookup.of(image));
    return TopSnapshot.of(
        Instant.EPOCH,
        view,
        keys,
        ThrottledTable.of(new RecentThrottles(2_000, throttles), view.names()),
        true,
        tableId);
  }

  static void assertSafeForTerminals(List<String> lines) {
    lines.forEach(line -> assertTrue(line.chars().noneMatch(Character::isISOControl), line));
  }
}
