package dev.stator.replication.ratis.monitor;

import dev.stator.runtime.cpu.CpuMeter;
import java.util.function.BooleanSupplier;
import java.util.function.DoubleSupplier;

/**
 * Whether the process is short of CPU, by {@link CpuMeter}. Replication then batches more, and
 * otherwise sends everything at once for the lowest latency. Thread-safe.
 */
public final class CpuShortage implements BooleanSupplier {
  /** A system property that replaces the measurement with {@code true} or {@code false}. */
  public static final String OVERRIDE_PROPERTY = "stator.raft.shortOfCpu";

  private static final double HIGH_FROM_LOAD = 0.5;

  /** Batching lowers the load, so it ends at a lower load than it starts. */
  private static final double LOW_FROM_LOAD = 0.3;

  /** From this load on, concurrent rounds only wait for each other. */
  private static final double SATURATED_FROM_LOAD = 0.85;

  /** Below this load, rounds wait mostly for disks and the network. */
  private static final double SPARE_BELOW_LOAD = 0.7;

  private static final int ROUNDS_GROWTH_MAX = 16;

  private final DoubleSupplier load;
  private final int roundsMin;
  private volatile int rounds;
  private volatile boolean high;
  private volatile boolean queried;

  /**
   * @param load the share of CPU recently in use
   */
  CpuShortage(DoubleSupplier load, int cores) {
    this.load = load;
    this.roundsMin = Math.max(1, cores / 2); // a round keeps about two threads busy
    this.rounds = roundsMin;
  }

  public static CpuShortage ofMachine() {
    String fixed = System.getProperty(OVERRIDE_PROPERTY);
    int cores = Runtime.getRuntime().availableProcessors();
    if (fixed != null) {
      return new CpuShortage(Boolean.parseBoolean(fixed) ? () -> 1 : () -> 0, cores);
    }
    var meter = CpuMeter.ofProcess();
    return new CpuShortage(() -> meter.measure().busy(), cores);
  }

  @Override
  public boolean getAsBoolean() {
    if (!queried) {
      queried = true;
    }
    return high;
  }

  /**
   * Returns how many groups should have a Raft round in flight while the machine is short of CPU.
   * The number doubles while there is CPU to spare, and halves while there is none.
   */
  public int concurrentRounds() {
    return rounds;
  }

  /** Called periodically, by one thread. A process without writes does not measure the load. */
  public void sample() {
    double busy = queried ? load.getAsDouble() : 0;
    high = busy >= (high ? LOW_FROM_LOAD : HIGH_FROM_LOAD);
    if (busy >= SATURATED_FROM_LOAD) {
      rounds = Math.max(roundsMin, rounds / 2);
    } else if (!high) {
      rounds = roundsMin;
    } else if (busy < SPARE_BELOW_LOAD) {
      rounds = Math.min(ROUNDS_GROWTH_MAX * roundsMin, 2 * rounds);
    }
    queried = false;
  }
}
