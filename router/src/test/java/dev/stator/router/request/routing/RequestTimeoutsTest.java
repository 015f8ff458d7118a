package dev.stator.router.request.routing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.stator.runtime.concurrent.Scheduler;
import java.lang.reflect.Proxy;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class RequestTimeoutsTest {
  private Thread timer;
  private final RequestTimeouts timeouts = new RequestTimeouts(2, recordingScheduler());

  private Scheduler recordingScheduler() {
    return (Scheduler)
        Proxy.newProxyInstance(
            Scheduler.class.getClassLoader(),
            new Class<?>[] {Scheduler.class},
            (_, method, arguments) -> {
              Object result = method.invoke(Scheduler.SYSTEM, arguments);
              if (result instanceof Thread started) {
                timer = started;
              }
              return result;
            });
  }

  @AfterEach
  void close() throws InterruptedException {
    awaitIdle();
    timeouts.close();
    timer.join();
  }

  @Test
  void aWaitTimesOutAfterTheTimerHasStoppedTicking() throws InterruptedException {
    for (int i = 0; i < 3; i++) {
      awaitIdle();
      assertFalse(timeouts.await(new CompletableFuture<>()));
    }
  }

  @Test
  void aConditionIsCheckedAfterTheTimerHasStoppedTicking() throws InterruptedException {
    awaitIdle();
    var checks = new AtomicInteger();
    timeouts.awaitCondition(() -> checks.incrementAndGet() == 10, _ -> {});
    assertEquals(10, checks.get());
  }

  /** A timer that ticks is in a timed wait instead. */
  private void awaitIdle() throws InterruptedException {
    while (timer.getState() != Thread.State.WAITING) {
      Thread.sleep(1);
    }
  }
}
