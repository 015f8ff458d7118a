package dev.stator.api.compatibility;

import static dev.stator.api.compatibility.MixedCluster.NODES;
import static dev.stator.api.compatibility.Release.NEW;
import static dev.stator.api.compatibility.Release.OLD;
import static dev.stator.testing.cluster.TestClient.expect;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.stator.testing.Await;
import dev.stator.testing.Slow;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The last release has replaced all three nodes by empty ones. Their disks then return. */
@Slow
class ReturningDisksTest {
  @TempDir Path directory;

  @Test
  void replacedNodesReturnWithoutFinalizationAndTheMemberCanStillBeRolledBack()
      throws IOException, InterruptedException {
    try (var _ = UpgradeTestLock.exclusive();
        var cluster = new MixedCluster(directory, 1)) {
      cluster.start("c1", OLD);
      cluster.start("r1", NEW);
      NODES.forEach(name -> cluster.start(name, NEW));
      cluster.awaitHealthy("after the start");
      try (var writer = new ContinuousWriter(List.of(cluster.address("r1")))) {
        writer.awaitWrites();
        writer.assertNothingLost();
        var ids = NODES.stream().map(cluster::nodeId).toList();

        NODES.forEach(cluster::kill);
        restartMember(cluster, OLD);
        for (int i = 0; i < NODES.size(); i++) {
          startOnMountPoint(cluster, NODES.get(i), "--replaces=" + ids.get(i));
        }
        Await.until("all nodes are replaced", () -> cluster.admin().image().nodes().size() == 6);

        NODES.forEach(cluster::kill);
        restartMember(cluster, NEW);
        NODES.forEach(name -> cluster.start(name, NEW));
        cluster.awaitHealthy("with the disks");
        assertEquals(ids, NODES.stream().map(cluster::nodeId).toList());
        writer.assertNothingLost();

        restartMember(cluster, OLD);
        cluster.awaitHealthy("after the rollback");
        assertEquals(Release.OLD_VERSION, cluster.admin().image().clusterVersion());
        for (String id : ids) {
          assertNull(Objects.requireNonNull(cluster.admin().image().nodes().get(id)).replacedBy());
        }
        expect(cluster.stator(NEW, "cluster", "verify"), 0);
      }
    }
  }

  private static void restartMember(MixedCluster cluster, Release release) {
    cluster.kill("c1");
    cluster.start("c1", release);
  }

  private static void startOnMountPoint(MixedCluster cluster, String name, String flag) {
    var command = cluster.server(name, NEW);
    command.command().replaceAll(word -> word.startsWith("--data=") ? word + "-unmounted" : word);
    command.command().add(flag);
    cluster.start(name, command);
  }
}
