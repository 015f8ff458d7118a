package dev.stator.model.tablebackup;

import dev.stator.model.cluster.TableDescriptor;
import org.jspecify.annotations.Nullable;

/**
 * A backup of a table, as stored in the cluster property {@code table-backup/ID}. For a complete
 * on-demand backup the record is only a cache: the manifest in the object store is the truth.
 *
 * @param expiryMillis when a SYSTEM backup expires; 0 for others
 * @param clusterId the cluster that created the backup
 * @param schedule the {@link BackupSchedule#label} of the schedule that created it, or empty
 * @param counted whether the items of a SYSTEM backup have been counted. Until then, its size is
 *     that of the archive's last base.
 */
public record BackupRecord(
    String id,
    String name,
    Type type,
    TableDescriptor table,
    long createdMillis,
    long expiryMillis,
    String clusterId,
    String schedule,
    Status status,
    Size size,
    Pins pins,
    Check check,
    boolean counted) {
  /** Starts the property key of every backup. */
  public static final String PREFIX = "table-backup/";

  /** Who created the backup. */
  public enum Type {
    USER,
    /** The last state of a deleted table that had point-in-time recovery. */
    SYSTEM
  }

  /** The states of a backup, in order. */
  public enum Status {
    /** The cut is not fixed yet, so new writes can still become part of the backup. */
    REQUESTED,
    CREATING,
    AVAILABLE,
    /** An object is missing or corrupt. Since cluster version 3. */
    DAMAGED,
    /** A SYSTEM backup lacks its table's last changes. Since cluster version 3. */
    INCOMPLETE,
    /** The backup was deleted or has failed, and its objects are being removed. */
    DELETING
  }

  /** The approximate number of items, and the sum of their sizes as DynamoDB counts them. */
  public record Size(long items, long bytes) {
    public static final Size NONE = new Size(0, 0);
  }

  /**
   * The requests that are about to submit a job which reads the backup. They prevent its deletion.
   *
   * @param revision rises with every change, so that a compare-and-set notices a pin that has been
   *     added and removed
   * @param untilMillis when the pins expire, in case their router has died
   */
  public record Pins(long revision, int count, long untilMillis) {
    public static final Pins NONE = new Pins(0, 0, 0);
    private static final long LIFETIME_MILLIS = 60_000;

    public boolean isHeld(long nowMillis) {
      return count > 0 && nowMillis < untilMillis;
    }

    public Pins plusOne(long nowMillis) {
      return new Pins(revision + 1, isHeld(nowMillis) ? count + 1 : 1, nowMillis + LIFETIME_MILLIS);
    }

    public Pins touched() {
      return new Pins(revision + 1, count, untilMillis);
    }

    public Pins minusOne() {
      return new Pins(revision + 1, Math.max(0, count - 1), untilMillis);
    }
  }

  /**
   * What verifications have found.
   *
   * @param verifiedMillis when the last one ended, or 0
   * @param problem why the backup is DAMAGED or INCOMPLETE; otherwise empty
   * @param foundMillis when the problem was found
   */
  public record Check(long verifiedMillis, String problem, long foundMillis) {
    public static final Check NONE = new Check(0, "", 0);

    public boolean hasProblem() {
      return !problem.isEmpty();
    }

    /** Returns the result of a later verification. A known problem keeps its time. */
    public Check after(@Nullable String found, long nowMillis) {
      return found == null
          ? new Check(nowMillis, "", 0)
          : new Check(nowMillis, found, found.equals(problem) ? foundMillis : nowMillis);
    }
  }

  /** Creates the record of a backup that has not been verified. */
  public BackupRecord(
      String id,
      String name,
      Type type,
      TableDescriptor table,
      long createdMillis,
      long expiryMillis,
      String clusterId,
      String schedule,
      Status status,
      Size size,
      Pins pins) {
    this(
        id,
        name,
        type,
        table,
        createdMillis,
        expiryMillis,
        clusterId,
        schedule,
        status,
        size,
        pins,
        Check.NONE,
        false);
  }

  /** Returns the SYSTEM backup of a deleted table. Equal arguments give the same ID. */
  public static BackupRecord ofDeletedTable(
      TableDescriptor table, long deletedMillis, long expiryMillis, String clusterId, Size size) {
    return new BackupRecord(
        BackupArn.id(deletedMillis, table.tableUuid().hashCode()),
        table.name() + "$DeletedTableBackup",
        Type.SYSTEM,
        table,
        deletedMillis,
        expiryMillis,
        clusterId,
        "",
        Status.AVAILABLE,
        size,
        Pins.NONE);
  }

  public String scheduleName() {
    return BackupSchedule.nameIn(schedule);
  }

  public BackupArn arn() {
    return new BackupArn(table.account(), table.region(), table.name(), id);
  }

  /** Returns the key of the property that stores this record. */
  public String key() {
    return PREFIX + id;
  }

  public boolean isBeingCreated() {
    return status == Status.REQUESTED || status == Status.CREATING;
  }

  /** Whether the backup was completed and has not been deleted. It may be damaged. */
  public boolean isStored() {
    return !isBeingCreated() && status != Status.DELETING;
  }

  /** Returns the status as the DynamoDB API names it. DynamoDB has no names for damage. */
  public String apiStatus() {
    return switch (status) {
      case REQUESTED, CREATING -> "CREATING";
      case AVAILABLE, DAMAGED, INCOMPLETE -> status.name();
      case DELETING -> "DELETED";
    };
  }

  public BackupRecord with(Status other) {
    return copy(other, size, pins, check, counted);
  }

  public BackupRecord with(Size other) {
    return copy(status, other, pins, check, counted);
  }

  public BackupRecord with(Pins other) {
    return copy(status, size, other, check, counted);
  }

  public BackupRecord with(Status other, Check result) {
    return copy(other, size, pins, result, counted);
  }

  /** Returns the backup as DAMAGED. */
  public BackupRecord damaged(String problem, long nowMillis) {
    return with(Status.DAMAGED, check.after(problem, nowMillis));
  }

  /** Whether {@link #size} describes the backup's contents. */
  public boolean hasSize() {
    return type == Type.SYSTEM ? counted : !isBeingCreated();
  }

  public BackupRecord withCount(Size exact) {
    return copy(status, exact, pins, check, true);
  }

  private BackupRecord copy(Status status, Size size, Pins pins, Check check, boolean counted) {
    return new BackupRecord(
        id,
        name,
        type,
        table,
        createdMillis,
        expiryMillis,
        clusterId,
        schedule,
        status,
        size,
        pins,
        check,
        counted);
  }
}
