package dev.stator.runtime.admission;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.stator.runtime.cpu.CpuMeter;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.concurrent.CountDownLatch;
import jdk.management.VirtualThreadSchedulerMXBean;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Isolated
class CpuPressureTest {
  private volatile boolean ended;

  /** The first sample has no probe, so only the length of the queues can show the backlog. */
  @ParameterizedTest
  @CsvSource({"2, 0.5", "100, 1"})
  void manyQueuedVirtualThreadsCountAsBusyCores(int queuedPerCarrier, double expected)
      throws InterruptedException {
    int carriers =
        ManagementFactory.getPlatformMXBean(VirtualThreadSchedulerMXBean.class).getParallelism();
    var pressure = new CpuPressure(() -> new CpuMeter.Sample(0.5, 0.5));
    var started = new CountDownLatch(carriers);
    var threads = new ArrayList<Thread>();
    try {
      for (int i = 0; i < carriers * (1 + queuedPerCarrier); i++) {
        threads.add(
            Thread.startVirtualThread(() -> {
              started.countDown();
              while (!ended) {
                Thread.onSpinWait();
              }
            }));
      }
      started.await();
      Thread.sleep(50); // the interval between samples

      assertEquals(expected, pressure.busyShare());
    } finally {
      ended = true;
      for (var thread : threads) {
        thread.join();
      }
    }
  }
}
