package dev.stator.api.compatibility;

import static dev.stator.api.compatibility.Release.NEW;
import static dev.stator.api.compatibility.Release.OLD;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.stator.api.harness.CheckedLoad;
import dev.stator.rpc.control.ControlPlaneClient;
import dev.stator.testing.Await;
import dev.stator.testing.ProductionJvm;
import dev.stator.testing.Soak;
import dev.stator.testing.TestProcess;
import dev.stator.testing.cluster.TestClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Upgrades and resizes a cluster while {@code stator bench --check} writes small and large items.
 */
@Soak
@Isolated("starts many JVMs without an AOT cache")
@ProductionJvm
class RolloutUnderLoadTest {
  private static final List<String> ADDED_NODES = List.of("n4", "n5", "n6");
  private static final int PARTITIONS = 12;

  @TempDir Path directory;

  @Test
  void upgradesRollsBackAndFinalizes() throws IOException {
    try (var cluster =
        new MixedCluster(
            directory, 3, "--initial-partitions=" + PARTITIONS, "--split-new-tables=16")) {
      cluster.startAll(OLD);
      var order =
          Stream.of(cluster.controlPlane(), MixedCluster.NODES, MixedCluster.ROUTERS)
              .flatMap(List::stream)
              .toList();
      underLoad(
          cluster,
          () -> {
            order.forEach(name -> cluster.restart(name, NEW));
            order.reversed().forEach(name -> cluster.restart(name, OLD));
            assertVersion(cluster, Release.OLD_VERSION);
            order.forEach(name -> cluster.restart(name, NEW));
            succeed(cluster, "upgrade", "finalize");
            assertVersion(cluster, Release.NEW_VERSION);
          });
    }
  }

  @Test
  void growsFromThreeNodesToSixAndBack() throws IOException {
    try (var cluster =
        new MixedCluster(
            directory,
            1,
            "--initial-partitions=" + PARTITIONS,
            "--split-new-tables=16",
            "--balancer")) {
      cluster.startAll(NEW);
      for (int i = 0; i < ADDED_NODES.size(); i++) {
        cluster.defineNode(ADDED_NODES.get(i), MixedCluster.NODES.get(i));
      }
      underLoad(
          cluster,
          () -> {
            ADDED_NODES.forEach(name -> cluster.start(name, NEW));
            for (int replicas = 1; replicas <= PARTITIONS / 3; replicas++) {
              awaitReplicasOnSixNodes(cluster, replicas);
            }
            // Removing the original nodes makes every replica move.
            for (String name : MixedCluster.NODES) {
              succeed(cluster, "cluster", "remove-node", cluster.nodeId(name));
              cluster.stop(name);
            }
            assertEquals(
                ADDED_NODES.stream().map(cluster::nodeId).collect(Collectors.toSet()),
                replicaNodes(cluster).collect(Collectors.toSet()));
          });
    }
  }

  private static void awaitReplicasOnSixNodes(MixedCluster cluster, int replicas) {
    Await.until(
        "each of six nodes has " + replicas + " replicas",
        () -> {
          var counts =
              replicaNodes(cluster)
                  .collect(Collectors.groupingBy(node -> node, Collectors.counting()));
          return counts.values().stream().filter(count -> count >= replicas).count() == 6;
        });
  }

  private static Stream<String> replicaNodes(MixedCluster cluster) {
    return cluster.admin().image().partitions().values().stream()
        .flatMap(partition -> partition.replicas().stream());
  }

  private static void underLoad(MixedCluster cluster, Runnable procedure) {
    try (var small = load(cluster, "put", "--conns=8", "--rate=100");
        var large = load(cluster, "put", "--conns=2", "--rate=1", "--size=390000");
        var updates = load(cluster, "ycsb-a", "--conns=4", "--rate=50", "--keys=200")) {
      procedure.run();
      List.of(small, large, updates).forEach(CheckedLoad::assertNoErrorAndNothingLost);
    }
    succeed(cluster, "cluster", "verify");
  }

  private static CheckedLoad load(MixedCluster cluster, String workload, String... flags) {
    String routers =
        MixedCluster.ROUTERS.stream().map(cluster::address).collect(Collectors.joining(","));
    var bench = TestProcess.stator("bench", workload, "--endpoint=" + routers);
    bench.command().addAll(List.of(flags));
    return CheckedLoad.start(bench);
  }

  private static void succeed(MixedCluster cluster, String... command) {
    TestClient.expect(cluster.stator(NEW, command), 0);
  }

  private static void assertVersion(MixedCluster cluster, int expected) {
    var status = cluster.admin().ask(ControlPlaneClient::upgradeStatus);
    assertEquals(expected, status.clusterVersion());
    assertEquals(Set.of(expected), Set.copyOf(status.partitionVersions().values()));
  }
}
