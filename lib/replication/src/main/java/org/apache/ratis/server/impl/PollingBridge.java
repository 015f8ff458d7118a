package org.apache.ratis.server.impl;

import dev.stator.replication.ratis.internals.RatisField;
import java.util.Date;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import java.util.function.Supplier;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.AwaitForSignal;

/**
 * Stops two threads of a division from polling while it is idle, by replacing the objects that they
 * wait on. Thread-safe.
 *
 * <p>The apply thread polls ten times a second, because Ratis loses a signal that arrives just
 * before the thread waits. The replacement remembers it. The log's writer polls once a second,
 * although every task and the closing of the log wake it.
 */
public final class PollingBridge {
  /** No step depends on this timeout. */
  private static final long IDLE_NANOS = TimeUnit.MINUTES.toNanos(1);

  private PollingBridge() {}

  /**
   * Call on the thread that starts the division, after its log is open and before its apply thread
   * and election timer start. Every thread that waits or signals then sees the replacement.
   */
  public static void stopApplyPolling(RaftServer.Division division) {
    var state = ((RaftServerImpl) division).getState();
    var updater = ((Supplier<?>) RatisField.UPDATER.get(state)).get(); // creates it, unstarted
    RatisField.UPDATER_SIGNAL.set(updater, new RememberedSignal(updater));
  }

  /**
   * Call once, when the division has started. The writer already runs, but Ratis reads the
   * condition only under the queue's lock.
   */
  public static void stopWriterPolling(RaftServer.Division division) {
    var queue = RatisField.WORKER_QUEUE.get(RatisField.LOG_WORKER.get(division.getRaftLog()));
    var lock = (Lock) RatisField.QUEUE_LOCK.get(queue);
    var notEmpty = (Condition) RatisField.QUEUE_NOT_EMPTY.get(queue);
    lock.lock();
    try {
      RatisField.QUEUE_NOT_EMPTY.set(queue, new WriterCondition(notEmpty));
    } finally {
      lock.unlock();
    }
  }

  /** A signal for one waiting thread that stays set until that thread has seen it. */
  private static final class RememberedSignal extends AwaitForSignal {
    private final Semaphore signals = new Semaphore(0);

    RememberedSignal(Object name) {
      super(name);
    }

    @Override
    public void await() throws InterruptedException {
      signals.acquire();
      signals.drainPermits();
    }

    @Override
    public boolean await(long pollTime, TimeUnit unit) throws InterruptedException {
      boolean signalled = signals.tryAcquire(IDLE_NANOS, TimeUnit.NANOSECONDS);
      return signals.drainPermits() > 0 || signalled;
    }

    @Override
    public void signal() {
      signals.release();
    }
  }

  /**
   * Changes only the timeout, so a thread that still uses the original condition misses nothing.
   */
  private static final class WriterCondition implements Condition {
    private final Condition original;

    WriterCondition(Condition original) {
      this.original = original;
    }

    @Override
    @SuppressWarnings("WaitNotInLoop") // the caller loops
    public long awaitNanos(long pollNanos) throws InterruptedException {
      return original.awaitNanos(IDLE_NANOS);
    }

    @Override
    public void signal() {
      original.signal();
    }

    @Override
    public void signalAll() {
      original.signalAll();
    }

    @Override
    public void await() {
      throw new UnsupportedOperationException();
    }

    @Override
    public boolean await(long time, TimeUnit unit) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void awaitUninterruptibly() {
      throw new UnsupportedOperationException();
    }

    @Override
    public boolean awaitUntil(Date deadline) {
      throw new UnsupportedOperationException();
    }
  }
}
