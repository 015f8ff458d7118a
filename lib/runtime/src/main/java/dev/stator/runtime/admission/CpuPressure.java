package dev.stator.runtime.admission;

import dev.stator.runtime.cpu.CpuMeter;
import java.lang.management.ManagementFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import jdk.management.VirtualThreadSchedulerMXBean;

/**
 * Tells whether more concurrent work would only wait for a core. It looks at two queues that a
 * process cannot bound directly: the operating system's, through {@link CpuMeter}, and the virtual
 * thread scheduler's. Measures only when it is asked. Thread-safe; never waits.
 */
public final class CpuPressure {
  /** A little below the callers' interval, so that each of their calls gets a new sample. */
  private static final long SAMPLE_NANOS = TimeUnit.MILLISECONDS.toNanos(40);

  private static final long SCHEDULER_DELAY_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(20);
  private static final long QUEUED_PER_CARRIER_MAX = 32;
  static final double SATURATED_BUSY_MIN = 0.95;

  private final Supplier<CpuMeter.Sample> meter;
  private final VirtualThreadSchedulerMXBean scheduler =
      ManagementFactory.getPlatformMXBean(VirtualThreadSchedulerMXBean.class);
  private final ReentrantLock sampling = new ReentrantLock();
  private volatile long sampledNanos = System.nanoTime();
  private volatile double busy;
  private volatile boolean probeWaits;
  private volatile long probeDelayNanos;

  public CpuPressure() {
    this(CpuMeter.ofProcess()::measure);
  }

  CpuPressure(Supplier<CpuMeter.Sample> meter) {
    this.meter = meter;
  }

  public boolean isSaturated() {
    return busyShare() >= SATURATED_BUSY_MIN;
  }

  /**
   * Returns the busy share of the cores between the last two samples; 1 if virtual threads queue.
   */
  double busyShare() {
    long nowNanos = System.nanoTime();
    if (nowNanos - sampledNanos >= SAMPLE_NANOS && sampling.tryLock()) {
      try {
        sampledNanos = nowNanos;
        double measured = meter.get().busy();
        boolean probeIsLate = probeWaits || probeDelayNanos > SCHEDULER_DELAY_NANOS_MAX;
        busy = probeIsLate || hasBacklog() ? 1 : measured;
        probeScheduler();
      } finally {
        sampling.unlock();
      }
    }
    return busy;
  }

  /**
   * The probe starts in its caller's queue, and so overtakes the threads that event loops have
   * started or woken. Without this check, each pause of a serial collector would look like idle
   * cores.
   */
  private boolean hasBacklog() {
    return scheduler.getQueuedVirtualThreadCount()
        > QUEUED_PER_CARRIER_MAX * scheduler.getParallelism();
  }

  private void probeScheduler() {
    if (!probeWaits) {
      probeWaits = true;
      long startNanos = System.nanoTime();
      Thread.startVirtualThread(() -> {
        probeDelayNanos = System.nanoTime() - startNanos;
        probeWaits = false;
      });
    }
  }
}
