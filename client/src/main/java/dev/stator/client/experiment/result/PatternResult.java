package dev.stator.client.experiment.result;

import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The operations of one access pattern, or of all.
 *
 * @param offered operations by their scheduled start, including those that were never sent
 * @param sent operations by their first attempt
 * @param completed operations by the time of their success; a failed condition is a success
 * @param throttled attempts
 * @param latencies of the completed operations, from their scheduled start
 * @param errors the operations that failed after all retries, by error code
 */
public record PatternResult(
    String name,
    TimeSeries offered,
    TimeSeries sent,
    TimeSeries completed,
    TimeSeries throttled,
    long retries,
    Latencies latencies,
    Map<String, Long> errors,
    List<ConsumedUnits> units,
    List<Throttling> throttling) {

  public PatternResult {
    errors = Collections.unmodifiableMap(new TreeMap<>(errors));
    units = List.copyOf(units);
    throttling = List.copyOf(throttling);
  }

  static PatternResult empty(String name) {
    var none = TimeSeries.EMPTY;
    var latencies = Latencies.of(Latencies.newHistogram());
    return new PatternResult(
        name, none, none, none, none, 0, latencies, Map.of(), List.of(), List.of());
  }

  public long failed() {
    return errors.values().stream().mapToLong(Long::longValue).sum();
  }

  public long attempts() {
    return sent.count() + retries;
  }

  /** Returns the read or write units of all tables and indexes. */
  public double totalUnits(boolean write) {
    return units.stream()
        .filter(each -> each.write() == write)
        .mapToDouble(each -> each.units().total())
        .sum();
  }

  /** Keeps this result's name. */
  PatternResult plus(PatternResult other) {
    var allErrors = new HashMap<>(errors);
    other.errors.forEach((code, count) -> allErrors.merge(code, count, Long::sum));
    return new PatternResult(
        name,
        offered.plus(other.offered),
        sent.plus(other.sent),
        completed.plus(other.completed),
        throttled.plus(other.throttled),
        retries + other.retries,
        latencies.plus(other.latencies),
        allErrors,
        ConsumedUnits.sum(Stream.concat(units.stream(), other.units.stream())),
        Throttling.sum(Stream.concat(throttling.stream(), other.throttling.stream())));
  }
}
