package dev.stator.storage.merge.leader;

import dev.stator.runtime.concurrent.Scheduler;
import java.time.Duration;

/** Times the freeze of the neighbour, across this node's attempts at one merge. */
final class MergeDeadlines {
  /** The merge is cancelled if the neighbour cannot be frozen within this time. */
  private static final Duration FREEZE_TIMEOUT = Duration.ofSeconds(30);

  private final Scheduler scheduler;
  private volatile long firstRequestNanos;
  private volatile long lastRequestNanos;
  private volatile long frozenNanos;

  MergeDeadlines(Scheduler scheduler) {
    this.scheduler = scheduler;
  }

  /** Records a request to freeze the neighbour. */
  void freezeRequested() {
    lastRequestNanos = scheduler.nanoTime();
    if (firstRequestNanos == 0) {
      firstRequestNanos = lastRequestNanos;
    }
  }

  /** Records that the neighbour is frozen, at the earliest since the last request. */
  void frozen() {
    if (frozenNanos == 0) {
      frozenNanos = lastRequestNanos;
    }
  }

  /** Returns how long the neighbour has been frozen, or 0 if it is not known to be. */
  long nanosFrozen() {
    return frozenNanos == 0 ? 0 : scheduler.nanoTime() - frozenNanos;
  }

  boolean isExpired() {
    return firstRequestNanos != 0
        && scheduler.nanoTime() - firstRequestNanos > FREEZE_TIMEOUT.toNanos();
  }
}
