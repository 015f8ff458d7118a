package dev.stator.api.fault;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.api.harness.RawClient;
import dev.stator.client.CommandFailure;
import dev.stator.client.experiment.fault.ApiFaultClient;
import dev.stator.client.support.cluster.ClusterSpec;
import dev.stator.client.support.discovery.Routers;
import dev.stator.model.fault.ApiFault;
import dev.stator.runtime.pki.SecurityChoice;
import dev.stator.testcontainers.StatorContainer;
import dev.stator.testing.Await;
import dev.stator.testing.LocalStator;
import dev.stator.testing.Soak;
import dev.stator.testing.TestProcess;
import dev.stator.testing.cluster.TestCluster;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** API faults across processes, restarts and failovers. */
@Soak
class FaultLifecycleTest {
  private static final String CREATE_TABLE =
      """
      {"TableName": "orders", "BillingMode": "PAY_PER_REQUEST",
       "KeySchema": [{"AttributeName": "p", "KeyType": "HASH"}],
       "AttributeDefinitions": [{"AttributeName": "p", "AttributeType": "S"},
         {"AttributeName": "g", "AttributeType": "S"}],
       "GlobalSecondaryIndexes": [{"IndexName": "byG", "Projection": {"ProjectionType": "ALL"},
         "KeySchema": [{"AttributeName": "g", "KeyType": "HASH"}]}]}
      """;
  private static final String SCAN = "{\"TableName\": \"orders\"}";
  private static final String SCAN_INDEX = "{\"TableName\": \"orders\", \"IndexName\": \"byG\"}";

  @Test
  void faultsReachEveryProcessOfASecureClusterAndLoseNoIndexChange() throws Exception {
    var spec =
        new ClusterSpec(1, 3, 2, null).withLab().withSecurity(new SecurityChoice(true, null));
    try (var cluster = new TestCluster(spec)) {
      var client = cluster.client;
      var security = cluster.processes.clientSecurity();
      var routers =
          cluster.processes.endpoints().stream()
              .map(endpoint -> new Routers(List.of(endpoint), security))
              .toList();
      var faults = new ApiFaultClient(routers.getFirst());
      client.call("CreateTable", CREATE_TABLE);
      client.awaitActive("orders");
      var counted = ApiFault.parse(Map.of("kind", "throttle", "count", "1"));
      var refusal = assertThrows(CommandFailure.class, () -> faults.set(counted));
      assertTrue(String.valueOf(refusal.getMessage()).contains("On a secure cluster"));
      faults.set(ApiFault.parse(Map.of("kind", "index-delay", "delay", "1m")));
      client.command(0, "cluster", "status");

      for (int i = 0; i < 60; i++) {
        client.call("PutItem", put(i));
        if (i == 20) {
          client.split(client.segmentStart("orders", 1, 2));
        } else if (i == 40) {
          assertTrue(client.call("Scan", SCAN_INDEX).contains("\"Count\":0"));
          cluster.nodes().getFirst().kill();
        }
      }
      faults.set(ApiFault.parse(Map.of("kind", "index-delay", "delay", "1s")));
      client.await(
          "the index is complete", () -> client.call("Scan", SCAN_INDEX).contains("\"Count\":60"));

      faults.set(ApiFault.parse(Map.of("kind", "short-page")));
      var second = routers.getLast().client(Await.TIMEOUT, Await.TIMEOUT);
      client.await(
          "the other router has the fault",
          () -> second.call("Scan", SCAN).json().has("LastEvaluatedKey"));
      assertEquals(2, new ApiFaultClient(routers.getLast()).clearAll().size());
      assertFalse(second.call("Scan", SCAN).json().has("LastEvaluatedKey"));
    }
  }

  private static String put(int number) {
    return "{'TableName': 'orders', 'Item': {'p': {'S': '%d'}, 'g': {'S': 'a'}}}"
        .formatted(number)
        .replace('\'', '"');
  }

  @Test
  void aContainersFaultShowsInTheHealthReportAndNeedsTheLabAfterARestart(@TempDir Path data) {
    var command = TestProcess.stator("local", "--single-node", "--port=0", "--data=" + data);
    try (var container = new ProcessContainer()) {
      command.environment().put("STATOR_LAB", container.withLab().getEnvMap().get("STATOR_LAB"));
      try (var local = LocalStator.start(command)) {
        container.server = new RawClient(local.endpoint());
        container.server.call("CreateTable", CREATE_TABLE);
        container.setFault("latency", "--delay", "1ms");
        container.clearFaults();
        container.setFault("error-before", "--table", "orders", "--duration", "1h");
        assertEquals(500, container.server.call("Scan", SCAN).status());
        String listed = container.listFaults();
        assertTrue(listed.contains("error-before") && !listed.contains("latency"), listed);
        String status = container.execInContainer("stator", "cluster", "status").getStdout();
        assertTrue(status.contains("error-before on table orders"), status);
      }

      command.environment().remove("STATOR_LAB");
      try (var local = LocalStator.start(command)) {
        container.server = new RawClient(local.endpoint());
        assertEquals(200, container.server.call("Scan", SCAN).status());
        var error = assertThrows(IllegalStateException.class, () -> container.setFault("throttle"));
        assertTrue(String.valueOf(error.getMessage()).contains("need a lab"), error.getMessage());
      }
    }
  }

  /** Runs the container's commands as processes of this machine. */
  private static final class ProcessContainer extends StatorContainer {
    @SuppressWarnings("NullAway.Init")
    RawClient server;

    ProcessContainer() {
      super("stator:test");
    }

    @Override
    public ExecResult execInContainer(String... command) {
      assertEquals("stator", command[0]);
      var arguments = server.commandLine(Arrays.copyOfRange(command, 1, command.length));
      var result = TestProcess.run(TestProcess.stator(arguments));
      try {
        var constructor =
            ExecResult.class.getDeclaredConstructor(int.class, String.class, String.class);
        constructor.setAccessible(true);
        return constructor.newInstance(result.exitCode(), result.output(), result.output());
      } catch (ReflectiveOperationException e) {
        throw new IllegalStateException(e);
      }
    }

    @Override
    public void stop() {}
  }
}
