package dev.stator.client.experiment.bench.driver;

/** One kind of request that the generator sends. */
public enum Op {
  PUT("PutItem", true),
  CONDITIONAL_PUT("PutItem", true),
  /** A put of the next new item. */
  INSERT("PutItem", true),
  UPDATE("UpdateItem", true),
  DELETE("DeleteItem", true),
  TRANSACT("TransactWriteItems", true),
  BATCH_PUT("BatchWriteItem", true),
  BATCH_GET("BatchGetItem", false),
  TRANSACT_GET("TransactGetItems", false),
  GET("GetItem", false),
  /** The read of a read-modify-write. The operation continues with an {@link #UPDATE}. */
  READ_MODIFY_WRITE("GetItem", false),
  /** A PartiQL SELECT of one item, with the key as a parameter. */
  SELECT("ExecuteStatement", false),

  /** The first items of one collection. */
  QUERY("Query", false),
  /** The items of one collection from a sort key onwards, up to a limit. */
  RANGE_QUERY("Query", false),

  /** One page, starting at a random key. */
  SCAN("Scan", false),

  GET_SHARD_ITERATOR("GetShardIterator", false),
  GET_RECORDS("GetRecords", false),
  SEARCH_VECTORS("SearchVectors", false);

  private final String operation;
  private final boolean write;

  Op(String operation, boolean write) {
    this.operation = operation;
    this.write = write;
  }

  /** Returns the name of the DynamoDB operation. */
  public String operation() {
    return operation;
  }

  /** Returns whether a request names its key's item and the items that follow it. */
  public boolean namesConsecutiveItems() {
    return isBatch() || this == TRANSACT_GET;
  }

  boolean isBatch() {
    return this == BATCH_PUT || this == BATCH_GET;
  }

  /** Returns the number of items in a request, given {@code --items} or 0 for the default. */
  public int items(int requested) {
    int standard =
        switch (this) {
          case TRANSACT, TRANSACT_GET -> 3;
          case QUERY, SEARCH_VECTORS -> 10;
          case GET_RECORDS -> 100;
          case BATCH_PUT, BATCH_GET -> 25;
          default -> 1;
        };
    return standard == 1 || requested == 0 ? standard : requested;
  }

  public boolean isWrite() {
    return write;
  }
}
