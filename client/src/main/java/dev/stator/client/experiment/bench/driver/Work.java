package dev.stator.client.experiment.bench.driver;

/**
 * Generates the operations of a run. For one worker, {@code next} and {@code done} alternate.
 * Workers of different drivers call concurrently, so any state that they share must be thread-safe.
 */
public interface Work {
  /** Fills in the worker's next operation. Returns false if the worker has finished. */
  boolean next(int worker, WorkerOperation operation);

  /**
   * Receives the outcome of an operation.
   *
   * @param answer the response body or, for an {@link Result#ERROR}, the last attempt's failure
   */
  void done(int worker, WorkerOperation operation, Result result, Answer answer);

  /** The text of a response, decoded on demand. */
  interface Answer {
    String text();
  }
}
