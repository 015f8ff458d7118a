package dev.stator.admin.tablebackup;

import dev.stator.admin.AdminClient;
import dev.stator.admin.AdminException;
import dev.stator.coordination.tablebackup.BackupRequests;
import dev.stator.coordination.tablebackup.ClusterBackupRequests;
import dev.stator.coordination.tablebackup.ScheduleChange;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.ClusterProperties;
import dev.stator.model.cluster.PropertyChange;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.datajob.DataJob;
import dev.stator.model.datajob.ObjectStoreProperty;
import dev.stator.model.error.ErrorCode;
import dev.stator.model.error.RequestException;
import dev.stator.model.load.TableLoad;
import dev.stator.model.pitr.ArchiveSummary;
import dev.stator.model.settings.BackupSettings;
import dev.stator.model.tablebackup.BackupRecord;
import dev.stator.model.tablebackup.BackupSchedule;
import dev.stator.proto.tablebackup.BackupRecords;
import dev.stator.proto.tablebackup.BackupSchedules;
import dev.stator.proto.tablebackup.ClusterBackupRecords;
import dev.stator.rpc.control.PropertiesClient;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Creates, verifies and deletes the backups of all accounts and regions, and changes schedules.
 * Calls block, and throw {@link AdminException}.
 */
public final class BackupAdmin {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
  private static final int ATTEMPTS_MAX = 20;
  private static final int SCHEDULES_MAX = 100;

  private final AdminClient admin;
  private final InstantSource clock;

  record Edit<R>(List<PropertyChange> changes, R result) {}

  public BackupAdmin(AdminClient admin, InstantSource clock) {
    this.admin = admin;
    this.clock = clock;
  }

  /** Returns the backups that have not been deleted, oldest first. */
  public static List<BackupRecord> list(ClusterImage image) {
    return BackupRecords.all(image)
        .filter(backup -> backup.status() != BackupRecord.Status.DELETING)
        .toList();
  }

  /** Finds a backup by its ARN, its ID or its name. */
  public static BackupRecord find(ClusterImage image, String reference) {
    var found = matching(image, reference);
    if (found.isEmpty() && ClusterBackupRecords.find(image, reference) != null) {
      throw new AdminException(
          reference + " is a cluster backup.",
          "Restore a table with 'stator cluster restore --backup "
              + reference
              + " --table NAME'. For other tasks, see 'stator cluster backup --help'.");
    }
    if (found.isEmpty()) {
      throw new AdminException(
          "There is no backup " + reference + ".", "Run 'stator backup list' to see the backups.");
    }
    if (found.size() > 1) {
      throw AdminException.invalidInput(
          found.size() + " backups have the name " + reference + ".",
          "Use an ID from 'stator backup list'. The newest is " + found.getLast().id() + ".");
    }
    return found.getFirst();
  }

  /** Starts a backup. The job has the backup's ID. */
  public DataJob create(Function<ClusterImage, TableRecord> table, String name) {
    return submit(
        image -> BackupRequests.create(image, table.apply(image), name, "", clock.millis()));
  }

  /** Starts the verification of a backup, or of the point-in-time archive with that ID. */
  public DataJob verify(String reference) throws InterruptedException {
    var archive = archive(reference);
    if (archive == null) {
      return submit(image -> BackupRequests.verify(image, find(image, reference), clock.millis()));
    }
    if (admin.image().clusterVersion() < BackupSettings.VERIFY_SINCE_VERSION) {
      throw new AdminException(
          "The verification of archives needs cluster version "
              + BackupSettings.VERIFY_SINCE_VERSION
              + ".",
          "Upgrade every process, then run 'stator upgrade finalize'.");
    }
    if (archive.status() == ArchiveSummary.Status.UNREADABLE) {
      throw new AdminException(
          "The archive cannot be read.", "'stator backup list' names the damaged object.");
    }
    return submit(_ -> BackupRequests.verify(archive, clock.millis()));
  }

  private @Nullable ArchiveSummary archive(String id) throws InterruptedException {
    if (!matching(admin.image(), id).isEmpty()) {
      return null;
    }
    return ArchiveListing.read(admin, "", clock.millis()).archives().stream()
        .filter(archive -> archive.id().equals(id))
        .findAny()
        .orElse(null);
  }

  private static List<BackupRecord> matching(ClusterImage image, String reference) {
    return list(image).stream()
        .filter(backup ->
            List.of(backup.arn().toString(), backup.id(), backup.name()).contains(reference))
        .toList();
  }

  DataJob submit(Function<ClusterImage, BackupRequests.Submission> request) {
    return update(image -> {
      var submission = request.apply(image);
      return new Edit<>(submission.changes(), submission.job());
    });
  }

  public BackupRecord delete(String reference) {
    return update(image -> {
      var backup = find(image, reference);
      var change = BackupRequests.delete(image, backup, clock.millis());
      return new Edit<>(List.of(change), backup.with(BackupRecord.Status.DELETING));
    });
  }

  /** Asks a running job to stop and to remove its partial work. */
  public DataJob cancel(String jobId) {
    return update(image -> {
      var aborting = cancelled(job(image, jobId));
      return new Edit<>(List.of(aborting.replacing(image)), aborting);
    });
  }

  static DataJob cancelled(DataJob job) {
    if (job.ended()) {
      throw new AdminException(
          "The job " + job.id() + " has already ended.", "Nothing was changed.");
    }
    if (job.attributes().containsKey(TableLoad.COMPLETE)) {
      throw new AdminException(
          "The job " + job.id() + " has loaded all items and can no longer be cancelled.",
          "Delete the table " + job.tableName() + " when it is ACTIVE.");
    }
    return job.aborting(DataJob.Failure.CANCELLED);
  }

  public static DataJob job(ClusterImage image, String jobId) {
    var job = DataJob.find(image, jobId);
    if (job == null) {
      throw new AdminException(
          "There is no job " + jobId + ".", "Run 'stator backup jobs' to see the jobs.");
    }
    return job;
  }

  /** Reports a job's state until {@code done} accepts it, and returns that state. */
  public DataJob follow(String jobId, Predicate<DataJob> done, Consumer<DataJob> progress)
      throws InterruptedException {
    while (true) {
      var job = job(admin.image(), jobId);
      if (done.test(job)) {
        return job;
      }
      progress.accept(job);
      Thread.sleep(POLL_INTERVAL);
    }
  }

  public BackupSchedule add(BackupSchedule schedule) {
    return update(image -> {
      if (schedule.cluster()) {
        ClusterBackupRequests.requireVersion(image);
      }
      if (image.properties().containsKey(schedule.key())) {
        throw new AdminException(
            "The schedule " + schedule.name() + " exists.",
            "Change it with 'stator backup schedule change', or use another name.");
      }
      if (BackupSchedules.all(image).size() >= SCHEDULES_MAX) {
        throw new AdminException(
            "There is a limit of " + SCHEDULES_MAX + " schedules.",
            "One schedule can cover many tables.");
      }
      var added = ScheduleChange.added(image, schedule);
      return new Edit<>(List.of(BackupSchedules.add(added)), added);
    });
  }

  public static BackupSchedule schedule(ClusterImage image, String name) {
    return BackupSchedules.all(image).stream()
        .filter(each -> each.name().equals(name))
        .findFirst()
        .orElseThrow(() ->
            new AdminException(
                "There is no schedule " + name + ".",
                "Run 'stator backup schedule list' for the names."));
  }

  /** Returns what {@link #replace} would do. */
  public ScheduleChange preview(BackupSchedule expected, BackupSchedule changed) {
    return decide(
        image -> new ScheduleChange(image, expected, changed, clock.millis()), admin.image());
  }

  /**
   * Replaces a schedule by one with the same name, unless it has changed since it was read.
   *
   * @param confirmation that of the {@link #preview}. It is needed if the change deletes backups.
   */
  public BackupSchedule replace(
      BackupSchedule expected, BackupSchedule changed, @Nullable String confirmation) {
    return update(image -> {
      var change = new ScheduleChange(image, expected, changed, clock.millis());
      return new Edit<>(List.of(change.confirmedBy(confirmation)), change.schedule());
    });
  }

  /** Removes a schedule and keeps its backups. */
  public BackupSchedule removeSchedule(String name) {
    return update(image -> {
      var schedule = schedule(image, name);
      return new Edit<>(List.of(PropertyChange.remove(schedule.key())), schedule);
    });
  }

  /** Applies an edit, and waits until the client's map shows it. A conflict repeats the edit. */
  <R> R update(Function<ClusterImage, Edit<R>> editor) {
    var image = admin.image();
    if (image.clusterVersion() < ClusterProperties.SINCE_VERSION) {
      throw new AdminException(
          "Backups need cluster version " + ClusterProperties.SINCE_VERSION + ".",
          "Upgrade every process, then run 'stator upgrade finalize'.");
    }
    if (!ObjectStoreProperty.isConfigured(image)) {
      throw new AdminException(ObjectStoreProperty.MISSING, "Nothing was changed.");
    }
    for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
      var edit = decide(editor, image);
      var applied =
          admin.ask(client -> new PropertiesClient(client).change(edit.changes(), TIMEOUT));
      image = admin.imageAtLeast(applied.orElse(image.version() + 1));
      if (applied.isPresent()) {
        return edit.result();
      }
    }
    throw new AdminException("Other requests keep changing the same record.", "Try again.");
  }

  private static <R> R decide(Function<ClusterImage, R> editor, ClusterImage image) {
    try {
      return editor.apply(image);
    } catch (RequestException e) {
      String problem = String.valueOf(e.getMessage()).replaceFirst("\\.?$", ".");
      throw e.code() == ErrorCode.VALIDATION
          ? AdminException.invalidInput(problem, "Nothing was changed.")
          : new AdminException(problem, "Nothing was changed.");
    }
  }
}
