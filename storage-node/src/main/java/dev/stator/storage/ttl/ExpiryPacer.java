package dev.stator.storage.ttl;

import dev.stator.runtime.admission.BackgroundPacer;
import java.util.function.LongSupplier;

/**
 * Paces the deletions of one sweep. They yield to requests like other background work, but never
 * run slower than twice the rate at which items are written to tables with TTL. A backlog therefore
 * shrinks under any sustained load. Used by one thread.
 */
final class ExpiryPacer {
  private static final int DELETIONS_PER_WRITE = 2;
  private static final int SMALL_STEP_ITEMS = 64;
  private static final int IDLE_STEP_ITEMS = 512;
  private static final int STEP_ITEMS_MAX = 2_048;

  private final BackgroundPacer.Work work;
  private final LongSupplier writes;
  private long countedWrites;
  private int requiredDeletions;

  /**
   * @param writes how many such items the partition has received so far
   */
  ExpiryPacer(BackgroundPacer.Work work, LongSupplier writes) {
    this.work = work;
    this.writes = writes;
    this.countedWrites = writes.getAsLong();
  }

  int nextStepItems() {
    return Math.max(work.nextStepItems(IDLE_STEP_ITEMS), requiredDeletions());
  }

  /** Pauses after a step, at most until the writes require the next one. */
  void pauseAfter(int items) {
    requiredDeletions = Math.max(0, requiredDeletions - items);
    work.endStep();
    work.awaitDue(() -> requiredDeletions() >= Math.min(items, SMALL_STEP_ITEMS));
  }

  private int requiredDeletions() {
    long added = writes.getAsLong() - countedWrites;
    countedWrites += added;
    requiredDeletions =
        Math.clamp(requiredDeletions + DELETIONS_PER_WRITE * added, 0, STEP_ITEMS_MAX);
    return requiredDeletions;
  }
}
