package dev.stator.runtime.lifecycle;

import java.lang.management.ManagementFactory;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Tells busy carriers of virtual threads from blocked ones by their CPU time. Not thread-safe. */
final class CarrierCpu {
  private static final String CARRIER_CLASS = "jdk.internal.misc.CarrierThread";

  /** A blocked carrier wakes up at times, but takes far longer than a minute to use this much. */
  private static final long PROGRESS_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  private final Map<Long, Long> startNanosByThread = new HashMap<>();

  /** Whether a carrier has computed since the first call. */
  boolean hasAdvanced() {
    var threads = ManagementFactory.getThreadMXBean();
    boolean advanced = false;
    for (var thread : Thread.getAllStackTraces().keySet()) {
      if (thread.getClass().getName().equals(CARRIER_CLASS)) {
        long nanos = threads.getThreadCpuTime(thread.threadId());
        long start = startNanosByThread.computeIfAbsent(thread.threadId(), _ -> nanos);
        advanced |= nanos - start >= PROGRESS_NANOS;
      }
    }
    return advanced;
  }
}
