package dev.stator.router.request.tablebackup;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.error.ErrorCode;
import dev.stator.model.error.RequestException;
import dev.stator.model.tablebackup.BackupArn;
import dev.stator.model.tablebackup.BackupRecord;
import dev.stator.proto.tablebackup.BackupRecords;
import dev.stator.router.request.table.TableArn;
import dev.stator.router.security.auth.Principal;
import dev.stator.router.support.property.PropertyStore;
import dev.stator.runtime.health.UnexpectedExceptions;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The backups that a caller can see. Blocks; thread-safe.
 *
 * <p>A backup belongs to its account. A restore may name a backup of another region, as in
 * DynamoDB.
 */
public final class Backups {
  private static final Logger LOG = LoggerFactory.getLogger(Backups.class);

  /** Lets a script use a small backup right after CreateBackup. */
  private static final Duration CREATION_WAIT = Duration.ofSeconds(2);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(5);

  private final PropertyStore properties;
  private final InstantSource clock;

  public Backups(PropertyStore properties, InstantSource clock) {
    this.properties = properties;
    this.clock = clock;
  }

  /** Parses an ARN from a request. Fails only with errors that the request alone shows. */
  public static BackupArn parseArn(Principal principal, String text) {
    var arn = BackupArn.parse(text);
    if (arn == null) {
      throw RequestException.validation("Invalid Backup ARN");
    }
    if (!arn.account().equals(principal.account())) {
      throw TableArn.ofAnotherAccount();
    }
    return arn;
  }

  /**
   * Returns a backup that has not been deleted.
   *
   * @throws RequestException BackupNotFoundException
   */
  public BackupRecord require(BackupArn arn) {
    return require(properties.image(), arn);
  }

  /** Like {@link #require(BackupArn)}, in one version of the map. */
  public BackupRecord require(ClusterImage image, BackupArn arn) {
    var backup = BackupRecords.find(image, arn.id());
    if (backup == null || !backup.arn().equals(arn) || !isVisible(backup)) {
      throw new RequestException(ErrorCode.BACKUP_NOT_FOUND, "Backup not found: " + arn);
    }
    return backup;
  }

  /** Returns false for a backup that was deleted, has failed or has expired. */
  public boolean isVisible(BackupRecord backup) {
    return backup.status() != BackupRecord.Status.DELETING
        && (backup.expiryMillis() == 0 || clock.millis() < backup.expiryMillis());
  }

  /**
   * Runs {@code submitJob} while the backup cannot be deleted. The job that it submits protects the
   * backup from then on.
   *
   * @throws RequestException BackupNotFoundException, or BackupInUseException if the backup is
   *     still being created, or ValidationException if it is damaged
   */
  public <T> T use(BackupArn arn, Function<BackupRecord, T> submitJob) {
    awaitCreation(arn);
    var backup =
        properties.update(image -> {
          var current = require(image, arn);
          if (current.isBeingCreated()) {
            throw inUse("Backup is being created: " + arn);
          }
          if (current.status() != BackupRecord.Status.AVAILABLE) {
            throw notRestorable(current);
          }
          var pinned = current.with(current.pins().plusOne(clock.millis()));
          return new PropertyStore.Edit<>(List.of(BackupRecords.put(image, pinned)), pinned);
        });
    try {
      T result = submitJob.apply(backup);
      unpin(arn);
      return result;
    } catch (RequestException e) {
      // After a server error the job may still be submitted, so the pin stays until it expires.
      if (e.code().httpStatus() < 500) {
        unpin(arn);
      }
      throw e;
    }
  }

  private static RequestException notRestorable(BackupRecord backup) {
    String remedy =
        backup.status() == BackupRecord.Status.INCOMPLETE
            ? "RestoreTableToPointInTime can restore the table to that time."
            : "Choose another backup, or put the object back and run 'stator backup verify "
                + backup.id()
                + "'.";
    return RequestException.validation(
        "The backup %s is %s. %s %s"
            .formatted(backup.arn(), backup.apiStatus(), backup.check().problem(), remedy));
  }

  private void unpin(BackupArn arn) {
    try {
      var _ =
          properties.update(image -> {
            var backup = BackupRecords.find(image, arn.id());
            return new PropertyStore.Edit<>(
                backup == null
                    ? List.of()
                    : List.of(BackupRecords.put(image, backup.with(backup.pins().minusOne()))),
                true);
          });
    } catch (RuntimeException e) {
      UnexpectedExceptions.check("backup-unpin", e);
      LOG.warn("Backup {} cannot be deleted until its pin expires: {}", arn, e.toString());
    }
  }

  /** Waits briefly for a backup that is being created. */
  public void awaitCreation(BackupArn arn) {
    var _ = awaitBriefly(image -> !require(image, arn).isBeingCreated());
  }

  /** Waits as long as a small backup takes. Returns whether the map meets the condition. */
  public boolean awaitBriefly(Predicate<ClusterImage> condition) {
    return await(condition, CREATION_WAIT);
  }

  /** Returns whether the map meets the condition within the timeout. */
  public boolean await(Predicate<ClusterImage> condition, Duration timeout) {
    long deadline = System.nanoTime() + timeout.toNanos();
    long checkedVersion = -1;
    while (System.nanoTime() - deadline < 0) {
      var image = properties.image();
      if (image.version() != checkedVersion && condition.test(image)) {
        return true;
      }
      checkedVersion = image.version();
      try {
        Thread.sleep(POLL_INTERVAL);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return false;
      }
    }
    return false;
  }

  public static RequestException inUse(String message) {
    return new RequestException(ErrorCode.BACKUP_IN_USE, message);
  }
}
