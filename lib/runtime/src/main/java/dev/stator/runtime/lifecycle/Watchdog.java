package dev.stator.runtime.lifecycle;

import dev.stator.runtime.health.UnexpectedExceptions;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects the failure of an {@link EssentialTask}, and deadlocks among platform threads or of all
 * carriers of virtual threads. These are permanent, so the first one is reported until the process
 * exits. Thread-safe.
 */
public final class Watchdog implements Thread.UncaughtExceptionHandler, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Watchdog.class);
  private static final Duration DEADLOCK_CHECK_INTERVAL = Duration.ofSeconds(10);
  static final int MISSED_PROBES_MAX = 6;

  private final AtomicBoolean probeRan = new AtomicBoolean(true);
  private int missedProbes;
  private CarrierCpu carriers = new CarrierCpu();
  private final AtomicReference<@Nullable String> failure = new AtomicReference<>();
  private final BackgroundLoop loop = new BackgroundLoop("watchdog", this::checkDeadlocks);
  private long @Nullable [] previouslyDeadlocked;

  /** Becomes the handler of all uncaught exceptions in this JVM, and starts the periodic check. */
  public void start() {
    Thread.setDefaultUncaughtExceptionHandler(this);
    loop.start();
  }

  /** Returns why the process must be restarted, or null. */
  public @Nullable String notAliveBecause() {
    return failure.get();
  }

  @Override
  public void uncaughtException(Thread thread, Throwable thrown) {
    if (thrown instanceof EssentialTask.FailedException) {
      var cause = Objects.requireNonNullElse(thrown.getCause(), thrown);
      // The reason is public, so it omits the message, which could contain user data.
      failure.compareAndSet(
          null, "the thread " + thread.getName() + " died of " + cause.getClass().getName());
      UnexpectedExceptions.check(taskName(thread), cause);
      LOG.error("The essential thread {} died", thread.getName(), cause);
    } else {
      UnexpectedExceptions.check(taskName(thread), thrown);
      LOG.error("Uncaught exception in the thread {}", thread.getName(), thrown);
    }
  }

  /** Removes the number from the name of a pool's thread, so that equal failures are grouped. */
  private static String taskName(Thread thread) {
    return thread.getName().isEmpty() ? "unnamed" : thread.getName().replaceFirst("-\\d+$", "");
  }

  /** A cycle must be seen twice, because the JVM also reports waits that have a timeout. */
  Duration checkDeadlocks() {
    var threads = ManagementFactory.getThreadMXBean();
    long[] deadlocked = threads.findDeadlockedThreads();
    if (deadlocked != null) {
      Arrays.sort(deadlocked);
      if (Arrays.equals(deadlocked, previouslyDeadlocked)) {
        report(
            Arrays.stream(threads.getThreadInfo(deadlocked, Integer.MAX_VALUE))
                .filter(Objects::nonNull)
                .toList());
      }
    }
    previouslyDeadlocked = deadlocked;
    checkCarriers();
    return DEADLOCK_CHECK_INTERVAL;
  }

  /**
   * A virtual thread keeps its carrier while it initializes a class, or waits for that. If such
   * threads occupy all carriers and need a lock, its owner never runs again. The JVM reports no
   * cycle. Checks are counted instead of time, because the process may have been paused.
   *
   * <p>Busy carriers can also delay the probe indefinitely, but that ends with the load.
   */
  private void checkCarriers() {
    if (probeRan.getAndSet(false)) {
      missedProbes = 0;
      carriers = new CarrierCpu();
      Thread.startVirtualThread(() -> probeRan.set(true));
    } else if (carriers.hasAdvanced()) {
      missedProbes = 0;
      carriers = new CarrierCpu();
    } else if (++missedProbes == MISSED_PROBES_MAX) {
      failure.compareAndSet(null, "no virtual thread has started for a minute");
    }
  }

  private void report(List<ThreadInfo> deadlocked) {
    var names = deadlocked.stream().map(ThreadInfo::getThreadName).sorted().toList();
    if (!failure.compareAndSet(null, "the threads " + names + " are deadlocked")) {
      return;
    }
    for (var thread : deadlocked) {
      var trace = new IllegalStateException("waiting for " + thread.getLockName());
      trace.setStackTrace(thread.getStackTrace());
      LOG.error("The thread {} is deadlocked", thread.getThreadName(), trace);
    }
  }

  @Override
  public void close() {
    loop.close();
    if (equals(Thread.getDefaultUncaughtExceptionHandler())) {
      Thread.setDefaultUncaughtExceptionHandler(null);
    }
  }
}
