package dev.stator.runtime.cpu;

import java.time.Duration;
import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;

/** Measures the CPU use of this process and of its machine. Used by one thread. */
public final class CpuMeter {
  /**
   * Both values are from 0 to 1.
   *
   * @param process how much of its {@link CpuShare} the process used
   * @param busy how much of the CPU that the process could get was in use by any process. With a
   *     reserved share, it is high only if the process has used its share and the machine has no
   *     idle cores to add
   */
  public record Sample(double process, double busy) {}

  private final CpuShare share;
  private final DoubleSupplier machineBusy;
  private final LongSupplier processNanos;
  private final LongSupplier nanoTime;
  private long lastProcessNanos;
  private long lastNanos;

  CpuMeter(
      CpuShare share,
      DoubleSupplier machineBusy,
      LongSupplier processNanos,
      LongSupplier nanoTime) {
    this.share = share;
    this.machineBusy = machineBusy;
    this.processNanos = processNanos;
    this.nanoTime = nanoTime;
    this.lastProcessNanos = processNanos.getAsLong();
    this.lastNanos = nanoTime.getAsLong();
  }

  public static CpuMeter ofProcess() {
    var machine = MachineCpu.ofProcess();
    return new CpuMeter(
        CpuShare.ofProcess(),
        machine::measure,
        () -> ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO).toNanos(),
        System::nanoTime);
  }

  /** Returns the use since the previous measurement. */
  public Sample measure() {
    long now = nanoTime.getAsLong();
    long used = processNanos.getAsLong();
    double cores = (double) (used - lastProcessNanos) / Math.max(1, now - lastNanos);
    lastNanos = now;
    lastProcessNanos = used;
    double process = Math.clamp(cores / share.cores(), 0, 1);
    double machine = machineBusy.getAsDouble();
    return new Sample(
        process, share.reserved() ? Math.min(process, machine) : Math.max(process, machine));
  }
}
