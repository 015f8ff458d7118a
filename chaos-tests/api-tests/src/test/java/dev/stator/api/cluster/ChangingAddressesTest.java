package dev.stator.api.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.api.harness.CheckedLoad;
import dev.stator.api.harness.NamedCluster;
import dev.stator.api.harness.NamedCluster.Server;
import dev.stator.api.harness.PrivateNetwork.Response;
import dev.stator.testing.Await;
import dev.stator.testing.Soak;
import dev.stator.testing.TestProcess;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Real processes whose names resolve late, or to addresses that change. */
@Soak
@Isolated("no request may time out while servers restart")
class ChangingAddressesTest {
  private static final String TABLE =
      """
      {"TableName":"Items","BillingMode":"PAY_PER_REQUEST",
       "KeySchema":[{"AttributeName":"pk","KeyType":"HASH"}],
       "AttributeDefinitions":[{"AttributeName":"pk","AttributeType":"S"}]}\
      """;

  @TempDir Path directory;

  @Test
  void aClusterFormsAfterItsNamesAppearAndSurvivesSwappedAddresses() {
    try (var cluster = new NamedCluster(directory, 1, 1)) {
      var first = cluster.nodes.get(0);
      var second = cluster.nodes.get(1);
      var router = cluster.routers.getFirst();
      cluster.nodes.get(2).moveTo("::1");
      cluster.all().forEach(Server::start);
      Await.until(
          "the node says why it waits",
          () -> first.probe("/ready").text().contains("--host node1 does not resolve yet"));
      assertEquals(200, first.probe("/health").status());
      router.process().awaitOutput("control1 does not resolve");
      Await.until(
          "the router says why it waits",
          () -> router.probe("/ready").text().contains("cannot resolve control1"));
      cluster.all().forEach(Server::publish);
      cluster.all().forEach(Server::awaitReady);
      assertEquals(200, call(cluster, "CreateTable", TABLE).status());
      awaitWrite(cluster, "before");

      List.of(first, second).forEach(Server::kill);
      String firstIp = first.ip();
      first.moveTo(second.ip());
      second.moveTo(firstIp);
      List.of(first, second).forEach(Server::start);
      // The names are still stale, so the remaining processes connect to the wrong nodes.
      List.of(first, second).forEach(node -> node.process().awaitOutput("serves at"));
      List.of(first, second).forEach(Server::publish);
      awaitWrite(cluster, "after");
      assertStored(cluster, "before");
    }
  }

  @Test
  void aRollingRestartWithNewAddressesLosesNothingAndFailsNoRequest() {
    try (var cluster = new NamedCluster(directory, 3, 2)) {
      cluster.start();
      var bench =
          cluster.stator(
              "bench", "put", "--endpoint=" + cluster.endpoints(), "--rate=100", "--partitions=4");
      try (var load = CheckedLoad.start(bench)) {
        for (var server : cluster.all()) {
          server.stop();
          cluster.network.drop(server.ip());
          restartAtNewAddress(cluster, server);
        }
        // A machine that vanishes closes no connections.
        for (var server : List.of(cluster.nodes.get(0), cluster.nodes.get(1))) {
          cluster.network.drop(server.ip());
          server.kill();
          restartAtNewAddress(cluster, server);
        }
        load.assertNoErrorAndNothingLost();
      }
    }
  }

  @Test
  void serversThatReturnWithEmptyDirectoriesAndUnchangedFlagsAreSafe() {
    try (var cluster = new NamedCluster(directory, 3, 1)) {
      cluster.start();
      assertEquals(200, call(cluster, "CreateTable", TABLE).status());
      awaitWrite(cluster, "before");

      var member = cluster.members.getFirst();
      member.kill();
      member.replaceDisk();
      member.start();
      var refused = member.process().awaitExit(Await.TIMEOUT);
      assertEquals(1, refused.exitCode(), refused.output());
      assertTrue(refused.output().contains("--rejoin"), refused.output());
      member.stop();
      member.start("--rejoin");
      member.awaitReady();

      var node = cluster.nodes.getFirst();
      node.kill();
      node.replaceDisk();
      restartAtNewAddress(cluster, node);
      node.process().awaitOutput("node n4 of cluster");
      Await.until(
          "the new node has replaced the old one in all partitions",
          () -> TestProcess.run(cluster.stator("cluster", "verify")).exitCode() == 0);
      cluster.nodes.getLast().kill();
      awaitWrite(cluster, "after");
      assertStored(cluster, "before");
    }
  }

  @Test
  void machinesThatVanishAndReturnEmptyAtNewAddressesFailNoRequest() {
    try (var cluster = new NamedCluster(directory, 3, 1)) {
      cluster.start();
      var bench = cluster.stator("bench", "put", "--endpoint=" + cluster.endpoints(), "--rate=20");
      try (var load = CheckedLoad.start(bench)) {
        for (int i = 0; i < 3; i++) {
          var member = cluster.members.get(i);
          var node = cluster.nodes.get(i);
          var machine = List.of(member, node);
          machine.forEach(server -> cluster.network.drop(server.ip()));
          for (var server : machine) {
            server.kill();
            server.replaceDisk();
            server.moveTo(cluster.newIp());
          }
          member.start("--auto-rejoin");
          node.start();
          member.process().awaitOutput("cannot start: ");
          machine.forEach(Server::publish);
          machine.forEach(Server::awaitReady);
        }
        load.assertNoErrorAndNothingLost();
      }
    }
  }

  /** DNS follows only after the process has started, as it does for a pod. */
  private static void restartAtNewAddress(NamedCluster cluster, Server server) {
    server.moveTo(cluster.newIp());
    server.start();
    Await.until(server.name + " is live", () -> server.probe("/health").status() == 200);
    server.publish();
    server.awaitReady();
  }

  private static void awaitWrite(NamedCluster cluster, String key) {
    String put = "{\"TableName\":\"Items\",\"Item\":{\"pk\":{\"S\":\"%s\"}}}".formatted(key);
    Await.until("a write succeeds", () -> call(cluster, "PutItem", put).status() == 200);
  }

  private static void assertStored(NamedCluster cluster, String key) {
    String get =
        "{\"TableName\":\"Items\",\"ConsistentRead\":true,\"Key\":{\"pk\":{\"S\":\"%s\"}}}"
            .formatted(key);
    String item = call(cluster, "GetItem", get).text();
    assertTrue(item.contains("{\"S\":\"" + key + "\"}"), item);
  }

  private static Response call(NamedCluster cluster, String operation, String json) {
    return cluster.network.call(cluster.routers.getFirst().ip(), 8000, "router1", operation, json);
  }
}
