package dev.stator.chaos.workload.restore;

import dev.stator.chaos.check.restore.Account;
import dev.stator.chaos.check.restore.RestoreChecker.Restore;
import dev.stator.chaos.check.restore.RestorePoint;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.BackupStatus;
import software.amazon.awssdk.services.dynamodb.model.ResourceNotFoundException;
import software.amazon.awssdk.services.dynamodb.model.TableAlreadyExistsException;
import software.amazon.awssdk.services.dynamodb.model.TableInUseException;
import software.amazon.awssdk.services.dynamodb.model.TableStatus;

/**
 * Backs up and restores the table of {@link TransferWorkload}, retrying during faults. Thread-safe.
 */
public final class BackupClient {
  private static final Duration STEP_TIMEOUT = Duration.ofMinutes(3);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(250);
  private static final String TABLE = TransferWorkload.TABLE;

  /** A step did not succeed within a time that is much longer than any fault. */
  public static final class StepFailedException extends RuntimeException {
    StepFailedException(String message) {
      super(message);
    }
  }

  /** The first and the last whole second to which the table can be restored. */
  public record Window(long firstSecond, long lastSecond) {}

  private final DynamoDbClient client;
  private final Consumer<String> log;
  private final AtomicInteger names = new AtomicInteger();
  private volatile long timeoutsResetNanos = System.nanoTime();

  public BackupClient(DynamoDbClient client, Consumer<String> log) {
    this.client = client;
    this.log = log;
  }

  /** Gives each running step its whole timeout again. */
  public void resetTimeouts() {
    timeoutsResetNanos = System.nanoTime();
  }

  /** Creates the table with point-in-time recovery, and waits until it is restorable. */
  public void prepare() {
    await(
        "creating " + TABLE,
        () -> {
          TransferWorkload.createTable(client);
          return isActive(TABLE);
        });
    retry(
        "enabling point-in-time recovery",
        () ->
            client.updateContinuousBackups(request ->
                request
                    .tableName(TABLE)
                    .pointInTimeRecoverySpecification(
                        pitr -> pitr.pointInTimeRecoveryEnabled(true))));
    awaitWindow(0);
  }

  /** Waits until there is a window that reaches a second. */
  public Window awaitWindow(long second) {
    return retry(
        "waiting for a restorable time of at least " + second,
        () -> {
          var pitr =
              client
                  .describeContinuousBackups(request -> request.tableName(TABLE))
                  .continuousBackupsDescription()
                  .pointInTimeRecoveryDescription();
          if (pitr.earliestRestorableDateTime() == null
              || pitr.latestRestorableDateTime() == null) {
            return null;
          }
          long first = Math.ceilDiv(pitr.earliestRestorableDateTime().toEpochMilli(), 1_000);
          long last = pitr.latestRestorableDateTime().getEpochSecond();
          return last >= Math.max(first, second) ? new Window(first, last) : null;
        });
  }

  /** Requests a backup. It need not be available yet. */
  public RestorePoint.Backup createBackup() {
    return retry(
        "CreateBackup",
        () -> {
          long invokedMillis = System.currentTimeMillis();
          var response =
              client.createBackup(request ->
                  request.tableName(TABLE).backupName("chaos-" + names.incrementAndGet()));
          return new RestorePoint.Backup(
              response.backupDetails().backupArn(), invokedMillis, System.currentTimeMillis());
        });
  }

  /** Restores to a new table, reads that table as soon as it is ACTIVE, and deletes it. */
  public Restore restore(RestorePoint point) {
    if (point instanceof RestorePoint.Backup backup) {
      await("creating " + backup, () -> isAvailable(backup));
    }
    String table = "ChaosRestored" + names.incrementAndGet();
    await("requesting the restore of " + point, () -> requestRestore(point, table));
    await("restoring " + point + " to " + table, () -> isActive(table));
    var accounts = read(table);
    await("deleting " + table, () -> isDeleted(table));
    log.accept("restored " + point + " to " + table);
    return new Restore(point, accounts);
  }

  public Map<String, Account> read(String table) {
    return retry("reading " + table, () -> TransferWorkload.read(client, table));
  }

  private boolean requestRestore(RestorePoint point, String table) {
    try {
      switch (point) {
        case RestorePoint.Second(long second) ->
            client.restoreTableToPointInTime(request ->
                request
                    .sourceTableName(TABLE)
                    .targetTableName(table)
                    .restoreDateTime(Instant.ofEpochSecond(second)));
        case RestorePoint.Backup backup ->
            client.restoreTableFromBackup(
                request -> request.backupArn(backup.arn()).targetTableName(table));
      }
    } catch (TableAlreadyExistsException | TableInUseException e) {
      // A retry after a lost response.
    }
    return true;
  }

  private boolean isAvailable(RestorePoint.Backup backup) {
    var description =
        client.describeBackup(request -> request.backupArn(backup.arn())).backupDescription();
    return description.backupDetails().backupStatus() == BackupStatus.AVAILABLE;
  }

  private boolean isActive(String table) {
    return client.describeTable(request -> request.tableName(table)).table().tableStatus()
        == TableStatus.ACTIVE;
  }

  private boolean isDeleted(String table) {
    try {
      if (isActive(table)) {
        client.deleteTable(request -> request.tableName(table));
      }
      return false;
    } catch (ResourceNotFoundException e) {
      return true;
    }
  }

  private void await(String step, BooleanSupplier condition) {
    retry(step, () -> condition.getAsBoolean() ? step : null);
  }

  private boolean hasTimeLeft(long startNanos) {
    long now = System.nanoTime();
    return Math.min(now - startNanos, now - timeoutsResetNanos) < STEP_TIMEOUT.toNanos();
  }

  /** Repeats an attempt until it returns a value. */
  private <T> T retry(String step, Supplier<@Nullable T> attempt) {
    long startNanos = System.nanoTime();
    String lastError = "none";
    var logged = new HashSet<Class<?>>();
    while (hasTimeLeft(startNanos) && !Thread.currentThread().isInterrupted()) {
      try {
        T result = attempt.get();
        if (result != null) {
          return result;
        }
      } catch (SdkException e) {
        lastError = e.getClass().getSimpleName() + ": " + e.getMessage();
        if (logged.add(e.getClass())) {
          log.accept(step + ": " + lastError);
        }
      }
      LockSupport.parkNanos(POLL_INTERVAL.toNanos());
    }
    throw new StepFailedException(
        step + " did not succeed in " + STEP_TIMEOUT.toSeconds() + " s; last error: " + lastError);
  }
}
