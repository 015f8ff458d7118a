package dev.stator.replication.ratis.monitor;

import dev.stator.runtime.observe.SystemCpuLoad;
import java.util.function.BooleanSupplier;
import java.util.function.DoubleSupplier;

/**
 * Whether the machine, or the container, is short of CPU. Replication then batches more, and
 * otherwise sends everything at once for the lowest latency. Thread-safe.
 */
public final class CpuPressure implements BooleanSupplier {
  /** A system property that replaces the measurement with {@code true} or {@code false}. */
  public static final String OVERRIDE_PROPERTY = "stator.raft.shortOfCpu";

  private static final double HIGH_FROM_LOAD = 0.5;

  /** Batching lowers the load, so it ends at a lower load than it starts. */
  private static final double LOW_FROM_LOAD = 0.3;

  private final DoubleSupplier load;
  private volatile boolean high;
  private volatile boolean queried;

  /**
   * @param load the share of CPU recently in use, or a negative number if unknown
   */
  CpuPressure(DoubleSupplier load) {
    this.load = load;
  }

  public static CpuPressure ofMachine() {
    String fixed = System.getProperty(OVERRIDE_PROPERTY);
    if (fixed != null) {
      return new CpuPressure(Boolean.parseBoolean(fixed) ? () -> 1 : () -> 0);
    }
    return new CpuPressure(SystemCpuLoad.SHARED::get);
  }

  @Override
  public boolean getAsBoolean() {
    if (!queried) {
      queried = true;
    }
    return high;
  }

  /** Called periodically, by one thread. A process without writes does not measure the load. */
  public void sample() {
    high = queried && load.getAsDouble() >= (high ? LOW_FROM_LOAD : HIGH_FROM_LOAD);
    queried = false;
  }
}
