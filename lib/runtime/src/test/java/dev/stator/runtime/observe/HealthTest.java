package dev.stator.runtime.observe;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Map;
import org.junit.jupiter.api.Test;

class HealthTest {
  @Test
  void aLaggingReplicaBlocksRestartsButNotRouting() {
    var health = new Health();
    health.requireToBeCaughtUp("node", () -> "lags");

    assertEquals(Map.of("node", "lags"), health.notReadyBecause());
    assertEquals(Map.of(), health.notRoutingBecause());
  }
}
