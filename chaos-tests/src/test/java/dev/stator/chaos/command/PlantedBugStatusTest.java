package dev.stator.chaos.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.client.support.cluster.ClusterSpec;
import dev.stator.client.support.cluster.ThrowawayCluster;
import dev.stator.testing.Soak;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import software.amazon.awssdk.protocols.jsoncore.JsonNode;

/** {@code stator cluster status} on a real cluster whose nodes run with planted bugs. */
@Soak
@Timeout(120)
class PlantedBugStatusTest {
  @Test
  void statusFlagsTheNodeAndStillSucceeds() throws Exception {
    var spec =
        new ClusterSpec(1, 3, 0, null)
            .withStorageNodeFlags(List.of("--planted-bug", "short-log,halt"));
    try (var cluster = ThrowawayCluster.start(spec)) {
      var text = Typed.begin(cluster, "status").end();
      var json = Typed.begin(cluster, "status --json").end();

      assertEquals(0, text.exitCode(), text::toString);
      assertEquals(0, json.exitCode(), json::toString);
      var node = json.json().asObject().get("nodes").asArray().getFirst().asObject();
      assertEquals(
          List.of("halt", "short-log"),
          node.get("plantedBugs").asArray().stream().map(JsonNode::asString).toList());
      var warning = "WARNING: " + node.get("node").asString() + " runs with planted bugs";
      assertTrue(text.out().contains(warning), text::toString);
      assertTrue(text.out().contains("halt, short-log"), text::toString);
    }
  }
}
