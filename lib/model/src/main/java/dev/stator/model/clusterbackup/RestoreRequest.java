package dev.stator.model.clusterbackup;

/**
 * What an operator asks a cluster restore to do.
 *
 * @param drill whether to leave out everything that acts outside the restored cluster
 * @param allowPartial whether tables that cannot reach the source's time may be older or missing
 * @param startOver whether to delete the tables of a restore that has stopped while loading
 */
public record RestoreRequest(
    Source source, boolean drill, boolean allowPartial, boolean dryRun, boolean startOver) {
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

  /** Whether this request can continue the work of another one. */
  public boolean continues(RestoreRequest earlier) {
    return source.equals(earlier.source) && drill == earlier.drill;
  }

  /** Whether the job of another request does what this one asks for. */
  public boolean repeats(RestoreRequest earlier) {
    return continues(earlier) && (earlier.startOver || !startOver);
  }
}
