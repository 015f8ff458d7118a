package dev.stator.admin.heat;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.settings.CapacitySettings;

/**
 * Relates a key's load to the limit of one DynamoDB partition.
 *
 * @param scale the measured load stands for this many times as much
 */
public record PartitionShare(double scale) {

  /** A DynamoDB partition serves 3,000 read units or 1,000 write units, which is the same load. */
  private static final double PARTITION_LOAD = 3_000;

  /** Uses the cluster's scale. */
  public static PartitionShare in(ClusterImage image) {
    return new PartitionShare(CapacitySettings.SCALE.get(image).doubleValue());
  }

  /**
   * Returns 1 at the limit.
   *
   * @param load see {@link dev.stator.model.heat.HeatRates#load}
   */
  public double of(double load) {
    return scale * load / PARTITION_LOAD;
  }
}
