package dev.stator.runtime.cpu;

import org.jspecify.annotations.Nullable;

/**
 * The CPU that a process is guaranteed, and the most that it can use. A container's request is not
 * visible inside it, so the operator sets it.
 *
 * <p>Admission, background work and the load figures use the guaranteed cores. Thread pools use the
 * JDK's core count, so that a process can still use idle cores.
 *
 * @param cores the guaranteed cores, at most {@code coresMax}
 * @param coresMax the container's CPU limit, or else all available cores
 * @param reserved whether the operator has set {@code cores}; otherwise it is {@code coresMax}
 */
public record CpuShare(double cores, double coresMax, boolean reserved) {
  private static final String PROPERTY = "stator.cpu";

  /** Sets the share of this process. Call it before a server starts. */
  public static void reserve(double cores) {
    System.setProperty(PROPERTY, Double.toString(cores));
  }

  public static CpuShare of(int available, @Nullable Double limit, @Nullable Double request) {
    double coresMax = limit == null ? available : Math.min(limit, available);
    return request == null
        ? new CpuShare(coresMax, coresMax, false)
        : new CpuShare(Math.min(request, coresMax), coresMax, true);
  }

  public static CpuShare ofProcess() {
    var limit = CpuLimit.OF_PROCESS;
    String request = System.getProperty(PROPERTY);
    return of(
        Runtime.getRuntime().availableProcessors(),
        limit == null ? null : limit.cores(),
        request == null ? null : Double.valueOf(request));
  }
}
