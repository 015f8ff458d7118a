package dev.stator.storage.merge.leader;

import dev.stator.proto.node.OrderResult;

/** Ends one attempt at a job, and carries the reply to its order. */
final class JobAttemptException extends Exception {
  private final transient OrderResult result;

  private final boolean needsKey;

  JobAttemptException(OrderResult result) {
    this(result, /* needsKey= */ false);
  }

  private JobAttemptException(OrderResult result, boolean needsKey) {
    super(result.toString());
    this.result = result;
    this.needsKey = needsKey;
  }

  /** The neighbour has a table whose data key is not accessible. */
  static JobAttemptException missingKey(long neighbourId) {
    return new JobAttemptException(
        new OrderResult.Working("needs a data key for partition " + neighbourId),
        /* needsKey= */ true);
  }

  boolean needsKey() {
    return needsKey;
  }

  /** A temporary failure: the next attempt continues the job. */
  static JobAttemptException retry(String why) {
    return new JobAttemptException(new OrderResult.Working(why));
  }

  OrderResult result() {
    return result;
  }
}
