package dev.stator.api.limits;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.stator.client.support.cluster.ClusterSpec;
import dev.stator.testing.ProductionJvm;
import dev.stator.testing.Soak;
import dev.stator.testing.TestProcess;
import dev.stator.testing.cluster.TestClient;
import dev.stator.testing.cluster.TestCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An overloaded cluster throttles instead of failing, and applies no write that it throttled. */
@Soak
@Isolated("its load needs all cores")
@ProductionJvm
class OverloadTest {
  private static TestCluster start() {
    return new TestCluster(new ClusterSpec(1, 3, 1, null).withSplitNewTables(4));
  }

  @Test
  void largeRequestsAreEitherAppliedOrThrottled() {
    try (var cluster = start()) {
      var client = cluster.client;
      client.call(
          "CreateTable",
          "{`TableName`:`Busy`,`BillingMode`:`PAY_PER_REQUEST`,`KeySchema`:[{`AttributeName`:`pk`,`KeyType`:`HASH`}],"
              + "`AttributeDefinitions`:[{`AttributeName`:`pk`,`AttributeType`:`S`}]}");
      client.awaitActive("Busy");

      var load = new OverloadClients(cluster.processes.endpoints().getFirst());
      try (load) {
        client.await("every kind of request is served and throttled", load::growUntilOverloaded);
        assertEquals(List.of(), load.firstFailures());
        client.await(
            "stator top names the table and the cause",
            () -> client.command(0, "top", "--once").matches("(?s).*THROTTLED BY\\s+Busy .*"));
      }

      assertEquals(List.of(), load.firstFailures());
      var stored = storedKeys(client);
      var acknowledged = load.acknowledgedKeys();
      assertEquals(List.of(), missing(stored, acknowledged), "throttled, but applied");
      assertEquals(List.of(), missing(acknowledged, stored), "acknowledged, but lost");
    }
  }

  private static List<String> missing(Set<String> keys, Set<String> from) {
    return keys.stream().filter(key -> !from.contains(key)).limit(10).toList();
  }

  private static Set<String> storedKeys(TestClient client) {
    var keys = new HashSet<String>();
    String scan = "{`TableName`:`Busy`,`ConsistentRead`:true,`ProjectionExpression`:`pk`";
    String start = "";
    do {
      var page = client.attempt("Scan", scan + start + "}").require("Scan").json();
      keys.addAll(page.path("Items").findValuesAsText("S"));
      start =
          page.has("LastEvaluatedKey")
              ? ",`ExclusiveStartKey`:" + page.get("LastEvaluatedKey")
              : "";
    } while (!start.isEmpty());
    return keys;
  }

  /** These clients also time out, close their connections and retry. */
  @ParameterizedTest
  @ValueSource(
      strings = {"put --no-retries", "update --keys=5000", "transact --placement=any --keys=12500"})
  void aBurstOfSmallWritesAppliesEachAtMostOnce(String workload) throws IOException {
    try (var cluster = start()) {
      String command =
          "bench %s --burst --burst-load=10 --warmup=2 --seconds=20 --check --json --endpoint=%s"
              .formatted(workload, cluster.processes.endpoints().getFirst());
      try (var bench = TestProcess.start(TestProcess.stator(command.split(" ")))) {
        // The exit code also depends on the recovery time, and thus on the machine.
        String output = bench.awaitExit(Duration.ofMinutes(5)).output();
        assertTrue(output.contains("\n{"), output);
        var report = new ObjectMapper().readTree(output.substring(output.indexOf("\n{")));
        assertTrue(report.path("acknowledged").asLong() > 0, output);
        for (String count :
            List.of("serverErrors", "lost", "doubled", "throttledApplied", "unreadable")) {
          assertEquals(0, report.findPath(count).asLong(-1), count + " in " + output);
        }
      }
    }
  }
}
