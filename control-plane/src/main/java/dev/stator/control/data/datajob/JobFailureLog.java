package dev.stator.control.data.datajob;

import dev.stator.archive.store.ObjectStoreConfig;
import dev.stator.archive.store.ObjectStoreException;
import dev.stator.model.datajob.DataJob;
import dev.stator.runtime.text.Shareable;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs the failure of a job: as an error only if an operator, not the caller, must act. */
public final class JobFailureLog {
  private static final Logger LOG = LoggerFactory.getLogger(JobFailureLog.class);

  /** The failures that the caller's bucket, prefix, input or table causes. */
  private static final Set<String> CALLER_CODES =
      Set.of(
          ObjectStoreException.NO_SUCH_BUCKET,
          ObjectStoreException.NO_SUCH_KEY,
          ObjectStoreException.ACCESS_DENIED,
          ObjectStoreException.INVALID_NAME,
          ObjectStoreException.INVALID_REQUEST,
          "S3TooManyObjects",
          "S3ObjectsCountLimitExceeded",
          "ObjectModifiedInS3DuringImport",
          "ItemValidationError",
          "ValidationException",
          "DynamoDBResourceNotFoundException",
          "DynamoDBAccessDeniedException");

  private JobFailureLog() {}

  public static void write(DataJob job, DataJob.Failure failure, ObjectStoreConfig store) {
    String subject = JobExecution.subject(job);
    if (isCausedByCaller(job.kind(), failure.code())
        && !store.isArchiveNamedIn(failure.message())) {
      LOG.info(
          "{} job {} of {} failed: {}",
          job.kind(),
          new Shareable(job.id()),
          subject,
          failure.message());
    } else {
      LOG.error(
          "{} job {} of {} failed: {}",
          job.kind(),
          new Shareable(job.id()),
          subject,
          failure.message());
    }
  }

  /** A job that names no bucket gets the same codes from the cluster's archive. */
  private static boolean isCausedByCaller(DataJob.Kind kind, String code) {
    return switch (kind) {
      case IMPORT, BULK_PUT -> CALLER_CODES.contains(code);
      // An export reads only the archive, so a missing object is not the caller's.
      case EXPORT -> CALLER_CODES.contains(code) && !code.equals(ObjectStoreException.NO_SUCH_KEY);
      case BACKUP,
          VERIFY,
          RESTORE,
          CLUSTER_BACKUP,
          CLUSTER_VERIFY,
          CLUSTER_RESTORE,
          REFILL,
          INDEX_REPAIR ->
          false;
    };
  }
}
