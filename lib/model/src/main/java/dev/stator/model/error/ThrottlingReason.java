package dev.stator.model.error;

/**
 * A capacity limit that a request exceeded, as DynamoDB reports it.
 *
 * @param index whether the limit belongs to a global index
 * @param resource the ARN of the table or index
 */
public record ThrottlingReason(boolean index, boolean write, Limit limit, String resource) {
  /** The kinds of limits. */
  public enum Limit {
    PROVISIONED("ProvisionedThroughputExceeded"),
    MAX_ON_DEMAND("MaxOnDemandThroughputExceeded"),
    KEY_RANGE("KeyRangeThroughputExceeded"),
    ACCOUNT("AccountLimitExceeded");

    private final String wireName;

    Limit(String wireName) {
      this.wireName = wireName;
    }

    public String wireName() {
      return wireName;
    }
  }

  /** Returns a name such as TableReadProvisionedThroughputExceeded. */
  public String wireName() {
    return (index ? "Index" : "Table") + (write ? "Write" : "Read") + limit.wireName;
  }
}
