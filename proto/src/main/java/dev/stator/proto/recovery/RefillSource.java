package dev.stator.proto.recovery;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.clusterbackup.ClusterBackup;
import dev.stator.model.datajob.SnapshotSource;
import dev.stator.model.global.GlobalTable;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.Keyspace;
import dev.stator.model.load.LoadTarget;
import dev.stator.model.pitr.Window;
import dev.stator.model.table.ReplicaIdentity;
import dev.stator.model.tablebackup.BackupRecord;
import dev.stator.proto.global.GlobalTableCodec;
import dev.stator.proto.pitr.PitrProperties;
import dev.stator.proto.tablebackup.BackupRecords;
import dev.stator.proto.tablebackup.ClusterBackupRecords;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Where one table's items in a lost key range come from.
 *
 * @param millis the time of the archived items, since 1970; 0 if none are loaded
 * @param backupId empty unless the kind is BACKUP or CLUSTER_BACKUP
 */
public record RefillSource(LoadTarget table, Kind kind, long millis, String backupId) {
  /** The names are a public interface. */
  public enum Kind {
    PITR,
    BACKUP,
    CLUSTER_BACKUP,
    /** The other replicas of a global table copy it back. An archive would undo their writes. */
    OTHER_REGIONS,
    /** The operator has chosen to leave the table empty. */
    SKIPPED,
    NONE
  }

  /**
   * Returns the most recent source of each table that has items in a range. It leaves out known
   * damage.
   *
   * @param refills tests whether the table with a name may be loaded
   */
  public static List<RefillSource> all(
      ClusterImage image, KeyRange range, Predicate<String> refills) {
    var backups = new HashMap<String, BackupRecord>();
    for (var backup : BackupRecords.withStatus(image, BackupRecord.Status.AVAILABLE)) {
      backups.merge(
          backup.table().tableUuid(),
          backup,
          (one, other) -> one.createdMillis() >= other.createdMillis() ? one : other);
    }
    var globalTables =
        image.propertySet().withPrefix(GlobalTable.PROPERTY_PREFIX).values().stream()
            .map(GlobalTableCodec::decode)
            .toList();
    var clusterBackups = ClusterBackupRecords.own(image);
    var sources = new ArrayList<RefillSource>();
    for (var table : image.tables().values()) {
      if (table.status() == TableRecord.Status.DELETING
          || Keyspace.tableRanges(table.schema()).stream().noneMatch(range::overlaps)) {
        continue;
      }
      if (hasOtherRegions(table, globalTables)) {
        sources.add(without(table, Kind.OTHER_REGIONS));
      } else {
        var clusterBackup = newestWith(table, clusterBackups);
        var newest = newest(image, table, backups.get(table.tableUuid()), clusterBackup);
        sources.add(
            newest.usesArchive() && !refills.test(table.name())
                ? without(table, Kind.SKIPPED)
                : newest);
      }
    }
    return sources;
  }

  private static boolean hasOtherRegions(TableRecord table, List<GlobalTable> globalTables) {
    var identity = table.schema().replica();
    return identity != null
        && globalTables.stream()
            .filter(
                each -> each.account().equals(table.account()) && each.name().equals(table.name()))
            .anyMatch(
                each -> isMember(each, identity) && !each.peersOf(identity.region()).isEmpty());
  }

  private static boolean isMember(GlobalTable global, ReplicaIdentity identity) {
    var self = global.replica(identity.region());
    return self != null
        && self.status().isMember()
        && global.schemaIncarnation(self) == identity.incarnation();
  }

  /**
   * A backup that ran after the loss lacks the lost partition's tables. One that may lack the table
   * is therefore the last choice.
   */
  private static @Nullable ClusterBackup newestWith(
      TableRecord table, List<ClusterBackup> backups) {
    return backups.stream()
        .filter(each -> !each.damaged() && table.createdMillis() <= each.createdMillis())
        .filter(each -> !each.failedUuids().contains(table.tableUuid()))
        .max(
            Comparator.comparing(ClusterBackup::listsAllFailures)
                .thenComparingLong(ClusterBackup::createdMillis))
        .orElse(null);
  }

  private static RefillSource newest(
      ClusterImage image,
      TableRecord table,
      @Nullable BackupRecord backup,
      @Nullable ClusterBackup clusterBackup) {
    var target = LoadTarget.of(table);
    var candidates = new ArrayList<>(List.of(without(table, Kind.NONE)));
    var archive = PitrProperties.of(image, table);
    var windows =
        archive == null
            ? List.<Window>of()
            : archive.integrity().intact(archive.stored(PitrProperties.watermarkMillis(image)));
    if (!windows.isEmpty()) {
      candidates.add(new RefillSource(target, Kind.PITR, windows.getLast().toMillis(), ""));
    }
    if (backup != null) {
      candidates.add(new RefillSource(target, Kind.BACKUP, backup.createdMillis(), backup.id()));
    }
    if (clusterBackup != null) {
      candidates.add(
          new RefillSource(
              target, Kind.CLUSTER_BACKUP, clusterBackup.createdMillis(), clusterBackup.id()));
    }
    return Collections.max(candidates, Comparator.comparingLong(RefillSource::millis));
  }

  private static RefillSource without(TableRecord table, Kind kind) {
    return new RefillSource(LoadTarget.of(table), kind, 0, "");
  }

  public static int countArchived(List<RefillSource> sources) {
    return (int) sources.stream().filter(RefillSource::usesArchive).count();
  }

  public boolean usesArchive() {
    return kind == Kind.PITR || !backupId.isEmpty();
  }

  /** Returns the attributes that keep a table backup or a PITR archive while a job reads it. */
  public Map<String, String> pin() {
    return switch (kind) {
      case PITR -> new SnapshotSource.PointInTime(table.tableUuid(), millis).attributes();
      case BACKUP -> new SnapshotSource.Backup(backupId).attributes();
      case CLUSTER_BACKUP, OTHER_REGIONS, SKIPPED, NONE -> Map.of();
    };
  }
}
