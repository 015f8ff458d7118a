package dev.stator.coordination.tablebackup;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.ClusterProperties;
import dev.stator.model.cluster.PropertyChange;
import dev.stator.model.cluster.PropertyFamily;
import dev.stator.model.cluster.TableDescriptor;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.datajob.DataJob;
import dev.stator.model.datajob.SnapshotSource;
import dev.stator.model.definition.TableDefinitionBuilder;
import dev.stator.model.error.ErrorCode;
import dev.stator.model.error.RequestException;
import dev.stator.model.pitr.ArchiveSummary;
import dev.stator.model.tablebackup.BackupArn;
import dev.stator.model.tablebackup.BackupRecord;
import dev.stator.proto.definition.TableDefinitionCodec;
import dev.stator.proto.tablebackup.BackupCodec;
import dev.stator.proto.tablebackup.BackupRecords;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Decides requests to create, verify and delete backups. Each method returns the changes that must
 * be applied atomically, or throws DynamoDB's {@link RequestException}.
 */
public final class BackupRequests {
  /** The attribute of a backup's job that identifies the table. The job has the backup's ID. */
  public static final String TABLE_UUID = "tableUuid";

  /** The attribute that lets a job remove its feed consumer after the table is gone. */
  public static final String TABLE_ID = "tableId";

  /** The last part of the quota, of which a table can use only a share. */
  private static final long RESERVE_BYTES = 2 << 20;

  /** The attribute of a verification that names a point-in-time archive. */
  public static final String ARCHIVE_ID = "archiveId";

  private static final String CONSUMER_PREFIX = "backup/";
  private static final Duration MAP_LAG_MAX = Duration.ofMinutes(10);
  private static final int RUNNING_MAX = 50;
  private static final Pattern NAME = Pattern.compile("[a-zA-Z0-9_.-]{3,255}");

  /** A new job, and the changes that submit it. */
  public record Submission(DataJob job, List<PropertyChange> changes) {
    /** Returns the submission of the same job with more attributes. */
    public Submission with(Map<String, String> attributes) {
      var changed = job.with(attributes);
      return new Submission(
          changed,
          changes.stream()
              .map(change -> change.key().equals(job.property()) ? changed.creation() : change)
              .toList());
    }
  }

  private BackupRequests() {}

  /**
   * @param schedule the label of the schedule that makes the request, or empty
   */
  public static Submission create(
      ClusterImage image, TableRecord table, String name, String schedule, long nowMillis) {
    return create(image, table, name, schedule, nowMillis, nowMillis);
  }

  /**
   * @param idMillis the time in the backup's ID, from which a schedule counts its age
   */
  public static Submission create(
      ClusterImage image,
      TableRecord table,
      String name,
      String schedule,
      long nowMillis,
      long idMillis) {
    checkCreation(image, table, name);
    var job =
        DataJob.start(
            DataJob.Kind.BACKUP,
            table.account(),
            table.region(),
            table.name(),
            idMillis,
            Map.of(
                TABLE_UUID,
                table.tableUuid(),
                TABLE_ID,
                Integer.toString(table.schema().tableId())));
    var backup =
        new BackupRecord(
            job.id(),
            name,
            BackupRecord.Type.USER,
            withoutTags(table),
            nowMillis,
            0,
            image.clusterId(),
            schedule,
            BackupRecord.Status.REQUESTED,
            BackupRecord.Size.NONE,
            BackupRecord.Pins.NONE);
    var record = PropertyChange.replace(backup.key(), null, BackupCodec.encode(backup));
    return new Submission(job, List.of(record, job.creation()));
  }

  private static void checkCreation(ClusterImage image, TableRecord table, String name) {
    if (!NAME.matcher(name).matches()) {
      throw RequestException.validation(
          "A backup's name has 3 to 255 of the characters a-z, A-Z, 0-9, '_', '-' and '.'");
    }
    boolean creating = table.status() == TableRecord.Status.CREATING;
    if (creating || table.status() == TableRecord.Status.DELETING) {
      throw new RequestException(
          ErrorCode.TABLE_IN_USE,
          "Table is being " + (creating ? "created: " : "deleted: ") + table.name());
    }
    var replica = table.schema().replica();
    if (replica != null && !replica.acceptsWrites()) {
      throw new RequestException(
          ErrorCode.TABLE_IN_USE, "Replica is being created or deleted: " + table.name());
    }
    if (running(image).count() >= RUNNING_MAX) {
      throw new RequestException(
          ErrorCode.LIMIT_EXCEEDED,
          "Subscriber limit exceeded: Only "
              + RUNNING_MAX
              + " backups can be created simultaneously");
    }
    checkSpace(image, table);
  }

  /** The tables with the most backups are refused first, which leaves space for the others. */
  private static void checkSpace(ClusterImage image, TableRecord table) {
    long free = freeBytes(image);
    if (free <= 0) {
      throw new RequestException(
          ErrorCode.LIMIT_EXCEEDED,
          "Subscriber limit exceeded: " + PropertyFamily.TABLE_BACKUPS.refusal());
    }
    if (free <= RESERVE_BYTES && recordBytes(image, table) > free) {
      throw new RequestException(
          ErrorCode.LIMIT_EXCEEDED,
          "Subscriber limit exceeded: The metadata family '%s' is nearly full, and the rest is reserved for tables with fewer backups than %s. Delete old backups."
              .formatted(PropertyFamily.TABLE_BACKUPS.id(), table.name()));
    }
  }

  /** Returns the space of a table's records, without decoding them. */
  private static long recordBytes(ClusterImage image, TableRecord table) {
    return ClusterProperties.withPrefix(image, BackupRecord.PREFIX).entrySet().stream()
        .filter(each -> each.getValue().contains(table.tableUuid()))
        .mapToLong(each -> ClusterProperties.heapBytes(each.getKey(), each.getValue()))
        .sum();
  }

  /** Returns the space that is left for the records of backups. */
  public static long freeBytes(ClusterImage image) {
    var family = PropertyFamily.TABLE_BACKUPS;
    return family.quotaBytes() - image.propertySet().heapBytes(family);
  }

  private static TableDescriptor withoutTags(TableRecord table) {
    var definition = new TableDefinitionBuilder(TableDefinitionCodec.current(table));
    definition.tags = new TreeMap<>();
    definition.streamTags = new TreeMap<>();
    definition.replica = null;
    return new TableDescriptor(
        table.name(),
        table.account(),
        table.region(),
        table.tableUuid(),
        table.createdMillis(),
        table.schema().partitionKey(),
        table.schema().sortKey(),
        TableDefinitionCodec.encode(definition.build()));
  }

  /** Returns the name of the change feed consumer that a backup's job registers. */
  public static String consumerName(String backupId) {
    return CONSUMER_PREFIX + backupId;
  }

  /**
   * Whether a consumer belongs to a backup whose job will not remove it. A former leader can
   * register one late, and a metadata restore can lose a job.
   */
  public static boolean isAbandonedConsumer(ClusterImage image, String name, long nowMillis) {
    if (!name.startsWith(CONSUMER_PREFIX)) {
      return false;
    }
    String id = name.substring(CONSUMER_PREFIX.length());
    var job = DataJob.find(image, id);
    // A job that is missing from the map may just be newer than the map.
    return job != null
        ? job.ended()
        : BackupArn.isId(id) && nowMillis - BackupArn.createdMillis(id) > MAP_LAG_MAX.toMillis();
  }

  /** Whether a backup of the table is being created. */
  public static boolean isBackingUp(ClusterImage image, TableRecord table) {
    return running(image)
        .filter(job -> job.attribute(TABLE_UUID).equals(table.tableUuid()))
        .flatMap(job -> Stream.ofNullable(BackupRecords.find(image, job.id())))
        .anyMatch(BackupRecord::isBeingCreated);
  }

  private static Stream<DataJob> running(ClusterImage image) {
    return DataJob.active(image).stream()
        .filter(job -> job.kind() == DataJob.Kind.BACKUP && job.state() == DataJob.State.RUNNING);
  }

  /** Starts a job that reads every object of a backup. */
  public static Submission verify(ClusterImage image, BackupRecord backup, long nowMillis) {
    requireComplete(backup);
    var table = backup.table();
    var job =
        DataJob.start(
            DataJob.Kind.VERIFY,
            table.account(),
            table.region(),
            table.name(),
            nowMillis,
            new SnapshotSource.Backup(backup.id()).attributes());
    // A deletion that was decided before the job existed now fails its compare-and-set.
    var touched = backup.with(backup.pins().touched());
    return new Submission(job, List.of(BackupRecords.put(image, touched), job.creation()));
  }

  /** Starts a job that reads every object of an archive. */
  public static Submission verify(ArchiveSummary archive, long nowMillis) {
    var attributes =
        new HashMap<>(new SnapshotSource.PointInTime(archive.tableUuid(), 0).attributes());
    attributes.put(ARCHIVE_ID, archive.id());
    var job =
        DataJob.start(
            DataJob.Kind.VERIFY,
            archive.account(),
            archive.region(),
            archive.tableName(),
            nowMillis,
            attributes);
    return new Submission(job, List.of(job.creation()));
  }

  /** Marks a backup as deleted. The control plane then removes its objects and its record. */
  public static PropertyChange delete(ClusterImage image, BackupRecord backup, long nowMillis) {
    if (backup.type() == BackupRecord.Type.SYSTEM) {
      throw RequestException.validation(
          "Invalid Request: User is not allowed to delete the system backup with arn %s. It will automatically expire on %s"
              .formatted(backup.arn(), Instant.ofEpochMilli(backup.expiryMillis())));
    }
    requireComplete(backup);
    ClusterBackupRequests.requireNotDrillOf(image, backup.clusterId());
    if (isBeingRead(image, backup, nowMillis)) {
      throw new RequestException(
          ErrorCode.BACKUP_IN_USE, "Backup is being restored or verified: " + backup.arn());
    }
    return BackupRecords.put(image, backup.with(BackupRecord.Status.DELETING));
  }

  public static boolean isBeingRead(ClusterImage image, BackupRecord backup, long nowMillis) {
    return backup.pins().isHeld(nowMillis)
        || SnapshotSource.inUse(image).contains(new SnapshotSource.Backup(backup.id()));
  }

  private static void requireComplete(BackupRecord backup) {
    if (backup.isBeingCreated()) {
      throw new RequestException(
          ErrorCode.BACKUP_IN_USE, "Backup is being created: " + backup.arn());
    }
  }
}
