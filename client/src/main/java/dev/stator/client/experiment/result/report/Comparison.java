package dev.stator.client.experiment.result.report;

import dev.stator.admin.advisor.cost.Prices;
import dev.stator.client.TerminalText;
import dev.stator.client.experiment.result.PatternResult;
import dev.stator.client.experiment.result.RunInfo;
import dev.stator.client.experiment.result.RunResult;
import dev.stator.client.experiment.result.TimeSeries;
import dev.stator.client.experiment.timeline.Timeline;
import dev.stator.runtime.text.Figures;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** Compares two runs, such as a design before and after a change. */
public final class Comparison {
  private final RunReport before;
  private final RunReport after;

  public Comparison(RunResult before, RunResult after, Prices prices) {
    this.before = new RunReport(before, prices);
    this.after = new RunReport(after, prices);
  }

  public String text() {
    var settings = changedSettings();
    return answerText("Before", before)
        + answerText("After", after)
        + metrics().text()
        + (settings.rows().isEmpty() ? "" : "\n" + settings.text())
        + "\n"
        + Answer.MODEL_NOTE
        + "\n";
  }

  private static String answerText(String side, RunReport report) {
    return TerminalText.escape(side + ": " + report.title())
        + "\n"
        + report.answerText().indent(2)
        + "\n";
  }

  public String html() {
    String title = before.run.info().name() + " compared with " + after.run.info().name();
    var page = new Page(title);
    page.out.add("<h1>%s</h1><div class='columns'>", title);
    answer(page, "Before", before);
    answer(page, "After", after);
    page.out.add("</div>");
    page.note(before.cost.assumptions() + " " + Answer.MODEL_NOTE);
    page.card("Over time", () -> page.scrolling("Charts", () -> charts(page.out)));
    page.wideCard("Access patterns", () -> metrics().write(page.out));
    var settings = changedSettings();
    if (!settings.rows().isEmpty()) {
      page.wideCard("Settings that differ", () -> settings.write(page.out));
    }
    return page.finish();
  }

  private static void answer(Page page, String side, RunReport report) {
    page.card(
        side + ": " + report.title(),
        () -> {
          page.findings(report.run);
          page.out.add("<p>%s</p>", report.cost.summary());
          page.note(Answer.loadNote(report.run));
          page.note(Page.origin(report.run.info()));
        });
  }

  private void charts(Markup out) {
    var time = Axis.between(0, Math.max(before.run.load().seconds(), after.run.load().seconds()));
    var chart = new LineChart(new Timeline(List.of(), List.of()), time, out);
    chart.draw("Completed", "operations per second", false, counts(PatternResult::completed));
    chart.draw("Throttled", "attempts per second", false, counts(PatternResult::throttled));
    chart.draw(
        "p99 latency",
        "milliseconds (log scale)",
        true,
        List.of(
            Series.of("before", "second", before.run.timeline(), Timeline.Sample::p99),
            Series.of("after", "first", after.run.timeline(), Timeline.Sample::p99)));
  }

  private List<Series> counts(Function<PatternResult, TimeSeries> counts) {
    return List.of(
        Series.of("before", "second", before.run, counts.apply(before.run.load().total())),
        Series.of("after", "first", after.run, counts.apply(after.run.load().total())));
  }

  private Table metrics() {
    var rows = new ArrayList<List<String>>();
    var names =
        Stream.of(before, after)
            .flatMap(report -> report.run.load().patterns().stream())
            .map(PatternResult::name)
            .distinct()
            .toList();
    if (names.size() != 1) {
      addRows("all", report -> Optional.of(report.run.load().total()), rows);
    }
    names.forEach(name -> addRows(name, report -> report.run.load().pattern(name), rows));
    return new Table("llrrr", List.of("Pattern", "Metric", "Before", "After", "Change"), rows);
  }

  /** Leaves out a metric that is 0 or unknown in both runs. */
  private void addRows(
      String name, Function<RunReport, Optional<PatternResult>> pattern, List<List<String>> rows) {
    var metricsBefore = Metric.of(before.cost);
    var metricsAfter = Metric.of(after.cost);
    var patternBefore = pattern.apply(before);
    var patternAfter = pattern.apply(after);
    String label = name;
    for (int i = 0; i < metricsBefore.size(); i++) {
      var metric = metricsBefore.get(i);
      double first = patternBefore.map(metric.value()::applyAsDouble).orElse(Double.NaN);
      double second =
          patternAfter.map(metricsAfter.get(i).value()::applyAsDouble).orElse(Double.NaN);
      if (first > 0 || second > 0) {
        rows.add(
            List.of(
                label,
                metric.name(),
                metric.text(first),
                metric.text(second),
                change(first, second)));
        label = "";
      }
    }
  }

  private static String change(double first, double second) {
    double change = second / first - 1;
    if (!Double.isFinite(change)) {
      return "";
    }
    long percent = Math.round(100 * change);
    return percent == 0 ? "0%" : Figures.format("%+,d%%", percent);
  }

  private Table changedSettings() {
    var first = settings(before.run.info());
    var second = settings(after.run.info());
    var rows =
        Stream.concat(first.keySet().stream(), second.keySet().stream())
            .distinct()
            .sorted()
            .filter(name -> !Objects.equals(first.get(name), second.get(name)))
            .map(name ->
                List.of(name, first.getOrDefault(name, "-"), second.getOrDefault(name, "-")))
            .toList();
    return new Table("", List.of("Setting", "Before", "After"), rows);
  }

  private static Map<String, String> settings(RunInfo info) {
    var settings = new HashMap<>(info.settings());
    settings.put("scale", Axis.label(info.scale()));
    settings.put("version", info.version());
    return settings;
  }
}
