package dev.stator.control.placement.heat;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.stator.model.Bytes;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.NodeRecord;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.heat.ClusterHeat;
import dev.stator.model.heat.HeatOverview;
import dev.stator.model.heat.HeatRates;
import dev.stator.model.heat.HeatReport;
import dev.stator.model.heat.HotKey;
import dev.stator.model.heat.KeyBand;
import dev.stator.model.heat.KeyPositions;
import dev.stator.model.heat.NodeHeat;
import dev.stator.model.heat.PartitionHeat;
import dev.stator.model.heat.SplitAdvice;
import dev.stator.model.heat.TableHeat;
import dev.stator.model.item.ItemWriter;
import dev.stator.model.key.Keyspace;
import dev.stator.model.table.KeyAttribute;
import dev.stator.model.table.KeyType;
import dev.stator.model.table.TableSchema;
import dev.stator.proto.heat.HeatCodec;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class HeatStoreTest {
  private static final long SECOND = 1_000_000_000;
  private static final TableSchema TABLE =
      new TableSchema(0x02000000, 1, "Counters", new KeyAttribute("id", KeyType.S), null);
  private static final ClusterImage IMAGE = image();
  private static final SplitAdvice ADVICE = SplitAdvice.spread(Bytes.ofHex("02"), 0.5);

  private final AtomicLong now = new AtomicLong();
  private final HeatStore store = new HeatStore(now::get);

  private static ClusterImage image() {
    var nodes = new HashMap<String, NodeRecord>();
    for (String id : List.of("a", "b")) {
      nodes.put(id, new NodeRecord(id, "r", id, "h", "h:1", "h:2", "", null, false));
    }
    var partitions = new TreeMap<Bytes, PartitionRecord>();
    partitions.put(
        Bytes.EMPTY, new PartitionRecord(1, Bytes.EMPTY, null, 2, List.of("a", "b"), "a", true));
    var table = new TableRecord("0", "r", TABLE, TableRecord.Status.ACTIVE, 0, "uuid", "{}");
    return new ClusterImage(
        "test", 1, nodes, partitions, Map.of(ClusterImage.tableKey("0", "r", TABLE.name()), table));
  }

  private static Bytes row(String id) {
    return Keyspace.baseRow(
        TABLE, new ItemWriter().beginItem().name("id").string(id).endItem().take());
  }

  private static HotKey key(String id, double perSecond) {
    return new HotKey(TABLE.tableId(), 0, HotKey.Kind.ACCESSED_KEY, row(id), perSecond);
  }

  private void report(String node, boolean leads, long epoch, double reads, HotKey... keys) {
    var rates = new HeatRates(reads, 0, 0, 0);
    var advice = leads ? ADVICE : SplitAdvice.NONE;
    long bytes = leads ? 100 : 0;
    var tables = List.of(new TableHeat(TABLE.tableId(), 0, rates, bytes, advice));
    var partition =
        new PartitionHeat(1, epoch, leads ? node : "", rates, bytes, 1, 200, 0.25, advice, tables);
    var report =
        new HeatReport(
            new NodeHeat(node, 0.5, 0.75, 1, 2, Map.of(1L, 200L)),
            2_000,
            List.of(partition),
            List.of(keys));
    assertEquals(report, HeatCodec.decode(HeatCodec.encode(report)));
    store.accept(report, IMAGE);
  }

  @Test
  void followersReadsAreAddedToTheLeadersMeasurement() {
    report("b", false, 2, 5, key("x", 2));
    assertEquals(Map.of(), store.current(IMAGE).partitions());
    report("a", true, 2, 10, key("x", 4));
    var rates = new HeatRates(15, 0, 0, 0);
    var partition = store.current(IMAGE).partitions().get(1L);
    assertEquals(rates, partition.rates());
    assertEquals(
        List.of(new TableHeat(TABLE.tableId(), 0, rates, 100, ADVICE)), partition.tables());
    var overview = store.overview(IMAGE, 10);
    assertEquals(
        List.of(new HeatOverview.TableTotal(TABLE.tableId(), 0, rates, 100)), overview.tables());
    assertEquals(List.of(key("x", 6)), overview.hotKeys());
    assertEquals(overview, HeatCodec.decode(HeatCodec.encode(overview)));
  }

  @Test
  void oldRangesFormerLeadersUnknownNodesAndOldReportsAreLeftOut() {
    report("a", true, 1, 10);
    report("unknown", true, 2, 10);
    assertEquals(Map.of(), store.current(IMAGE).partitions());
    report("a", true, 2, 10);
    now.addAndGet(SECOND);
    report("b", true, 2, 3);
    assertEquals(3, store.current(IMAGE).partitions().get(1L).rates().readUnits());
    now.addAndGet(8 * SECOND);
    assertEquals(ClusterHeat.EMPTY, store.current(IMAGE));
  }

  @Test
  void theHistoryKeepsTheHottestKeysForFiveMinutes() {
    for (int window = 0; window < 150; window++) {
      now.addAndGet(2 * SECOND);
      int first = 20 * window;
      var cold = IntStream.range(first, first + 20).mapToObj(i -> key(i + "x".repeat(2_000), 1));
      report(
          "a",
          true,
          2,
          0,
          Stream.concat(cold, Stream.of(key("hot", window < 75 ? 100 : 0))).toArray(HotKey[]::new));
    }
    var keys = store.hotKeys(TABLE.tableId(), 0, Duration.ofMinutes(5));
    assertEquals(25, keys.size());
    assertEquals(row("hot"), keys.getFirst().key());
    assertEquals(50, keys.getFirst().perSecond(), 1);
    assertNotEquals(
        row("hot"), store.hotKeys(TABLE.tableId(), 0, Duration.ofMinutes(1)).getFirst().key());
    now.addAndGet(400 * SECOND);
    assertEquals(List.of(), store.hotKeys(TABLE.tableId(), 0, Duration.ofDays(1)));
  }

  @Test
  void routersThrottlesCountForTheTableButNotForItsPartition() {
    store.recordThrottled(IMAGE, TABLE.tableId(), row("x"), true, 40);
    store.recordThrottled(IMAGE, TABLE.tableId(), Keyspace.tableStart(TABLE.tableId()), false, 8);
    store.recordThrottled(IMAGE, 0x09000000, row("x"), true, 40);
    now.addAndGet(4 * SECOND);
    report("a", true, 2, 1);
    var overview = store.overview(IMAGE, 10);
    assertEquals(new HeatRates(1, 0, 2, 10), overview.tables().getFirst().rates());
    assertEquals(0, overview.partitions().getFirst().rates().throttled());
    assertEquals(List.of(10.0, 10.0), overview.hotKeys().stream().map(HotKey::perSecond).toList());
    assertEquals(
        Set.of(HotKey.Kind.THROTTLED_PARTITION_KEY, HotKey.Kind.THROTTLED_KEY),
        store.hotKeys(TABLE.tableId(), 0, Duration.ofMinutes(1)).stream()
            .map(HotKey::kind)
            .collect(Collectors.toSet()));
  }

  @Test
  void theKeyLoadHasRoutersThrottlesAndTheTablesOfNodesWithoutBands() {
    int id = TABLE.tableId();
    int position = KeyPositions.of(row("x"));
    store.recordThrottled(IMAGE, id, row("x"), true, 40);
    store.recordThrottled(IMAGE, id, null, false, 8);
    now.addAndGet(4 * SECOND);
    report("a", true, 2, 1);

    assertEquals(
        List.of(
            new KeyBand(id, position, position + 1, 0, 0, 10),
            new KeyBand(id, 0, KeyPositions.END, 0, 0, 2),
            new KeyBand(id, 0, KeyPositions.END, 1, 0, 0)),
        store.keyLoad().bands());
    now.addAndGet(5 * SECOND);
    assertNull(store.keyLoad());
  }
}
