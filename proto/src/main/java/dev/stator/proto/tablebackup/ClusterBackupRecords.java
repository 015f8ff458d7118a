package dev.stator.proto.tablebackup;

import com.fasterxml.jackson.core.JsonProcessingException;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.ClusterProperties;
import dev.stator.model.cluster.PropertyChange;
import dev.stator.model.clusterbackup.ClusterBackup;
import dev.stator.model.clusterbackup.ClusterRestore;
import dev.stator.model.clusterbackup.RestoreReport;
import dev.stator.model.clusterbackup.RestoreRequest;
import dev.stator.model.datajob.DataJob;
import dev.stator.proto.json.JsonMappers;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Reads and writes the cluster properties and job attributes of cluster backups and restores. */
public final class ClusterBackupRecords {
  /** The attribute of a backup's job that names its schedule. */
  public static final String SCHEDULE = "schedule";

  /**
   * The job attribute that names the backup of a verification, or of a restore of chosen tables.
   */
  public static final String BACKUP = "clusterBackup";

  private static final String REQUEST = "request";
  private static final String REPORT = "report";

  private ClusterBackupRecords() {}

  /** Returns the backups of all clusters, oldest first, including those that are being deleted. */
  public static List<ClusterBackup> all(ClusterImage image) {
    return ClusterProperties.withPrefix(image, ClusterBackup.PREFIX).values().stream()
        .map(text -> decode(text, ClusterBackup.class))
        .toList();
  }

  /**
   * Returns the deleted backups whose objects can be removed. It decodes no others. A deletion that
   * was decided just before a job began to read the backup waits for that job.
   */
  public static List<ClusterBackup> deleting(ClusterImage image) {
    return ClusterProperties.withPrefix(image, ClusterBackup.PREFIX).values().stream()
        .filter(text -> text.contains("\"deleting\":true"))
        .map(text -> decode(text, ClusterBackup.class))
        .filter(backup -> backup.deleting() && !hasReader(image, backup))
        .toList();
  }

  /** Whether a job that has not ended names the backup. */
  public static boolean hasReader(ClusterImage image, ClusterBackup backup) {
    return DataJob.active(image).stream()
        .anyMatch(job -> backup.id().equals(job.attributes().get(BACKUP)));
  }

  /** Returns the backups that have not been deleted, oldest first. Some may be damaged. */
  public static List<ClusterBackup> available(ClusterImage image) {
    return all(image).stream().filter(backup -> !backup.deleting()).toList();
  }

  /** Returns the available backups that this cluster has made, oldest first. */
  public static List<ClusterBackup> own(ClusterImage image) {
    return available(image).stream()
        .filter(backup -> backup.clusterId().equals(image.clusterId()))
        .toList();
  }

  /** Returns null if there is no such backup, or it is being deleted. */
  public static @Nullable ClusterBackup find(ClusterImage image, String id) {
    String text = image.properties().get(ClusterBackup.PREFIX + id);
    var backup = text == null ? null : decode(text, ClusterBackup.class);
    return backup == null || backup.deleting() ? null : backup;
  }

  public static boolean hasRoom(ClusterImage image) {
    return ClusterProperties.withPrefix(image, ClusterBackup.PREFIX).size()
        < ClusterBackup.RECORDS_MAX;
  }

  /** Stores a record, provided that its property is still as in {@code basis}. */
  public static PropertyChange put(ClusterImage basis, ClusterBackup backup) {
    return PropertyChange.replace(
        backup.key(), basis.properties().get(backup.key()), encode(backup));
  }

  /** Returns null if this cluster was never asked to restore another. */
  public static @Nullable ClusterRestore restore(ClusterImage image) {
    String text = image.properties().get(ClusterRestore.KEY);
    return text == null ? null : decode(text, ClusterRestore.class);
  }

  /** Stores the restore's state, provided that it is still as in {@code basis}. */
  public static PropertyChange put(ClusterImage basis, ClusterRestore restore) {
    return PropertyChange.replace(
        ClusterRestore.KEY, basis.properties().get(ClusterRestore.KEY), encode(restore));
  }

  /** Whether this cluster holds the result of a drill. */
  public static boolean isDrill(ClusterImage image) {
    var restore = restore(image);
    return restore != null
        && restore.request().drill()
        && restore.phase() != ClusterRestore.Phase.PLANNING;
  }

  /** Whether a restore runs, or has stopped halfway. Schedules must not run then. */
  public static boolean isRestoring(ClusterImage image) {
    var restore = restore(image);
    return restore != null && (restore.isHalfDone(image) || runningJob(image, restore) != null);
  }

  /** Returns the job that works on a restore, or null. */
  public static @Nullable DataJob runningJob(ClusterImage image, ClusterRestore restore) {
    var job = DataJob.find(image, restore.jobIds().getLast());
    return job == null || job.ended() ? null : job;
  }

  public static Map<String, String> attributes(RestoreRequest request) {
    return Map.of(REQUEST, encode(request));
  }

  public static RestoreRequest request(DataJob job) {
    return decode(job.attribute(REQUEST), RestoreRequest.class);
  }

  public static Map<String, String> attributes(RestoreReport report) {
    return Map.of(REPORT, encode(report));
  }

  /** Returns null until the job has a plan. */
  public static @Nullable RestoreReport report(DataJob job) {
    String text = job.attributes().get(REPORT);
    return text == null ? null : decode(text, RestoreReport.class);
  }

  private static String encode(Object value) {
    return JsonMappers.records().valueToTree(value).toString();
  }

  private static <T> T decode(String text, Class<T> type) {
    try {
      return JsonMappers.records().readValue(text, type);
    } catch (JsonProcessingException e) {
      throw new UncheckedIOException("A property is not a valid " + type.getSimpleName(), e);
    }
  }
}
