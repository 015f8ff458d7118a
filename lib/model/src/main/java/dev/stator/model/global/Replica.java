package dev.stator.model.global;

import java.util.Collections;
import java.util.Comparator;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * One region's entry in a {@link GlobalTable}.
 *
 * @param incarnation counts how often the region was added. An entry replaces all entries with
 *     lower incarnations.
 * @param adoptedTableUuid the existing table that becomes the replica, or empty to create a table
 * @param failure why the replica could not be created, or empty
 * @param removedCopy the state of its copy if it was removed as CREATING, and has no failure
 * @param appliedClock the {@link Setting#clock} up to which the region has applied the settings
 * @param overrides the settings that differ in this region
 */
public record Replica(
    String region,
    long incarnation,
    Status status,
    Removal removal,
    String adoptedTableUuid,
    String failure,
    RemovedCopy removedCopy,
    long appliedClock,
    NavigableMap<String, Setting> overrides) {

  public Replica {
    overrides = Collections.unmodifiableNavigableMap(new TreeMap<>(overrides));
  }

  /** The life cycle of an incarnation. It only moves forwards, in this order. */
  public enum Status {
    /** The region creates its table and receives copies. It serves no requests yet. */
    CREATING,
    CREATION_FAILED,
    ACTIVE,
    /** The region stops serving requests, ships its remaining writes and deletes its table. */
    DELETING,
    /** Other regions have removed the replica without its region, which has not confirmed that. */
    EVICTED,
    REMOVED;

    /** Whether the replica sends and receives changes. */
    public boolean isMember() {
      return this == CREATING || this == ACTIVE || this == DELETING;
    }

    /** Whether the replica is a member that is not leaving. */
    public boolean isStaying() {
      return this == CREATING || this == ACTIVE;
    }
  }

  /** The request that made a replica leave. Of concurrent requests, the last one listed wins. */
  public enum Removal {
    NONE,
    /** UpdateTable in another region. The table is kept if no active replica remains. */
    BY_PEER,
    /** DeleteTable in the replica's own region. */
    DELETE_TABLE,
    /** UpdateGlobalTable, or a removal during its disassociation. The table becomes regional. */
    DETACH
  }

  /** Whether a replica that was removed as CREATING has all items. The last one listed wins. */
  public enum RemovedCopy {
    /** The replica was not removed as CREATING. */
    NONE(""),
    INCOMPLETE("Removed while it was being created."),
    COMPLETE("Removed with a complete copy.");

    private final String storedText;

    RemovedCopy(String storedText) {
      this.storedText = storedText;
    }

    /** Returns the stored and transmitted form, which must not change. */
    public String storedText() {
      return storedText;
    }
  }

  public static Replica of(
      String region, long incarnation, Status status, String adoptedTableUuid) {
    return new Replica(
        region,
        incarnation,
        status,
        Removal.NONE,
        adoptedTableUuid,
        "",
        RemovedCopy.NONE,
        0,
        new TreeMap<>());
  }

  /** Returns the replica in this status, unless it has passed it. */
  public Replica advancedTo(Status next) {
    return merge(of(region, incarnation, next, ""));
  }

  /** Returns the replica as DELETING. A CREATING replica remains {@link #isIncomplete}. */
  public Replica leaving(Removal request) {
    var copy = status == Status.CREATING ? RemovedCopy.INCOMPLETE : RemovedCopy.NONE;
    return merge(
        new Replica(
            region, incarnation, Status.DELETING, request, "", "", copy, 0, new TreeMap<>()));
  }

  /** Whether this member may lack items, because it is not known to have become ACTIVE. */
  public boolean isIncomplete() {
    return status == Status.CREATING || !failure.isEmpty() || removedCopy == RemovedCopy.INCOMPLETE;
  }

  /**
   * Records that a leaving replica had completed its copy, although the region that removed it saw
   * it as CREATING. Only the replica's own region knows that.
   */
  public Replica confirmedComplete() {
    return removedCopy == RemovedCopy.INCOMPLETE
        ? new Replica(
            region,
            incarnation,
            status,
            removal,
            adoptedTableUuid,
            failure,
            RemovedCopy.COMPLETE,
            appliedClock,
            overrides)
        : this;
  }

  public Replica failed(String reason) {
    var failed = Status.CREATION_FAILED;
    return merge(
        new Replica(
            region, incarnation, failed, removal, "", reason, RemovedCopy.NONE, 0, overrides));
  }

  public Replica applied(long clock) {
    return merge(
        new Replica(
            region, incarnation, status, removal, "", "", RemovedCopy.NONE, clock, overrides));
  }

  Replica withOverrides(NavigableMap<String, Setting> other) {
    return new Replica(
        region,
        incarnation,
        status,
        removal,
        adoptedTableUuid,
        failure,
        removedCopy,
        appliedClock,
        other);
  }

  Replica merge(Replica other) {
    if (incarnation != other.incarnation) {
      return incarnation > other.incarnation ? this : other;
    }
    var merged = new TreeMap<>(overrides);
    other.overrides.forEach((key, setting) -> merged.merge(key, setting, Setting::merge));
    var copy = max(removedCopy, other.removedCopy);
    String reason = max(failure, other.failure);
    // A failed and an incomplete copy are equivalent, and only one is stored. Regions confirm only
    // equal records, so this must choose the same one as earlier releases.
    boolean keepsReason = reason.compareTo(copy.storedText) > 0;
    return new Replica(
        region,
        incarnation,
        max(status, other.status),
        max(removal, other.removal),
        max(adoptedTableUuid, other.adoptedTableUuid),
        keepsReason ? reason : "",
        keepsReason ? RemovedCopy.NONE : copy,
        Math.max(appliedClock, other.appliedClock),
        merged);
  }

  private static <T extends Comparable<T>> T max(T one, T other) {
    return Comparator.<T>naturalOrder().compare(one, other) >= 0 ? one : other;
  }
}
