package dev.stator.control.placement.balance.policy;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.control.placement.balance.policy.model.Action.Rule;
import dev.stator.control.placement.balance.policy.model.Finding.Kind;
import dev.stator.model.settings.BalancerSettings;
import dev.stator.model.settings.CapacitySettings;
import dev.stator.testing.Seeds;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Splits and merges, in simulated time. */
class PolicySplitMergeTest {
  private static final long KEYS = SimulatedCluster.KEYS_PER_PARTITION;

  private final Simulation simulation = new Simulation(Seeds.get(), 1);
  private final SimulatedCluster cluster = simulation.cluster;
  private final SimulatedPartition first = addPartition();

  @BeforeEach
  void letJobsSucceed() {
    simulation.jobs.failureRate = 0;
  }

  @Test
  void writesAreNotSplitUntilThereAreNodesForTheHalves() {
    cluster.load.setHotRange(0, KEYS / 2, 1_900);
    simulation.run(ofMinutes(10));
    assertEquals(List.of(), simulation.actions);
    assertTrue(simulation.finding(Kind.NO_SPARE_NODE).contains("add a node in each zone"));

    Stream.of("a", "b", "c").forEach(zone -> cluster.addNodes(zone, 1));
    simulation.runUntil(ofSeconds(20), () -> cluster.partitions().size() == 2);
    assertEquals(KEYS / 4, first.end, "the load median, not the middle of the range");
  }

  @Test
  void sixNewNodesHalveTheLoadOfTheBusiestNodeWithinOneCooldown() {
    simulation.set(BalancerSettings.SPLIT_BUSY_PERCENT, "100");
    cluster.load.setHotRange(0, KEYS, 2_200);
    simulation.run(ofMinutes(2));

    Stream.of("a", "b", "c").forEach(zone -> cluster.addNodes(zone, 2));
    simulation.runUntil(ofMinutes(2), () -> cluster.nodeLoads().getMax() < 0.4 * 2_200);
    simulation.runUntilQuiet();

    assertTrue(cluster.nodeLoads().getMax() < 0.4 * 2_200, simulation.summary());
  }

  @Test
  void withoutTheGainRequirementABusyTableGetsOnePartitionAndOneLeaderPerNode() {
    simulation.set(BalancerSettings.SPLIT_REQUIRES_GAIN, "false");
    cluster.load.setHotRange(0, KEYS / 2, 2_800);

    simulation.runUntilQuiet();

    assertEquals(3, cluster.partitions().size());
    cluster.nodes.keySet().forEach(node -> assertEquals(1, cluster.leaders(node), node));
  }

  @Test
  void readsAreSplitIfAFollowerIsMuchLessBusyThanTheLeader() {
    cluster.load.setHotRange(0, KEYS, 1);
    cluster.node("a0").cpuBusy = 0.5;
    first.readUnits = 1_000;
    simulation.run(ofMinutes(5));
    cluster.nodes.values().forEach(node -> node.cpuBusy = 0.5);
    first.readUnits = 6_000;
    simulation.run(ofMinutes(5));
    assertEquals(List.of(), simulation.actions);

    cluster.node("b0").cpuBusy = 0.1;
    simulation.runUntil(ofSeconds(20), () -> cluster.partitions().size() == 2);
  }

  @Test
  void nodesOnOneSaturatedMachineAreNotSplitDespiteIdleMoments() {
    Stream.of("a", "b", "c").forEach(zone -> cluster.addNodes(zone, 2));
    cluster.load.setHotRange(0, KEYS, 5_000);
    first.readUnits = 10_000;

    for (int i = 0; i < 100; i++) {
      double cpu = i % 10 == 1 ? 0.3 : 0.95;
      cluster.nodes.values().forEach(node -> node.cpuBusy = cpu);
      simulation.round();
    }

    assertEquals(0, simulation.count(Rule.SPLIT_HEAT));
    assertTrue(simulation.finding(Kind.CPU_SATURATED).contains("on another machine"));
  }

  @Test
  void burstsThatTheNodesOfOneMachineSampleAtDifferentTimesCauseNoSplit() {
    Stream.of("a", "b", "c").forEach(zone -> cluster.addNodes(zone, 1));
    simulation.set(BalancerSettings.SETTLE_TIME, "1h");
    cluster.load.setHotRange(0, KEYS, 300);
    simulation.set(BalancerSettings.SPLIT_READ_UNITS, "1000000");
    first.readUnits = 1_500;

    for (int i = 0; i < 300; i++) {
      double leader = i % 2 == 0 ? 0.9 : 0.4;
      cluster.nodes.values().forEach(node -> node.cpuBusy = 1.3 - leader);
      cluster.node("a0").cpuBusy = leader;
      simulation.round();
    }

    assertEquals(List.of(), simulation.actions);
    assertEquals(List.of(), simulation.findings);
  }

  @Test
  void anApplyThreadThatWaitsForACoreCausesNoSplit() {
    cluster.node("a0").cpuBusy = 0.95;
    cluster.load.setHotRange(0, KEYS, 100);
    cluster.load.applyWait = 0.9;

    simulation.run(ofMinutes(5));

    assertEquals(List.of(), simulation.actions);
    assertEquals(List.of(), simulation.findings);
  }

  @Test
  void shortBurstsDoNotSplit() {
    for (int i = 0; i < 10; i++) {
      cluster.load.setHotRange(0, KEYS, 5_000);
      simulation.run(ofSeconds(6));
      cluster.load.setHotRange(0, KEYS, 100);
      simulation.run(ofSeconds(10));
    }
    assertEquals(List.of(), simulation.actions);
  }

  @Test
  void aShortStallDoesNotDelayASplit() {
    cluster.load.setHotRange(0, KEYS, 5_000);
    simulation.run(ofSeconds(8));
    cluster.load.setHotRange(0, KEYS, 0);
    simulation.round();
    cluster.load.setHotRange(0, KEYS, 5_000);
    simulation.round();
    assertEquals(1, simulation.count(Rule.SPLIT_HEAT));
  }

  @Test
  void throttlingSplitsThreeGenerationsInNinetySecondsAndTheyStaySplit() {
    simulation.set(CapacitySettings.PARTITION_WRITE_UNITS, "10");
    cluster.load.partitionLimit = 10;
    cluster.nodes.values().forEach(node -> node.cpuBusy = 0.95);
    cluster.load.setHotRange(0, KEYS, 120);
    simulation.runUntil(ofSeconds(90), () -> cluster.partitions().size() >= 8);

    simulation.run(ofHours(2));
    assertEquals(0, simulation.count(Rule.MERGE));
  }

  @Test
  void aTableWithEnoughPartitionsSplitsOnlyAtABottleneck() {
    addPartition().leader = "b0";
    addPartition().leader = "c0";
    cluster.load.setHotRange(0, 3 * KEYS, 3 * 1_200);
    simulation.run(ofMinutes(5));
    cluster.nodes.values().forEach(node -> node.cpuBusy = 0.9);
    simulation.run(ofMinutes(5));
    assertEquals(List.of(), simulation.actions);

    cluster.node("b0").cpuBusy = 0.2;
    simulation.runUntil(ofSeconds(20), () -> !simulation.actions.isEmpty());
    assertTrue(simulation.actions.getFirst().reason().contains("while another node has room"));

    cluster.nodes.values().forEach(node -> node.cpuBusy = 0);
    simulation.run(ofMinutes(1));
    simulation.clearActions();
    cluster.load.setHotRange(0, 3 * KEYS, 3 * 5_000);
    simulation.run(ofSeconds(20));
    assertTrue(
        simulation.actions.stream().anyMatch(each -> each.reason().contains("apply thread")));
  }

  @Test
  void aHotKeyIsNamedAndNotSplit() {
    first.writeUnits = 100;
    cluster.load.setHotRange(KEYS / 2, 1, 4_900);
    simulation.run(ofMinutes(30));

    assertEquals(List.of(), simulation.actions);
    assertTrue(simulation.finding(Kind.HOT_KEY).contains("Key pk=2147483648 of hot receives 98%"));
  }

  @Test
  void aNoisyHotKeyDoesNotKeepReplicasMoving() {
    var loaded = Simulation.balanced(Seeds.get(), 3, 90);
    loaded.cluster.load.setHotRange(10 * KEYS + KEYS / 2, 1, 10_000);
    loaded.runUntilQuiet();

    assertTrue(loaded.count(Rule.SPLIT_HEAT) <= 2, loaded.summary());
    assertTrue(loaded.finding(Kind.HOT_KEY).contains("pk="));
    loaded.clearActions();
    loaded.run(ofHours(1));
    // The key's noise is larger than the tolerance, and a new extreme can still cause a move.
    assertTrue(loaded.moves().size() <= 10, loaded.summary());
  }

  @Test
  void increasingSortKeysAreNamedAndNotSplit() {
    cluster.load.increasing = true;
    cluster.load.setHotRange(7, 1_000, 5_000);
    simulation.run(ofMinutes(10));

    assertEquals(List.of(), simulation.actions);
    assertTrue(simulation.finding(Kind.INCREASING_KEY).contains("hot under key pk=7"));
  }

  @Test
  void splitsThatDoNotDivideTheLoadBecomeRare() {
    // The hot range advances, and the sampler does not recognise that.
    for (int i = 1; i <= 1_800; i++) {
      cluster.load.setHotRange(i * 1_000L, 1_000, 5_000);
      simulation.round();
    }
    assertEquals(5, simulation.count(Rule.SPLIT_HEAT));
    assertTrue(simulation.finding(Kind.CANNOT_SPLIT).contains("did not divide the load"));
  }

  @Test
  void aMovingHotSpotIsSplitWhereItGoesAndMergedWhereItWas() {
    simulation.set(BalancerSettings.MERGE_AFTER, "5m");
    for (int step = 0; step < 8; step++) {
      cluster.load.setHotRange(step * KEYS / 8, KEYS / 16, 8_000);
      simulation.run(ofMinutes(15));
      cluster.partitions().forEach(each -> assertTrue(cluster.load.writeUnits(each) <= 3_000));
      assertTrue(cluster.partitions().size() <= 12, simulation.summary());
    }
    cluster.load.setHotRange(0, 1, 0);
    simulation.runUntil(ofHours(1), () -> cluster.partitions().size() == 1);
  }

  @Test
  void aLargePartitionIsSplitBySizeAndNotMergedAgain() {
    first.bytes = 30_000_000_000L;
    simulation.run(ofHours(2));

    assertEquals(3, simulation.count(Rule.SPLIT_SIZE));
    assertEquals(4, cluster.partitions().size());
  }

  @Test
  void onlyTheBalancersOwnColdAndSmallPartitionsAreMerged() {
    var operators = addPartition();
    var cold = addPartition();
    var large = addPartition();
    var warm = addPartition();
    Stream.of(cold, large, warm).forEach(each -> each.startMadeByBalancer = true);
    large.bytes = 100_000_000;
    warm.writeUnits = 50;
    simulation.run(ofMinutes(59));
    assertEquals(0, simulation.count(Rule.MERGE));

    simulation.run(ofHours(2));
    assertEquals(List.of(first, operators, large, warm), List.copyOf(cluster.partitions()));
  }

  @Test
  void splitsStopAtTheReplicaLimit() {
    simulation.set(BalancerSettings.SPLIT_REPLICAS_MAX, "5");
    cluster.load.setHotRange(0, KEYS, 100_000);
    simulation.run(ofMinutes(5));

    assertEquals(5, cluster.partitions().size());
    assertTrue(simulation.finding(Kind.CANNOT_SPLIT).contains("a0 has 5 replicas"));
  }

  @Test
  void splitsFillNineTenthsOfTheLowestNodeLimit() {
    cluster.nodes.values().forEach(node -> node.replicasMax = 512);
    cluster.node("b0").replicasMax = 192;
    first.bytes = 500_000_000_000L;
    simulation.set(BalancerSettings.SPLIT_BYTES, "1GB");
    simulation.set(BalancerSettings.COOLDOWN, "2s");

    simulation.run(ofMinutes(10));

    assertEquals(172, cluster.partitions().size());
    assertTrue(simulation.finding(Kind.CANNOT_SPLIT).contains("b0 has 172 replicas"));
  }

  @Test
  void aPartitionWithASilentReplicaIsNotSplit() {
    cluster.node("c0").up = false;
    cluster.load.setHotRange(0, KEYS, 5_000);
    simulation.run(ofMinutes(1));

    assertEquals(List.of(), simulation.actions);
  }

  @Test
  void aRefusedSplitIsRetriedWithExponentialBackoff() {
    simulation.refuseJobs = true;
    cluster.load.setHotRange(0, KEYS, 10_000);
    simulation.run(ofMinutes(10));

    assertEquals(6, simulation.count(Rule.SPLIT_HEAT));
    assertTrue(simulation.finding(Kind.JOB_BACKOFF).contains("(6 in a row)"));
  }

  private SimulatedPartition addPartition() {
    return cluster.addPartition(List.of("a0", "b0", "c0"));
  }
}
