package dev.stator.client.experiment.bench;

import dev.stator.client.experiment.bench.driver.Result;
import dev.stator.client.experiment.bench.driver.Work;
import dev.stator.client.experiment.bench.driver.WorkerOperation;
import java.io.IOException;
import java.io.InputStream;
import java.util.concurrent.CompletableFuture;

/** Ends the measured phase of a run before its time is over. The checks and the report follow. */
final class EarlyStop {
  private final CompletableFuture<Void> requested = new CompletableFuture<>();

  /** Stops at the first line of {@code input}, or at its end. */
  void watch(InputStream input) {
    Thread.ofPlatform()
        .daemon()
        .name("stop-on-input")
        .start(() -> {
          try {
            int next;
            do {
              next = input.read();
            } while (next != -1 && next != '\n');
            requested.complete(null);
          } catch (IOException closed) {
            requested.complete(null);
          }
        });
  }

  void whenRequested(Runnable action) {
    requested.thenRun(action);
  }

  /** Returns work that begins no operation after the stop. */
  Work limit(Work work) {
    return new Work() {
      @Override
      public boolean next(int worker, WorkerOperation operation) {
        return !requested.isDone() && work.next(worker, operation);
      }

      @Override
      public void done(int worker, WorkerOperation operation, Result result, Answer answer) {
        work.done(worker, operation, result, answer);
      }
    };
  }
}
