package dev.stator.proto.recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.ClusterProperties;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.clusterbackup.ClusterBackup;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.Keyspace;
import dev.stator.model.table.KeyAttribute;
import dev.stator.model.table.KeyType;
import dev.stator.model.table.TableSchema;
import dev.stator.model.tablebackup.BackupRecord.Check;
import dev.stator.proto.tablebackup.ClusterBackupRecords;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class RefillSourceTest {
  private static final ClusterBackup COMPLETE = backup(10, List.of());

  @Test
  void aClusterBackupThatIsDamagedOrLacksTheTableIsNotUsed() {
    var damaged = backup(20, List.of()).with(new Check(21, "An object is missing.", 21));
    var lacking = backup(30, List.of("other", "uuid"));
    assertEquals("10", chosen(COMPLETE, damaged, lacking));
    assertEquals("", chosen(damaged, lacking));
    assertEquals("40", chosen(COMPLETE, backup(40, List.of("other"))));
  }

  @Test
  void aClusterBackupThatMayLackTheTableIsTheLastChoice() {
    var uncertain = backup(20, Collections.nCopies(100, "other"));
    assertEquals("10", chosen(COMPLETE, uncertain));
    assertEquals("20", chosen(uncertain));
  }

  private static ClusterBackup backup(long millis, List<String> failed) {
    String id = String.valueOf(millis);
    return new ClusterBackup(
        id, "cluster", "", millis, 1, 1, 1, failed.size(), "", failed, false, Check.NONE);
  }

  private static String chosen(ClusterBackup... backups) {
    var key = new KeyAttribute("k", KeyType.S);
    var schema = new TableSchema(Keyspace.TABLE_ID_MIN, 1, "Orders", key, null);
    var table = new TableRecord("a", "r", schema, TableRecord.Status.ACTIVE, 0, "uuid", "");
    var tables = Map.of(ClusterImage.tableKey("a", "r", "Orders"), table);
    var image = new ClusterImage("cluster", 1, Map.of(), new TreeMap<>(), tables);
    var properties = ClusterProperties.EMPTY;
    for (var backup : backups) {
      properties = properties.with(backup.key(), ClusterBackupRecords.put(image, backup).value());
    }
    var sources = RefillSource.all(image.withProperties(properties), KeyRange.ALL, _ -> true);
    return sources.getFirst().backupId();
  }
}
