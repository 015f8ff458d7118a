package dev.stator.runtime.cpu;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.util.concurrent.TimeUnit;

/**
 * The fallback of {@link MachineCpu} on systems other than Linux. The JDK reports the load since
 * the previous call in this JVM, so all users in one process share an instance. Thread-safe.
 */
final class SystemCpuLoad {
  static final SystemCpuLoad SHARED = new SystemCpuLoad();

  private static final long WINDOW_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(750);
  private static final double UNKNOWN = -1;

  private long measuredNanos = System.nanoTime() - WINDOW_NANOS_MIN;
  private double load = UNKNOWN;

  private SystemCpuLoad() {}

  /** Returns the share of CPU in use, from 0 to 1, or a negative number if it is unknown. */
  synchronized double get() {
    long now = System.nanoTime();
    if (now - measuredNanos >= WINDOW_NANOS_MIN) {
      measuredNanos = now;
      load = measure();
    }
    return load;
  }

  private static double measure() {
    try {
      return ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean system
          ? system.getCpuLoad()
          : UNKNOWN;
    } catch (RuntimeException | InternalError unreadableCgroup) {
      return UNKNOWN;
    }
  }
}
