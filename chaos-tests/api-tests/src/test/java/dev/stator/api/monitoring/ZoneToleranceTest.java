package dev.stator.api.monitoring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.client.support.cluster.ClusterSpec;
import dev.stator.testing.Slow;
import dev.stator.testing.TestProcess;
import dev.stator.testing.cluster.TestCluster;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A drain that gives up a zone needs confirmation, and every health output then reports it. */
@Slow
class ZoneToleranceTest {
  private static final List<HealthOutputs.Expected> EXPOSED =
      List.of(
          new HealthOutputs.Expected("ZONES", "FAILURE", "zone A: The loss of this zone stops"));

  @Test
  void theDrainOfTheOnlyNodeOfAZoneIsConfirmedAndReported() {
    try (var cluster = new TestCluster(new ClusterSpec(1, 4, 1, null));
        var outputs = new HealthOutputs(cluster)) {
      String node =
          cluster.admin().image().nodes().values().stream()
              .filter(each -> each.az().equals("C"))
              .findFirst()
              .orElseThrow()
              .nodeId();
      for (String command : List.of("drain", "remove-node")) {
        var refused = TestProcess.run(cluster.client.stator("cluster", command, node));
        assertEquals(1, refused.exitCode(), refused.output());
        assertTrue(refused.output().contains("the loss of zone A would stop"), refused.output());
        assertTrue(refused.output().contains("pass --accept-zone-risk"), refused.output());
      }
      assertEquals(List.of(), cluster.admin().jobs());

      var drained =
          TestProcess.run(cluster.client.stator("cluster", "drain", node, "--accept-zone-risk"));
      assertEquals(0, drained.exitCode(), drained.output());
      outputs.awaitShown(EXPOSED);
    }
  }
}
