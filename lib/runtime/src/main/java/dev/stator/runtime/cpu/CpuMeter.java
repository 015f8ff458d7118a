package dev.stator.runtime.cpu;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.DoubleSupplier;
import java.util.function.Supplier;

/**
 * The one definition of a busy CPU, for admission, background work, Raft's batching and the
 * balancer. Each of them has its own instance, because their intervals differ. Used by one thread.
 *
 * <p>The CPU is busy if the process could get no more of it:
 *
 * <ul>
 *   <li>It is at its limit, or the kernel throttles its container.
 *   <li>The machine has no idle cores, and the process has used its reserved share. Until then, it
 *       can take CPU from other processes. Without a reserved share, a busy machine is enough.
 * </ul>
 */
public final class CpuMeter {
  /**
   * CPU time advances in steps of 10 ms, and a container can use its quota at the start of each 100
   * ms. A shorter interval can therefore look idle at full load.
   */
  private static final long WINDOW_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(500);

  /**
   * Both values are from 0 to 1.
   *
   * @param process how much of its {@link CpuShare} the process used
   * @param busy how much of the CPU that the process could get was in use by any process
   */
  public record Sample(double process, double busy) {}

  record Counters(long nanos, long processNanos, CpuLimit.Periods periods) {
    double coresSince(Counters earlier) {
      return (double) (processNanos - earlier.processNanos) / Math.max(1, nanos - earlier.nanos);
    }

    double throttledSince(Counters earlier) {
      return (double) (periods.throttled() - earlier.periods.throttled())
          / Math.max(1, periods.all() - earlier.periods.all());
    }
  }

  private final CpuShare share;
  private final DoubleSupplier machineBusy;
  private final Supplier<Counters> counters;
  private Counters last;
  private Counters windowStart;
  private Counters nextWindowStart;

  CpuMeter(CpuShare share, DoubleSupplier machineBusy, Supplier<Counters> counters) {
    this.share = share;
    this.machineBusy = machineBusy;
    this.counters = counters;
    this.last = counters.get();
    this.windowStart = last;
    this.nextWindowStart = last;
  }

  public static CpuMeter ofProcess() {
    var system = (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
    var limit = CpuLimit.OF_PROCESS;
    return new CpuMeter(
        CpuShare.ofProcess(),
        MachineCpu.ofProcess()::measure,
        () ->
            new Counters(
                System.nanoTime(),
                system.getProcessCpuTime(),
                limit == null ? CpuLimit.Periods.NONE : limit.periods()));
  }

  /**
   * Returns the use since the previous measurement. If that was less than half a second ago, the
   * process's and container's use is at least their average over the last half to whole second.
   */
  public Sample measure() {
    var now = counters.get();
    if (now.nanos - nextWindowStart.nanos >= WINDOW_NANOS_MIN) {
      windowStart = now.nanos - last.nanos >= WINDOW_NANOS_MIN ? last : nextWindowStart;
      nextWindowStart = now;
    }
    double cores = Math.max(now.coresSince(last), now.coresSince(windowStart));
    double throttled = Math.max(now.throttledSince(last), now.throttledSince(windowStart));
    last = now;

    double process = Math.clamp(cores / share.cores(), 0, 1);
    double ofLimit = Math.clamp(Math.max(cores / share.coresMax(), throttled), 0, 1);
    double machine = machineBusy.getAsDouble();
    return new Sample(
        process, Math.max(ofLimit, share.reserved() ? Math.min(process, machine) : machine));
  }
}
