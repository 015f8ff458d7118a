package dev.stator.runtime.admission;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * Makes a node's background work yield to requests. Thread-safe.
 *
 * <p>A queue cannot do this alone. Most background work runs on its own threads, and a step that
 * has started delays requests until it ends. So while the node serves requests, each task takes
 * small steps and pauses after each. The tasks divide a share of the cores equally. Every pause is
 * bounded, so every task progresses. Without requests, steps are large and there are no pauses.
 */
public final class BackgroundPacer {
  private static final double CORE_SHARE = 0.125;
  private static final double SATURATED_CORE_SHARE = 0.05;
  private static final int STEP_DIVISOR = 8;

  /** Fewer requests in a window, such as an application's health checks, slow nothing down. */
  private static final int WINDOW_REQUESTS_MIN = 3;

  private static final long WINDOW_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
  private static final long SLICE_NANOS = TimeUnit.MICROSECONDS.toNanos(500);

  // A longer slice or step has waited for a disk, a queue or the network, which needs no CPU.
  private static final long SLICE_CHARGE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(5);
  private static final long STEP_CHARGE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(20);

  private static final long PAUSE_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);
  private static final long RECHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  /** A task that ends no step for this long after its pause leaves its share to the others. */
  private static final long ACTIVE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private final double cores;
  private final BooleanSupplier saturated;
  private final LongSupplier nanoTime;
  private final LongConsumer sleep;
  private final LongAdder requests = new LongAdder();
  private final LongAdder pauseNanos = new LongAdder();
  private final Map<Work, Long> activeUntilNanos = new HashMap<>();
  private long windowStartNanos;
  private long requestsBeforeWindow;
  private long previousWindowRequests;

  /**
   * @param saturated whether the cores are fully used
   */
  public BackgroundPacer(double cores, BooleanSupplier saturated) {
    this(cores, saturated, System::nanoTime, LockSupport::parkNanos);
  }

  /** Uses a simulated clock. */
  public BackgroundPacer(
      double cores, BooleanSupplier saturated, LongSupplier nanoTime, LongConsumer sleep) {
    this.cores = cores;
    this.saturated = saturated;
    this.nanoTime = nanoTime;
    this.sleep = sleep;
    this.windowStartNanos = nanoTime.getAsLong();
  }

  /** Returns a new pacer that no node reports requests to, for work that must not yield. */
  public static BackgroundPacer idle() {
    return new BackgroundPacer(1, () -> false);
  }

  /** Counts clients' reads and writes. Never blocks. */
  public void countRequests(int count) {
    requests.add(count);
  }

  /** Returns the sum of all pauses that tasks were given. */
  public long pauseNanos() {
    return pauseNanos.sum();
  }

  public Work start() {
    return new Work(false, 0);
  }

  /** Starts a task that must not fall far behind. It pauses for at most half of the time. */
  public Work startUrgent() {
    return new Work(true, 0);
  }

  /** Starts a task whose share of the cores, from 0 to 1, applies with and without requests. */
  public Work startWithShare(double share) {
    return new Work(false, share);
  }

  private synchronized boolean servesRequests() {
    long now = nanoTime.getAsLong();
    long inWindow = requests.sum() - requestsBeforeWindow;
    if (now - windowStartNanos >= WINDOW_NANOS) {
      windowStartNanos = now;
      requestsBeforeWindow += inWindow;
      previousWindowRequests = inWindow;
    }
    return Math.max(inWindow, previousWindowRequests) >= WINDOW_REQUESTS_MIN;
  }

  private synchronized long assignPause(Work work, long chargedNanos, double share, long nanosMax) {
    long now = nanoTime.getAsLong();
    activeUntilNanos.remove(work);
    activeUntilNanos.values().removeIf(until -> now - until > 0);
    double coresOfTask = share * cores / (activeUntilNanos.size() + 1);
    long pause =
        Math.clamp(Math.round((double) chargedNanos / coresOfTask) - chargedNanos, 0, nanosMax);
    activeUntilNanos.put(work, now + pause + ACTIVE_NANOS);
    pauseNanos.add(pause);
    return pause;
  }

  /**
   * The pacing of one task. One thread uses it at a time. An interrupt ends a pause, and stays set.
   */
  public final class Work {
    private final boolean urgent;
    private final double fixedShare;
    private long stepStartNanos = nanoTime.getAsLong();
    private long dueNanos = stepStartNanos;
    private long requestsAtLastStep = requests.sum();

    private Work(boolean urgent, double fixedShare) {
      this.urgent = urgent;
      this.fixedShare = fixedShare;
    }

    /** Whether the task is paced now. It should then have only one step in flight. */
    public boolean yields() {
      return fixedShare > 0 || servesRequests();
    }

    /** Pauses if the task has computed for a time slice. Call it after each row. */
    public void pace() {
      if (nanoTime.getAsLong() - stepStartNanos >= SLICE_NANOS) {
        end(SLICE_CHARGE_NANOS_MAX);
        awaitDue(() -> false);
      }
    }

    /** Ends a step, such as a replicated command, and pauses. */
    public void paceStep() {
      endStep();
      awaitDue(() -> false);
    }

    /**
     * Returns the size of the next step. Under heavy load, steps are rare because they wait in
     * queues, so they grow with the number of requests between them.
     */
    public int nextStepItems(int itemsMax) {
      long sinceLastStep = requests.sum() - requestsAtLastStep;
      requestsAtLastStep += sinceLastStep;
      return yields()
          ? Math.clamp(Math.max(itemsMax, sinceLastStep) / STEP_DIVISOR, 1, itemsMax)
          : itemsMax;
    }

    /** Starts a step now, so that the time since the last pause does not count as work. */
    public void beginStep() {
      stepStartNanos = nanoTime.getAsLong();
    }

    /** Ends a step without blocking, and returns the nanoseconds until the next one is due. */
    public long endStep() {
      return end(STEP_CHARGE_NANOS_MAX);
    }

    private long end(long chargeNanosMax) {
      long now = nanoTime.getAsLong();
      long worked = now - stepStartNanos;
      long nanosMax = urgent ? Math.min(worked, PAUSE_NANOS_MAX) : PAUSE_NANOS_MAX;
      long pause =
          yields() ? assignPause(this, Math.min(worked, chargeNanosMax), share(), nanosMax) : 0;
      dueNanos = now + pause;
      return pause;
    }

    private double share() {
      if (fixedShare > 0) {
        return fixedShare;
      }
      return saturated.getAsBoolean() ? SATURATED_CORE_SHARE : CORE_SHARE;
    }

    public boolean isDue() {
      return nanoTime.getAsLong() - dueNanos >= 0 || !yields();
    }

    /** Waits until the next step is due or {@code cannotWait} is true, and starts the step. */
    public void awaitDue(BooleanSupplier cannotWait) {
      while (!isDue() && !cannotWait.getAsBoolean() && !Thread.currentThread().isInterrupted()) {
        sleep.accept(Math.min(dueNanos - nanoTime.getAsLong(), RECHECK_NANOS));
      }
      beginStep();
    }
  }
}
