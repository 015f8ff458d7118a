package dev.stator.storage.failpoint;

/** Points in splits, merges and moves at which crash tests kill the process. */
public enum Failpoint {
  /** The leader has counted the items on each side. */
  SPLIT_PREPARED,
  /** The leader has stopped serving consistent reads of the child's range. */
  SPLIT_FENCED,
  /** The base exists, but the range has not shrunk. */
  BASE_MADE,
  /** The batch that shrinks the range is written, but not flushed. */
  SPLIT_WRITTEN,
  /** The child's store exists, but is not in the node's catalog. */
  CHILD_COPIED,
  /** The child is in the catalog, but its log is not open. */
  CHILD_LISTED,
  /** The child's replica is a member of its Raft group. */
  CHILD_OPEN,
  /** The child has committed its first entry, but the parent has not recorded that. */
  CHILD_LIVES,
  /** The parent has marked the split as done. */
  CHILD_CLOSED,

  /** The left partition has begun the merge. */
  MERGE_BEGUN,
  /** The rows are copied, and the right partition still serves. */
  ROWS_COPIED,
  /** The right partition's leader has committed the freeze, but has not replied. */
  RIGHT_FROZEN,
  /** The left partition's leader knows that the right partition is frozen. */
  RIGHT_KNOWN_FROZEN,
  /** The batch that joins the ranges is written, but not flushed. */
  ADOPTION_WRITTEN,
  /** The merge is committed, but the right partition has not been notified. */
  ADOPTED,
  /** The right partition redirects to the left one, but the control plane does not know yet. */
  RIGHT_RETIRED,

  /** A joining replica is in the catalog, but is not open. */
  JOINING_LISTED,
  /** A replica has received part of a snapshot. */
  COPYING,
  /** The joint configuration that adds a voter is applied, and the old voter has not left. */
  VOTER_JOINED,
  /** The voters have changed, but the control plane does not know yet. */
  VOTERS_CHANGED,
  /** The catalog has the tombstone of a replica whose files still exist. */
  REPLICA_BURIED,

  /** Leadership has been transferred, but the control plane does not know yet. */
  LEADERSHIP_GIVEN;
}
