package dev.stator.router.request.fault;

import dev.stator.model.fault.ActiveFault;
import dev.stator.model.fault.ApiFault;
import io.prometheus.client.Counter;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;

/**
 * A fault with its random sequence on one router. The decisions for a request depend only on the
 * fault and on the number of earlier requests that it matched. Thread-safe.
 */
final class SeededFault {
  private final ActiveFault active;
  private final FaultCounts counts;
  private final Counter.Child injected;
  private final AtomicLong nextSeed;

  SeededFault(ActiveFault active, FaultCounts counts, Counter.Child injected) {
    this.active = active;
    this.counts = counts;
    this.injected = injected;
    // With the ID, two faults that have the same seed affect different requests.
    long seed = active.fault().seed() ^ ((long) active.fault().id().hashCode() << Integer.SIZE);
    this.nextSeed = new AtomicLong(new SplittableRandom(seed).nextLong());
  }

  ActiveFault active() {
    return active;
  }

  ApiFault fault() {
    return active.fault();
  }

  /** Returns the random numbers for the next request that the fault matches. */
  RandomGenerator nextRequest() {
    return new SplittableRandom(nextSeed.getAndIncrement());
  }

  /** Counts a request that is about to be affected. Returns false if the count is used up. */
  boolean tryInject() {
    if (fault().count() > 0 && !counts.take(active)) {
      return false;
    }
    injected.inc();
    return true;
  }
}
