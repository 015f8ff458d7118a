package dev.stator.api.clusterbackup;

import static dev.stator.api.clusterbackup.RestoreSourcesTest.createTable;
import static dev.stator.api.clusterbackup.RestoreSourcesTest.items;
import static dev.stator.api.clusterbackup.RestoreSourcesTest.put;
import static dev.stator.api.clusterbackup.RestoreSourcesTest.refused;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.stator.admin.AdminException;
import dev.stator.admin.tablebackup.BackupAdmin;
import dev.stator.admin.tablebackup.ClusterBackupAdmin;
import dev.stator.client.support.cluster.ClusterSpec;
import dev.stator.client.support.cluster.ThrowawayCluster;
import dev.stator.testing.Soak;
import dev.stator.testing.TestProcess;
import dev.stator.testing.cluster.TestClient;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Restores single tables from a cluster backup into a cluster that is in use. */
@Soak
class ChosenTablesTest {
  @TempDir Path directory;

  @Test
  void aRestoreKeepsItsBackupAndSurvivesTheLeader() {
    var cluster =
        ThrowawayCluster.start(
            new ClusterSpec(3, 3, 1, null)
                .withObjectStoreFlags(List.of("--object-store=" + directory)));
    try (var site = Site.of(cluster)) {
      var client = site.client();
      for (String table : List.of("deleted", "kept")) {
        createTable(client, table, false);
        put(client, table, "early");
      }
      String id = backUp(site);
      put(client, "kept", "late");
      client.call("DeleteTable", "{`TableName`:`deleted`}");
      client.await("the table is gone", () -> site.image().tables().size() == 1);
      backUp(site);
      TestClient.expect(client.stator("backup", "list"), 0, id);
      refused(site, "that lists it is " + id, "--backup=latest", "--table=deleted");
      refused(site, "The table kept exists", "--backup=" + id, "--table=deleted", "--table=kept");

      String[] command = {
        "cluster", "restore", "--backup=" + id, "--table=deleted", "--table=kept=copy"
      };
      var majority = List.of(cluster.process("n1"), cluster.process("n2"));
      majority.forEach(node -> node.pause());
      try (var restore = TestProcess.start(client.stator(command))) {
        client.await("the tables are being created", () -> site.image().tables().size() == 3);
        assertThrows(AdminException.class, () -> backups(site).delete(id));
        Objects.requireNonNull(cluster.controlPlaneLeader()).kill();
        majority.forEach(node -> node.resume());
        var result = restore.awaitExit(Duration.ofMinutes(2));
        assertEquals(0, result.exitCode(), result.output());
      }
      List.of("deleted", "copy").forEach(client::awaitActive);
      assertEquals(
          Map.of(
              "deleted", Set.of("early"), "copy", Set.of("early"), "kept", Set.of("early", "late")),
          items(site));
      TestClient.expect(client.stator(command), 1, "has already restored");
      backups(site).delete(id);
    }
  }

  private static String backUp(Site site) {
    String id = backups(site).create().id();
    site.client().await("the backup is finished", () -> BackupAdmin.job(site.image(), id).ended());
    return id;
  }

  private static ClusterBackupAdmin backups(Site site) {
    var clock = InstantSource.system();
    return new ClusterBackupAdmin(new BackupAdmin(site.client().admin(), clock), clock);
  }
}
