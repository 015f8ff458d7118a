package dev.stator.storage.serving;

import dev.stator.runtime.memory.MemoryAccount;
import java.util.concurrent.Executor;

/** The memory and threads that all partitions of a node share for serving calls. */
public final class CallResources implements AutoCloseable {
  final MemoryAccount memory;

  /** For short reads that may wait for the disk, so it has more threads than there are cores. */
  final ReadPool diskReads;

  /** For long range reads. A separate pool, so that short reads never queue behind them. */
  final ReadPool scans;

  /** Whether a point read first tries the cache on the calling thread. */
  final boolean triesCacheFirst;

  private CallResources(
      MemoryAccount memory, boolean triesCacheFirst, ReadPool diskReads, ReadPool scans) {
    this.triesCacheFirst = triesCacheFirst;
    this.memory = memory;
    this.diskReads = diskReads;
    this.scans = scans;
  }

  public static CallResources start(MemoryAccount memory) {
    int cores = Runtime.getRuntime().availableProcessors();
    return new CallResources(
        memory,
        true,
        ReadPool.start("read-", Math.clamp(4L * cores, 8, 128)),
        ReadPool.start("scan-", Math.max(2, cores)));
  }

  /** Runs all reads on {@code executor}, for tests. */
  public static CallResources on(Executor executor, MemoryAccount memory) {
    return new CallResources(
        memory,
        true,
        new ReadPool(executor, 1, System::nanoTime),
        new ReadPool(executor, 1, System::nanoTime));
  }

  /**
   * Runs each read once on its caller's thread, so that a simulation does not depend on the cache.
   */
  public static CallResources forSimulation(MemoryAccount memory) {
    var inline = new ReadPool(Runnable::run, Integer.MAX_VALUE, () -> 0);
    return new CallResources(memory, false, inline, inline);
  }

  @Override
  public void close() {
    diskReads.close();
    scans.close();
  }
}
