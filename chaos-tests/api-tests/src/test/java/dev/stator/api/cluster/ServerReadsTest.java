package dev.stator.api.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.client.support.cluster.ClusterSpec;
import dev.stator.client.support.cluster.ServerProcess;
import dev.stator.client.support.cluster.ThrowawayCluster;
import dev.stator.client.support.http.ClientSecurity;
import dev.stator.client.support.http.DynamoClient;
import dev.stator.runtime.pki.SecurityChoice;
import dev.stator.testing.Await;
import dev.stator.testing.Prerequisites;
import dev.stator.testing.Slow;
import dev.stator.testing.TestProcess;
import dev.stator.testing.cluster.TestClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Strongly consistent pages and the warm-up, on three secure {@code stator server} processes. */
@Slow
class ServerReadsTest {
  private static final String QUERY =
      "{`TableName`:`Items`,`ConsistentRead`:true,`KeyConditionExpression`:`k = :k`,`ExpressionAttributeValues`:{`:k`:{`S`:`key`}}}";
  private static final String WARMING = "Warming up for at most";

  @Test
  void followersReadCurrentPagesAndARestartedServerWarmsUp(@TempDir Path folder) throws Exception {
    var spec =
        new ClusterSpec(3, 3, 3, folder)
            .withCombinedRoles()
            .withSecurity(new SecurityChoice(true, null));
    // The other servers have no optimizing compiler, and so never warm up.
    Map<String, String> optimizing = Map.of("STATOR_JAVA_OPTS", "-XX:TieredStopAtLevel=4");
    try (var cluster =
        ThrowawayCluster.start(
            spec, 3, id -> id.endsWith("3") ? optimizing : Map.of(), Await.TIMEOUT, _ -> {})) {
      var client = TestClient.of(cluster);
      client.call(
          "CreateTable",
          "{`TableName`:`Items`,`BillingMode`:`PAY_PER_REQUEST`,`KeySchema`:[{`AttributeName`:`k`,`KeyType`:`HASH`}],`AttributeDefinitions`:[{`AttributeName`:`k`,`AttributeType`:`S`}]}");
      client.awaitActive("Items");
      var admin = ClientSecurity.administrator(cluster.securityDirectory().path());
      var routers =
          cluster.endpoints().stream()
              .map(each -> new DynamoClient(List.of(each), admin, Await.TIMEOUT, Await.TIMEOUT))
              .toList();
      for (int version = 0; version < 30; version++) {
        client.call(
            "PutItem",
            "{`TableName`:`Items`,`Item`:{`k`:{`S`:`key`},`v`:{`S`:`v%d.`}}}".formatted(version));
        assertAllRead(routers, "v" + version + ".");
      }
      Await.until(
          "a follower has read a page",
          () -> {
            assertAllRead(routers, "v29.");
            return localPages(cluster) > 0;
          });

      var server = cluster.process("s3");
      assertFalse(log(server).contains(WARMING));
      server.stop(Await.TIMEOUT);
      server.start();
      TestClient.expect(
          TestProcess.stator("health", "--ready", "--wait=2m", "127.0.0.1:" + server.metricsPort()),
          0);
      assertTrue(log(server).contains(WARMING), () -> server.logTail(30));
      assertFalse(log(server).contains("warm-up failed"), () -> server.logTail(30));
      assertEquals(0, metric(cluster, server, "stator_unexpected_exceptions_total"));
    }
  }

  private static void assertAllRead(List<DynamoClient> routers, String value) {
    for (var router : routers) {
      String page = router.call("Query", QUERY.replace('`', '"')).body();
      assertTrue(page.contains(value), page);
    }
  }

  private static String log(ServerProcess server) throws IOException {
    return Files.readString(server.logFile());
  }

  private static double localPages(ThrowawayCluster cluster) {
    return cluster.processes().stream()
        .mapToDouble(server -> metric(cluster, server, "stator_router_local_pages_total"))
        .sum();
  }

  private static double metric(ThrowawayCluster cluster, ServerProcess server, String name) {
    var monitor = cluster.securityDirectory().path().resolve("monitor");
    var curl =
        TestProcess.command(
            List.of(
                Prerequisites.program("curl").toString(),
                "-fsS",
                "--noproxy",
                "*",
                "--cacert",
                monitor.resolve("ca.crt").toString(),
                "--cert",
                monitor.resolve("tls.crt").toString(),
                "--key",
                monitor.resolve("tls.key").toString(),
                "https://127.0.0.1:" + server.metricsPort() + "/metrics"));
    return Pattern.compile("(?m)^" + name + "\\S* (\\S+)$")
        .matcher(TestClient.expect(curl, 0))
        .results()
        .mapToDouble(line -> Double.parseDouble(line.group(1)))
        .sum();
  }
}
