package dev.stator.proto.item;

import org.jspecify.annotations.Nullable;

/**
 * A call with the number that identifies its reply.
 *
 * @param timeoutMillis the time within which the call must start, or 0 for no limit
 * @param urgent whether the call precedes the queued requests
 * @param voterTerm for a read at the leader
 */
public record NumberedCall(
    long number,
    StorageCall call,
    int timeoutMillis,
    boolean urgent,
    @Nullable VoterTerm voterTerm) {
  public NumberedCall(long number, StorageCall call) {
    this(number, call, 0, false, null);
  }
}
