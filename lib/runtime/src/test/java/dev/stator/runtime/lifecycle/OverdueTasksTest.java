package dev.stator.runtime.lifecycle;

import dev.stator.testing.Await;
import io.prometheus.client.CollectorRegistry;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class OverdueTasksTest {
  private static final Duration NEVER = Duration.ofDays(1);

  private final CollectorRegistry registry = new CollectorRegistry();

  OverdueTasksTest() {
    new OverdueTasks().register(registry);
  }

  @Test
  void aTaskIsOverdueWhileOneOfItsInstancesIsBlocked() {
    var runs = new Semaphore(1);
    BackgroundLoop.Task blocking =
        () -> {
          runs.acquire();
          return NEVER;
        };
    try (var idle = new BackgroundLoop("blocked-in-test:n1", () -> NEVER);
        var blocked = new BackgroundLoop("blocked-in-test:n2", blocking)) {
      idle.start();
      blocked.start();
      Await.until(
          "the first run has ended",
          () -> runs.availablePermits() == 0 && overdue("blocked-in-test") == 0);

      blocked.wake();
      Await.until("the task is overdue", () -> overdue("blocked-in-test") > 0.05);
      runs.release();
      Await.until("the task is on time", () -> overdue("blocked-in-test") == 0);
    }
    Await.until("the series is gone", () -> Double.isNaN(overdue("blocked-in-test")));
  }

  @Test
  void aFailingTaskStaysOverdueUntilItSucceeds() {
    var fails = new AtomicBoolean(true);
    BackgroundLoop.Task task =
        () -> {
          if (fails.get()) {
            throw new IllegalStateException("expected by the test");
          }
          return NEVER;
        };
    try (var loop = new BackgroundLoop("failing-in-test", task)) {
      loop.start();
      Await.until("it is overdue across retries", () -> overdue("failing-in-test") > 0.7);
      fails.set(false);
      Await.until("the task is on time", () -> overdue("failing-in-test") == 0);
    }
  }

  private double overdue(String task) {
    var value =
        registry.getSampleValue(
            "stator_background_task_overdue_seconds", new String[] {"task"}, new String[] {task});
    return value == null ? Double.NaN : value;
  }
}
