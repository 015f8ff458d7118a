package dev.stator.api.clusterbackup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.client.support.cluster.ClusterSpec;
import dev.stator.client.support.cluster.ThrowawayCluster;
import dev.stator.runtime.pki.SecurityChoice;
import dev.stator.testing.Await;
import dev.stator.testing.SeaweedFs;
import dev.stator.testing.Soak;
import dev.stator.testing.TestProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Destroys a secure cluster of 200 tables, and restores it from SeaweedFS into one of another size.
 * The command, the control plane's leader and a storage node are killed on the way.
 */
@Soak
class TotalLossTest {
  @TempDir Path directory;

  @Test
  void theManualRestoresEverything() throws Exception {
    try (var s3 = SeaweedFs.start(directory.resolve("s3"), "backups");
        var application = new Application(200, 100)) {
      var flags = s3.flags("s3://backups/production");
      var operator = new Operator(directory, flags, application);
      Operator.Lost lost;
      try (var old =
          Site.of(
              ThrowawayCluster.start(
                  new ClusterSpec(1, 3, 1, null)
                      .withSecurity(SecurityChoice.GENERATED)
                      .withObjectStoreFlags(flags)))) {
        application.install(old, operator.customerKey());
        operator.backUp(old);
        operator.restoreTables(old);
        operator.drill(old);
        lost = operator.destroy(old);
      }

      var cluster =
          ThrowawayCluster.start(
              new ClusterSpec(3, 4, 1, null)
                  .withSecurity(SecurityChoice.of(operator.newKeys().path()))
                  .withObjectStoreFlags(flags));
      try (var restored = Site.of(cluster)) {
        try (var interrupted = TestProcess.start(operator.replacement(restored))) {
          Await.until(
              "some tables are loaded",
              Duration.ofMinutes(5),
              Await.POLL_INTERVAL,
              () -> restored.image().tables().size() > 30);
          interrupted.kill();
        }
        assertEquals(List.of(), restored.triggers());
        assertTrue(
            restored.image().tables().values().stream()
                .allMatch(table -> table.schema().stream() == null));
        for (var server :
            List.of(Objects.requireNonNull(cluster.controlPlaneLeader()), cluster.process("n1"))) {
          server.kill();
          server.start();
        }
        Operator.run(operator.replacement(restored));
        operator.assertRestored(lost, restored);
      }
    }
  }
}
