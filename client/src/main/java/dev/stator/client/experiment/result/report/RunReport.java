package dev.stator.client.experiment.result.report;

import dev.stator.admin.advisor.cost.PriceFile;
import dev.stator.admin.advisor.cost.Prices;
import dev.stator.client.TerminalText;
import dev.stator.client.experiment.result.RunResult;
import dev.stator.runtime.text.Figures;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The report of a workload file, a built-in benchmark or an experiment. */
public final class RunReport {
  final RunResult run;
  final CostEstimate cost;

  /** Uses the built-in prices. */
  public RunReport(RunResult run) {
    this(run, PriceFile.read(null));
  }

  public RunReport(RunResult run, Prices prices) {
    this.run = run;
    this.cost = new CostEstimate(run, prices);
  }

  /** Returns a page that has no scripts and loads nothing. */
  public String html() {
    return new RunPage(this).html();
  }

  /** Returns the {@link #summary}, the run's details and its checks. */
  public String text() {
    var text = new StringBuilder(summary());
    if (!run.details().isBlank()) {
      text.append('\n');
      run.details()
          .strip()
          .lines()
          .forEach(line -> text.append(TerminalText.escape(line)).append('\n'));
    }
    if (!run.checks().isEmpty()) {
      var rows =
          run.checks().stream()
              .map(each ->
                  List.of(each.status().label(), each.name(), each.expected(), each.measured()))
              .toList();
      text.append('\n')
          .append(new Table("", List.of("Result", "Check", "Expected", "Measured"), rows).text())
          .append('\n')
          .append(TerminalText.escape(title()))
          .append('\n');
    }
    return text.toString();
  }

  /** Returns the answer, and the figures of each pattern. */
  public String summary() {
    String answer = answerText() + "\n" + Answer.loadNote(run) + "\n" + Answer.MODEL_NOTE + "\n";
    return run.load().patterns().isEmpty() ? answer : answer + "\n" + patterns().text();
  }

  String answerText() {
    var lines = new ArrayList<String>();
    for (var finding : Answer.of(run)) {
      lines.add(finding.headline());
      finding.evidence().forEach(line -> lines.add("  " + line));
      if (!finding.advice().isEmpty()) {
        lines.add("  To fix it: " + finding.advice());
      }
    }
    if (cost.isMeasured()) {
      lines.add(cost.summary());
      lines.add("  " + cost.assumptions());
    }
    return lines.stream()
        .map(line -> TerminalText.escape(line) + "\n")
        .collect(Collectors.joining());
  }

  String title() {
    return run.info().name()
        + (run.checks().isEmpty() ? "" : run.passed() ? ": passed" : ": FAILED");
  }

  /** Leaves out the metrics that were not measured. */
  Table patterns() {
    var total = run.load().total();
    var metrics =
        Metric.of(cost).stream()
            .filter(metric -> Double.isFinite(metric.value().applyAsDouble(total)))
            .toList();
    var patterns = new ArrayList<>(run.load().patterns());
    if (patterns.size() > 1) {
      patterns.add(total);
    }
    var rows =
        patterns.stream()
            .map(pattern ->
                row(
                    pattern.name(),
                    metrics,
                    metric -> metric.text(metric.value().applyAsDouble(pattern))))
            .toList();
    return new Table("l" + "r".repeat(metrics.size()), row("Pattern", metrics, Metric::name), rows);
  }

  private static List<String> row(
      String first, List<Metric> metrics, Function<Metric, String> cell) {
    return Stream.concat(Stream.of(first), metrics.stream().map(cell)).toList();
  }

  /** Has a row for each pattern and each table or index that it uses. */
  Table units() {
    var rows = new ArrayList<List<String>>();
    for (var pattern : run.load().patterns()) {
      for (var each : pattern.units()) {
        var rates = cost.rates(List.of(each), each.resource(), each.write());
        long operations = pattern.completed().count();
        rows.add(
            List.of(
                pattern.name(),
                each.resource().text(),
                each.write() ? "write" : "read",
                operations == 0 ? "-" : Figures.amount(each.units().total() / operations),
                Figures.amount(rates.mean()),
                Figures.amount(Math.max(rates.mean(), rates.peak())),
                cost.money(cost.of(List.of(each)).onDemand())));
      }
    }
    return new Table(
        "lllrrrr",
        List.of(
            "Pattern",
            "Table or index",
            "Units",
            "Per operation",
            "Mean/s",
            "Peak/s",
            "On demand/month"),
        rows);
  }
}
