package dev.stator.replication.simulation;

import dev.stator.replication.DeferredRead;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** A read whose caller sends one voter's term. */
record CallerTerm<T>(Supplier<T> read, String voter, long term) implements DeferredRead<T> {
  @Override
  public CompletableFuture<T> start() {
    return CompletableFuture.completedFuture(read.get());
  }

  @Override
  public long termOf(String id) {
    return id.equals(voter) ? term : 0;
  }
}
