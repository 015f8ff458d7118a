package dev.stator.runtime.lifecycle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.stator.runtime.observe.Health;
import dev.stator.runtime.observe.ObservabilityServer;
import dev.stator.testing.Await;
import io.prometheus.client.CollectorRegistry;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.util.concurrent.CountDownLatch;
import jdk.management.VirtualThreadSchedulerMXBean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** All carriers compute, so that no new virtual thread starts. */
@Isolated
class BusyCarriersTest {
  private volatile boolean ended;

  @BeforeEach
  void occupyCarriers() throws InterruptedException {
    int carriers =
        ManagementFactory.getPlatformMXBean(VirtualThreadSchedulerMXBean.class).getParallelism();
    var started = new CountDownLatch(carriers);
    for (int i = 0; i < carriers; i++) {
      Thread.startVirtualThread(() -> {
        started.countDown();
        while (!ended) {
          Thread.onSpinWait();
        }
      });
    }
    started.await();
  }

  @AfterEach
  void releaseCarriers() {
    ended = true;
  }

  @Test
  void theProcessIsAlive() {
    try (var watchdog = new Watchdog()) {
      for (int i = 0; i <= Watchdog.MISSED_PROBES_MAX + 1; i++) {
        watchdog.checkDeadlocks();
        var cpu = new CarrierCpu();
        cpu.hasAdvanced();
        Await.until("the carriers compute", cpu::hasAdvanced);
      }
      assertNull(watchdog.notAliveBecause());
    }
  }

  @Test
  void theHealthCheckIsAnswered() throws IOException {
    try (var server =
        ObservabilityServer.start("127.0.0.1", 0, new CollectorRegistry(), new Health())) {
      var url = URI.create("http://127.0.0.1:" + server.port() + "/health").toURL();
      var connection = (HttpURLConnection) url.openConnection(Proxy.NO_PROXY);
      connection.setReadTimeout(10_000);
      assertEquals(200, connection.getResponseCode());
      connection.disconnect();
    }
  }
}
