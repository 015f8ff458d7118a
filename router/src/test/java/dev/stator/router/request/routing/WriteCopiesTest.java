package dev.stator.router.request.routing;

import static dev.stator.router.request.routing.StorageClientFixture.FAILED;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.proto.item.StorageReply;
import dev.stator.runtime.concurrent.Scheduler;
import dev.stator.testing.Await;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** How long a failed condition waits for a copy of the write that is never answered. */
class WriteCopiesTest {
  private final RequestTimeouts timeouts = new RequestTimeouts(2, Scheduler.SYSTEM);
  private final WriteCopies copies = new WriteCopies();

  @AfterEach
  void close() {
    timeouts.close();
  }

  @Test
  void afterTheFirstNodeHasRepliedTheOutcomeIsUnknownOnlyAtTheDeadline() {
    copies.add("n1", CompletableFuture.completedFuture(new StorageReply.Written(FAILED)));
    copies.add("n2", new CompletableFuture<>());
    long deadlineNanos = deadlineIn(200);

    assertNull(copies.finalOutcome(FAILED, timeouts, deadlineNanos));
    assertTrue(System.nanoTime() - deadlineNanos >= 0, "returned before the deadline");
  }

  @Test
  void whileTheFirstNodeIsSilentTheOutcomeIsUnknownBeforeTheDeadline() {
    copies.add("n1", new CompletableFuture<>());
    long deadlineNanos = deadlineIn(Await.TIMEOUT.toMillis());

    assertNull(copies.finalOutcome(FAILED, timeouts, deadlineNanos));
    assertTrue(System.nanoTime() - deadlineNanos < 0, "waited until the deadline");
  }

  private static long deadlineIn(long millis) {
    return System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
  }
}
