package dev.stator.storage.serving;

import dev.stator.storage.partition.PartitionStateMachine;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Pauses proposals that change items while a partition is about to be frozen. Thread-safe.
 *
 * <p>A frozen partition accepts no global index rows, not even its own, so earlier writes must be
 * propagated before the freeze. Writes that arrive meanwhile wait, and are proposed after the
 * freeze or after the attempt fails. Apply decides their outcome.
 */
public final class WriteGate {
  /** The longest time that one freeze attempt delays a write. */
  private static final long CLOSED_MILLIS_MAX = 400;

  private static final Duration POLL = Duration.ofMillis(1);

  private final PartitionStateMachine state;
  private final ReentrantLock closing = new ReentrantLock();

  /** The leader's work of emptying a queue that must be empty for a merge. */
  public interface Backlog {
    /** Whether writes can add to the queue. */
    boolean canGrow();

    /** Returns the age of the oldest entry. */
    long lagMillis();

    /** Asks for the queue to be emptied now. Never blocks. */
    void drain();
  }

  private final List<Backlog> backlogs = new CopyOnWriteArrayList<>();

  /** The number of proposals that have passed and are not complete yet. */
  private final AtomicInteger inFlight = new AtomicInteger();

  /** Completes when the gate reopens. Null while it is open. */
  private volatile @Nullable CompletableFuture<Void> opening;

  WriteGate(PartitionStateMachine state) {
    this.state = state;
  }

  /** Whether a freeze is waiting for the backlogs to drain. */
  public boolean isShut() {
    return opening != null;
  }

  /** Makes {@link #atRest} wait for a queue. */
  public void waitFor(Backlog backlog) {
    backlogs.add(backlog);
  }

  /** Runs a proposal now, or when the gate reopens. Never blocks. */
  public <T> CompletableFuture<T> pass(Supplier<CompletableFuture<T>> proposal) {
    inFlight.incrementAndGet();
    var reopened = opening;
    if (reopened != null) {
      inFlight.decrementAndGet();
      return reopened.thenCompose(opened -> pass(proposal));
    }
    try {
      return proposal.get().whenComplete((result, failure) -> inFlight.decrementAndGet());
    } catch (RuntimeException | Error e) {
      inFlight.decrementAndGet();
      throw e;
    }
  }

  /**
   * Closes the gate, waits until all proposals are complete and all backlogs are empty, and runs
   * {@code work}. What it proposes precedes the waiting writes in the log. Blocks.
   *
   * @return null if that state is not reached in time, or if a backlog lags too far to try
   */
  public <T> @Nullable T atRest(Supplier<@Nullable T> work) throws InterruptedException {
    closing.lockInterruptibly();
    try {
      return closeAndRun(work);
    } finally {
      closing.unlock();
    }
  }

  private <T> @Nullable T closeAndRun(Supplier<@Nullable T> work) throws InterruptedException {
    if (backlogs.stream().noneMatch(Backlog::canGrow) && !hasBacklog()) {
      return work.get();
    }
    if (backlogs.stream().anyMatch(backlog -> backlog.lagMillis() > CLOSED_MILLIS_MAX)) {
      return null;
    }
    var reopened = new CompletableFuture<Void>();
    opening = reopened;
    try {
      backlogs.forEach(Backlog::drain);
      long deadline =
          state.scheduler().nanoTime() + TimeUnit.MILLISECONDS.toNanos(CLOSED_MILLIS_MAX);
      while (inFlight.get() > 0 || hasBacklog()) {
        if (state.scheduler().nanoTime() > deadline) {
          return null;
        }
        state.scheduler().sleep(POLL);
      }
      return work.get();
    } finally {
      opening = null;
      reopened.complete(null);
    }
  }

  private boolean hasBacklog() {
    return state.features().hasMergeBacklog(state.store());
  }
}
