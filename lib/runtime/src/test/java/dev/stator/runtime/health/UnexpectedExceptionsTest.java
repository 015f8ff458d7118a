package dev.stator.runtime.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.stator.runtime.lifecycle.BackgroundLoop;
import dev.stator.runtime.lifecycle.EssentialTask;
import dev.stator.runtime.lifecycle.PeriodicTask;
import dev.stator.runtime.lifecycle.Watchdog;
import dev.stator.testing.Await;
import io.grpc.Status;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class UnexpectedExceptionsTest {
  private static final class DeclaredException extends RuntimeException {}

  private long nowNanos;
  private final UnexpectedExceptions handler = new UnexpectedExceptions(() -> nowNanos);

  @AfterEach
  void uninstall() {
    handler.uninstall();
  }

  @Test
  void outagesAndDeclaredConditionsAreNotCounted() {
    for (var failure :
        List.of(
            new UncheckedIOException(new IOException("No space left on device")),
            new CompletionException(new TimeoutException()),
            new IllegalStateException(new InterruptedException()),
            new ExecutionException(Status.UNAVAILABLE.asRuntimeException()),
            new CancellationException(),
            new RejectedExecutionException(),
            new DeclaredException())) {
      handler.handle("task", failure);
      assertEquals(0, count(), failure.toString());
    }
    assertEquals(List.of(), handler.findings());
  }

  @Test
  void defectsAreCountedAlsoIfWrapped() {
    var circular = new IllegalStateException();
    circular.initCause(new IllegalArgumentException(circular));
    var defects =
        List.of(
            new NullPointerException(),
            new ExecutionException(new IndexOutOfBoundsException()),
            new CompletionException(new StackOverflowError()),
            new ExceptionInInitializerError(new IOException()),
            circular);
    defects.forEach(defect -> handler.handle("task", defect));
    assertEquals(defects.size(), count());
  }

  @Test
  void aFindingOmitsTheMessageAndClearsAnHourAfterTheLastException() {
    for (int i = 0; i < 2; i++) {
      handler.handle("sweeper", new IllegalStateException("item data"));
      nowNanos += UnexpectedExceptions.REPORTED_FOR.toNanos() - 1;
    }
    assertEquals(
        List.of(
            "The task sweeper failed with an unexpected java.lang.IllegalStateException in the last hour."),
        handler.findings().stream().map(Finding::text).toList());
    nowNanos++;
    assertEquals(List.of(), handler.findings());
    assertEquals(2, count());
  }

  @Test
  void theNumberOfFindingsIsLimited() {
    var defect = new NullPointerException();
    defect.setStackTrace(new StackTraceElement[0]);
    for (int i = 0; i < 100; i++) {
      handler.handle("task-" + i, defect);
    }
    assertEquals(UnexpectedExceptions.KINDS_MAX, handler.findings().size());
    assertEquals(100, count());
  }

  @Test
  void everyKindOfTaskReportsUntilTheProcessCloses() throws InterruptedException {
    handler.install();
    Runnable task = UnexpectedExceptionsTest::fail;
    new PeriodicTask(task).run();
    assertThrows(IllegalStateException.class, UnexpectedExceptions.checking("timer", task)::run);
    var threads = Thread.ofVirtual().name("worker-", 0).uncaughtExceptionHandler(new Watchdog());
    threads.start(task).join();
    threads.start(new EssentialTask(task)).join();
    assertEquals(4, count());

    var loop = new BackgroundLoop("loop", UnexpectedExceptionsTest::fail);
    try (loop) {
      loop.start();
      Await.until("the loop reports", () -> count() > 4);
    }
    loop.join();
    assertEquals(4, new FindingSources().collect().size(), "the two workers share a finding");

    handler.uninstall();
    int before = count();
    new PeriodicTask(task).run();
    assertEquals(before, count());
  }

  private static Duration fail() {
    throw new IllegalStateException();
  }

  private int count() {
    return (int) handler.collect().getFirst().samples.getFirst().value;
  }
}
