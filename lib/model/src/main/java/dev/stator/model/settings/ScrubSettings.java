package dev.stator.model.settings;

import dev.stator.model.cluster.ClusterImage;
import java.time.Duration;
import java.util.List;

/** The cluster settings of the background scrub. */
public final class ScrubSettings {
  /** The first version in which a majority decides which replica or member is correct. */
  public static final int SINCE_VERSION = 3;

  /**
   * The first version in which a copy of a replica has no vote in a comparison until it is
   * confirmed, and in which the log can record that a replica was outvoted.
   */
  public static final int COPIES_SINCE_VERSION = 6;

  public static final ClusterSetting<Boolean> ENABLED =
      ClusterSetting.flag(
          "scrub.enabled",
          true,
          "Whether stored data is read, compared and repaired in the background.");

  public static final ClusterSetting<Duration> INTERVAL =
      ClusterSetting.duration(
          "scrub.interval",
          Duration.ofDays(7),
          Duration.ofSeconds(1),
          "The time between two scrubs of a partition.");

  public static final ClusterSetting<Long> BYTES_PER_SECOND =
      ClusterSetting.bytes(
          "scrub.bytes-per-second",
          16 << 20,
          1 << 20,
          "The most that the scrub reads per second on each storage node and member.");

  public static final List<ClusterSetting<?>> ALL = List.of(ENABLED, INTERVAL, BYTES_PER_SECOND);

  private static final Duration FILE_INTERVAL_MAX = Duration.ofDays(1);

  private ScrubSettings() {}

  /** Returns the interval, or {@code max} if that is shorter. */
  public static Duration intervalAtMost(ClusterImage image, Duration max) {
    var interval = INTERVAL.get(image);
    return interval.compareTo(max) < 0 ? interval : max;
  }

  /** Whether a process must read its Raft logs and small files again. */
  public static boolean areFilesDue(ClusterImage image, Duration sinceLastRead) {
    return ENABLED.get(image)
        && sinceLastRead.compareTo(intervalAtMost(image, FILE_INTERVAL_MAX)) >= 0;
  }
}
