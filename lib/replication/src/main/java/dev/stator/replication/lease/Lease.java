package dev.stator.replication.lease;

import dev.stator.runtime.clock.Moment;
import org.jspecify.annotations.Nullable;

/**
 * A replica's lease state after some log entry.
 *
 * @param term the term in which this instance serves, or 0
 * @param from monotonic time from which it may reveal state in that term
 * @param sent send time of its newest entry that counts; the lease starts there
 * @param lastSequence its newest entry applied in this term
 * @param foreignUntil monotonic time until which another instance may hold a lease
 * @param releasedTerm the term whose lease it has released without yet applying the release entry,
 *     or 0
 */
public record Lease(
    long term,
    long from,
    @Nullable Moment sent,
    long lastSequence,
    long foreignUntil,
    long releasedTerm) {
  static final long NEVER = Long.MAX_VALUE;

  boolean released() {
    return releasedTerm != 0;
  }

  /** Returns the state of a replica that does not serve, while another may until {@code until}. */
  static Lease foreign(long until) {
    return new Lease(0, 0, null, 0, until, 0);
  }

  Lease serving(long newTerm, long sequence) {
    return term == newTerm
        ? new Lease(term, from, sent, sequence, foreignUntil, releasedTerm)
        : new Lease(newTerm, foreignUntil, null, sequence, foreignUntil, releasedTerm);
  }

  Lease sentAt(@Nullable Moment moment) {
    return new Lease(term, from, moment, lastSequence, foreignUntil, releasedTerm);
  }

  Lease waitingUntil(long until) {
    return new Lease(term, from, sent, lastSequence, until, releasedTerm);
  }

  Lease releasing(long ofTerm) {
    return new Lease(term, from, sent, lastSequence, foreignUntil, ofTerm);
  }
}
