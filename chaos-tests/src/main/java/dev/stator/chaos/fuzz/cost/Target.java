package dev.stator.chaos.fuzz.cost;

import dev.stator.chaos.fuzz.growth.Request;
import java.io.IOException;

/** The servers whose costs are measured. A method may throw if one of them has exited. */
interface Target extends AutoCloseable {
  /** The counters of all processes, including their background work. */
  record Usage(long allocatedBytes, long cpuMillis) {
    Usage minus(Usage earlier) {
      return new Usage(allocatedBytes - earlier.allocatedBytes, cpuMillis - earlier.cpuMillis);
    }
  }

  /**
   * The heap after a full collection.
   *
   * @param accountedBytes held in the memory accounts, which are bounded
   */
  record Heap(long liveBytes, long accountedBytes) {
    /** Returns the growth that the accounts do not explain. */
    long growthSince(Heap earlier) {
      return liveBytes - earlier.liveBytes - Math.max(0, accountedBytes - earlier.accountedBytes);
    }
  }

  Response send(Request request);

  Usage usage();

  Heap heap() throws IOException;

  /** Waits a limited time for background work to end. */
  void awaitIdle() throws InterruptedException;

  /** Call it after a failure. It waits briefly, because an exit may still be under way. */
  boolean hasExited() throws InterruptedException;

  @Override
  void close();
}
