package dev.stator.admin.overview;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.stator.admin.overview.PartitionQuery.Order;
import dev.stator.model.Bytes;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.NodeRecord;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.heat.HeatOverview;
import dev.stator.model.heat.HeatRates;
import dev.stator.model.heat.PartitionHeat;
import dev.stator.model.heat.SplitAdvice;
import dev.stator.model.key.Keyspace;
import dev.stator.model.settings.BalancerState;
import dev.stator.model.table.KeyAttribute;
import dev.stator.model.table.KeyType;
import dev.stator.model.table.TableSchema;
import dev.stator.model.version.ClusterVersion;
import dev.stator.proto.balancer.BalancerStatus;
import dev.stator.proto.membership.Membership;
import dev.stator.proto.node.NodeReport;
import dev.stator.proto.node.ReplicaReport;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/**
 * A cluster of 10,000 partitions. Partition N holds table-N, serves N read units and is led by n1.
 * Every hundredth one has its third replica on n4 instead of n3, and n4 is silent.
 */
class PartitionQueryTest {
  private static final int PARTITIONS = 10_000;
  private static final List<String> NODES = List.of("n1", "n2", "n3", "n4");
  private static final ClusterImage IMAGE = image();
  private static final KeyspaceIndex KEYSPACE = new KeyspaceIndex(IMAGE.tables());
  private static final ClusterOverview OVERVIEW = ClusterOverview.of(report(), IMAGE);

  private static ClusterImage image() {
    var nodes = new HashMap<String, NodeRecord>();
    NODES.forEach(
        id -> nodes.put(id, new NodeRecord(id, "r", "az", "h", "h:1", "h:2", "h:3", null, false)));
    var partitions = new TreeMap<Bytes, PartitionRecord>();
    var tables = new HashMap<String, TableRecord>();
    for (int id = 1; id <= PARTITIONS; id++) {
      int tableId = Keyspace.TABLE_ID_MIN + id * 400_000;
      var start = id == 1 ? Bytes.EMPTY : Keyspace.tableStart(tableId);
      var end = id == PARTITIONS ? null : Keyspace.tableStart(tableId + 400_000);
      var replicas = List.of("n1", "n2", id % 100 == 0 ? "n4" : "n3");
      partitions.put(start, new PartitionRecord(id, start, end, 1, replicas, "n1", true));
      var schema =
          new TableSchema(tableId, 1, "table-" + id, new KeyAttribute("pk", KeyType.S), null);
      tables.put(
          ClusterImage.tableKey("a", "r", schema.name()),
          new TableRecord("a", "r", schema, TableRecord.Status.ACTIVE, 0, "u" + id, "{}"));
    }
    return new ClusterImage("c", 1, nodes, partitions, tables);
  }

  private static LeaderReport report() {
    var reports = NODES.stream().map(PartitionQueryTest::nodeReport).toList();
    var contacts =
        NODES.stream()
            .map(id ->
                new BalancerStatus.Node(
                    id, "az", true, false, id.equals("n4") ? 4_000 : 100, 0, 0, 0, 0, 0, 0))
            .toList();
    var heat =
        LongStream.rangeClosed(1, PARTITIONS)
            .mapToObj(id ->
                new PartitionHeat(
                    id,
                    1,
                    "n1",
                    new HeatRates((double) id, 0, 0, 0),
                    id % 7_000,
                    0,
                    0,
                    0,
                    SplitAdvice.NONE,
                    List.of()))
            .toList();
    return new LeaderReport(
        _ -> new Membership("c", "c1", List.of(), reports, ClusterVersion.supported()),
        new BalancerStatus(BalancerState.ACTIVE, contacts, List.of(), List.of(), List.of()),
        new HeatOverview(List.of(), heat, List.of(), List.of()),
        List.of());
  }

  /** The replica of partition 77 on n2 is 9 entries behind. */
  private static NodeReport nodeReport(String nodeId) {
    boolean leads = nodeId.equals("n1");
    var replicas =
        IMAGE.partitions().values().stream()
            .filter(partition -> partition.replicas().contains(nodeId))
            .map(partition -> {
              long applied = nodeId.equals("n2") && partition.partitionId() == 77 ? 1 : 10;
              return new ReplicaReport(
                  partition.partitionId(),
                  leads ? "LEADER" : "FOLLOWER",
                  "n1",
                  leads,
                  1,
                  applied,
                  applied,
                  partition.replicas(),
                  0,
                  true,
                  1,
                  partition.start(),
                  partition.end(),
                  0,
                  0,
                  0,
                  "");
            })
            .toList();
    return new NodeReport(nodeId, 0, replicas);
  }

  private static PartitionQuery.Page run(PartitionQuery query) {
    return query.run(OVERVIEW.partitions(), KEYSPACE);
  }

  private static List<Long> ids(PartitionQuery query) {
    return run(query).partitions().stream().map(PartitionOverview::id).toList();
  }

  private static PartitionQuery sorted(Order order, boolean descending, int page, int pageSize) {
    return new PartitionQuery("", "", false, order, descending, page, pageSize);
  }

  private static PartitionQuery filtered(String search, String node, boolean problemsOnly) {
    return new PartitionQuery(search, node, problemsOnly, Order.ID, false, 1, 3);
  }

  @Test
  void sortsAllPartitionsBeforePaging() {
    assertEquals(List.of(10_000L, 9_999L), ids(sorted(Order.LOAD, true, 1, 2)));
    assertEquals(List.of(9_998L, 9_997L), ids(sorted(Order.LOAD, true, 2, 2)));
    assertEquals(List.of(6_999L, 6_998L), ids(sorted(Order.SIZE, true, 1, 2)));
    assertEquals(List.of(77L, 1L), ids(sorted(Order.LAG, true, 1, 2)));
    assertEquals(List.of(1L, 2L), ids(sorted(Order.RANGE, false, 1, 2)));
  }

  @Test
  void thePagesOfEqualPartitionsContainEachOnce() {
    var all = new ArrayList<Long>();
    IntStream.rangeClosed(1, 10)
        .forEach(page -> all.addAll(ids(sorted(Order.LEADER, true, page, 1_000))));
    assertEquals(LongStream.rangeClosed(1, PARTITIONS).boxed().toList(), all);
  }

  @Test
  void aPageBeyondTheEndIsTheLastPage() {
    var page = run(sorted(Order.ID, false, Integer.MAX_VALUE, 3));
    assertEquals(
        List.of(3_334, 1, PARTITIONS),
        List.of(page.number(), page.partitions().size(), page.total()));
    assertEquals(new PartitionQuery.Page(List.of(), 1, 0), run(filtered("absent", "", false)));
  }

  @Test
  void filtersByIdTableNodeAndProblems() {
    assertEquals(List.of(42L), ids(filtered(" 42 ", "", false)));
    assertEquals(List.of(999L, 9_990L, 9_991L), ids(filtered("TABLE-999", "", false)));
    assertEquals(100, run(filtered("", "n4", false)).total());
    assertEquals(List.of(100L, 200L, 300L), ids(filtered("", "", true)));
    assertEquals(0, run(filtered("", "n3", true)).total());
  }

  @Test
  void theLastReportOfASilentNodeIsIgnored() {
    assertEquals(List.of("Offline on n4"), OVERVIEW.partition(100).problems());
    assertEquals(
        List.of("UP 10000 10000", "UP 10000 0", "UP 9900 0", "DOWN 100 0"),
        OVERVIEW.nodes().stream()
            .map(node -> node.state() + " " + node.replicas() + " " + node.leaders())
            .toList());
  }
}
