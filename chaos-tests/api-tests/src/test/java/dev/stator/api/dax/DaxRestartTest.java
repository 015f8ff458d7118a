package dev.stator.api.dax;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.api.differential.DaxComparison;
import dev.stator.api.harness.RawClient;
import dev.stator.client.support.cluster.ClusterSpec;
import dev.stator.client.support.cluster.RouterPort;
import dev.stator.client.support.cluster.ServerProcess;
import dev.stator.client.support.cluster.ThrowawayCluster;
import dev.stator.testing.Await;
import dev.stator.testing.LocalStator;
import dev.stator.testing.Seeds;
import dev.stator.testing.Soak;
import dev.stator.testing.TestPorts;
import dev.stator.testing.TestProcess;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** DAX clients keep their cached key schemas and attribute lists while routers restart or leave. */
@Soak
class DaxRestartTest {
  private static final String PUT =
      "{\"TableName\":\"shared_dax_plain\",\"Item\":{\"pk\":{\"S\":\"%s\"},\"%s\":{\"N\":\"1\"}}}";

  @Test
  void clientsGetTheSameAnswersAfterACrash(@TempDir Path data) throws IOException {
    var command =
        TestProcess.stator(
            "local",
            "--data=" + data,
            "--port=" + TestPorts.reserve(),
            "--dax-port=" + TestPorts.reserve());
    long seed = Seeds.get();
    try (var first = LocalStator.start(command);
        var java = JavaDaxClient.connect(DaxClient.url(first));
        var javaScript = new JavaScriptDaxClient(DaxClient.url(first), Map.of())) {
      var comparisons =
          Map.of(
              java, new DaxComparison(new RawClient(first.endpoint()), "java", seed),
              javaScript, new DaxComparison(new RawClient(first.endpoint()), "js", seed + 1));
      comparisons.forEach((client, comparison) -> comparison.run(client, 300));

      first.process().kill();
      try (var _ = LocalStator.start(command)) {
        comparisons.forEach((client, comparison) -> {
          Await.until(
              "the client has reconnected",
              () -> client.call("Scan", "{\"TableName\":\"js_dax_plain\"}").error().isEmpty());
          comparison.run(client, 300);
          comparison.assertEqual();
        });
      }
    }
  }

  @Test
  void clientsFindAllRoutersAndOutliveOneAndTheControlPlane() throws Exception {
    int port = twoConsecutivePorts();
    var base = new ClusterSpec(1, 3, 2, null);
    var spec =
        new ClusterSpec(
            1,
            3,
            2,
            null,
            List.of(),
            List.of("--dax-port=" + port),
            1,
            new RouterPort.Assigned(),
            base.memory(),
            base.settings(),
            base.security(),
            List.of(),
            /* combined= */ false);
    try (var cluster = ThrowawayCluster.start(spec);
        var client = JavaDaxClient.connect("dax://127.0.0.1:" + port)) {
      var _ =
          new DaxComparison(
              new RawClient(URI.create(cluster.endpoints().getFirst().url())), "shared", 0);
      var second = cluster.process("r2");
      Await.until(
          "the client writes through the other router",
          () ->
              client.call("PutItem", PUT.formatted("a", "v")).error().isEmpty()
                  && putCalls(second) > 0);

      var stopping = Thread.ofPlatform().start(() -> second.stop(Await.TIMEOUT));
      for (int i = 0; stopping.isAlive(); i++) {
        assertEquals("", client.call("PutItem", PUT.formatted("b" + i, "v")).message());
      }

      cluster.process("c1").kill();
      assertEquals("", client.call("PutItem", PUT.formatted("c", "unseen")).message());
      var get = "{\"TableName\":\"shared_dax_plain\",\"Key\":{\"pk\":{\"S\":\"c\"}}}";
      assertEquals(
          Map.of("Item", Map.of("pk", Map.of("S", "c"), "unseen", Map.of("N", "1"))),
          client.call("GetItem", get).body());
    }
  }

  private static int twoConsecutivePorts() throws IOException {
    int first = TestPorts.reserve();
    for (int next = TestPorts.reserve(); next != first + 1; next = TestPorts.reserve()) {
      first = next;
    }
    return first;
  }

  private static double putCalls(ServerProcess router) throws IOException {
    try (var in =
        URI.create("http://127.0.0.1:" + router.metricsPort() + "/metrics").toURL().openStream()) {
      var sample =
          Pattern.compile("stator_router_dax_calls_total\\{method=\"PutItem\",?} (\\S+)")
              .matcher(new String(in.readAllBytes(), UTF_8));
      assertTrue(sample.find());
      return Double.parseDouble(sample.group(1));
    }
  }
}
