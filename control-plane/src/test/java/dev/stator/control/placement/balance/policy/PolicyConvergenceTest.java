package dev.stator.control.placement.balance.policy;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.control.placement.balance.policy.model.Action.Rule;
import dev.stator.model.settings.BalancerSettings;
import dev.stator.testing.ProductionJvm;
import dev.stator.testing.Seeds;
import dev.stator.testing.Soak;
import java.util.List;
import org.junit.jupiter.api.Test;

/** An unbalanced cluster with noisy loads and failing jobs converges, and then nothing moves. */
@ProductionJvm
class PolicyConvergenceTest {
  private final long seed = Seeds.get();

  @Test
  void twelveNodesConvergeAndStayQuiet() {
    convergesAndStaysQuiet(4, 400);
  }

  @Test
  @Soak
  void threeHundredNodesConvergeAndStayQuiet() {
    convergesAndStaysQuiet(100, 10_000);
  }

  private void convergesAndStaysQuiet(int nodesPerZone, int partitions) {
    var simulation = new Simulation(seed, nodesPerZone);
    var cluster = simulation.cluster;
    simulation.roundInterval = ofSeconds(5);
    // Short enough for split-merge cycles to show.
    simulation.set(BalancerSettings.MERGE_AFTER, "3m");
    cluster.addRandomPartitions(partitions);
    double before = cluster.loadDeviation();

    simulation.runUntil(ofMinutes(30), () -> cluster.loadDeviation() < 0.15);
    long withinMillis = simulation.nowMillis;
    simulation.runUntilQuiet();
    System.out.printf(
        "%d nodes: worst load %.1f%% from the mean at first, under 15%% after %d s, %.1f%% after the last action at %d s: %s%n",
        cluster.nodes.size(),
        before * 100,
        withinMillis / 1_000,
        cluster.loadDeviation() * 100,
        simulation.lastActionMillis / 1_000,
        simulation.summary());
    assertTrue(cluster.loadDeviation() < 0.15);
    assertTrue(simulation.count(Rule.SPLIT_HEAT) > 0);
    assertTrue(simulation.count(Rule.MERGE) > 0);
    cluster.partitions().forEach(partition -> assertEquals(3, cluster.zones(partition.replicas)));

    simulation.clearActions();
    simulation.run(ofMinutes(30));
    assertEquals(List.of(), simulation.actions);
  }
}
