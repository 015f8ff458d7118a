package dev.stator.replication;

import java.util.concurrent.CompletableFuture;

/** A strongly consistent read that may have to wait. No method blocks. */
public interface DeferredRead<T> {
  /** Starts the read after a wait. It can be called more than once, on any thread. */
  CompletableFuture<T> start();

  /** Whether the read should stop waiting. */
  default boolean isAbandoned() {
    return false;
  }

  /**
   * Returns a voter's {@link ReplicatedLog#voterTerm} that the caller read after this read's
   * request had arrived, or 0.
   */
  default long termOf(String voter) {
    return 0;
  }

  /** Returns the term that {@link #confirmed} recorded for an earlier read of the request, or 0. */
  default long confirmedTerm() {
    return 0;
  }

  /** Records that no leader of a later term existed when the request arrived. */
  default void confirmed(long term) {}
}
