package dev.stator.chaos.availability;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.OptionalDouble;
import java.util.StringJoiner;

/** The benchmark's Markdown table. Each row is printed and saved as soon as it is known. */
final class ResultTable {
  private static final int GAP_ELECTION_TIMEOUTS_MAX = 5;
  private static final int P99_RATIO_MAX = 2;
  private static final int FINDING_SECONDS_MAX = 30;

  private final Path file;
  private final double baselineP99Millis;
  private final double settleMillis;
  private final List<String> lines = new ArrayList<>();

  /** The p99 of a fault omits its first {@code settleMillis}. */
  ResultTable(Path file, ServiceHistory baseline, double settleMillis) throws IOException {
    this.file = file;
    this.settleMillis = settleMillis;
    baselineP99Millis = baseline.p99Millis(0);
    row(
        "Fault",
        "Failed requests",
        "Longest gap (election timeouts)",
        "p99 (ms)",
        "p99 / fault-free",
        "Elections",
        "Finding (s)",
        "Missed targets");
    row("---", "---", "---", "---", "---", "---", "---", "---");
    row(
        "None",
        failed(baseline),
        number(gap(baseline), ""),
        number(baselineP99Millis, "failed"),
        "",
        "",
        "",
        "");
  }

  void add(GrayFault fault, ServiceHistory history, long elections, OptionalDouble findingSeconds)
      throws IOException {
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
    row(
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

  private void row(String... cells) throws IOException {
    lines.add("| " + String.join(" | ", cells) + " |");
    System.out.println(lines.getLast());
    Files.write(file, lines);
  }
}
