package dev.stator.chaos.sim.node;

import dev.stator.chaos.planted.SelectedBugs;
import dev.stator.storage.Features;
import dev.stator.storage.planted.PlantedBug;
import java.util.Set;

/** Bugs that a simulation can enable, and that its checks must then find. */
public enum Defect {
  NONE,
  /** All replicas apply a retried write again. */
  RETRY_TWICE,
  /** One replica omits some rows. */
  ONE_REPLICA_DIFFERS,
  /** Some writes are acknowledged without being proposed. */
  ACKNOWLEDGED_DROPPED,
  /** A leader serves consistent reads without a lease. */
  STALE_LEADER,
  /** A child starts without its parent's items. */
  CHILD_STARTS_EMPTY,
  /** The parent applies a write for a key that the child owns. */
  MOVED_KEY_WRITTEN,
  /** A child that was moved off a node is bootstrapped there again. */
  CHILD_RESURRECTED,
  /** A child loses its parent's deduplication records. */
  OUTCOMES_LOST_AT_SPLIT,
  /** A partition that is frozen for a merge applies writes. */
  FROZEN_WRITTEN,
  /** The survivor of a merge loses the other partition's deduplication records. */
  OUTCOMES_LOST_AT_MERGE,
  /** A partition applies index rows that arrive after newer ones. */
  LATE_INDEX_ROWS_TAKEN,
  /** A backfill overwrites newer index rows. */
  BACKFILL_OVERWRITES,
  /** A child does not send the index changes that its parent had queued. */
  INDEX_CHANGES_LOST_AT_SPLIT,
  /** An outdated row of a local index is kept. */
  LOCAL_INDEX_ROW_LEFT,
  /** TTL deletes an item that was renewed after the scan. */
  RENEWED_ITEM_EXPIRED,
  /** The first change in a shard that a split opened has two records. */
  RECORD_DOUBLED_AT_SPLIT,
  /** The router sends a consistent batch read as an eventually consistent one. */
  BATCH_READ_NOT_CONSISTENT,
  /** The router reads a page from its own follower without the leader's confirmation. */
  PAGE_NOT_CONFIRMED,
  /** The router takes an unknown outcome of a write for overload, and can throttle the write. */
  UNKNOWN_WRITE_THROTTLED;

  /** Returns a node's features, with the bug if it is planted in one of them. */
  public Features features(boolean chosenReplica) {
    return switch (this) {
      case NONE, BATCH_READ_NOT_CONSISTENT, PAGE_NOT_CONFIRMED, UNKNOWN_WRITE_THROTTLED ->
          Features.STANDARD;
      case CHILD_STARTS_EMPTY -> with(PlantedBug.CHILD_STARTS_EMPTY);
      case CHILD_RESURRECTED -> with(PlantedBug.CHILD_RESURRECTED);
      case ACKNOWLEDGED_DROPPED -> with(PlantedBug.ACKNOWLEDGED_WRITE_DROPPED);
      case STALE_LEADER -> with(PlantedBug.STALE_LEADER_ANSWERS);
      case RETRY_TWICE -> with(PlantedBug.RETRY_APPLIED_TWICE);
      case ONE_REPLICA_DIFFERS ->
          chosenReplica ? with(PlantedBug.REPLICA_APPLIES_DIFFERENTLY) : Features.STANDARD;
      case MOVED_KEY_WRITTEN -> with(PlantedBug.MOVED_KEY_WRITTEN);
      case OUTCOMES_LOST_AT_SPLIT -> with(PlantedBug.OUTCOMES_LOST_AT_SPLIT);
      case LATE_INDEX_ROWS_TAKEN -> with(PlantedBug.LATE_INDEX_ROWS_TAKEN);
      case BACKFILL_OVERWRITES -> with(PlantedBug.BACKFILL_OVERWRITES);
      case INDEX_CHANGES_LOST_AT_SPLIT -> with(PlantedBug.INDEX_CHANGES_LOST_AT_SPLIT);
      case LOCAL_INDEX_ROW_LEFT -> with(PlantedBug.LOCAL_INDEX_ROW_LEFT);
      case RENEWED_ITEM_EXPIRED -> with(PlantedBug.RENEWED_ITEM_EXPIRED);
      case RECORD_DOUBLED_AT_SPLIT -> with(PlantedBug.RECORD_DOUBLED_AT_SPLIT);
      case FROZEN_WRITTEN -> MergeBugs.writeWhileFrozen(Features.STANDARD);
      case OUTCOMES_LOST_AT_MERGE -> MergeBugs.loseOutcomes(Features.STANDARD);
    };
  }

  private static Features with(PlantedBug bug) {
    return new SelectedBugs(Set.of(bug)).decorate(Features.STANDARD, "C");
  }
}
