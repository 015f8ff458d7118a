package dev.stator.model.version;

/**
 * The versions that this build supports. One sequence numbers the cluster version, the semantics
 * version of each partition and the format of data directories. docs/reference/compatibility.md
 * lists what each version added.
 */
public final class ClusterVersion {
  /** The version of a cluster, partition or data directory that records none. */
  public static final int OLDEST = 1;

  /** The newest version that this build reads and writes. */
  public static final int LATEST = 6;

  /**
   * The first version that fences late split and merge orders and late GSI progress. Below it, no
   * split or merge starts automatically.
   */
  public static final int FENCED_JOBS = 3;

  /** The first version in which the boundaries of a pre-split can be merged automatically. */
  public static final int MERGEABLE_PRESPLITS = 5;

  /** Tests lower the newest version with this property, to run a cluster of mixed releases. */
  private static final String NEWEST_PROPERTY = "stator.test.newestVersion";

  private static final VersionRange SUPPORTED =
      new VersionRange(OLDEST, Math.min(LATEST, Integer.getInteger(NEWEST_PROPERTY, LATEST)));

  private ClusterVersion() {}

  /** Returns the versions that this process supports. Check versions against this range. */
  public static VersionRange supported() {
    return SUPPORTED;
  }
}
