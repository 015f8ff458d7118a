package dev.stator.client.experiment.result;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.HdrHistogram.Histogram;

/**
 * Records the operations of one access pattern. Times are {@link System#nanoTime}. Thread-safe.
 *
 * <p>An operation counts if it was scheduled after the warm-up. Throttling and consumed units count
 * if they occur after the warm-up, so that a backlog from the warm-up cannot hide them.
 */
public final class PatternRecorder {
  /** The error code of an operation whose last attempt was throttled. */
  public static final String THROTTLED = "Throttled";

  private static final int ERROR_CODES_MAX = 32;
  private static final int ERROR_CODE_LENGTH_MAX = 200;

  private final String name;
  private final double weight;
  private final ResultRecorder run;
  private final TimeSeriesBuilder begun = new TimeSeriesBuilder();
  private final TimeSeriesBuilder sent = new TimeSeriesBuilder();
  private final TimeSeriesBuilder completed = new TimeSeriesBuilder();
  private final TimeSeriesBuilder throttled = new TimeSeriesBuilder();
  private final Histogram latencies = Latencies.newHistogram();
  private final Map<String, Long> errors = new HashMap<>();
  private final UnitsRecorder units = new UnitsRecorder();
  private final ThrottlingRecorder throttling;
  private long retries;

  PatternRecorder(String name, double weight, ResultRecorder run, PartitionKeys keys) {
    this.name = name;
    this.weight = weight;
    this.run = run;
    this.throttling = new ThrottlingRecorder(keys);
  }

  /** Records the first attempt of an operation. */
  public synchronized void sent(long intendedNanos, long now) {
    if (run.elapsed(intendedNanos) >= 0) {
      begun.add(run.elapsed(intendedNanos), 1);
      sent.add(run.elapsed(Math.max(intendedNanos, now)), 1);
    }
  }

  /** Records any later attempt. */
  public synchronized void retried(long now) {
    if (run.elapsed(now) >= 0) {
      retries++;
    }
  }

  /** Records the ConsumedCapacity of a successful response. */
  public void consumed(long now, boolean write, Supplier<String> response) {
    if (run.readsUnits() && run.elapsed(now) >= 0) {
      String body = response.get();
      synchronized (this) {
        units.add(run.elapsed(now), write, body);
      }
    }
  }

  /**
   * Records a throttled attempt, also a cancelled transaction or a batch with unprocessed items.
   *
   * @param firstAttempt keys are counted only then, so that retries do not make a key look hot
   * @param request returns the request's JSON
   */
  public synchronized void throttled(
      long now, boolean firstAttempt, String response, Supplier<String> request) {
    if (run.elapsed(now) >= 0) {
      throttled.add(run.elapsed(now), 1);
      throttling.add(run.elapsed(now), firstAttempt, response, request);
    }
  }

  public synchronized void completed(long intendedNanos, long now) {
    if (run.elapsed(intendedNanos) >= 0) {
      completed.add(run.elapsed(Math.max(intendedNanos, now)), 1);
      latencies.recordValue(
          Math.clamp((now - intendedNanos) / 1_000, 0, latencies.getHighestTrackableValue()));
    }
  }

  /** Records an operation that failed after all retries. */
  public synchronized void failed(long intendedNanos, String code) {
    if (run.elapsed(intendedNanos) >= 0) {
      boolean fits =
          errors.containsKey(code)
              || (errors.size() < ERROR_CODES_MAX && code.length() <= ERROR_CODE_LENGTH_MAX);
      errors.merge(fits ? code : "Other", 1L, Long::sum);
    }
  }

  double weight() {
    return weight;
  }

  /** Returns the sent operations by their scheduled start. */
  synchronized TimeSeries begun() {
    return begun.build();
  }

  synchronized PatternResult result(TimeSeries unsent) {
    return new PatternResult(
        name,
        begun.build().plus(unsent),
        sent.build(),
        completed.build(),
        throttled.build(),
        retries,
        Latencies.of(latencies),
        errors,
        units.result(),
        throttling.result());
  }
}
