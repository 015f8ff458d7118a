package dev.stator.router.request.operation.tablebackup;

import dev.stator.coordination.tablebackup.BackupRequests;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.PropertyChange;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.datajob.DataJob;
import dev.stator.model.error.ErrorCode;
import dev.stator.model.error.RequestException;
import dev.stator.model.tablebackup.BackupRecord;
import dev.stator.model.write.SdkAttempt;
import dev.stator.proto.tablebackup.BackupRecords;
import dev.stator.router.request.datajob.DataJobs;
import dev.stator.router.request.json.JsonOutput;
import dev.stator.router.request.operation.Call;
import dev.stator.router.request.operation.OperationHandler;
import dev.stator.router.request.operation.Reply;
import dev.stator.router.request.pipeline.WriteId;
import dev.stator.router.support.property.PropertyStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * CreateBackup: starts a backup, and replies once its cut is fixed, so that no later write is in
 * it.
 */
public final class CreateBackup implements OperationHandler {
  private static final Duration CUT_TIMEOUT = Duration.ofSeconds(10);

  /** The time after its start in which a backup answers the retries of its request. */
  private static final Duration RETRY_WINDOW = Duration.ofMinutes(10);

  // The attributes of a job that identify its request.
  private static final String REQUEST = "request";
  private static final String FIRST_ATTEMPT = "firstAttempt";

  /** Every submission replaces it, so one that is based on an outdated map is decided again. */
  private static final String LAST_JOB_PROPERTY = "last-backup";

  private static final int LAST_JOB_SINCE_VERSION = 5;

  @Override
  public Reply handle(Call call) {
    var job = submit(call);
    var _ = BackupAccess.backups(call).await(image -> hasStarted(image, job.id()), CUT_TIMEOUT);
    var backup =
        call.services().properties().update(image -> abandonUnlessStarted(image, job.id()));
    if (backup.isEmpty()) {
      throw notStarted(DataJob.find(call.services().properties().image(), job.id()));
    }
    var out = new JsonOutput().beginObject();
    BackupDescription.details(out, backup.get().with(BackupRecord.Status.CREATING));
    return Reply.ok(out.endObject());
  }

  private static DataJob submit(Call call) {
    var arn = call.tableArn();
    String name = call.members().requiredText("BackupName");
    return call.services()
        .properties()
        .updateContended(image -> {
          var table = image.table(arn.account(), arn.region(), arn.name());
          if (table == null) {
            throw new RequestException(ErrorCode.TABLE_NOT_FOUND, "Table not found: " + arn.name());
          }
          DataJobs.requireSupported(image);
          call.reauthorize(table, "");
          call.tables().keys().requireAccessible(table);
          var id = call.context().writeId();
          var earlier = earlierAttempt(image, table, id, call.nowMillis());
          return earlier != null
              ? new PropertyStore.Edit<>(List.of(), earlier)
              : withRequest(
                  image,
                  BackupRequests.create(
                      image, call.tables().shown(table), name, "", call.nowMillis()),
                  id);
        });
  }

  /**
   * Returns the job of another attempt of the request, unless its backup was given up. As with
   * writes, a first attempt never receives another request's result.
   */
  private static @Nullable DataJob earlierAttempt(
      ClusterImage image, TableRecord table, WriteId id, long nowMillis) {
    String request = id.requestId().hex();
    for (var job :
        DataJob.ofTable(image, table.account(), table.region(), table.name()).reversed()) {
      if (!request.equals(job.attributes().get(REQUEST))
          || !table.tableUuid().equals(job.attribute(BackupRequests.TABLE_UUID))
          || nowMillis - job.startedMillis() > RETRY_WINDOW.toMillis()) {
        continue;
      }
      var backup = BackupRecords.find(image, job.id());
      if (job.failure() != null
          || backup == null
          || backup.status() == BackupRecord.Status.DELETING) {
        continue;
      }
      if (!id.isNew()) {
        return job;
      }
      if (!job.attributes().containsKey(FIRST_ATTEMPT)) {
        throw RequestException.validation(
            "This request created no backup: it is a first attempt, but a retry with the same invocation ID and body has already created one. If this is a new backup, send it with a new invocation ID.");
      }
    }
    return null;
  }

  /** Records the request in its job, if the client's retries can be recognized. */
  private static PropertyStore.Edit<DataJob> withRequest(
      ClusterImage image, BackupRequests.Submission submission, WriteId id) {
    if (id.isNew() && !(id.attempt() instanceof SdkAttempt.First)) {
      return new PropertyStore.Edit<>(submission.changes(), submission.job());
    }
    String request = id.requestId().hex();
    var recorded =
        submission.with(
            id.isNew()
                ? Map.of(REQUEST, request, FIRST_ATTEMPT, "true")
                : Map.of(REQUEST, request));
    var changes = new ArrayList<>(recorded.changes());
    if (image.clusterVersion() >= LAST_JOB_SINCE_VERSION) {
      String last = image.properties().get(LAST_JOB_PROPERTY);
      String next =
          new JsonOutput()
              .beginObject()
              .name("id")
              .text(recorded.job().id())
              .endObject()
              .toString();
      changes.add(PropertyChange.replace(LAST_JOB_PROPERTY, last, next));
    }
    return new PropertyStore.Edit<>(changes, recorded.job());
  }

  /** Also true if the job has failed. */
  private static boolean hasStarted(ClusterImage image, String id) {
    var job = DataJob.find(image, id);
    var backup = BackupRecords.find(image, id);
    return job != null
        && (job.state() != DataJob.State.RUNNING
            || backup == null
            || backup.status() != BackupRecord.Status.REQUESTED);
  }

  /** A backup whose cut came after the reply would contain later writes, so it is given up. */
  private static PropertyStore.Edit<Optional<BackupRecord>> abandonUnlessStarted(
      ClusterImage image, String id) {
    var backup = BackupRecords.find(image, id);
    var job = DataJob.find(image, id);
    if (backup == null || job == null || backup.status() == BackupRecord.Status.DELETING) {
      return new PropertyStore.Edit<>(List.of(), Optional.empty());
    }
    if (backup.status() != BackupRecord.Status.REQUESTED) {
      return new PropertyStore.Edit<>(List.of(), Optional.of(backup));
    }
    String cause = job.progress().waitingFor();
    var timeout =
        new DataJob.Failure(
            ErrorCode.SERVICE_UNAVAILABLE.wireName(),
            "The backup could not start in time." + (cause.isEmpty() ? "" : " " + cause));
    return new PropertyStore.Edit<>(
        List.of(
            BackupRecords.put(image, backup.with(BackupRecord.Status.DELETING)),
            job.aborting(timeout).replacing(image)),
        Optional.empty());
  }

  private static RequestException notStarted(@Nullable DataJob job) {
    var failure = job == null ? null : job.failure();
    if (failure == null) {
      return new RequestException(
          ErrorCode.SERVICE_UNAVAILABLE, "The backup could not start in time. Try again.");
    }
    boolean retryable =
        failure.code().equals(ErrorCode.SERVICE_UNAVAILABLE.wireName())
            || failure.code().equals(ErrorCode.INTERNAL_SERVER_ERROR.wireName());
    return new RequestException(
        retryable ? ErrorCode.SERVICE_UNAVAILABLE : ErrorCode.CONTINUOUS_BACKUPS_UNAVAILABLE,
        failure.message());
  }
}
