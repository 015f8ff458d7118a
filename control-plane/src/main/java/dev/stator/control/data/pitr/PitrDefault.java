package dev.stator.control.data.pitr;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.datajob.ObjectStoreProperty;
import dev.stator.model.pitr.PitrSettings;
import dev.stator.model.settings.BackupSettings;
import dev.stator.proto.cluster.NewTable;
import dev.stator.proto.tablebackup.ClusterBackupRecords;
import java.util.HashMap;
import java.util.UUID;

/**
 * Applies the setting {@code pitr.default-days}. PITR is enabled in the entry that creates a table,
 * so the default never overrides a later UpdateContinuousBackups.
 */
public final class PitrDefault {
  /** An earlier leader would start the archive before a restore or import has filled the table. */
  private static final int SINCE_VERSION = 4;

  private PitrDefault() {}

  public static NewTable applyTo(NewTable table, ClusterImage image) {
    int days = BackupSettings.PITR_DEFAULT_DAYS.get(image).intValue();
    if (days == 0
        || image.clusterVersion() < SINCE_VERSION
        || !ObjectStoreProperty.isConfigured(image)
        || ClusterBackupRecords.isDrill(image)) {
      return table;
    }
    var properties = new HashMap<>(table.properties());
    properties.putIfAbsent(
        PitrSettings.SUFFIX, new PitrSettings(UUID.randomUUID().toString(), days).encode());
    return table.withProperties(properties);
  }
}
