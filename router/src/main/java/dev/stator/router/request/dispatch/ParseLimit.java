package dev.stator.router.request.dispatch;

import dev.stator.model.error.RequestException;
import dev.stator.model.timing.Stage;
import dev.stator.router.support.memory.RequestMemory;
import dev.stator.router.support.timing.RequestTimeline;
import dev.stator.runtime.admission.AdmissionQueue;
import dev.stator.runtime.memory.MemoryBudget;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Limits how many large bodies are parsed at once. Parsing one huge string takes up to seven times
 * its size for a moment, which the memory budget does not count. Thread-safe.
 */
final class ParseLimit {
  static final int SMALL_BODY_BYTES_MAX = 2 << 20;

  private static final long HEAP_BYTES_PER_PARSE = 1L << 30;

  private final Semaphore permits;
  private final long waitNanosMax;

  ParseLimit(int parsesMax, long waitNanosMax) {
    this.permits = new Semaphore(parsesMax, /* fair= */ true);
    this.waitNanosMax = waitNanosMax;
  }

  static ParseLimit ofProcess() {
    return new ParseLimit(
        (int) Math.max(1, MemoryBudget.heapBytes() / HEAP_BYTES_PER_PARSE),
        AdmissionQueue.SHORT_QUEUE_WAIT_NANOS_MAX);
  }

  /**
   * Waits until a body may be parsed. Call {@link #leave} afterwards.
   *
   * @throws RequestException a throttling error
   */
  void enter(int bodyBytes, RequestTimeline timeline) {
    if (bodyBytes <= SMALL_BODY_BYTES_MAX) {
      return;
    }
    long startNanos = System.nanoTime();
    try {
      if (!permits.tryAcquire(waitNanosMax, TimeUnit.NANOSECONDS)) {
        throw RequestMemory.throttled();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw RequestMemory.throttled();
    } finally {
      timeline.addWait(Stage.ADMISSION, startNanos);
    }
  }

  void leave(int bodyBytes) {
    if (bodyBytes > SMALL_BODY_BYTES_MAX) {
      permits.release();
    }
  }
}
