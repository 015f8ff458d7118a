package dev.stator.control.placement.balance.policy;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.cluster.JobSpec;
import dev.stator.model.settings.BalancerSettings;
import dev.stator.testing.Seeds;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Scale-out, placement and rate limits, in simulated time. */
class PolicyBalancingTest {
  private final long seed = Seeds.get();

  @Test
  void leadersSpreadOverThePreferredZoneAndReturnAfterItsOutage() {
    var simulation = Simulation.balanced(seed, 2, 60);
    var cluster = simulation.cluster;
    simulation.set(BalancerSettings.LEADER_ZONE, "b");
    for (boolean up : List.of(true, false, true)) {
      cluster.inZone("b").forEach(node -> node.up = up);
      simulation.runUntilQuiet();
      assertEquals(
          up ? cluster.partitions().size() : 0, cluster.leaders("b0") + cluster.leaders("b1"));
    }
    assertTrue(cluster.leaders("b0") > 0 && cluster.leaders("b1") > 0);
  }

  @Test
  void thePreferredZoneGetsNoLeadersWhileItIsSlow() {
    var simulation = idle(12);
    simulation.set(BalancerSettings.LEADER_ZONE, "c");
    simulation.cluster.node("c0").unfitToLead = true;
    simulation.runUntilQuiet();
    assertEquals(0, simulation.cluster.leaders("c0"));

    simulation.cluster.node("c0").unfitToLead = false;
    simulation.cluster.node("b0").up = false;
    simulation.runUntilQuiet();
    assertEquals(12, simulation.cluster.leaders("c0"));
  }

  @Test
  void anUnfitNodeReceivesNoLeaders() {
    var simulation = idle(12);
    simulation.cluster.nodes.get("c0").unfitToLead = true;
    simulation.runUntilQuiet();

    assertEquals(0, simulation.cluster.leaders("c0"));
    assertTrue(simulation.cluster.leaders("b0") > 0);
  }

  @Test
  void newNodesReceiveTheirShareOfReplicasLeadersAndLoad() {
    var simulation = Simulation.balanced(seed, 3, 270);
    var cluster = simulation.cluster;
    Stream.of("a", "b", "c").forEach(zone -> cluster.addNodes(zone, 1));
    simulation.runUntilQuiet();

    double share = cluster.partitions().size() / 12.0;
    for (var node : List.of("a3", "b3", "c3")) {
      assertEquals(3 * share, (double) cluster.replicas(node), 3 * share * 0.15, node);
      assertEquals(share, (double) cluster.leaders(node), share * 0.2, node);
    }
    assertTrue(cluster.loadDeviation() < 0.15);
    assertTrue(simulation.moves().size() < 1.5 * 9 * share, simulation.summary());
  }

  @Test
  void anIdleClusterSpreadsEvenlyOverNewNodes() {
    var simulation = idle(12);
    var cluster = simulation.cluster;
    Stream.of("a", "b", "c").forEach(zone -> cluster.addNodes(zone, 1));
    simulation.runUntilQuiet();

    for (var node : cluster.nodes.keySet()) {
      assertEquals(6, cluster.replicas(node), node);
      assertEquals(2, (double) cluster.leaders(node), 1, node);
    }
  }

  @Test
  void aNewNodeIsFilledOnlyToNineTenthsOfItsLimit() {
    var simulation = idle(40);
    simulation.cluster.addNodes("a", 1);
    simulation.cluster.node("a1").replicasMax = 10;

    simulation.runUntilQuiet();

    assertEquals(9, simulation.cluster.replicas("a1"));
  }

  @Test
  void aNodeInANewZoneReceivesItsShare() {
    var simulation = idle(12);
    simulation.cluster.addNodes("d", 1);
    simulation.runUntilQuiet();

    assertEquals(9, (double) simulation.cluster.replicas("d0"), 1);
    assertEquals(3, (double) simulation.cluster.leaders("d0"), 1);
  }

  @Test
  void partitionsWithOneReplicaAreSpread() {
    var simulation = new Simulation(seed, 1);
    for (int i = 0; i < 9; i++) {
      simulation.cluster.addPartition(List.of("a0"));
    }
    simulation.runUntilQuiet();

    simulation
        .cluster
        .nodes
        .keySet()
        .forEach(id -> assertEquals(3, simulation.cluster.replicas(id)));
  }

  @Test
  void bytesAreBalancedWhenCountsAreEqual() {
    var simulation = new Simulation(seed, 2);
    for (int i = 0; i < 40; i++) {
      var partition =
          simulation.cluster.addPartition(List.of("a" + i % 2, "b" + i % 2, "c" + i % 2));
      partition.bytes = i % 2 == 0 ? 5_000_000_000L : 0;
    }
    simulation.runUntilQuiet();

    simulation
        .cluster
        .bytesByNode()
        .forEach((id, bytes) -> assertEquals(50e9, (double) bytes, 5e9, id));
  }

  @Test
  void replicasInOneZoneAreSeparated() {
    var simulation = new Simulation(seed, 2);
    var partition = simulation.cluster.addPartition(List.of("a0", "a1", "b0"));
    simulation.runUntilQuiet();

    assertEquals(3, simulation.cluster.zones(partition.replicas));
  }

  @Test
  void aDrainingNodeReceivesNothing() {
    var simulation = idle(12);
    simulation.cluster.addNodes("a", 1);
    simulation.cluster.node("a1").draining = true;
    simulation.cluster.node("b0").draining = true;
    simulation.runUntilQuiet();

    assertEquals(0, simulation.cluster.replicas("a1"));
    assertEquals(0, simulation.cluster.leaders("b0"));
    assertEquals(6, simulation.cluster.leaders("c0"));
  }

  @Test
  void movesStayWithinTheClusterAndNodeLimits() {
    var simulation = Simulation.balanced(seed, 2, 60);
    simulation.set(BalancerSettings.JOBS_MAX, "5");
    Stream.of("a", "b", "c").forEach(zone -> simulation.cluster.addNodes(zone, 1));
    int most = 0;
    for (int i = 0; i < 100; i++) {
      simulation.round();
      var targets =
          simulation.jobs.running().stream()
              .filter(JobSpec.Move.class::isInstance)
              .map(job -> ((JobSpec.Move) job).to())
              .toList();
      most = Math.max(most, targets.size());
      targets.forEach(node -> assertTrue(Collections.frequency(targets, node) <= 2));
    }
    assertEquals(5, most);
  }

  @Test
  void aNodeThatFailsEveryMoveIsTriedLessAndLessOften() {
    var simulation = idle(100);
    simulation.cluster.addNodes("a", 1);
    simulation.cluster.node("a1").faulty = true;
    simulation.run(ofMinutes(30));

    assertTrue(simulation.moves().size() <= 20, simulation.summary());
    simulation.cluster.node("a1").faulty = false;
    simulation.runUntilQuiet();
    assertEquals(50, (double) simulation.cluster.replicas("a1"), 5);
  }

  @Test
  void planningChangesNeitherTheMemoryNorTheNextPlan() {
    var simulation = new Simulation(seed, 3);
    simulation.cluster.addRandomPartitions(100);
    simulation.run(ofSeconds(30));
    var snapshot = simulation.snapshot();
    var settings = simulation.settings();
    var memory = simulation.memory();
    long now = simulation.nowMillis + 5_000;

    var first = BalancerPolicy.plan(snapshot, settings, memory, now);
    BalancerPolicy.plan(simulation.snapshot(), settings, memory, now + 600_000);
    var second = BalancerPolicy.plan(snapshot, settings, memory, now);

    assertFalse(first.actions().isEmpty());
    assertEquals(first.actions(), second.actions());
    assertEquals(first.findings(), second.findings());
  }

  /** Returns three nodes with empty partitions, all led by a0. */
  private Simulation idle(int partitions) {
    var simulation = new Simulation(seed, 1);
    for (int i = 0; i < partitions; i++) {
      simulation.cluster.addPartition(List.of("a0", "b0", "c0"));
    }
    return simulation;
  }
}
