package dev.stator.client.experiment.result;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.DoubleUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Records a load by access pattern. Its memory does not grow with the duration. Times are {@link
 * System#nanoTime}. Thread-safe.
 */
public final class ResultRecorder {
  private final PartitionKeys keys = new PartitionKeys();
  private final Map<String, PatternRecorder> patterns = new LinkedHashMap<>();
  private final List<String> infrequentAccessTables = new ArrayList<>();
  private volatile long originNanos = System.nanoTime();
  private volatile boolean readsUnits = true;

  public ResultRecorder() {
    loadClasses();
  }

  /** Takes a moment on its first call. Call it before a schedule begins. */
  public static void loadClasses() {
    var _ = LenientJson.parse("{\"a\":[1.5]}");
  }

  /**
   * Declares a table, so that the keys of its throttled requests can be named.
   *
   * @param table a CreateTable request, or the member Table of a DescribeTable response
   */
  public synchronized void addTable(JsonNode table) {
    keys.addTable(table);
    String tableClass =
        table.path("TableClass").asText(table.at("/TableClassSummary/TableClass").asText());
    if (tableClass.equals("STANDARD_INFREQUENT_ACCESS")) {
      infrequentAccessTables.add(table.path("TableName").asText());
    }
  }

  /** Saves the cost of decoding responses, if the requests do not ask for ConsumedCapacity. */
  public void ignoreUnits() {
    readsUnits = false;
  }

  /**
   * Returns the recorder of a pattern, and creates it on first use.
   *
   * @param weight decides the pattern's share of the operations that were offered but never sent
   */
  public synchronized PatternRecorder pattern(String name, double weight) {
    return patterns.computeIfAbsent(name, _ -> new PatternRecorder(name, weight, this, keys));
  }

  /** Sets the start of the measurement. Operations that are scheduled earlier are the warm-up. */
  public void start(long measureFromNanos) {
    originNanos = measureFromNanos;
  }

  long elapsed(long nanos) {
    return nanos - originNanos;
  }

  boolean readsUnits() {
    return readsUnits;
  }

  /**
   * Returns the result. Call it when no operation is in flight.
   *
   * @param schedule the number of operations that were due in the first so many seconds; null if
   *     the load is not paced
   */
  public synchronized LoadResult finish(double seconds, @Nullable DoubleUnaryOperator schedule) {
    var unsent = schedule == null ? TimeSeries.EMPTY : unsent(seconds, schedule);
    double weights = patterns.values().stream().mapToDouble(PatternRecorder::weight).sum();
    return new LoadResult(
        Math.max(0.001, seconds),
        schedule != null,
        patterns.values().stream()
            .map(each -> each.result(unsent.times(weights == 0 ? 0 : each.weight() / weights)))
            .toList(),
        infrequentAccessTables);
  }

  /** The total is computed on its own, so that rounding in the steps does not add up. */
  private TimeSeries unsent(double seconds, DoubleUnaryOperator schedule) {
    var begun = TimeSeries.sum(patterns.values().stream().map(PatternRecorder::begun));
    double total = Math.floor(schedule.applyAsDouble(seconds) - begun.total() + 1e-6);
    if (total <= 0) {
      return TimeSeries.EMPTY;
    }
    var missing = new TimeSeriesBuilder();
    for (long second = 0; second < seconds; second++) {
      double from = (double) second;
      double due =
          schedule.applyAsDouble(Math.min(seconds, from + 1)) - schedule.applyAsDouble(from);
      missing.add(
          TimeUnit.SECONDS.toNanos(second), Math.max(0, due - begun.between(from, from + 1)));
    }
    var series = missing.build();
    return series.total() == 0 ? series : series.times(total / series.total());
  }
}
