package dev.stator.model.throughput;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.settings.CapacitySettings;
import java.time.Duration;

/**
 * The values of {@link CapacitySettings} in one cluster map. Units are per second, at full scale.
 *
 * @param scale divides every limit, so that one request stands for this many
 * @param tableQuota the account's quota for each on-demand table and index
 * @param physicalPartitions whether partition limits apply to the cluster's own partitions
 */
public record LimitSettings(
    boolean enforce,
    int scale,
    long tableQuota,
    long partitionReadUnits,
    long partitionWriteUnits,
    Duration splitDelay,
    boolean physicalPartitions) {
  public static final LimitSettings DEFAULT = of(ClusterImage.EMPTY);

  /** Parses text, so a request path should keep the result until the properties change. */
  public static LimitSettings of(ClusterImage image) {
    return new LimitSettings(
        CapacitySettings.ENFORCE.get(image),
        CapacitySettings.SCALE.get(image).intValue(),
        CapacitySettings.TABLE_QUOTA.get(image),
        CapacitySettings.PARTITION_READ_UNITS.get(image),
        CapacitySettings.PARTITION_WRITE_UNITS.get(image),
        CapacitySettings.SPLIT_DELAY.get(image),
        CapacitySettings.PHYSICAL_PARTITIONS.get(image));
  }

  /** Returns the scaled limit of one partition. */
  public double partitionRate(boolean write) {
    return (double) (write ? partitionWriteUnits : partitionReadUnits) / scale;
  }
}
