package dev.stator.api.global;

import static dev.stator.api.global.ContinuousWrites.assertNoneMissing;
import static dev.stator.api.global.DisassociationClient.assertContains;
import static dev.stator.api.global.RegionPair.EAST;
import static dev.stator.api.global.RegionPair.WEST;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.api.harness.RawClient;
import dev.stator.client.support.cluster.ClusterSpec;
import dev.stator.client.support.cluster.ServerProcess;
import dev.stator.client.support.cluster.ServerRole;
import dev.stator.runtime.net.SimulatedLink;
import dev.stator.testing.Await;
import dev.stator.testing.LocalStator;
import dev.stator.testing.Soak;
import dev.stator.testing.TestPorts;
import dev.stator.testing.TestProcess;
import dev.stator.testing.cluster.TestClient;
import dev.stator.testing.cluster.TestCluster;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.DynamoDbException;

/** Tests disassociation in regions of separate processes, which are killed or too old. */
@Soak
class DisassociationProcessTest {
  @TempDir private Path directory;

  private ProcessBuilder local(String region, int regionPort) throws IOException {
    return TestProcess.stator(
        "local",
        "--region=" + region,
        "--port=" + TestPorts.reserve(),
        "--region-port=" + regionPort,
        "--data=" + directory.resolve(region));
  }

  private static DynamoDbClient sdk(URI endpoint, String region) {
    return TestClient.sdk(endpoint).region(Region.of(region)).build();
  }

  @Test
  void aRegionOfVersion2IsNamedInTheRefusal() throws IOException {
    var older = local(WEST, TestPorts.reserve());
    older.environment().merge("STATOR_JAVA_OPTS", " -Dstator.test.newestVersion=2", String::concat);
    try (var east = LocalStator.start(local(EAST, TestPorts.reserve()));
        var west = LocalStator.start(older);
        var eastSdk = sdk(east.endpoint(), EAST);
        var westSdk = sdk(west.endpoint(), WEST)) {
      TestClient.expect(
          TestProcess.stator(
              "region", "add", "--endpoint=" + east.endpoint(), "--peer=" + west.endpoint()),
          0);
      var table = new TestTable(region -> region.equals(EAST) ? eastSdk : westSdk);
      table.create(EAST).replicate(EAST, WEST);

      var refusal = "needs cluster version 3 in region " + WEST;
      assertContains(
          refusal, new DisassociationClient(east.endpoint(), EAST, table).unprotect().attempt());
      assertContains(
          refusal,
          new DisassociationClient(west.endpoint(), WEST, table)
              .update("'DisassociationProtectionEnabled':false"));
    }
  }

  @Test
  void itSurvivesAKilledRouterNodeAndControlPlaneLeader() throws IOException {
    int westPort = TestPorts.reserve();
    var spec =
        new ClusterSpec(3, 3, 1, directory.resolve("cluster"))
            .withRouterFlags(List.of("--region-port=" + TestPorts.reserve()));
    try (var cluster = new TestCluster(spec);
        var west = LocalStator.start(local(WEST, westPort));
        var link = SimulatedLink.to("127.0.0.1:" + westPort)) {
      var endpoint = RawClient.of(cluster.processes).endpoint();
      cluster.client.command(
          0,
          "region",
          "add",
          "--endpoint=" + endpoint,
          "--peer=" + west.endpoint(),
          "--peer-address=" + link.address());
      try (var eastSdk = sdk(endpoint, EAST);
          var westSdk = sdk(west.endpoint(), WEST)) {
        for (var role :
            List.of(ServerRole.ROUTER, ServerRole.STORAGE_NODE, ServerRole.CONTROL_PLANE)) {
          var table = new TestTable(region -> region.equals(EAST) ? eastSdk : westSdk);
          table.create(EAST).replicate(EAST, WEST);
          var client = new DisassociationClient(endpoint, EAST, table).unprotect();
          disassociate(cluster, client, link, role);
        }
      }
    }
  }

  /** Kills a process while the replica waits for its peer, and again when it has just left. */
  private static void disassociate(
      TestCluster cluster, DisassociationClient client, SimulatedLink link, ServerRole role) {
    var table = client.table();
    try (var writes = new ContinuousWrites("k", key -> writeDuringKills(table, key))) {
      var earlier = writes.acknowledged();
      client.startAndCut(link);
      restart(cluster, victim(cluster, table, role));
      writes.awaitMore();
      assertContains("is being disassociated", client.describe());

      var victim = victim(cluster, table, role);
      link.heal();
      Await.until("the replica has left", () -> !client.describe().contains("is being disassoc"));
      restart(cluster, victim);

      table.awaitRegional(EAST).awaitRegional(WEST);
      writes.awaitMore();
      assertNoneMissing(earlier, table.keys(WEST));
      assertNoneMissing(writes.acknowledged(), table.keys(EAST));
    }
  }

  private static boolean writeDuringKills(TestTable table, String key) {
    try {
      return ContinuousWrites.writeAndRead(table, EAST, key);
    } catch (SdkClientException e) {
      return false;
    } catch (DynamoDbException e) {
      assertTrue(e.statusCode() >= 500, e.toString());
      return false;
    }
  }

  private static ServerProcess victim(TestCluster cluster, TestTable table, ServerRole role) {
    long partitionId =
        cluster.client.partitionOf(cluster.client.segmentStart(table.name, 0, 1)).partitionId();
    var found = new AtomicReference<ServerProcess>();
    Supplier<ServerProcess> find =
        () ->
            switch (role) {
              case STORAGE_NODE -> cluster.processes.leaderOf(partitionId);
              case CONTROL_PLANE -> cluster.processes.controlPlaneLeader();
              case ROUTER, SERVER -> cluster.processes.processes(role).getFirst();
            };
    Await.until("there is a leader", () -> found.updateAndGet(_ -> find.get()) != null);
    return found.get();
  }

  private static void restart(TestCluster cluster, ServerProcess process) {
    process.kill();
    process.start();
    cluster.processes.awaitServing(Await.TIMEOUT);
  }
}
