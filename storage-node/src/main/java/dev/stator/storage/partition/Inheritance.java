package dev.stator.storage.partition;

import org.jspecify.annotations.Nullable;

/**
 * What a replica had in memory of remembered outcomes when it was split, until its child takes it.
 * The child could read the same from its base, and does after a restart; but that is half a minute
 * of writes, read while its keys are served by nobody. Thread-safe.
 */
final class Inheritance {
  private long splitIndex;
  private @Nullable RememberedOutcomes outcomes;

  /**
   * @param before as they were before the entry of the split
   */
  synchronized void leave(long splitIndex, RememberedOutcomes before) {
    this.splitIndex = splitIndex;
    this.outcomes = before.fork();
  }

  /** What belongs to a base, once; null when it is not here. */
  synchronized @Nullable RememberedOutcomes take(long baseIndex) {
    if (baseIndex != splitIndex) {
      return null;
    }
    var taken = outcomes;
    outcomes = null;
    return taken;
  }

  /** The child lives without it. */
  synchronized void lapse() {
    outcomes = null;
  }
}
