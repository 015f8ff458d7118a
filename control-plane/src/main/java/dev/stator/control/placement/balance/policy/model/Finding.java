package dev.stator.control.placement.balance.policy.model;

/**
 * A problem that the policy cannot or will not solve. Every round repeats it while it lasts.
 *
 * @param subject what it concerns, for example "partition 7" or "node n3". Kind and subject
 *     identify a finding across rounds.
 * @param text for the operator. It can contain table names and keys, so escape it for display.
 */
public record Finding(Kind kind, String subject, String text) {
  public enum Kind {
    /** One key receives most of a hot partition's load. */
    HOT_KEY,
    /** A hot partition's writes go to ever-increasing sort keys. */
    INCREASING_KEY,
    /** A partition should be split, but a split would not help or is not possible. */
    CANNOT_SPLIT,
    /** A hot partition is not split, because no other node could take a half. */
    NO_SPARE_NODE,
    /** Like {@link #NO_SPARE_NODE}, and a machine of the partition has no idle CPU. */
    CPU_SATURATED,
    /** A node is silent and its timeout has not expired. */
    NODE_SILENT,
    /** Rebuilds are suspended because a zone or many nodes are silent. */
    REBUILD_SUSPENDED,
    /** Splits and merges wait for an upgrade to be finalized. */
    SPLITS_SUSPENDED,
    /** No node can receive a replica that has to move. */
    NO_TARGET,
    /** A replica cannot be rebuilt because its partition has no majority. */
    NO_MAJORITY,
    DISK_FULL,
    /** A partition's last job failed, and the next attempt is delayed. */
    JOB_BACKOFF
  }
}
