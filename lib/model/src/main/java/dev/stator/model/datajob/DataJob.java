package dev.stator.model.datajob;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.PropertyChange;
import dev.stator.model.cluster.TableDescriptor;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A backup, restore, export, import, bulk put, verification or step of a recovery. It is a cluster
 * property, so every process sees it in the map, and a new control plane leader resumes it.
 *
 * @param id 14 digits of the start time, a dash and 8 hexadecimal digits, as in DynamoDB's ARNs
 * @param tableName the table that the job reads or fills
 * @param endedMillis 0 until the job has ended
 * @param failure null unless the job has failed or was cancelled
 * @param attributes the parameters and results, which only the job's kind interprets
 */
public record DataJob(
    String id,
    Kind kind,
    String account,
    String region,
    String tableName,
    State state,
    long startedMillis,
    long endedMillis,
    @Nullable Failure failure,
    JobProgress progress,
    Map<String, String> attributes) {
  public static final String PREFIX = "data-job/";

  public enum Kind {
    BACKUP,
    VERIFY,
    RESTORE,
    EXPORT,
    IMPORT,
    /** Since cluster version 3. */
    BULK_PUT,
    /** This and the following kinds have no account, region or table. Since cluster version 3. */
    CLUSTER_BACKUP,
    CLUSTER_VERIFY,
    CLUSTER_RESTORE,
    /** Loads a recreated partition. */
    REFILL,
    INDEX_REPAIR;

    /** Whether only the admin certificate may submit, cancel or remove such a job. */
    public boolean needsAdmin() {
      return switch (this) {
        case BACKUP, VERIFY, RESTORE, EXPORT, IMPORT, BULK_PUT -> false;
        case CLUSTER_BACKUP, CLUSTER_VERIFY, CLUSTER_RESTORE, REFILL, INDEX_REPAIR -> true;
      };
    }
  }

  public enum State {
    RUNNING,
    /** The job has failed or was cancelled, and its partial work is being removed. */
    ABORTING,
    SUCCEEDED,
    FAILED,
    CANCELLED
  }

  /** Why a job did not succeed, as a FailureCode and a FailureMessage. */
  public record Failure(String code, String message) {
    public static final Failure CANCELLED =
        new Failure("Cancelled", "An operator cancelled the job.");
    private static final int MESSAGE_CHARS_MAX = 1_000;

    public Failure {
      message = message.substring(0, Math.min(message.length(), MESSAGE_CHARS_MAX));
    }

    boolean isCancellation() {
      return code.equals(CANCELLED.code);
    }
  }

  public DataJob {
    attributes = Map.copyOf(attributes);
  }

  /** Returns a new running job with a random ID. */
  public static DataJob start(
      Kind kind,
      String account,
      String region,
      String tableName,
      long nowMillis,
      Map<String, String> attributes) {
    String id =
        String.format(Locale.ROOT, "%014d-%08x", nowMillis, ThreadLocalRandom.current().nextInt());
    return new DataJob(
        id,
        kind,
        account,
        region,
        tableName,
        State.RUNNING,
        nowMillis,
        0,
        null,
        JobProgress.NONE,
        attributes);
  }

  public static @Nullable DataJob find(ClusterImage image, String id) {
    String text = image.properties().get(PREFIX + id);
    return text == null ? null : DataJobCodec.decode(id, text);
  }

  /** Decodes a job's property. Throws a runtime exception if it is not valid. */
  public static Kind kindOf(String text) {
    return DataJobCodec.decode("", text).kind();
  }

  /** Returns all jobs, oldest first. */
  public static List<DataJob> all(ClusterImage image) {
    return decodeAll(image, _ -> true);
  }

  /** Returns the jobs that have not ended, oldest first. */
  public static List<DataJob> active(ClusterImage image) {
    return decodeAll(image, DataJobCodec::isActive);
  }

  /** Returns the jobs of the tables with one name, oldest first. */
  public static List<DataJob> ofTable(
      ClusterImage image, String account, String region, String tableName) {
    return decodeAll(image, text -> text.contains(tableName)).stream()
        .filter(job ->
            job.account.equals(account)
                && job.region.equals(region)
                && job.tableName.equals(tableName))
        .toList();
  }

  private static List<DataJob> decodeAll(ClusterImage image, Predicate<String> filter) {
    return image.propertySet().withPrefix(PREFIX).entrySet().stream()
        .filter(each -> filter.test(each.getValue()))
        .map(each -> DataJobCodec.decode(each.getKey().substring(PREFIX.length()), each.getValue()))
        .toList();
  }

  public boolean ended() {
    return state != State.RUNNING && state != State.ABORTING;
  }

  /** Returns an attribute that the job must have. */
  public String attribute(String name) {
    return Objects.requireNonNull(attributes.get(name), name);
  }

  /** Returns the job with these attributes added or replaced. */
  public DataJob with(Map<String, String> changed) {
    var all = new HashMap<>(attributes);
    all.putAll(changed);
    return with(state, endedMillis, failure, progress, all);
  }

  /** Returns a job of the whole cluster as the work on one of its tables sees it. */
  public DataJob forTable(TableDescriptor table) {
    return new DataJob(
        id,
        kind,
        table.account(),
        table.region(),
        table.name(),
        state,
        startedMillis,
        endedMillis,
        failure,
        JobProgress.NONE,
        Map.of());
  }

  public DataJob with(JobProgress progress) {
    return with(state, endedMillis, failure, progress, attributes);
  }

  private DataJob with(
      State state,
      long endedMillis,
      @Nullable Failure failure,
      JobProgress progress,
      Map<String, String> attributes) {
    return new DataJob(
        id,
        kind,
        account,
        region,
        tableName,
        state,
        startedMillis,
        endedMillis,
        failure,
        progress,
        attributes);
  }

  /** Returns the job in the state ABORTING. A job that is not running stays as it is. */
  public DataJob aborting(Failure reason) {
    return state != State.RUNNING ? this : with(State.ABORTING, 0, reason, progress, attributes);
  }

  /** Whether an operator has cancelled the job, which may still be ABORTING. */
  public boolean isCancelled() {
    return failure != null && failure.isCancellation();
  }

  /** Returns the job in its final state. */
  public DataJob end(@Nullable Failure reason, long nowMillis) {
    var last =
        reason == null ? State.SUCCEEDED : reason.isCancellation() ? State.CANCELLED : State.FAILED;
    return with(
        last, Math.max(nowMillis, startedMillis), reason, progress.waitingFor(""), attributes);
  }

  public String property() {
    return PREFIX + id;
  }

  public String encode() {
    return DataJobCodec.encode(this);
  }

  /** Returns the change that stores this job if it is new. */
  public PropertyChange creation() {
    return PropertyChange.replace(property(), null, encode());
  }

  /** Returns the change that stores this job if its record is still as in the map. */
  public PropertyChange replacing(ClusterImage basis) {
    return PropertyChange.replace(property(), basis.properties().get(property()), encode());
  }
}
