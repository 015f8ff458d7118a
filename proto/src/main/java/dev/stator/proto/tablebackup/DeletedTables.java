package dev.stator.proto.tablebackup;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.ClusterProperties;
import dev.stator.model.cluster.PropertyChange;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.tablebackup.BackupRecord;
import dev.stator.proto.json.JsonText;
import dev.stator.proto.json.JsonTree;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** The times at which the schedules found tables to be gone. They stay while backups remain. */
public final class DeletedTables {
  public static final int SINCE_VERSION = 5;

  /** The table's UUID follows. */
  private static final String PREFIX = "backup-deleted-table/";

  private DeletedTables() {}

  /** Returns the times in milliseconds since 1970, by table UUID. */
  public static Map<String, Long> all(ClusterImage image) {
    var times = new HashMap<String, Long>();
    ClusterProperties.withPrefix(image, PREFIX)
        .forEach((key, text) ->
            times.put(key.substring(PREFIX.length()), JsonTree.read(text).number("millis")));
    return times;
  }

  /** Returns the backups whose table the map does not have. */
  public static List<BackupRecord> backupsOf(ClusterImage image, List<BackupRecord> backups) {
    var existing =
        image.tables().values().stream().map(TableRecord::tableUuid).collect(Collectors.toSet());
    return backups.stream().filter(each -> !existing.contains(each.table().tableUuid())).toList();
  }

  /** Stores a time, provided that its property is still as in {@code basis}. */
  public static PropertyChange put(ClusterImage basis, String tableUuid, long millis) {
    String key = PREFIX + tableUuid;
    return PropertyChange.replace(
        key,
        basis.properties().get(key),
        JsonText.object(out -> out.writeNumberField("millis", millis)));
  }

  /** Removes a time, provided that its property is still as in {@code basis}. */
  public static PropertyChange remove(ClusterImage basis, String tableUuid) {
    String key = PREFIX + tableUuid;
    return PropertyChange.replace(key, basis.properties().get(key), null);
  }
}
