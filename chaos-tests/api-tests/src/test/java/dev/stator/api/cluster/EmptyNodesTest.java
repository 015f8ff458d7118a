package dev.stator.api.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.api.compatibility.ContinuousWriter;
import dev.stator.client.support.cluster.ClusterSpec;
import dev.stator.client.support.cluster.ServerProcess;
import dev.stator.model.cluster.JobSpec;
import dev.stator.model.cluster.NodeRecord;
import dev.stator.testing.Await;
import dev.stator.testing.Prerequisites;
import dev.stator.testing.Slow;
import dev.stator.testing.cluster.TestClient;
import dev.stator.testing.cluster.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Storage nodes start without their disks, which are then mounted again. */
@Slow
class EmptyNodesTest {
  @TempDir Path directory;

  @Test
  void everyDiskCanReturn() throws IOException {
    Prerequisites.loopbackAddresses("127.0.0.2");
    try (var cluster = new TestCluster(new ClusterSpec(1, 3, 1, directory.resolve("cluster")));
        var writer =
            new ContinuousWriter(List.of(cluster.processes.endpoints().getFirst().toString()))) {
      var ids = currentIds(cluster);
      writer.awaitWrites();
      aCopiedConfigFileIsRefused(cluster);
      aDiskReturnsAfterItsPartitionsHaveChanged(cluster, writer);
      assertEquals(ids, currentIds(cluster));
      writer.assertNothingLost();

      unmount(cluster.nodes());
      for (var node : cluster.nodes()) {
        Await.until(
            node.name() + " says why it waits",
            () -> Files.readString(node.logFile()).contains("mount that node's disk"));
      }
      assertEquals(ids, currentIds(cluster));
      String plan =
          cluster.client.command(0, "cluster", "recover", "--all", "--empty", "--dry-run");
      assertTrue(plan.contains("can be created again"), plan);

      mount(cluster.nodes());
      Await.until("the nodes are readmitted", () -> currentIds(cluster).equals(ids));
      cluster.client.awaitAllReplicas();
      writer.assertNothingLost();
      cluster.client.assertReplicasEqual();
    }
  }

  /** The copy listens on another loopback address, as if it were on another machine. */
  private void aCopiedConfigFileIsRefused(TestCluster cluster) {
    var node = cluster.admin().image().nodes().values().iterator().next();
    TestClient.expect(
        cluster.client.stator(
            "storage-node",
            "--data=" + directory.resolve("copy"),
            "--az=" + node.az(),
            "--host=" + node.host(),
            "--bind=127.0.0.2",
            "--service-port=" + node.serviceAddress().split(":")[1],
            "--raft-port=" + node.raftAddress().split(":")[1]),
        1,
        "Node %s is running at".formatted(node.nodeId()));
  }

  private void aDiskReturnsAfterItsPartitionsHaveChanged(
      TestCluster cluster, ContinuousWriter writer) throws IOException {
    var ids = currentIds(cluster);
    var node = cluster.nodes().subList(0, 1);
    unmount(node);
    Await.until("the node is replaced", () -> !currentIds(cluster).equals(ids));
    awaitReplicasOnCurrentNodes(cluster);
    var partitions = List.copyOf(cluster.admin().image().partitions().values());
    cluster.client.run(
        new JobSpec.Merge(partitions.get(0).partitionId(), partitions.get(1).partitionId()));
    cluster.client.split(cluster.client.segmentStart("Numbers", 1, 2));
    writer.awaitWrites();

    mount(node);
    Await.until("the node is readmitted", () -> currentIds(cluster).equals(ids));
    awaitReplicasOnCurrentNodes(cluster);
    writer.awaitWrites();
  }

  private static void awaitReplicasOnCurrentNodes(TestCluster cluster) {
    Await.until(
        "the replicas are on the current nodes",
        () ->
            cluster.admin().image().partitions().values().stream()
                .allMatch(each -> Set.copyOf(each.replicas()).equals(currentIds(cluster))));
    cluster.client.awaitAllReplicas();
  }

  private static Set<String> currentIds(TestCluster cluster) {
    return cluster.admin().image().nodes().values().stream()
        .filter(node -> node.replacedBy() == null)
        .map(NodeRecord::nodeId)
        .collect(Collectors.toSet());
  }

  private void unmount(List<ServerProcess> nodes) throws IOException {
    nodes.forEach(ServerProcess::kill);
    for (var node : nodes) {
      Files.move(node.dataFolder(), directory.resolve("disk-" + node.name()));
      node.start();
    }
  }

  private void mount(List<ServerProcess> nodes) throws IOException {
    nodes.forEach(ServerProcess::kill);
    for (var node : nodes) {
      Files.move(node.dataFolder(), Files.createTempDirectory(directory, "hidden").resolve("data"));
      Files.move(directory.resolve("disk-" + node.name()), node.dataFolder());
      node.start();
    }
  }
}
