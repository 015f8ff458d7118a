package dev.stator.runtime.file;

/** Delays fsyncs for the lab's disk faults. Without one, it costs a volatile read. Thread-safe. */
public final class SimulatedDisk {
  public static final SimulatedDisk PROCESS = new SimulatedDisk();

  private volatile long delayMillis;

  /** Also applies to the fsyncs that are waiting. {@code Long.MAX_VALUE} stalls the disk. */
  public synchronized void setDelay(long millis) {
    delayMillis = millis;
    notifyAll();
  }

  /** Waits for the delay. An interrupt ends the wait, and stays set. */
  public void beforeFsync() {
    if (delayMillis > 0) {
      awaitDelay(System.nanoTime());
    }
  }

  private synchronized void awaitDelay(long startNanos) {
    try {
      for (long left; (left = delayMillis - (System.nanoTime() - startNanos) / 1_000_000) > 0; ) {
        wait(left);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
