package dev.stator.api.vector;

import dev.stator.client.support.cluster.ClusterSpec;
import dev.stator.client.support.cluster.ServerProcess;
import dev.stator.model.cluster.JobSpec;
import dev.stator.runtime.pki.SecurityChoice;
import dev.stator.testing.ProductionJvm;
import dev.stator.testing.Soak;
import dev.stator.testing.cluster.TestClient;
import dev.stator.testing.cluster.TestCluster;
import java.util.Objects;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/**
 * Searches of a secure cluster agree with exact search through partition jobs, kills and restores.
 */
@Soak
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ProductionJvm
class VectorClusterTest {
  private static final int ITEMS = Integer.getInteger("stator.test.vectors", 20_000);
  private static final String INDEX = "COSINE";

  private final TestCluster cluster =
      new TestCluster(new ClusterSpec(3, 4, 1, null).withSecurity(SecurityChoice.GENERATED));
  private final TestClient client = cluster.client;

  @AfterAll
  void stop() {
    cluster.close();
  }

  @Test
  void throughSplitsMovesMergesAndKills() {
    var table = new VectorTable("Jobs", client::call).create(INDEX);
    table.put(0, ITEMS);
    table.awaitSearches(INDEX);

    // Without writes in between, searches must agree at once.
    var middle = client.segmentStart(table.name, 1, 2);
    var split = client.split(middle);
    table.assertSearches(INDEX);
    table.change(0);
    table.awaitSearches(INDEX);

    var child = client.partitionOf(middle);
    String spare =
        cluster.admin().image().nodes().keySet().stream()
            .filter(node -> !child.replicas().contains(node))
            .findFirst()
            .orElseThrow();
    var nodes = cluster.admin().image().nodes();
    String source =
        child.replicas().stream()
            .filter(node -> nodes.get(node).az().equals(nodes.get(spare).az()))
            .findFirst()
            .orElseThrow();
    client.run(new JobSpec.Move(child.partitionId(), source, spare));
    table.assertSearches(INDEX);
    table.change(100);
    table.awaitSearches(INDEX);

    client.run(new JobSpec.Merge(split.partitionId(), split.childId()));
    table.assertSearches(INDEX);

    // The replica that answers is not known, so each node is killed in turn.
    int changed = 200;
    for (var node : cluster.nodes()) {
      node.kill();
      table.change(changed);
      changed += 100;
      table.awaitSearches(INDEX);
      node.start();
      client.awaitAllReplicas();
    }
    cluster.nodes().forEach(ServerProcess::kill);
    cluster.nodes().forEach(ServerProcess::start);
    client.awaitAllReplicas();
    table.awaitSearches(INDEX);
    client.assertReplicasEqual();
  }

  @Test
  void aNewControlPlaneLeaderCompletesABackfill() {
    var table = new VectorTable("Failover", client::call).create(INDEX);
    table.put(0, ITEMS / 2);

    // Paused nodes keep the backfill from ending before the new leader has taken over.
    var leader = Objects.requireNonNull(cluster.processes.controlPlaneLeader());
    cluster.nodes().forEach(ServerProcess::pause);
    try {
      table.call(
          "UpdateTable",
          "'AttributeDefinitions':[{'AttributeName':'bucket','AttributeType':'N'}],'VectorIndexUpdates':[{'Create':%s}]"
              .formatted(VectorTable.index("EUCLIDEAN")));
      client.await("the update is accepted", () -> !cluster.admin().indexBuilds().isEmpty());
      leader.kill();
      client.await(
          "the new leader lists the backfill", () -> !cluster.admin().indexBuilds().isEmpty());
    } finally {
      cluster.nodes().forEach(ServerProcess::resume);
    }

    table.awaitActive().awaitSearches("EUCLIDEAN");
    leader.start();
  }

  @Test
  void afterABackfillExpiryAndRestores() {
    var table = new VectorTable("Source", client::call).create(INDEX);
    table.call(
        "UpdateContinuousBackups",
        "'PointInTimeRecoverySpecification':{'PointInTimeRecoveryEnabled':true}");
    table.put(0, ITEMS / 4);
    table.call(
        "UpdateTable",
        "'AttributeDefinitions':[{'AttributeName':'bucket','AttributeType':'N'}],'VectorIndexUpdates':[{'Create':%s}]"
            .formatted(VectorTable.index("EUCLIDEAN")));
    table.change(0);
    table.awaitActive().awaitSearches("EUCLIDEAN");
    table.expire(100);
    table.awaitSearches(INDEX);

    String backup =
        "'BackupArn':"
            + table.call("CreateBackup", "'BackupName':'vectors'").at("/BackupDetails/BackupArn");
    client.await(
        "the backup is available",
        () -> table.request("DescribeBackup", backup).toString().contains("AVAILABLE"));
    var fromBackup = table.copy("FromBackup");
    table.change(200);
    long second = System.currentTimeMillis() / 1000 + 1;
    table.request("RestoreTableFromBackup", backup + ",'TargetTableName':'FromBackup'");
    fromBackup.awaitActive().assertSearches("EUCLIDEAN");

    client.await(
        "the last write is restorable",
        () ->
            table
                    .call("DescribeContinuousBackups", "")
                    .findPath("LatestRestorableDateTime")
                    .asDouble()
                >= second);
    table.request(
        "RestoreTableToPointInTime",
        "'SourceTableName':'Source','TargetTableName':'FromTime','RestoreDateTime':" + second);
    table.copy("FromTime").awaitActive().assertSearches(INDEX);
  }
}
