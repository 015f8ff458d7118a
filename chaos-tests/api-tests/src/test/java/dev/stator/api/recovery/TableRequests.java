package dev.stator.api.recovery;

/** Request bodies for this package's tables, whose key is the string {@code pk}. */
final class TableRequests {
  private static final int WRITE_UNITS_PER_PARTITION = 1_000;

  private TableRequests() {}

  /** Returns a CreateTable request whose throughput calls for so many partitions. */
  static String create(String table, int partitions) {
    return """
    {"TableName":"%s","KeySchema":[{"AttributeName":"pk","KeyType":"HASH"}],
    "AttributeDefinitions":[{"AttributeName":"pk","AttributeType":"S"}],
    "ProvisionedThroughput":{"ReadCapacityUnits":3000,"WriteCapacityUnits":%d}}
    """
        .formatted(table, partitions * WRITE_UNITS_PER_PARTITION);
  }
}
