package dev.stator.model.settings;

import java.util.List;

/** The cluster settings of the change feed. */
public final class FeedSettings {
  public static final ClusterSetting<Long> BACKLOG_LIMIT =
      ClusterSetting.optionalBytes(
          "feed.backlog-limit",
          1 << 10,
          "The most changes that one partition keeps until backups, point-in-time recovery, other regions and Kinesis have them. With none, they are kept until a disk is nearly full.");

  public static final List<ClusterSetting<?>> ALL = List.of(BACKLOG_LIMIT);

  private FeedSettings() {}
}
