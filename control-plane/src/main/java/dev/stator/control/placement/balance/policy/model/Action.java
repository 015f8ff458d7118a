package dev.stator.control.placement.balance.policy.model;

import dev.stator.model.cluster.JobSpec;

/**
 * A job that the policy wants submitted.
 *
 * @param job a split, merge, move or transfer
 * @param reason one sentence for the operator, with the figures that led to the action
 */
public record Action(JobSpec job, Rule rule, String reason) {
  /** The rule that planned an action, in order of priority. */
  public enum Rule {
    REBUILD,
    DISK_FULL,
    ZONE_SPREAD,
    SPLIT_HEAT,
    SPLIT_SIZE,
    LEADER_ZONE,
    LEADER_LOAD,
    LEADER_COUNT,
    REPLICA_COUNT,
    REPLICA_LOAD,
    REPLICA_BYTES,
    MERGE
  }
}
