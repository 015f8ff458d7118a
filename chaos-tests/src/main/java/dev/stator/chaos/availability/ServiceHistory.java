package dev.stator.chaos.availability;

import dev.stator.chaos.check.Verdict;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The calls of one {@link FixedRateLoad}, in the order of its schedule. */
record ServiceHistory(List<Call> calls) {
  /** Times count from the start of the load. {@code error} is null after a success. */
  record Call(
      FixedRateLoad.Kind kind,
      long group,
      double dueMillis,
      double endMillis,
      @Nullable String error) {}

  List<Call> failures() {
    return calls.stream().filter(call -> call.error() != null).toList();
  }

  /**
   * Returns the longest time from a request to the next success of its kind in its Raft group, or
   * to the end of the history. Other groups and kinds therefore cannot hide an outage.
   */
  double longestGapMillis() {
    double end = calls.stream().mapToDouble(Call::endMillis).max().orElse(0);
    double longest = 0;
    for (var similar :
        calls.stream()
            .collect(Collectors.groupingBy(call -> Map.entry(call.kind(), call.group())))
            .values()) {
      var successes = new TreeSet<Double>();
      similar.stream()
          .filter(call -> call.error() == null)
          .map(Call::endMillis)
          .forEach(successes::add);
      for (var call : similar) {
        double next = Objects.requireNonNullElse(successes.ceiling(call.dueMillis()), end);
        longest = Math.max(longest, next - call.dueMillis());
      }
    }
    return longest;
  }

  /**
   * Returns the p99 of the item requests from a given time on. A failed one counts as infinitely
   * slow.
   */
  double p99Millis(double fromMillis) {
    double[] latencies =
        calls.stream()
            .filter(call ->
                call.dueMillis() >= fromMillis && call.kind() != FixedRateLoad.Kind.CATALOG_WRITE)
            .mapToDouble(call ->
                call.error() == null
                    ? call.endMillis() - call.dueMillis()
                    : Double.POSITIVE_INFINITY)
            .sorted()
            .toArray();
    return latencies[Math.ceilDiv(latencies.length * 99, 100) - 1];
  }

  Verdict judge() {
    var failures = failures();
    return failures.isEmpty()
        ? new Verdict.Pass(calls.size() + " requests succeeded")
        : new Verdict.Violation(
            "%d of %d requests failed, first %s"
                .formatted(failures.size(), calls.size(), failures.getFirst()));
  }

  /** Writes one line of tab-separated values for each call. */
  void write(Path file) throws IOException {
    var lines = new ArrayList<>(List.of("kind\tgroup\tdue_ms\tlatency_ms\terror"));
    for (var call : calls) {
      lines.add(
          String.format(
              Locale.ROOT,
              "%s\t%d\t%.0f\t%.1f\t%s",
              call.kind(),
              call.group(),
              call.dueMillis(),
              call.endMillis() - call.dueMillis(),
              Objects.toString(call.error(), "")));
    }
    Files.write(file, lines);
  }
}
