package dev.stator.control.placement.balance.policy;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class PolicyCostTest {
  @Test
  void aFewEmptyNodesDoNotMakeEveryNodeSearchItsReplicas() {
    var simulation = new Simulation(1, 40);
    simulation.roundInterval = Duration.ofSeconds(10);
    for (int i = 0; i < 3_600; i++) {
      int node = i % 40;
      var partition = simulation.cluster.addPartition(List.of("a" + node, "b" + node, "c" + node));
      partition.leader = partition.replicas.get(i % 3);
      partition.bytes = 1_000_000_000;
    }
    simulation.run(Duration.ofMinutes(1));
    long balanced = allocatedBytesOfRound(simulation);

    simulation.cluster.addNodes("a", 6);
    for (int round = 0; round < 8; round++) {
      long uneven = allocatedBytesOfRound(simulation);
      assertTrue(uneven < 2 * balanced, balanced + " and " + uneven + " bytes");
    }
    assertFalse(simulation.moves().isEmpty());
  }

  /** The search allocates for each replica and target that it tries. */
  private static long allocatedBytesOfRound(Simulation simulation) {
    var snapshot = simulation.snapshot();
    var settings = simulation.settings();
    var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();
    BalancerPolicy.plan(snapshot, settings, simulation.memory(), simulation.nowMillis);
    long bytes = threads.getCurrentThreadAllocatedBytes() - before;
    simulation.round();
    return bytes;
  }
}
