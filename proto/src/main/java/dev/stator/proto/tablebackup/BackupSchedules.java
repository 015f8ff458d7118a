package dev.stator.proto.tablebackup;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.ClusterProperties;
import dev.stator.model.cluster.PropertyChange;
import dev.stator.model.cluster.PropertyFamily;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.tablebackup.BackupArn;
import dev.stator.model.tablebackup.BackupSchedule;
import dev.stator.model.tablebackup.BackupSchedule.Identity;
import dev.stator.model.tablebackup.ScheduledRun;
import dev.stator.proto.json.JsonText;
import dev.stator.proto.json.JsonTree;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Reads the backup schedules of a cluster map and their runs, and builds changes for them. */
public final class BackupSchedules {
  /**
   * How a schedule is doing.
   *
   * @param failures why the last backup of a table failed, by table key
   * @param overdue the keys of the tables whose backup is late or has a future date, and of named
   *     tables that are missing
   */
  public record Health(SortedMap<String, String> failures, List<String> overdue) {}

  /** Stands for the table key in the {@link Health} of a schedule of cluster backups. */
  public static final String WHOLE_CLUSTER = "(cluster)";

  /** Starts the key of the last run of a schedule of cluster backups. The name follows. */
  public static final String CLUSTER_RUN_PREFIX = "cluster-backup-run/";

  private BackupSchedules() {}

  public static List<BackupSchedule> all(ClusterImage image) {
    return ClusterProperties.withPrefix(image, BackupSchedule.PREFIX).values().stream()
        .map(BackupSchedules::decode)
        .toList();
  }

  /** Adds a schedule, provided that none has its name. */
  public static PropertyChange add(BackupSchedule schedule) {
    return PropertyChange.replace(schedule.key(), null, encode(schedule));
  }

  /** Replaces the schedule with that name, provided that it is still as in {@code basis}. */
  public static PropertyChange replace(ClusterImage basis, BackupSchedule schedule) {
    return PropertyChange.replace(
        schedule.key(), basis.properties().get(schedule.key()), encode(schedule));
  }

  /** Returns a change that has no effect, but fails if the schedule differs from {@code basis}. */
  public static PropertyChange unchanged(ClusterImage basis, BackupSchedule schedule) {
    String text = basis.properties().get(schedule.key());
    return PropertyChange.replace(schedule.key(), text, text);
  }

  /** Returns the tables that a schedule covers and that can be backed up. */
  public static List<TableRecord> tables(ClusterImage image, BackupSchedule schedule) {
    if (schedule.cluster()) {
      return List.of();
    }
    var tables =
        schedule.tables().isEmpty()
            ? image.tables().values().stream()
            : schedule.tables().stream().flatMap(key -> Stream.ofNullable(image.tables().get(key)));
    return tables
        .filter(table ->
            table.status() == TableRecord.Status.ACTIVE
                || table.status() == TableRecord.Status.UPDATING)
        .toList();
  }

  /** Returns when a table was created, or 0 if the recorded time is in the future. */
  public static long createdMillis(TableRecord table, long nowMillis) {
    return table.createdMillis() > nowMillis + BackupSchedule.CLOCK_TOLERANCE_MILLIS
        ? 0
        : table.createdMillis();
  }

  private static String runKey(TableRecord table, BackupSchedule schedule) {
    return ClusterProperties.tableKey(table, schedule.key());
  }

  public static ScheduledRun run(ClusterImage image, BackupSchedule schedule, TableRecord table) {
    return run(image, schedule, runKey(table, schedule));
  }

  public static ScheduledRun clusterRun(ClusterImage image, BackupSchedule schedule) {
    return run(image, schedule, CLUSTER_RUN_PREFIX + schedule.name());
  }

  private static ScheduledRun run(ClusterImage image, BackupSchedule schedule, String key) {
    String text = image.properties().get(key);
    if (text == null) {
      return ScheduledRun.NONE;
    }
    var tree = JsonTree.read(text);
    // A run of an earlier schedule with the same name does not count.
    return tree.number("first") != schedule.firstMillis()
        ? ScheduledRun.NONE
        : new ScheduledRun(
            tree.number("due"),
            tree.number("started"),
            tree.text("backup", ""),
            tree.flag("running"),
            tree.number("lastSuccess"),
            tree.text("failure", ""));
  }

  /** Stores a run, provided that its property is still as in {@code basis}. */
  public static PropertyChange putRun(
      ClusterImage basis, BackupSchedule schedule, TableRecord table, ScheduledRun run) {
    return putRun(basis, schedule, runKey(table, schedule), run);
  }

  public static PropertyChange putClusterRun(
      ClusterImage basis, BackupSchedule schedule, ScheduledRun run) {
    return putRun(basis, schedule, CLUSTER_RUN_PREFIX + schedule.name(), run);
  }

  private static PropertyChange putRun(
      ClusterImage basis, BackupSchedule schedule, String key, ScheduledRun run) {
    String text =
        JsonText.object(out -> {
          out.writeNumberField("first", schedule.firstMillis());
          out.writeNumberField("due", run.dueMillis());
          out.writeNumberField("started", run.startedMillis());
          out.writeStringField("backup", run.backupId());
          out.writeBooleanField("running", run.running());
          out.writeNumberField("lastSuccess", run.lastSuccessMillis());
          out.writeStringField("failure", run.failure());
        });
    return PropertyChange.replace(key, basis.properties().get(key), text);
  }

  /** Returns the removals of the runs whose schedule no longer exists. */
  public static List<PropertyChange> removeUnusedRuns(ClusterImage image) {
    var removals = new ArrayList<PropertyChange>();
    image
        .propertySet()
        .tableKeys(PropertyFamily.BACKUP_SCHEDULES)
        .forEach(key -> {
          String suffix = key.substring(key.lastIndexOf('|') + 1);
          if (suffix.startsWith(BackupSchedule.PREFIX) && !image.properties().containsKey(suffix)) {
            removals.add(PropertyChange.replace(key, image.properties().get(key), null));
          }
        });
    ClusterProperties.withPrefix(image, CLUSTER_RUN_PREFIX)
        .forEach((key, value) -> {
          if (!image
              .properties()
              .containsKey(BackupSchedule.PREFIX + key.substring(CLUSTER_RUN_PREFIX.length()))) {
            removals.add(PropertyChange.replace(key, value, null));
          }
        });
    return removals;
  }

  public static Health health(ClusterImage image, BackupSchedule schedule, long nowMillis) {
    var failures = new TreeMap<String, String>();
    var overdue = new ArrayList<String>();
    if (schedule.cluster()) {
      var run = clusterRun(image, schedule);
      if (!run.failure().isEmpty()) {
        failures.put(WHOLE_CLUSTER, run.failure());
      }
      // A restored schedule has missed no run of this cluster.
      var restore = ClusterBackupRecords.restore(image);
      long restoredMillis =
          restore == null ? 0 : BackupArn.createdMillis(restore.jobIds().getLast());
      if (schedule
          .asOf(nowMillis)
          .isOverdue(Math.max(run.lastSuccessMillis(), restoredMillis), nowMillis)) {
        overdue.add(WHOLE_CLUSTER);
      }
    }
    for (var table : tables(image, schedule)) {
      String key = ClusterImage.tableKey(table.account(), table.region(), table.name());
      var run = run(image, schedule, table);
      if (!run.failure().isEmpty()) {
        failures.put(key, run.failure());
      }
      long sinceMillis = Math.max(run.lastSuccessMillis(), createdMillis(table, nowMillis));
      if (sinceMillis > nowMillis + BackupSchedule.CLOCK_TOLERANCE_MILLIS
          || schedule.asOf(nowMillis).isOverdue(sinceMillis, nowMillis)) {
        overdue.add(key);
      }
    }
    schedule.tables().stream()
        .filter(key -> !image.tables().containsKey(key))
        .forEach(overdue::add);
    return new Health(failures, overdue);
  }

  /** Returns the value of a schedule's property. */
  public static String encode(BackupSchedule schedule) {
    return JsonText.object(out -> {
      out.writeStringField("name", schedule.name());
      out.writeArrayFieldStart("tables");
      for (String table : schedule.tables()) {
        out.writeString(table);
      }
      out.writeEndArray();
      out.writeNumberField("first", schedule.firstMillis());
      out.writeNumberField("period", schedule.periodMillis());
      out.writeNumberField("keepCount", schedule.keepCount());
      out.writeNumberField("keepMillis", schedule.keepMillis());
      if (schedule.cluster()) {
        out.writeBooleanField("cluster", true);
      }
      if (schedule.expiresDeletedTables()) {
        out.writeBooleanField("expiresDeletedTables", true);
      }
      var identity = schedule.identity();
      if (!identity.equals(Identity.ofFirstRun(schedule.firstMillis()))) {
        out.writeStringField("id", identity.id());
        out.writeNumberField("namedSince", identity.namedSinceMillis());
      }
    });
  }

  /** Reads the value of a schedule's property. */
  public static BackupSchedule decode(String text) {
    var tree = JsonTree.read(text);
    String id = tree.text("id", "");
    return new BackupSchedule(
        tree.text("name", ""),
        tree.texts("tables"),
        tree.number("first"),
        tree.number("period"),
        (int) tree.number("keepCount"),
        tree.number("keepMillis"),
        tree.flag("cluster"),
        tree.flag("expiresDeletedTables"),
        id.isEmpty()
            ? Identity.ofFirstRun(tree.number("first"))
            : new Identity(id, tree.number("namedSince")));
  }
}
