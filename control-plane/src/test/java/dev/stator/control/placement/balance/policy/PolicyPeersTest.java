package dev.stator.control.placement.balance.policy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.control.core.metadata.NodePeers;
import dev.stator.model.settings.BalancerSettings;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class PolicyPeersTest {
  @Test
  void aClusterThatDoublesTwiceKeepsFewPeersPerNodeAndBecomesQuiet() {

    var simulation = new Simulation(1, 8);
    var cluster = simulation.cluster;
    simulation.roundInterval = Duration.ofSeconds(20);
    simulation.set(BalancerSettings.JOBS_MAX, "100");
    simulation.set(BalancerSettings.MERGE_AFTER, "3m");
    cluster.nodes.values().forEach(node -> node.replicasMax = 1_000);
    cluster.addRandomPartitions(1_200);
    for (int added : List.of(8, 16)) {
      List.of("a", "b", "c").forEach(zone -> cluster.addNodes(zone, added));
      simulation.runUntilQuiet();
    }
    var peers =
        cluster.nodes.keySet().stream().mapToLong(id -> peers(cluster, id)).summaryStatistics();

    // Each node has 64 possible peers.
    assertTrue(peers.getAverage() < 30 && peers.getMax() < 40, peers::toString);

    cluster.nodes.keySet().forEach(id -> assertTrue(cluster.replicas(id) >= 20, id));
    assertTrue(cluster.loadDeviation() < 0.15);

    simulation.clearActions();
    simulation.run(Duration.ofMinutes(30));
    assertEquals(List.of(), simulation.actions);
  }

  @Test
  void rebuildsKeepTheOtherReplicasNearTheLimit() {
    var simulation = new Simulation(1, 1);
    var cluster = simulation.cluster;
    simulation.roundInterval = Duration.ofSeconds(10);
    cluster.addRandomPartitions(100);
    cluster.addNodes("a", 60);
    cluster.node("a0").up = false;
    simulation.runUntil(Duration.ofHours(3), () -> cluster.replicas("a0") == 0);
    assertEquals(NodePeers.PREFERRED_MAX, (double) peers(cluster, "b0"), 2.0);
  }

  private static long peers(SimulatedCluster cluster, String nodeId) {
    return cluster.partitions().stream()
        .filter(partition -> partition.replicas.contains(nodeId))
        .flatMap(partition -> partition.replicas.stream())
        .filter(other -> !other.equals(nodeId))
        .distinct()
        .count();
  }
}
