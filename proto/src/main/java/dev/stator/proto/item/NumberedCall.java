package dev.stator.proto.item;

/**
 * A call with the number that identifies its reply.
 *
 * @param timeoutMillis the time within which the call must start, or 0 for no limit
 * @param urgent whether the call precedes the queued requests
 */
public record NumberedCall(long number, StorageCall call, int timeoutMillis, boolean urgent) {
  public NumberedCall(long number, StorageCall call) {
    this(number, call, 0, false);
  }
}
