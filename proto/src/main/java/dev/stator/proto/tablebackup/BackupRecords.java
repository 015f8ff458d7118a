package dev.stator.proto.tablebackup;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.ClusterProperties;
import dev.stator.model.cluster.PropertyChange;
import dev.stator.model.tablebackup.BackupRecord;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads the backups of a cluster map, and builds compare-and-set changes for them. */
public final class BackupRecords {
  private BackupRecords() {}

  public static @Nullable BackupRecord find(ClusterImage image, String id) {
    String text = image.properties().get(BackupRecord.PREFIX + id);
    return text == null ? null : BackupCodec.decode(text);
  }

  /** Returns all records, oldest first, including those that are being deleted. */
  public static Stream<BackupRecord> all(ClusterImage image) {
    return after(image, "");
  }

  /** Like {@link #all}, for the backups whose ID sorts after {@code id}. */
  public static Stream<BackupRecord> after(ClusterImage image, String id) {
    return ClusterProperties.withPrefix(image, BackupRecord.PREFIX)
        .tailMap(BackupRecord.PREFIX + id, false)
        .values()
        .stream()
        .map(BackupCodec::decode);
  }

  /** Returns the records with one status, without decoding the others. */
  public static List<BackupRecord> withStatus(ClusterImage image, BackupRecord.Status status) {
    return ClusterProperties.withPrefix(image, BackupRecord.PREFIX).values().stream()
        .filter(text -> text.contains(status.name()))
        .map(BackupCodec::decode)
        .filter(backup -> backup.status() == status)
        .toList();
  }

  /** Returns the SYSTEM backups whose items have not been counted. */
  public static List<BackupRecord> uncounted(ClusterImage image) {
    return ClusterProperties.withPrefix(image, BackupRecord.PREFIX).values().stream()
        .filter(text -> text.contains("\"type\":\"SYSTEM\"") && !text.contains("\"counted\":true"))
        .map(BackupCodec::decode)
        .toList();
  }

  /** Stores a record, provided that its property is still as in {@code basis}. */
  public static PropertyChange put(ClusterImage basis, BackupRecord backup) {
    return PropertyChange.replace(
        backup.key(), basis.properties().get(backup.key()), BackupCodec.encode(backup));
  }

  /** Removes a record, provided that its property is still as in {@code basis}. */
  public static PropertyChange remove(ClusterImage basis, BackupRecord backup) {
    return PropertyChange.replace(backup.key(), basis.properties().get(backup.key()), null);
  }
}
