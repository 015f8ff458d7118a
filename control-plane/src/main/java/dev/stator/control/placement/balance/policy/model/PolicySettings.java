package dev.stator.control.placement.balance.policy.model;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.settings.BalancerSettings;
import dev.stator.model.settings.CapacitySettings;

/**
 * The values of {@link BalancerSettings} for one round, with percentages as shares from 0 to 1, and
 * the partition limits of {@link CapacitySettings}.
 */
public record PolicySettings(
    long nodeTimeoutMillis,
    double silentNodesShare,
    double diskFull,
    long splitWriteUnits,
    long splitReadUnits,
    double splitBusy,
    boolean splitRequiresGain,
    long splitAfterMillis,
    long splitBytes,
    long splitReplicasMax,
    long mergeAfterMillis,
    double mergeLoadShare,
    long mergeBytes,
    double tolerance,
    long toleranceUnits,
    long loadWindowMillis,
    long settleMillis,
    long cooldownMillis,
    long retryDelayMillis,
    long jobsMax,
    long jobsPerNode,
    long partitionWriteUnits,
    long partitionReadUnits,
    String leaderZone) {
  public static PolicySettings of(ClusterImage image) {
    return new PolicySettings(
        BalancerSettings.NODE_TIMEOUT.get(image).toMillis(),
        BalancerSettings.SILENT_NODES_PERCENT.get(image) / 100.0,
        BalancerSettings.DISK_FULL_PERCENT.get(image) / 100.0,
        BalancerSettings.SPLIT_WRITE_UNITS.get(image),
        BalancerSettings.SPLIT_READ_UNITS.get(image),
        BalancerSettings.SPLIT_BUSY_PERCENT.get(image) / 100.0,
        BalancerSettings.SPLIT_REQUIRES_GAIN.get(image),
        BalancerSettings.SPLIT_AFTER.get(image).toMillis(),
        BalancerSettings.SPLIT_BYTES.get(image),
        BalancerSettings.SPLIT_REPLICAS_MAX.get(image),
        BalancerSettings.MERGE_AFTER.get(image).toMillis(),
        BalancerSettings.MERGE_LOAD_PERCENT.get(image) / 100.0,
        BalancerSettings.MERGE_BYTES.get(image),
        BalancerSettings.TOLERANCE_PERCENT.get(image) / 100.0,
        BalancerSettings.TOLERANCE_UNITS.get(image),
        BalancerSettings.LOAD_WINDOW.get(image).toMillis(),
        BalancerSettings.SETTLE_TIME.get(image).toMillis(),
        BalancerSettings.COOLDOWN.get(image).toMillis(),
        BalancerSettings.RETRY_DELAY.get(image).toMillis(),
        BalancerSettings.JOBS_MAX.get(image),
        BalancerSettings.JOBS_PER_NODE.get(image),
        CapacitySettings.PARTITION_WRITE_UNITS.get(image),
        CapacitySettings.PARTITION_READ_UNITS.get(image),
        BalancerSettings.LEADER_ZONE.get(image));
  }
}
