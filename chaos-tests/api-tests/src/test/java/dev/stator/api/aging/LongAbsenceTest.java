package dev.stator.api.aging;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.stator.model.cluster.JobSpec;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.testing.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A storage node returns after a month, in which items, tables and partitions have changed. */
@Slow
class LongAbsenceTest {
  @TempDir Path directory;
  private AgingCluster cluster;

  /**
   * @param rebuilt whether the balancer rebuilds the node's replicas elsewhere meanwhile
   */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aNodeReturnsAfterAMonthAndServesOnlyCurrentData(boolean rebuilt) throws IOException {
    try (var started = AgingCluster.oneRegion(directory)) {
      cluster = started;
      cluster.admin.settings().set("balancer.enabled", "false");
      create("Kept");
      create("Recreated");
      put("Kept", "deleted");
      put("Recreated", "deleted");
      var split = cluster.client.split(cluster.client.segmentStart("Kept", 1, 2));
      String node = cluster.startExtraNode();
      partitions().forEach(partition -> moveTo(node, partition));
      cluster.client.assertReplicasEqual();

      cluster.killExtraNode();
      cluster.call("DeleteItem", "{`TableName`:`Kept`,`Key`:{`k`:{`S`:`deleted`}}}");
      cluster.call("DeleteTable", "{`TableName`:`Recreated`}");
      if (rebuilt) {
        rebuildReplicas(node);
        cluster.client.run(new JobSpec.Merge(split.partitionId(), split.childId()));
      }
      var kept = new TreeSet<String>();
      for (int day = 5; day <= 30; day += 5) {
        cluster.clock.skip(Duration.ofDays(5));
        put("Kept", "day" + day);
        kept.add("day" + day);
      }
      cluster.await("the table is gone", () -> cluster.admin.image().tables().size() == 1);
      create("Recreated");
      put("Recreated", "new");

      assertEquals(node, cluster.startExtraNode());
      if (rebuilt) {
        var merged = cluster.extraNodeData().resolve("partitions/" + split.childId());
        cluster.await("the node has deleted its old replica", () -> Files.notExists(merged));
        partitions().forEach(partition -> moveTo(node, partition));
      }
      cluster.client.assertReplicasEqual();
      for (var partition : partitions()) {
        cluster.await(
            "the node leads",
            () -> cluster.tryJob(new JobSpec.Transfer(partition.partitionId(), node)));
      }
      put("Kept", "returned");
      kept.add("returned");
      assertEquals(kept, keys("Kept"));
      assertEquals(Set.of("new"), keys("Recreated"));
    }
  }

  /** A skip cannot replace the node timeout, because the balancer takes it for its own pause. */
  private void rebuildReplicas(String node) {
    cluster.admin.settings().set("balancer.node-timeout", "6s");
    cluster.admin.settings().set("balancer.enabled", "true");
    cluster.await(
        "the replicas are rebuilt",
        () -> partitions().stream().noneMatch(each -> each.replicas().contains(node)));
    cluster.admin.settings().set("balancer.enabled", "false");
    cluster.await("no job runs", () -> cluster.admin.jobs().stream().noneMatch(job -> job.runs()));
  }

  private List<PartitionRecord> partitions() {
    return List.copyOf(cluster.admin.image().partitions().values());
  }

  private void moveTo(String node, PartitionRecord partition) {
    var nodes = cluster.admin.image().nodes();
    String from =
        partition.replicas().stream()
            .filter(each -> nodes.get(each).az().equals(nodes.get(node).az()))
            .findFirst()
            .orElseThrow();
    cluster.await(
        "the replica has moved",
        () -> cluster.tryJob(new JobSpec.Move(partition.partitionId(), from, node)));
  }

  private void create(String table) {
    cluster.call("CreateTable", "{`TableName`:`%s`,%s}", table, ScriptedDay.KEY);
    cluster.awaitActive(table);
  }

  private void put(String table, String key) {
    cluster.call("PutItem", "{`TableName`:`%s`,`Item`:{`k`:{`S`:`%s`}}}", table, key);
  }

  private Set<String> keys(String table) {
    var scan = cluster.call("Scan", "{`TableName`:`%s`,`ConsistentRead`:true}", table);
    return new TreeSet<>(scan.findValuesAsText("S"));
  }
}
