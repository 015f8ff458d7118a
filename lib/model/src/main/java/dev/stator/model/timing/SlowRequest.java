package dev.stator.model.timing;

import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * An entry of a router's slow-request log. It contains no keys, item data or error messages.
 *
 * @param requestId as in the response's {@code x-amzn-RequestId} header
 * @param router its host and API port
 * @param table the request's first table, or empty
 * @param index the index of that table that it reads, or empty
 * @param caller the ARN of the user or role session; empty on an open cluster
 * @param sourceIp the client's address, or empty if it is unknown
 * @param error the type of the response's error, or empty
 * @param throttleReason why the request or a part of it was throttled, or empty
 * @param traceId empty unless the request was traced
 * @param stageMicros by {@link Stage#label}, without zeros. They add up to the duration
 * @param callCount the calls to partitions, including concurrent ones
 * @param retryCount the additional attempts of those calls
 * @param calls at most {@link #CALLS_MAX} attempts that the request waited for, in order
 */
public record SlowRequest(
    String requestId,
    long startMillis,
    long durationMicros,
    String router,
    String operation,
    String table,
    String index,
    String caller,
    String sourceIp,
    String error,
    String throttleReason,
    String traceId,
    Map<String, Long> stageMicros,
    int callCount,
    int retryCount,
    List<Call> calls) {
  public static final int CALLS_MAX = 16;

  /** The outcome of an attempt that returned a result. */
  public static final String ANSWERED = "answered";

  /**
   * One attempt of a call to a partition.
   *
   * @param outcome {@link #ANSWERED}, or why the attempt failed
   * @param offsetMicros from the start of the request
   */
  public record Call(
      long partitionId, String node, String outcome, long offsetMicros, long durationMicros) {}

  public SlowRequest {
    stageMicros = Collections.unmodifiableMap(new LinkedHashMap<>(stageMicros));
    calls = List.copyOf(calls);
  }

  public Optional<Call> longestCall() {
    return calls.stream().max(Comparator.comparingLong(Call::durationMicros));
  }

  /** Returns a time such as {@code 12.3ms}. */
  public static String formatMicros(long micros) {
    return String.format(Locale.ROOT, "%.1fms", micros / 1e3);
  }
}
