package dev.stator.storage.bulkput;

import dev.stator.model.bulkput.BulkPutSpec;
import dev.stator.runtime.concurrent.Throttle;
import org.jspecify.annotations.Nullable;

/** Controls the write rate of one task. Thread-safe. */
final class Pacing {
  /** Longer work has waited for an election or the network, which puts no load on the cluster. */
  private static final long WORK_NANOS_MAX = 100_000_000;

  private static final long STANDARD_WORK_NANOS_PER_SECOND = 500_000_000;

  private final int bufferBytes;
  private final int batchWrites;
  private final int batchesInFlight;
  private final @Nullable Throttle workTime;
  private final Throttle.Clock clock;

  private Pacing(
      int bufferBytes,
      int batchWrites,
      int batchesInFlight,
      @Nullable Throttle workTime,
      Throttle.Clock clock) {
    this.clock = clock;
    this.bufferBytes = bufferBytes;
    this.batchWrites = batchWrites;
    this.batchesInFlight = batchesInFlight;
    this.workTime = workTime;
  }

  static Pacing of(BulkPutSpec.Tier tier, Throttle.Clock clock) {
    return switch (tier) {
      case STANDARD ->
          new Pacing(
              1 << 20, 128, 1, new Throttle(() -> STANDARD_WORK_NANOS_PER_SECOND, clock), clock);
      case ACCELERATED -> new Pacing(4 << 20, 2048, 4, null, clock);
    };
  }

  /** Returns the heap of the records that are sorted into batches together. */
  int bufferBytes() {
    return bufferBytes;
  }

  /** Returns the most writes in a batch. Other writes of its partition wait for its log entry. */
  int batchWrites() {
    return batchWrites;
  }

  Throttle.Clock clock() {
    return clock;
  }

  int batchesInFlight() {
    return batchesInFlight;
  }

  /**
   * Limits the share of time spent working, after work that started at this time. Work takes longer
   * on a busy cluster, so the pauses grow with the load.
   */
  void pause(long startNanos) {
    if (workTime != null) {
      workTime.pass(Math.min(clock.nanoTime() - startNanos, WORK_NANOS_MAX));
    }
  }
}
