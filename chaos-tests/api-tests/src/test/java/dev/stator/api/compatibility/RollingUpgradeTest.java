package dev.stator.api.compatibility;

import static dev.stator.api.compatibility.Release.NEW;
import static dev.stator.api.compatibility.Release.NEW_VERSION;
import static dev.stator.api.compatibility.Release.OLD;
import static dev.stator.api.compatibility.Release.OLD_VERSION;
import static dev.stator.api.compatibility.Release.SIMULATED_OLD;
import static dev.stator.testing.cluster.TestClient.expect;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.admin.status.StatusReport;
import dev.stator.model.cluster.JobSpec;
import dev.stator.proto.upgrade.UpgradeStatus;
import dev.stator.rpc.control.ControlPlaneClient;
import dev.stator.testing.Await;
import dev.stator.testing.ExtendedInSoak;
import dev.stator.testing.Slow;
import dev.stator.testing.Tier;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import software.amazon.awssdk.protocols.jsoncore.JsonNode;

/**
 * Follows the upgrade procedure of docs/operate/upgrade.md from the last release, under writes.
 * Outside the soak tier, the control plane has one member and no router is rolled back.
 */
@Slow
@ExtendedInSoak
@Isolated("starts many JVMs without an AOT cache")
class RollingUpgradeTest {
  private MixedCluster cluster;
  private ContinuousWriter writer;
  private FeatureWorkload features;

  @TempDir Path directory;

  @Test
  void upgradesAndRollsBackUnderWrites() throws IOException, InterruptedException {
    try (var _ = UpgradeTestLock.exclusive();
        var started = new MixedCluster(directory, Tier.choose(1, 3))) {
      cluster = started;
      cluster.startAll(OLD);
      try (var writes =
          new ContinuousWriter(MixedCluster.ROUTERS.stream().map(cluster::address).toList())) {
        writer = writes;
        assertFalse(StatusReport.collect(cluster.admin()).upgradePending());
        features = new FeatureWorkload(cluster.client("r1"), cluster.objectStore());
        features.write("Before");
        upgradeAllBut("n3", "r2");
        leadFrom("n1");
        features.write("Mixed");
        finalizeIsRefused();
        rollBackAndUpgradeAgain();
        finalizeSucceeds();
        features.check();
        Tier.choose(List.of(SIMULATED_OLD), List.of(SIMULATED_OLD, OLD)).forEach(this::isRefused);
        writer.assertNothingLost();
        expect(cluster.stator(NEW, "cluster", "verify"), 0);
      }
    }
  }

  private void upgradeAllBut(String... excluded) throws InterruptedException {
    Stream.of(cluster.controlPlane(), MixedCluster.NODES, MixedCluster.ROUTERS)
        .flatMap(List::stream)
        .filter(name -> !List.of(excluded).contains(name))
        .forEach(name -> restart(name, NEW));
    assertTrue(StatusReport.collect(cluster.admin()).upgradePending());
  }

  /** An upgraded node must lead, so that the old replicas apply what the new release proposes. */
  private void leadFrom(String name) {
    var client = cluster.client("r1");
    for (var partition : cluster.admin().image().partitions().values()) {
      client.run(new JobSpec.Transfer(partition.partitionId(), cluster.nodeId(name)));
    }
  }

  private void finalizeIsRefused() {
    String older =
        "On an older release: router %s, storage-node %s."
            .formatted(cluster.address("r2"), cluster.nodeId("n3"));
    expect(cluster.stator(NEW, "upgrade", "finalize"), 1, older);
    assertVersions(OLD_VERSION);
  }

  private void rollBackAndUpgradeAgain() {
    var names = Tier.choose(List.of("n1", "c1"), List.of("r1", "n1", "c1"));
    names.forEach(name -> restart(name, OLD));
    Await.until(
        "the old processes are listed", () -> status().blockers().size() == 2 + names.size());
    features.check();
    names.reversed().forEach(name -> restart(name, NEW));
  }

  private void finalizeSucceeds() {
    cluster.stop("r2");
    cluster.stop("n3");
    expect(
        cluster.stator(NEW, "upgrade", "status"),
        1,
        "Unreachable: storage-node " + cluster.nodeId("n3") + ".");
    restart("n3", NEW);
    assertEquals(UpgradeStatus.State.READY, status().state());
    assertVersions(OLD_VERSION);

    String output = expect(cluster.stator(NEW, "upgrade", "finalize", "--json"), 0);
    var json = JsonNode.parser().parse(output).asObject();
    assertEquals("CURRENT", json.get("state").asString());
    assertEquals(Integer.toString(NEW_VERSION), json.get("clusterVersion").asNumber());
    assertVersions(NEW_VERSION);
    writer.awaitWrites();
  }

  private void isRefused(Release old) {
    // r2 was down during finalization, so its directory is still at the old version.
    expect(cluster.server("r2", old), 1, "The cluster" + Release.TOO_OLD);

    var joining =
        cluster.stator(old, "storage-node", "--az=n1", "--data=" + directory.resolve("n4"));
    expect(joining, 1, "The cluster" + Release.TOO_OLD);
    assertEquals(MixedCluster.NODES.size(), cluster.admin().image().nodes().size());
  }

  private void restart(String name, Release release) {
    cluster.restart(name, release);
    writer.awaitWrites();
  }

  private UpgradeStatus status() {
    return cluster.admin().ask(ControlPlaneClient::upgradeStatus);
  }

  private void assertVersions(int expected) {
    var status = status();
    assertEquals(expected, status.clusterVersion());
    assertEquals(Set.of(expected), Set.copyOf(status.partitionVersions().values()));
  }
}
