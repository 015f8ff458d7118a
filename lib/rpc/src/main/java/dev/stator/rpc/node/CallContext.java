package dev.stator.rpc.node;

import dev.stator.proto.item.NodeTimes;
import dev.stator.proto.item.VoterTerm;
import org.jspecify.annotations.Nullable;

/**
 * What the queues between a router and a replica know about the caller of one call. A queue that
 * drops a call replies Overloaded, so the caller learns that it had no effect. No method blocks.
 * Thread-safe.
 */
public interface CallContext extends NodeTimes.Listener {
  /** A caller without a deadline, which never cancels. */
  CallContext NONE = new CallContext() {};

  /** Whether the call was cancelled or has passed its timeout, and therefore should not start. */
  default boolean isAbandoned() {
    return false;
  }

  /**
   * Whether the call precedes the queued requests, because its client cannot be throttled: it
   * completes a transaction, or repeats a write whose outcome is unknown.
   */
  default boolean isUrgent() {
    return false;
  }

  /** Returns the time from now within which the call must start, or 0 for no limit. */
  default int timeoutMillis() {
    return 0;
  }

  /**
   * Returns the term of a replica in the caller's process, to confirm a strongly consistent read.
   */
  default @Nullable VoterTerm voterTerm() {
    return null;
  }

  /** Whether the caller receives its replies fast enough for a large one to be added. */
  default boolean hasRoomForLargeReply() {
    return true;
  }

  /** Sets what to run if the call is cancelled. Only the exchange that sends it may call this. */
  default void onCancel(Runnable action) {}

  /** Receives the times that a remote node reports, before the reply. */
  @Override
  default void accept(NodeTimes times) {}
}
