package dev.stator.client.experiment.bench.driver;

import dev.stator.client.experiment.result.PatternRecorder;
import dev.stator.client.experiment.traffic.CallResult;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongConsumer;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.SingleWriterRecorder;

/**
 * One driver's counters and latency histogram. The driver's thread records, and another thread
 * takes interval histograms.
 */
final class Meter {
  /** Longer latencies are recorded as this value. */
  static final long LATENCY_MICROS_MAX = TimeUnit.MINUTES.toMicros(10);

  private static final int ERRORS_KEPT = 3;

  private final SingleWriterRecorder latencies = new SingleWriterRecorder(LATENCY_MICROS_MAX, 3);
  private final LongAdder errors = new LongAdder();
  private final LongAdder retries = new LongAdder();
  private final List<String> firstErrors = new CopyOnWriteArrayList<>();
  private final LongAdder throttledRequests = new LongAdder();
  private final LongAdder throttledOperations = new LongAdder();
  private final LongAdder timeouts = new LongAdder();
  private final LongAdder serverErrors = new LongAdder();
  private final LongConsumer onWriteAcknowledged;
  private final boolean expectsThrottling;
  private final boolean testsOverload;

  Meter(LongConsumer onWriteAcknowledged, DriverSettings settings) {
    this.expectsThrottling = settings.expectsThrottling();
    var arrivals = settings.arrivals();
    this.testsOverload = arrivals != null && arrivals.testsOverload();
    this.onWriteAcknowledged = onWriteAcknowledged;
  }

  /** Records an operation that ended at {@code now}. */
  void ended(WorkerOperation operation, Result result, long now, Work.Answer answer) {
    recordPattern(operation, result, now, answer);
    if (result == Result.ERROR) {
      if (!(testsOverload && operation.timedOut)) {
        error(operation.op.operation() + ": " + answer.text());
      }
      return;
    }
    if (result == Result.THROTTLED) {
      throttledOperations.increment();
      if (!expectsThrottling) {
        error(operation.op.operation() + ": " + answer.text());
      }
      return;
    }
    if (result == Result.CONFLICT) {
      return; // Throughput and latency describe committed transactions.
    }
    if (operation.op.isWrite()) {
      onWriteAcknowledged.accept(now);
    }
    long micros = (now - operation.intendedNanos) / 1_000;
    latencies.recordValue(Math.clamp(micros, 0, LATENCY_MICROS_MAX));
  }

  private static void recordPattern(
      WorkerOperation operation, Result result, long now, Work.Answer answer) {
    var pattern = operation.pattern;
    if (pattern == null) {
      return;
    }
    long intended = operation.intendedNanos;
    switch (result) {
      case OK, CONDITION_FAILED -> pattern.completed(intended, now);
      case THROTTLED -> pattern.failed(intended, PatternRecorder.THROTTLED);
      case CONFLICT -> pattern.failed(intended, "TransactionConflict");
      case ERROR ->
          pattern.failed(
              intended, CallResult.ofError(answer.text(), CallResult.NO_RESPONSE.code()).text());
    }
  }

  private void error(String text) {
    errors.increment();
    keepMessage(text);
  }

  private void keepMessage(String text) {
    if (firstErrors.size() < ERRORS_KEPT) {
      firstErrors.add(text.length() > 300 ? text.substring(0, 300) : text);
    }
  }

  void timedOut() {
    timeouts.increment();
  }

  long timeouts() {
    return timeouts.sum();
  }

  /** Counts a 5xx response. It fails an overload test even if a retry succeeds. */
  void serverError(String text) {
    serverErrors.increment();
    if (testsOverload && firstErrors.isEmpty()) {
      keepMessage(text);
    }
  }

  long serverErrors() {
    return serverErrors.sum();
  }

  void throttled() {
    throttledRequests.increment();
  }

  long throttledRequests() {
    return throttledRequests.sum();
  }

  long throttledOperations() {
    return throttledOperations.sum();
  }

  void retried() {
    retries.increment();
  }

  /** Latencies in microseconds since the last call. */
  Histogram takeLatencies() {
    return latencies.getIntervalHistogram();
  }

  long errors() {
    return errors.sum();
  }

  long retries() {
    return retries.sum();
  }

  /** Returns the messages of the first few errors. */
  List<String> firstErrors() {
    return List.copyOf(firstErrors);
  }
}
