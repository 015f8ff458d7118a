package dev.stator.runtime.observe;

import java.util.Map;
import org.junit.jupiter.api.Test;
import static org.junit.jupiter.api.Assertions.assertEquals;
class HealthTest {
@Test
void aLaggingReplicaBlocksRestartsButNotRouting() {
var health = new Health();
health.requireToBeCaughtUp("node", () -> "lags");

assertEquals(Map.of("node", "lags"), health.notReadyBecause());
assertEquals(Map.of(), health.notRoutingBecause());
}
}
