package dev.stator.router.console.cluster;

import static dev.stator.runtime.health.Finding.Check.DISKS;
import static dev.stator.runtime.health.Finding.Check.OBJECT_STORE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.admin.overview.ClusterOverview;
import dev.stator.admin.overview.KeyspaceIndex;
import dev.stator.admin.overview.LeaderReport;
import dev.stator.admin.overview.OverviewReader.Servers;
import dev.stator.admin.overview.PartitionQuery;
import dev.stator.model.Bytes;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.JobRecord;
import dev.stator.model.cluster.JobSpec;
import dev.stator.model.cluster.NodeRecord;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.heat.HeatOverview;
import dev.stator.model.heat.HeatRates;
import dev.stator.model.heat.PartitionHeat;
import dev.stator.model.heat.SplitAdvice;
import dev.stator.model.item.ItemWriter;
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
import dev.stator.router.console.endpoint.ConsoleJson;
import dev.stator.rpc.health.HealthReport;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** The replies for a cluster of one node, whose only table is split at the key "secret". */
class ClusterRepliesTest {
  private static final TableSchema MUSIC =
      new TableSchema(0x12345678, 1, "Music", new KeyAttribute("pk", KeyType.S), null);
  private static final Bytes KEY =
      Keyspace.baseRow(
          MUSIC, new ItemWriter().beginItem().name("pk").string("secret").endItem().take());
  private static final List<String> N1 = List.of("n1");
  private static final ClusterImage IMAGE =
      new ClusterImage(
          "c",
          1,
          Map.of("n1", new NodeRecord("n1", "r", "az", "h", "h:1", "h:2", "h:3", null, false)),
          new TreeMap<>(
              Map.of(
                  Bytes.EMPTY,
                  new PartitionRecord(1, Bytes.EMPTY, KEY, 1, N1, "n1", true),
                  KEY,
                  new PartitionRecord(2, KEY, null, 1, N1, "n1", true))),
          Map.of(
              "a/r/Music",
              new TableRecord("a", "r", MUSIC, TableRecord.Status.ACTIVE, 0, "u", "{}")));

  private static ClusterOverview overview(boolean alive, long silentMillis) {
    var node = new BalancerStatus.Node("n1", "az", alive, false, silentMillis, 2, 2, 0, 0, 0, 0);
    var finding = new BalancerStatus.Finding("HOT_KEY", "partition 1", "Key pk=\"secret\" is hot.");
    var heat =
        new PartitionHeat(
            1, 1, "n1", HeatRates.ZERO, 5, 1, 9, 0, SplitAdvice.spread(KEY, 0.5), List.of());
    var replicas =
        IMAGE.partitions().values().stream()
            .map(each ->
                new ReplicaReport(
                    each.partitionId(),
                    "LEADER",
                    "n1",
                    true,
                    1,
                    1,
                    1,
                    N1,
                    0,
                    true,
                    1,
                    each.start(),
                    each.end(),
                    0,
                    0,
                    0,
                    ""))
            .toList();
    var reports = List.of(new NodeReport("n1", 0, replicas));
    return ClusterOverview.of(
        new LeaderReport(
            _ -> new Membership("c", "c1", List.of(), reports, ClusterVersion.supported()),
            new BalancerStatus(
                BalancerState.ACTIVE, List.of(node), List.of(), List.of(), List.of(finding)),
            new HeatOverview(List.of(), List.of(heat), List.of(), List.of()),
            List.of(JobRecord.of(1, new JobSpec.Split(1, KEY, 2), "balancer SPLIT_HEAT", 0))),
        IMAGE);
  }

  private static List<String> replies(ClusterOverview overview, boolean showsKeys) {
    return replies(overview, new KeyAccess(showsKeys, _ -> showsKeys));
  }

  private static List<String> replies(ClusterOverview overview, KeyAccess keys) {
    var text = new RangeText(new KeyspaceIndex(IMAGE.tables()), "a", "r", keys);
    var query = new PartitionQuery("", "", false, PartitionQuery.Order.LOAD, true, 1, 50);
    return List.of(
            PartitionList.of(overview, query, text),
            PartitionDetail.of(overview, 1, text),
            BalancerView.of(overview, keys))
        .stream()
        .map(reply -> ConsoleJson.of(reply).toString())
        .toList();
  }

  @Test
  void keysNeedPermission() {
    var overview = overview(true, 100);
    replies(overview, true).forEach(reply -> assertTrue(reply.contains("secret"), reply));
    for (String reply : replies(overview, false)) {
      assertFalse(reply.contains("secret") || reply.contains(KEY.slice(5, 8).hex()), reply);
    }
  }

  @Test
  void aDenyOnOneTableHidesItsKeys() {
    var keys = new KeyAccess(true, table -> !table.name().equals("Music"));
    for (String reply : replies(overview(true, 100), keys)) {
      assertFalse(reply.contains("secret") || reply.contains(KEY.slice(5, 8).hex()), reply);
    }
  }

  @Test
  void theSummaryShowsTheFindingsWithTheirRemedies() {
    assertEquals("healthy", Summary.of(overview(true, 100), new HealthReport(List.of())).health());
    assertEquals("unknown", Summary.of(overview(true, 100), null).health());

    var report =
        new HealthReport(
            List.of(
                DISKS.warning(List.of("n1"), "Nearly full.", "Add space."),
                OBJECT_STORE.failure(List.of(), "Gone.", "Mount it.")));
    var summary = Summary.of(overview(true, 100), report);
    assertEquals("degraded", summary.health());
    assertEquals(
        List.of(
            new Problem("critical", OBJECT_STORE, "Gone.", "Mount it.", null),
            new Problem("warning", DISKS, "n1: Nearly full.", "Add space.", "#/cluster/nodes")),
        summary.problems());
    assertEquals("unavailable", Summary.of(overview(true, 5_000), report).health());
  }

  @Test
  void aNewControlPlaneLeaderDoesNotReportNodesAsDown() {
    var summary = Summary.of(overview(false, 100), new HealthReport(List.of()));
    assertEquals("unknown", summary.health());
    assertNull(summary.nodesUp());
    assertEquals(0, summary.partitionsWithProblems());
  }

  @Test
  void unreachableMembersAreListedByAddress() {
    var list =
        NodeList.of(ClusterOverview.ofMap(IMAGE, "No leader."), Servers.UNKNOWN, List.of("h:9"));
    assertEquals(List.of("h:9"), list.members().stream().map(NodeList.Member::address).toList());
  }

  @Test
  void theMapIsShownWithoutAControlPlane() {
    var replies = replies(ClusterOverview.ofMap(IMAGE, "No leader."), true);
    replies.forEach(reply -> assertTrue(reply.contains("No leader."), reply));
    assertTrue(replies.get(1).contains("\"ranges\":[\"0%–"), replies.get(1));
  }
}
