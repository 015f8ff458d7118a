package dev.stator.api.clusterbackup;

import static dev.stator.api.clusterbackup.RestoreSourcesTest.createTable;
import static dev.stator.api.clusterbackup.RestoreSourcesTest.items;
import static dev.stator.api.clusterbackup.RestoreSourcesTest.put;
import static dev.stator.api.clusterbackup.RestoreSourcesTest.refused;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.client.support.cluster.ClusterSpec;
import dev.stator.client.support.cluster.ThrowawayCluster;
import dev.stator.model.cluster.JobSpec;
import dev.stator.model.datajob.DataJob;
import dev.stator.proto.tablebackup.ClusterBackupRecords;
import dev.stator.testing.Soak;
import dev.stator.testing.cluster.TestClient;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Cluster backups of two tables in two partitions, of which one loses its majority. */
@Soak
class LeaderlessPartitionTest {
  @TempDir Path directory;

  @Test
  void aBackupLeavesOutTheTablesWithoutALeaderAndNamesThem() throws Exception {
    var store = directory.resolve("store");
    var cluster =
        ThrowawayCluster.start(
            new ClusterSpec(1, 4, 1, null)
                .withObjectStoreFlags(List.of("--object-store=" + store)));
    String complete;
    try (var site = Site.of(cluster)) {
      var client = site.client();
      createTable(client, "lost", false);
      createTable(client, "kept", false);
      var majority = separate(client);
      complete = backUpDuringWrites(site);

      client.admin().settings().set("backup.leader-timeout", "2s");
      var nodes =
          majority.stream().map(id -> cluster.processOf(site.image().nodes().get(id))).toList();
      nodes.forEach(node -> node.kill());
      TestClient.expect(
          client.stator("cluster", "backup", "create"),
          1,
          "Backed up 1 table",
          "/lost: Partition",
          "had no leader within 2s");
      TestClient.expect(client.stator("doctor"), 1, "The newest cluster backup lacks 1 table");
      assertEquals(List.of(), DataJob.active(site.image()));
      client.call("CreateBackup", "{`TableName`:`kept`,`BackupName`:`other`}");
    }

    try (var target = Site.open(directory.resolve("target"), store)) {
      refused(target, "with all tables is " + complete, "--backup=latest", "--drill");
      target.client().command(0, "cluster", "restore", "--backup=" + complete, "--drill");
      var items = items(target);
      assertTrue(
          items.get("lost").containsAll(items.get("kept")), "A write lacks the one before it");
      assertTrue(
          items.get("lost").size() <= items.get("kept").size() + 1,
          "A write lacks the one before it");
    }
  }

  /**
   * Gives the tables separate partitions, and returns two nodes whose loss stops only the table
   * "lost".
   */
  private static List<String> separate(TestClient client) {
    var lostKey = client.segmentStart("lost", 0, 1);
    var keptKey = client.segmentStart("kept", 0, 1);
    if (client.partitionOf(lostKey).equals(client.partitionOf(keptKey))) {
      client.split(lostKey.compareTo(keptKey) > 0 ? lostKey : keptKey);
    }
    client.awaitAllReplicas();
    var lost = client.partitionOf(lostKey).replicas();
    var kept = client.partitionOf(keptKey);
    var nodes = client.admin().image().nodes();
    String spare = nodes.keySet().stream().filter(id -> !lost.contains(id)).findAny().orElseThrow();
    String from =
        lost.stream()
            .filter(id -> nodes.get(id).az().equals(nodes.get(spare).az()))
            .findAny()
            .orElseThrow();
    if (kept.replicas().contains(from)) {
      client.run(new JobSpec.Move(kept.partitionId(), from, spare));
    }
    client.run(new JobSpec.Transfer(kept.partitionId(), spare));
    return List.of(from, lost.stream().filter(id -> !id.equals(from)).findAny().orElseThrow());
  }

  /** Writes each key to "lost" and then to "kept". Returns the backup's ID. */
  private static String backUpDuringWrites(Site site) {
    var done = new AtomicBoolean();
    var writer =
        CompletableFuture.runAsync(() -> {
          for (int i = 0; !done.get(); i++) {
            put(site.client(), "lost", "key" + i);
            put(site.client(), "kept", "key" + i);
          }
        });
    try {
      site.client().command(0, "cluster", "backup", "create");
    } finally {
      done.set(true);
      writer.join();
    }
    return ClusterBackupRecords.own(site.image()).getLast().id();
  }
}
