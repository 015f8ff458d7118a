package dev.stator.runtime.admission;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.testing.Await;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ControlExecutorTest {
  private final ControlExecutor executor = new ControlExecutor("test");

  @Test
  void blockedTasksDoNotBlockLaterOnes() {
    var released = new CompletableFuture<Boolean>();
    for (int i = 0; i < ControlExecutor.PLATFORM_THREADS_MAX; i++) {
      executor.execute(released::join);
    }
    assertTrue(nextIsVirtual());
    released.complete(true);
    Await.until("a platform thread is free", () -> !nextIsVirtual());
  }

  private boolean nextIsVirtual() {
    return CompletableFuture.supplyAsync(Thread::currentThread, executor).join().isVirtual();
  }
}
