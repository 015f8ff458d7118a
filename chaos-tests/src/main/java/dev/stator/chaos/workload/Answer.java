package dev.stator.chaos.workload;

/** The outcome of a call, as known to the client. */
public sealed interface Answer<T> {
  record Known<T>(T value) implements Answer<T> {}

  /** The call has no result. */
  sealed interface Failed<T> extends Answer<T> {
    String why();
  }

  /** The call may have taken effect, may yet, or never will. */
  record Unknown<T>(String why) implements Failed<T> {}

  /** The responses promise that no attempt of a write has taken effect, or will. */
  record NotApplied<T>(Reason reason, String why) implements Failed<T> {}

  enum Reason {
    THROTTLED,
    CONDITION_FAILED,
    /** A cancelled transaction, or a write that conflicts with a transaction. */
    CANCELLED,
    /** A different request has used the transaction's token. */
    TOKEN_MISMATCH
  }
}
