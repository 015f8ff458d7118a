package dev.stator.replication.transport;

import dev.stator.runtime.health.UnexpectedExceptions;
import dev.stator.runtime.lifecycle.BackgroundLoop;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs loops that serve many groups on one thread, and continues a loop on a new thread when one of
 * its steps blocks. Thread-safe.
 *
 * <p>A step enters Ratis, which takes its group's monitor. That rarely blocks, but the monitor can
 * be held during an fsync and cannot be tried. Handing every step to another thread would cost a
 * context switch each. So the loop runs its steps itself, and this class replaces a thread that it
 * finds in the same step twice. The replaced thread ends when its step does.
 *
 * <p>The checking thread sleeps while no step runs.
 */
final class BlockedThreadReplacer implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(BlockedThreadReplacer.class);
  private static final Duration PERIOD = Duration.ofMillis(10);
  private static final Duration IDLE = Duration.ofHours(1);

  private final Set<Loop> loops = ConcurrentHashMap.newKeySet();
  private final BackgroundLoop checker = new BackgroundLoop("lane-watchdog", this::check);
  private final AtomicBoolean started = new AtomicBoolean();
  private volatile boolean sleeping;

  /**
   * Runs steps on the calling thread. Returns after the last step, or after a step during which
   * another thread took over.
   *
   * @param steps waits for the next step, and returns null at the end. One thread at a time calls
   *     it
   */
  void run(Supplier<@Nullable Runnable> steps) {
    var loop = new Loop(Thread.currentThread().getName(), steps);
    loops.add(loop);
    if (started.compareAndSet(false, true)) {
      checker.start();
    }
    loop.run();
  }

  private Duration check() {
    if (!checkLoops()) {
      sleeping = true;
      if (!checkLoops()) { // a step may have begun before it could see the flag
        return IDLE;
      }
      sleeping = false;
    }
    return PERIOD;
  }

  private boolean checkLoops() {
    boolean active = false;
    for (var loop : loops) {
      active |= loop.check();
    }
    return active;
  }

  @Override
  public void close() {
    checker.close();
  }

  private final class Loop {
    private final String name;
    private final Supplier<@Nullable Runnable> steps;

    /** Incremented before and after each step, so it is odd during one. */
    private final AtomicLong progress = new AtomicLong();

    private long checkedProgress;

    Loop(String name, Supplier<@Nullable Runnable> steps) {
      this.name = name;
      this.steps = steps;
    }

    void run() {
      for (var step = steps.get(); step != null; step = steps.get()) {
        long begun = progress.incrementAndGet();
        if (sleeping) {
          sleeping = false;
          checker.wake();
        }
        try {
          step.run();
        } catch (RuntimeException e) {
          UnexpectedExceptions.check(name, e);
          LOG.warn("A task of {} failed", name, e);
        }
        if (!progress.compareAndSet(begun, begun + 1)) {
          return;
        }
      }
      loops.remove(this);
    }

    /** Returns whether the loop has been active since the last check. */
    boolean check() {
      long seen = progress.get();
      boolean inStep = seen % 2 == 1;
      boolean advanced = seen != checkedProgress;
      checkedProgress = seen;
      if (inStep && !advanced && progress.compareAndSet(seen, seen + 1)) {
        Thread.ofPlatform().daemon().name(name).start(this::run);
      }
      return inStep || advanced;
    }
  }
}
