package dev.stator.client.experiment.application;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.stator.client.experiment.bench.LoadMeasurement;
import dev.stator.client.experiment.bench.driver.LoadCounters;
import dev.stator.client.experiment.bench.driver.LoadDriverPool;
import dev.stator.client.experiment.bench.driver.Result;
import dev.stator.client.experiment.result.PatternRecorder;
import dev.stator.client.experiment.result.ResultRecorder;
import dev.stator.client.experiment.traffic.ApiCall;
import dev.stator.client.experiment.traffic.CallResult;
import dev.stator.client.experiment.traffic.ResultCount;
import dev.stator.client.experiment.traffic.TrafficLog;
import dev.stator.client.support.http.ErrorKind;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.HdrHistogram.Histogram;

/**
 * Measures the requests that pass a proxy. Times are {@link System#nanoTime}. Thread-safe.
 *
 * <p>Attempts with the same invocation ID are one operation, so its latency includes the SDK's
 * retries. Writes, reads and other requests each have their own gaps.
 */
final class RequestMeter {
  private static final int RETRIED_OPERATIONS_MAX = 100_000;
  private static final int ERRORS_KEPT = 3;
  private static final int PATTERNS_MAX = 50;
  private static final int ERROR_LENGTH_MAX = 300;

  /**
   * One request.
   *
   * @param invocationId empty if the client sends none
   */
  record Attempt(ApiCall call, String invocationId, long startNanos) {
    /** Other requests, such as health checks, are not measured. */
    boolean namesOperation() {
      return !call.operation().equals(ApiCall.UNKNOWN);
    }
  }

  private record FailedOperation(ApiCall call, CallResult result, long startNanos, String error) {}

  /** Operations whose last attempt failed, by invocation ID. */
  private final SequencedMap<String, FailedOperation> retried = new LinkedHashMap<>();

  private final TrafficLog traffic;
  private final ResultRecorder recorder = new ResultRecorder();
  private final Map<ApiCall, PatternRecorder> patterns = new HashMap<>();
  private final Map<ApiCall.Access, RequestGaps> gaps = new EnumMap<>(ApiCall.Access.class);
  private final List<String> firstErrors = new ArrayList<>();
  private final Histogram total = LoadDriverPool.newHistogram();
  private Histogram interval = LoadDriverPool.newHistogram();
  private long failedAttempts;
  private long throttledAttempts;
  private long retries;

  RequestMeter(TrafficLog traffic) {
    this.traffic = traffic;
    recorder.ignoreUnits(); // Only some of an application's requests may ask for them.
  }

  private PatternRecorder patternOf(ApiCall call) {
    if (patterns.size() >= PATTERNS_MAX && !patterns.containsKey(call)) {
      return recorder.pattern("other", 1);
    }
    return patterns.computeIfAbsent(
        call,
        _ ->
            recorder.pattern(
                (call.operation() + " " + String.join(", ", call.tables())).strip(), 1));
  }

  private void recordThrottled(Attempt attempt, long nanos, String response) {
    var request = JsonNodeFactory.instance.objectNode();
    if (attempt.call().tables().size() == 1) {
      request.put("TableName", attempt.call().tables().getFirst());
    }
    patternOf(attempt.call()).throttled(nanos, true, response, request::toString);
  }

  synchronized void began(Attempt attempt) {
    if (attempt.namesOperation()) {
      gapsOf(attempt).began(attempt.startNanos());
    }
  }

  private RequestGaps gapsOf(Attempt attempt) {
    return gaps.computeIfAbsent(attempt.call().access(), _ -> new RequestGaps());
  }

  /** Records a response. Its body is decoded only if it can contain an error. */
  void answered(Attempt attempt, long nanos, int status, Supplier<String> body) {
    if (!attempt.namesOperation()) {
      return;
    }
    if (status >= 400) {
      String text = body.get();
      answered(attempt, nanos, CallResult.ofError(text, "Http" + status), status, text);
      return;
    }
    var result =
        switch (attempt.call().operation()) {
          case "BatchExecuteStatement" -> CallResult.ofStatements(body.get());
          case "BatchWriteItem", "BatchGetItem" ->
              Result.isPartial(body.get()) ? CallResult.PARTIAL : CallResult.OK;
          default -> CallResult.OK;
        };
    answered(attempt, nanos, result, status, result.text());
  }

  private synchronized void answered(
      Attempt attempt, long nanos, CallResult result, int status, String error) {
    if (result.succeeded()) {
      long startNanos = endAttempt(attempt, nanos);
      if (result.equals(CallResult.PARTIAL)) {
        recordThrottled(attempt, nanos, "");
      }
      patternOf(attempt.call()).completed(startNanos, nanos);
      long micros = (nanos - startNanos) / 1_000;
      long bounded = Math.clamp(micros, 0, total.getHighestTrackableValue());
      total.recordValue(bounded);
      interval.recordValue(bounded);
      gapsOf(attempt).succeeded(nanos);
      traffic.count(attempt.call(), result);
      return;
    }
    boolean failed = traffic.statusOf(result) == ResultCount.Status.FAILED;
    boolean throttled = ErrorKind.isThrottling(error) || result.hasThrottledPart();
    boolean unavailable =
        throttled || result.isConflict() || ErrorKind.of(status, error) == ErrorKind.RETRYABLE;
    if (throttled) {
      throttledAttempts++;
      recordThrottled(attempt, nanos, error);
    } else if (failed || unavailable) {
      failedAttempts++;
    }
    // An allowed error cannot hide an outage, and a waiter that finds no table has not seen one.
    if (unavailable || (failed && attempt.call().access() != ApiCall.Access.OTHER)) {
      gapsOf(attempt).failed(nanos);
    } else {
      gapsOf(attempt).ended(nanos);
    }
    awaitRetry(attempt, nanos, result, "HTTP " + status + " " + error);
  }

  /** Records a request that got no response. */
  synchronized void dropped(Attempt attempt, long nanos, String reason) {
    if (!attempt.namesOperation()) {
      return;
    }
    failedAttempts++;
    gapsOf(attempt).failed(nanos);
    awaitRetry(attempt, nanos, CallResult.NO_RESPONSE, reason);
  }

  /** Returns the start of the operation's first attempt. */
  private long endAttempt(Attempt attempt, long nanos) {
    traffic.requestEnded(attempt.call(), attempt.startNanos(), nanos);
    var earlier = retried.remove(attempt.invocationId());
    if (earlier == null) {
      patternOf(attempt.call()).sent(attempt.startNanos(), attempt.startNanos());
      return attempt.startNanos();
    }
    retries++;
    patternOf(attempt.call()).retried(nanos);
    return earlier.startNanos();
  }

  /** SDKs differ in which errors they retry, so no error is final before the load ends. */
  private void awaitRetry(Attempt attempt, long nanos, CallResult result, String error) {
    var operation =
        new FailedOperation(
            attempt.call(),
            result,
            endAttempt(attempt, nanos),
            error.substring(0, Math.min(error.length(), ERROR_LENGTH_MAX)));
    if (attempt.invocationId().isEmpty()) {
      giveUp(operation);
      return;
    }
    retried.put(attempt.invocationId(), operation);
    if (retried.size() > RETRIED_OPERATIONS_MAX) {
      giveUp(retried.pollFirstEntry().getValue());
    }
  }

  private void giveUp(FailedOperation operation) {
    traffic.count(operation.call(), operation.result());
    patternOf(operation.call()).failed(operation.startNanos(), operation.result().text());
    if (firstErrors.size() < ERRORS_KEPT
        && traffic.statusOf(operation.result()) == ResultCount.Status.FAILED) {
      firstErrors.add(operation.call().operation() + ": " + operation.error());
    }
  }

  /** Ends the measurement. Call it when no request is in flight. */
  synchronized LoadMeasurement finish(double seconds) {
    retried.values().forEach(this::giveUp);
    retried.clear();
    var gapMillis = new EnumMap<ApiCall.Access, Long>(ApiCall.Access.class);
    gaps.forEach((access, gap) -> gapMillis.put(access, gap.longestMillis()));
    return new LoadMeasurement(
        seconds,
        total.copy(),
        traffic.results(),
        List.copyOf(firstErrors),
        retries,
        throttledAttempts,
        gapMillis,
        recorder.finish(seconds, null));
  }

  /** Returns the counts for the charts. Their errors are attempts, because a retry may follow. */
  LoadCounters counters(BooleanSupplier running) {
    return new LoadCounters() {
      @Override
      public boolean isRunning() {
        return running.getAsBoolean();
      }

      @Override
      public Histogram takeLatencies() {
        synchronized (RequestMeter.this) {
          var taken = interval;
          interval = LoadDriverPool.newHistogram();
          return taken;
        }
      }

      @Override
      public long errors() {
        synchronized (RequestMeter.this) {
          return failedAttempts;
        }
      }

      @Override
      public long retries() {
        synchronized (RequestMeter.this) {
          return retries;
        }
      }

      @Override
      public long throttledRequests() {
        synchronized (RequestMeter.this) {
          return throttledAttempts;
        }
      }
    };
  }
}
