package dev.stator.api.clusterbackup;

import static dev.stator.api.clusterbackup.RestoreSourcesTest.createTable;
import static dev.stator.api.clusterbackup.RestoreSourcesTest.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.PropertyFamily;
import dev.stator.proto.tablebackup.ClusterBackupRecords;
import dev.stator.runtime.concurrent.Parallel;
import dev.stator.testing.ProductionJvm;
import dev.stator.testing.Soak;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Backs up and restores a cluster with the most tables that it can have. */
@Soak
@Isolated("its load needs all cores")
@ProductionJvm
class ManyTablesBackupTest {
  private static final int TABLES = Integer.getInteger("stator.test.tables", 10_000);
  private static final int CLIENTS = 32;
  private static final int DAYS = 30;

  @TempDir Path directory;

  @Test
  void allTablesAreRestoredAndThirtyBackupsFitTheQuotas() throws Exception {
    var store = directory.resolve("store");
    try (var source = Site.open(directory.resolve("source"), store)) {
      var client = source.client();
      client.admin().settings().set("backup.cpu-percent", "100");
      long start = System.nanoTime();
      Parallel.<RuntimeException>run(
          TABLES,
          CLIENTS,
          i -> {
            createTable(client, name(i), false);
            put(client, name(i), name(i));
          });
      start = report("Creation", start);

      var before = source.image();
      Operator.run(client.stator("cluster", "backup", "create"));
      report("Backup", start);
      var after = source.image();
      assertEquals(TABLES, ClusterBackupRecords.own(after).getFirst().tables());
      assertDailyBackupsFit(before, after);
    }

    try (var target = Site.open(directory.resolve("target"), store)) {
      var client = target.client();
      long start = System.nanoTime();
      Operator.run(client.stator("cluster", "restore", "--backup=latest", "--drill"));
      report("Restore", start);

      var image = target.image();
      assertEquals(TABLES, image.tables().size());
      for (var family : PropertyFamily.values()) {
        assertTrue(image.propertySet().heapBytes(family) < family.quotaBytes(), family.id());
      }
      Parallel.<RuntimeException>run(
          TABLES,
          CLIENTS,
          i ->
              assertEquals(
                  List.of(name(i)),
                  client
                      .attempt("Scan", "{`TableName`:`" + name(i) + "`,`ConsistentRead`:true}")
                      .require("Scan")
                      .json()
                      .findValuesAsText("S")));
    }
  }

  /** Each backup adds the same properties, so the growth from one gives that from all. */
  private static void assertDailyBackupsFit(ClusterImage before, ClusterImage after) {
    for (var family : PropertyFamily.values()) {
      long used = before.propertySet().heapBytes(family);
      long growth = after.propertySet().heapBytes(family) - used;
      if (growth != 0) {
        System.out.printf("One backup adds %d bytes to %s%n", growth, family.id());
      }
      assertTrue(used + (DAYS + 1) * growth < family.quotaBytes(), family.id());
    }
  }

  private static long report(String step, long startNanos) {
    long now = System.nanoTime();
    System.out.printf("%s of %d tables: %.1f s%n", step, TABLES, (now - startNanos) / 1e9);
    return now;
  }

  private static String name(int number) {
    return "table-%05d".formatted(number);
  }
}
