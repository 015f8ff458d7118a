package dev.stator.model.settings;

import java.time.Duration;
import java.util.List;

/** The cluster settings of table backups. */
public final class BackupSettings {
  public static final ClusterSetting<Long> CPU_PERCENT =
      ClusterSetting.number(
          "backup.cpu-percent",
          0,
          0,
          100,
          "Share of a storage node's CPUs that may copy items for backups and point-in-time recovery. 0 adapts it to the load.");

  public static final ClusterSetting<Duration> DISCOVERY_INTERVAL =
      ClusterSetting.duration(
          "backup.discovery-interval",
          Duration.ofMinutes(1),
          Duration.ofSeconds(1),
          "How often the object store is checked for backups that other clusters have created or deleted.");

  public static final ClusterSetting<Duration> LEADER_TIMEOUT =
      ClusterSetting.duration(
          "backup.leader-timeout",
          Duration.ofMinutes(5),
          Duration.ofSeconds(1),
          "How long a cluster backup waits for a partition without a leader before it leaves out that partition's tables.");

  public static final ClusterSetting<Boolean> RESTORE_UNENCRYPTED =
      ClusterSetting.flag(
          "backup.restore-unencrypted",
          false,
          "Whether a secure cluster restores and exports items that an open cluster has backed up. Anyone who can write to the object store can forge those.");

  /** The first cluster version that records damage. */
  public static final int VERIFY_SINCE_VERSION = 3;

  /** The property that has the position of the background verification. */
  public static final String VERIFY_POSITION = "backup-verification";

  public static final ClusterSetting<Duration> VERIFY_INTERVAL =
      ClusterSetting.duration(
          "backup.verify-interval",
          Duration.ofDays(7),
          Duration.ofSeconds(1),
          "How often each backup and point-in-time archive is read to find damage.");

  public static final ClusterSetting<Long> VERIFY_RATE =
      ClusterSetting.bytes(
          "backup.verify-rate",
          8 << 20,
          0,
          "Bytes per second that the background verification of backups may read. 0 turns it off.");

  public static final ClusterSetting<Long> MERGE_ROUNDS =
      ClusterSetting.number(
          "pitr.merge-rounds",
          256,
          2,
          10_000,
          "Rounds of point-in-time recovery whose change files are merged together.");

  public static final ClusterSetting<Long> PITR_DEFAULT_DAYS =
      ClusterSetting.number(
          "pitr.default-days",
          0,
          0,
          35,
          "Days of point-in-time recovery that every new table gets. 0 leaves it disabled, as DynamoDB does.");

  public static final List<ClusterSetting<?>> ALL =
      List.of(
          CPU_PERCENT,
          DISCOVERY_INTERVAL,
          LEADER_TIMEOUT,
          RESTORE_UNENCRYPTED,
          VERIFY_INTERVAL,
          VERIFY_RATE,
          MERGE_ROUNDS,
          PITR_DEFAULT_DAYS);

  private BackupSettings() {}
}
