package dev.stator.chaos.availability;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.OptionalDouble;
import java.util.StringJoiner;
import java.util.function.Supplier;

/** The benchmark's Markdown table. Each row is printed and saved as soon as it is known. */
final class ResultTable {
  private static final int GAP_ELECTION_TIMEOUTS_MAX = 5;
  private static final int P99_RATIO_MAX = 2;
  private static final int FINDING_SECONDS_MAX = 30;

  private final Path file;
  private final double settleMillis;
  private final List<Supplier<String>> rows = new ArrayList<>();
  private double baselineP99Millis = Double.POSITIVE_INFINITY;

  /** The p99 of a fault omits its first {@code settleMillis}. */
  ResultTable(Path file, double settleMillis) throws IOException {
    this.file = file;
    this.settleMillis = settleMillis;
    append(() ->
        row(
            "Fault",
            "Failed requests",
            "Longest gap (election timeouts)",
            "p99 (ms)",
            "p99 / fault-free",
            "Elections",
            "Finding (s)",
            "Missed targets"));
    append(() -> "|---".repeat(8) + "|");
  }

  /** All ratios in the file refer to the lowest baseline, also those of earlier rows. */
  void addBaseline(String when, ServiceHistory history) throws IOException {
    double p99 = history.p99Millis(0);
    baselineP99Millis = Math.min(baselineP99Millis, p99);
    append(() ->
        row(
            "None, " + when,
            failed(history),
            number(gap(history), ""),
            number(p99, "failed"),
            "",
            "",
            "",
            ""));
  }

  void add(GrayFault fault, ServiceHistory history, long elections, OptionalDouble findingSeconds)
      throws IOException {
    append(() -> faultRow(fault, history, elections, findingSeconds));
  }

  private String faultRow(
      GrayFault fault, ServiceHistory history, long elections, OptionalDouble findingSeconds) {
    double p99 = history.p99Millis(settleMillis);
    var missed = new StringJoiner(", ");
    if (!history.failures().isEmpty()) {
      missed.add("requests");
    }
    if (gap(history) > GAP_ELECTION_TIMEOUTS_MAX) {
      missed.add("gap");
    }
    if (p99 > P99_RATIO_MAX * baselineP99Millis && fault.target != GrayFault.Target.ALL_DISKS) {
      missed.add("p99");
    }
    if (findingSeconds.orElse(0) > FINDING_SECONDS_MAX) {
      missed.add("finding");
    }
    return row(
        "`" + fault + "`",
        failed(history),
        number(gap(history), ""),
        number(p99, "failed"),
        number(p99 / baselineP99Millis, ""),
        Long.toString(elections),
        findingSeconds.isEmpty() ? "" : number(findingSeconds.getAsDouble(), "none"),
        missed.toString());
  }

  private static double gap(ServiceHistory history) {
    return history.longestGapMillis() / AvailabilityRun.ELECTION_TIMEOUT.toMillis();
  }

  private static String failed(ServiceHistory history) {
    return history.failures().size() + " of " + history.calls().size();
  }

  private static String number(double value, String ifInfinite) {
    return Double.isFinite(value) ? String.format(Locale.ROOT, "%.1f", value) : ifInfinite;
  }

  private static String row(String... cells) {
    return "| " + String.join(" | ", cells) + " |";
  }

  private void append(Supplier<String> row) throws IOException {
    rows.add(row);
    System.out.println(row.get());
    Files.write(file, rows.stream().map(Supplier::get).toList());
  }
}
