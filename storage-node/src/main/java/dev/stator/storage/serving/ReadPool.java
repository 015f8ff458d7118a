package dev.stator.storage.serving;

import dev.stator.proto.item.StorageReply;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;

/**
 * Platform threads for reads that must not run on an event loop. A read in RocksDB would occupy a
 * virtual thread's carrier. What does not fit into the queue is refused. Thread-safe.
 */
final class ReadPool implements AutoCloseable {
  private final Executor executor;
  private final Semaphore room;

  ReadPool(Executor executor, int queuedMax) {
    this.executor = executor;
    this.room = new Semaphore(queuedMax);
  }

  static ReadPool start(String name, int threads, int queuedMax) {
    return new ReadPool(
        Executors.newFixedThreadPool(threads, Thread.ofPlatform().name(name, 0).daemon().factory()),
        queuedMax);
  }

  /** Runs {@code read} on a thread of the pool, or replies Overloaded if the queue is full. */
  CompletableFuture<StorageReply> submit(Supplier<CompletableFuture<StorageReply>> read) {
    if (!room.tryAcquire()) {
      return CompletableFuture.completedFuture(new StorageReply.Overloaded());
    }
    try {
      return CompletableFuture.supplyAsync(
              () -> {
                room.release();
                return read.get();
              },
              executor)
          .thenCompose(reply -> reply);
    } catch (RejectedExecutionException e) {
      room.release();
      return CompletableFuture.completedFuture(new StorageReply.Unavailable("the node is closing"));
    }
  }

  @Override
  public void close() {
    if (executor instanceof ExecutorService threads) {
      threads.shutdown();
    }
  }
}
