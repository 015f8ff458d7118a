package dev.stator.client.experiment.bench;

import dev.stator.client.TerminalText;
import dev.stator.client.experiment.result.LoadResult;
import dev.stator.client.experiment.traffic.ApiCall;
import dev.stator.client.experiment.traffic.ResultCount;
import dev.stator.runtime.text.Figures;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/**
 * What the clients of a load experienced.
 *
 * @param latencies of the successful operations including their retries, in microseconds
 * @param results of the operations after all retries, including those of a warm-up
 * @param firstErrors the messages of a few failures
 * @param gapMillis the longest gap of each kind of request that was sent and measured
 * @param result by access pattern, without the warm-up
 */
public record LoadMeasurement(
    double seconds,
    Histogram latencies,
    List<ResultCount> results,
    List<String> firstErrors,
    long retries,
    long throttledRequests,
    Map<ApiCall.Access, Long> gapMillis,
    LoadResult result) {

  public long operations() {
    return latencies.getTotalCount();
  }

  public long failed() {
    return results.stream()
        .filter(row -> row.status() == ResultCount.Status.FAILED)
        .mapToLong(ResultCount::count)
        .sum();
  }

  /** Returns the statuses that operations of one kind had. */
  public Set<ResultCount.Status> statuses(ApiCall.Access access) {
    return results.stream()
        .filter(row -> row.call().access() == access)
        .map(ResultCount::status)
        .collect(Collectors.toSet());
  }

  /** Returns the calls that had a status at least once. */
  public List<ApiCall> calls(ResultCount.Status status) {
    return results.stream()
        .filter(row -> row.status() == status)
        .map(ResultCount::call)
        .distinct()
        .toList();
  }

  /** Returns the longest gap of any kind, or null if none was measured. */
  public @Nullable Long longestGapMillis() {
    return gapMillis.isEmpty() ? null : Collections.max(gapMillis.values());
  }

  /** Returns a summary such as "9,400 ms for writes, 12 ms for reads". */
  public String gapText() {
    return new TreeMap<>(gapMillis)
        .entrySet().stream()
            .map(gap -> Figures.count(gap.getValue()) + " ms for " + gap.getKey().plural())
            .collect(Collectors.joining(", "));
  }

  public String text() {
    var text =
        new StringBuilder(
            Figures.format(
                "throughput     %s/s   (%s in %.1f s)%n",
                Figures.rate(operations() / seconds), Figures.count(operations()), seconds));
    if (operations() > 0) {
      text.append("latency        ").append(BenchReport.latencyLine(latencies)).append('\n');
    }
    text.append(
        Figures.format(
            "retries        %,d   throttled %,d   failed %,d%n",
            retries, throttledRequests, failed()));
    firstErrors.forEach(
        error -> text.append("  error: ").append(TerminalText.escape(error)).append('\n'));
    if (!gapMillis.isEmpty()) {
      text.append(Figures.format("longest gap    %s%n", gapText()));
    }
    return text.toString();
  }
}
