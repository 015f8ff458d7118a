package dev.stator.coordination.transaction;

import dev.stator.model.write.Outcome;
import java.time.Instant;
import java.util.List;

/** The result of one attempt at a write transaction. */
public sealed interface TransactionResult {
  /** All writes are visible. The outcomes have sizes and index effects, but no images. */
  record Committed(List<Outcome.Applied> outcomes) implements TransactionResult {}

  /**
   * An earlier request with the same token and fingerprint has committed, and its writes are
   * visible.
   */
  record Replayed(List<Integer> itemSizes) implements TransactionResult {}

  /**
   * Nothing was written. Each outcome is Applied if its write had no objection, and otherwise
   * ConditionFailed or Rejected.
   */
  record Cancelled(List<Outcome> outcomes) implements TransactionResult {}

  /** Nothing was written, because a different request has committed with this token. */
  record FingerprintMismatch() implements TransactionResult {}

  /** Nothing was written, because another attempt with this token holds locks. */
  record InProgress() implements TransactionResult {}

  /**
   * Nothing was written, because the attempt was too slow, met another attempt with its token, or
   * needs a partition that is not upgraded yet. A new attempt may succeed.
   */
  record Aborted(String why) implements TransactionResult {
    static final Aborted NO_ANSWER = new Aborted("A partition did not answer in time.");
    static final Aborted TOKEN_UNAVAILABLE =
        new Aborted("The partition that records its token did not answer in time.");
    static final Aborted BY_LEDGER =
        new Aborted("The transaction took too long, or met another request with its token.");

    /**
     * @param clockMillis the clock of the partition that rejected the deadline, or 0 if not known
     */
    static Aborted expired(long clockMillis) {
      return new Aborted(
          clockMillis == 0
              ? "The transaction's deadline has passed."
              : "The transaction's deadline has passed: a partition's clock shows %s. If that time is wrong, run 'stator doctor'."
                  .formatted(Instant.ofEpochMilli(clockMillis)));
    }
  }

  /** The transaction may commit or have committed. Only a retry with the same token can tell. */
  record Unknown() implements TransactionResult {}
}
