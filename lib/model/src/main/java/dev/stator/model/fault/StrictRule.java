package dev.stator.model.fault;

import java.util.Locale;

/** One behaviour of DynamoDB that strict mode imitates. */
public enum StrictRule {
  /** An SDK's retry is applied again. */
  RETRIES,
  /** Eventually consistent reads return the state of one second earlier. */
  STALE_READS,
  /** Expired items stay until a test deletes them. */
  EXPIRY,
  /** Capacity is enforced, and a new table starts with its whole burst. */
  CAPACITY,
  /** Requests that only Stator accepts are refused. */
  REFUSALS,
  /** Every write transaction locks its items, and a read transaction is tried only once. */
  CONFLICTS,
  /** A table stays CREATING, UPDATING or DELETING for one second. */
  TABLE_STATUS,
  /** Tags and resource policies are read as they were one second earlier. */
  STALE_METADATA,
  /** The item counts and sizes in a table's description change every six hours. */
  ITEM_COUNTS,
  /** BatchGetItem shuffles its items. */
  BATCH_ORDER,
  /** The first page of a new shard iterator is empty. */
  STREAM_PAGES,
  /** A stream lists an additional shard, which gets no records. */
  STREAM_SHARDS;

  /** Returns the name in flags and in the cluster map, such as {@code stale-reads}. */
  public String id() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
