package org.apache.ratis.server.impl;

import java.util.List;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.apache.ratis.server.RaftServer;

/**
 * Replaces a division's executor, so that a follower replies on the thread that fsynced the
 * entries. Ratis would wake a pool thread for each reply. Tasks from other threads still go to the
 * pool.
 *
 * <p>The reply takes the log's write lock. A holder of that lock waits for the log's thread only if
 * the log's queue is full. A follower's queue never is: the leader sends further entries only after
 * a reply, and a request is far smaller than the queue.
 */
public final class InlineReplyExecutor extends AbstractExecutorService {
  private final ExecutorService pool;
  private final BooleanSupplier onLogThread;

  private InlineReplyExecutor(ExecutorService pool, BooleanSupplier onLogThread) {
    this.pool = pool;
    this.onLogThread = onLogThread;
  }

  public static void install(RaftServer.Division division, BooleanSupplier onLogThread) {
    var pool = ((RaftServerImpl) division).getServerExecutor();
    try {
      var field = RaftServerImpl.class.getDeclaredField("serverExecutor");
      field.setAccessible(true);
      field.set(division, new InlineReplyExecutor(pool, onLogThread));
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("cannot replace the executor of this version of Ratis", e);
    }
  }

  @Override
  public void execute(Runnable task) {
    if (onLogThread.getAsBoolean()) {
      task.run();
    } else {
      pool.execute(task);
    }
  }

  @Override
  public void shutdown() {
    pool.shutdown();
  }

  @Override
  public List<Runnable> shutdownNow() {
    return pool.shutdownNow();
  }

  @Override
  public boolean isShutdown() {
    return pool.isShutdown();
  }

  @Override
  public boolean isTerminated() {
    return pool.isTerminated();
  }

  @Override
  public boolean awaitTermination(long timeout, TimeUnit unit) throws InterruptedException {
    return pool.awaitTermination(timeout, unit);
  }
}
