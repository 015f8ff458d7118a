package dev.stator.replication.transport;

import java.util.ArrayDeque;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Runs the delayed sends of all groups on one thread. The requests of tasks that are due together
 * leave in one write for each {@link Lane}. A task that blocks does not stop the others (see {@link
 * BlockedThreadReplacer}). Thread-safe.
 */
public final class LaneScheduler {
  public static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

  private record Timer(long dueNanos, long sequence, Runnable task) implements Comparable<Timer> {
    @Override
    public int compareTo(Timer other) {
      return Long.signum(
          dueNanos == other.dueNanos ? sequence - other.sequence : dueNanos - other.dueNanos);
    }
  }

  private final BlockedThreadReplacer threadReplacer;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();
  private final Queue<Timer> timers = new PriorityQueue<>();
  private long sequence;
  private boolean started;
  private boolean closed;

  /** The tasks to run before the next flush. Only the current thread of the loop uses it. */
  private final Queue<Runnable> due = new ArrayDeque<>();

  private final Set<LaneWriter> unflushed = ConcurrentHashMap.newKeySet();
  private volatile @Nullable Thread thread;

  LaneScheduler(BlockedThreadReplacer threadReplacer) {
    this.threadReplacer = threadReplacer;
  }

  public void after(long delayNanos, Runnable task) {
    add(System.nanoTime() + delayNanos, List.of(task));
  }

  /** Like {@link #after}, but up to 5 ms later, so that the tasks of many groups coincide. */
  public void atTickAfter(long delayNanos, Runnable task) {
    add(Math.ceilDiv(System.nanoTime() + delayNanos, TICK_NANOS) * TICK_NANOS, List.of(task));
  }

  /** Runs the tasks now, in order. */
  public void runTogether(List<Runnable> tasks) {
    add(System.nanoTime(), tasks);
  }

  private void add(long dueNanos, List<Runnable> tasks) {
    lock.lock();
    try {
      if (closed) {
        return;
      }
      var first = timers.peek();
      tasks.forEach(task -> timers.add(new Timer(dueNanos, sequence++, task)));
      if (!started) {
        started = true;
        Thread.ofPlatform()
            .daemon()
            .name("lane-scheduler")
            .start(() -> threadReplacer.run(this::next));
      } else if (first == null || dueNanos - first.dueNanos < 0) {
        changed.signal();
      }
    } finally {
      lock.unlock();
    }
  }

  /** Flushes now or, if the caller is a task, after the other tasks that are due. */
  void flush(LaneWriter writer) {
    if (isLoopThread()) {
      unflushed.add(writer);
    }
    if (!isLoopThread()) { // checked again, because the thread may just have been replaced
      writer.flush();
    }
  }

  private boolean isLoopThread() {
    return Thread.currentThread().equals(thread);
  }

  private @Nullable Runnable next() {
    thread = Thread.currentThread();
    if (due.isEmpty()) {
      for (var writers = unflushed.iterator(); writers.hasNext(); writers.remove()) {
        due.add(writers.next()::flush);
      }
    }
    if (due.isEmpty()) {
      awaitDue();
    }
    return due.poll();
  }

  /** Adds no task if the scheduler is closed. */
  private void awaitDue() {
    lock.lock();
    try {
      while (!closed && due.isEmpty()) {
        long now = System.nanoTime();
        var first = timers.peek();
        for (; first != null && first.dueNanos - now <= 0; first = timers.peek()) {
          due.add(timers.remove().task);
        }
        if (due.isEmpty()) {
          await(first == null ? Long.MAX_VALUE : first.dueNanos - now);
        }
      }
    } finally {
      lock.unlock();
    }
  }

  @SuppressWarnings("WaitNotInLoop") // the caller loops
  private void await(long nanos) {
    try {
      var _ = changed.awaitNanos(nanos);
    } catch (InterruptedException ignored) {
      // Only close() ends the loop, because all groups depend on it.
    }
  }

  void close() {
    lock.lock();
    try {
      closed = true;
      timers.clear();
      changed.signal();
    } finally {
      lock.unlock();
    }
  }
}
