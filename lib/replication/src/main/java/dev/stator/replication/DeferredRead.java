package dev.stator.replication;

import java.util.concurrent.CompletableFuture;

/** Runs a strongly consistent read after it has waited for the lease. No method blocks. */
public interface DeferredRead<T> {
  /** Starts the read on a thread that may wait for the disk. It can be called more than once. */
  CompletableFuture<T> start();

  /** Whether the read should stop waiting for the lease. */
  default boolean isAbandoned() {
    return false;
  }
}
