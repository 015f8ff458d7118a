package dev.stator.model.settings;

import java.time.Duration;
import java.util.List;

/** The cluster settings of capacity enforcement. */
public final class CapacitySettings {
  private static final long UNITS_MAX = 1_000_000_000;

  public static final ClusterSetting<Boolean> ENFORCE =
      ClusterSetting.flag(
          "capacity.enforce", false, "Throttle requests that exceed a capacity limit.");
  public static final ClusterSetting<Long> SCALE =
      ClusterSetting.number(
          "capacity.scale",
          1,
          1,
          10_000,
          "Divide every capacity limit by this, so that a load stands for this many times as much.");
  public static final ClusterSetting<Long> TABLE_QUOTA =
      ClusterSetting.number(
          "capacity.table-quota",
          40_000,
          1,
          UNITS_MAX,
          "Read or write units per second up to which an on-demand table or index grows.");
  public static final ClusterSetting<Long> PARTITION_READ_UNITS =
      ClusterSetting.number(
          "capacity.partition-read-units",
          3_000,
          1,
          UNITS_MAX,
          "Read units per second of one table or index in one partition.");
  public static final ClusterSetting<Long> PARTITION_WRITE_UNITS =
      ClusterSetting.number(
          "capacity.partition-write-units",
          1_000,
          1,
          UNITS_MAX,
          "Write units per second of one table or index in one partition.");

  public static final ClusterSetting<Duration> SPLIT_DELAY =
      ClusterSetting.duration(
          "capacity.split-delay",
          Duration.ofMinutes(10),
          Duration.ofSeconds(1),
          "Time of throttling until the limit of a partition is split for heat.");
  public static final ClusterSetting<Boolean> PHYSICAL_PARTITIONS =
      ClusterSetting.flag(
          "capacity.physical-partitions",
          false,
          "Apply partition limits to this cluster's partitions instead of those that DynamoDB would have.");

  public static final ClusterSetting<Duration> PEAK_DELAY =
      ClusterSetting.duration(
          "capacity.peak-delay",
          Duration.ofMinutes(30),
          Duration.ofSeconds(1),
          "Time after a new peak until an on-demand table can use twice that peak.");

  public static final List<ClusterSetting<?>> ALL =
      List.of(
          ENFORCE,
          SCALE,
          TABLE_QUOTA,
          PARTITION_READ_UNITS,
          PARTITION_WRITE_UNITS,
          SPLIT_DELAY,
          PHYSICAL_PARTITIONS,
          PEAK_DELAY);

  private CapacitySettings() {}
}
