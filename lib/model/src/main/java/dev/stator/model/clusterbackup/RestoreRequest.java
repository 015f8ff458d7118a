package dev.stator.model.clusterbackup;

import java.util.List;

/**
 * What an operator asks a cluster restore to do.
 *
 * @param drill whether to leave out everything that acts outside the restored cluster
 * @param allowPartial whether tables that cannot reach the source's time may be older or missing
 * @param startOver whether to delete the tables of a restore that has stopped while loading
 * @param noTtl whether a replacement leaves time to live off
 * @param tables the only tables to restore, into a cluster that is in use; empty for a whole
 *     cluster
 */
public record RestoreRequest(
    Source source,
    boolean drill,
    boolean allowPartial,
    boolean dryRun,
    boolean startOver,
    boolean noTtl,
    List<ChosenTable> tables) {
  /** The first cluster version whose leader reads {@code noTtl} and {@code tables}. */
  public static final int CHOICES_SINCE_VERSION = 4;

  /** The ID that stands for the newest backup. */
  public static final String LATEST_BACKUP = "latest";

  /** The time that stands for the latest restorable one. */
  public static final long LATEST_MILLIS = Long.MAX_VALUE;

  /**
   * A backup or a point in time.
   *
   * @param clusterId empty if the object store has only one other cluster
   * @param backupId empty for a point in time
   */
  public record Source(String clusterId, String backupId, long millis) {
    public boolean isBackup() {
      return !backupId.isEmpty();
    }
  }

  public RestoreRequest {
    tables = tables == null ? List.of() : List.copyOf(tables);
  }

  /** Requests a whole cluster. */
  public RestoreRequest(
      Source source, boolean drill, boolean allowPartial, boolean dryRun, boolean startOver) {
    this(source, drill, allowPartial, dryRun, startOver, false, List.of());
  }

  public boolean wholeCluster() {
    return tables.isEmpty();
  }

  public boolean enablesTtl() {
    return wholeCluster() && !drill && !noTtl;
  }

  /**
   * Whether this request can continue the work of another one. It may add {@code noTtl}, but not
   * drop it.
   */
  public boolean continues(RestoreRequest earlier) {
    return source.equals(earlier.source) && drill == earlier.drill && (noTtl || !earlier.noTtl);
  }

  /** Whether the job of another request does what this one asks for. */
  public boolean repeats(RestoreRequest earlier) {
    return continues(earlier) && noTtl == earlier.noTtl && (earlier.startOver || !startOver);
  }
}
