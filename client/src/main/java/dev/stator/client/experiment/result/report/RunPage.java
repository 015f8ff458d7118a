package dev.stator.client.experiment.result.report;

import dev.stator.client.experiment.result.Check;
import dev.stator.client.experiment.result.RunResult;
import dev.stator.client.experiment.timeline.Timeline;
import dev.stator.runtime.text.Figures;
import java.util.LinkedHashMap;
import java.util.List;

/** The HTML page of one run. */
final class RunPage {
  private final RunReport report;
  private final RunResult run;
  private final Page page;
  private final Markup out;

  RunPage(RunReport report) {
    this.report = report;
    this.run = report.run;
    this.page = new Page(report.title());
    this.out = page.out;
  }

  String html() {
    var checks = run.checks();
    out.add("<header><h1>%s", run.info().name());
    if (!checks.isEmpty()) {
      out.add(
          "<span class='badge %s'>%s</span>",
          run.passed() ? "success" : "danger", run.passed() ? "passed" : "FAILED");
    }
    out.add("</h1><p class='muted'>%s</p></header>", Page.origin(run.info()));
    page.card("Result", this::answer);
    if (!checks.isEmpty()) {
      page.wideCard("Checks", () -> checks(checks));
    }
    if (!run.load().patterns().isEmpty()) {
      page.wideCard("Access patterns", () -> report.patterns().write(out));
    }
    if (report.cost.isMeasured()) {
      page.wideCard("Consumed units", () -> report.units().write(out));
    }
    page.card("Over time", this::charts);
    if (!run.timeline().events().isEmpty()) {
      page.wideCard("Events", () -> events().write(out));
    }
    if (!run.details().isBlank()) {
      page.wideCard("Details, as measured", () -> out.add("<pre>%s</pre>", run.details().strip()));
    }
    page.card("Settings", this::settings);
    return page.finish();
  }

  private void answer() {
    page.findings(run);
    var cost = report.cost;
    if (cost.isMeasured()) {
      var total = cost.total();
      out.add("<dl class='stats'>");
      stat("Monthly cost on demand", cost.money(total.onDemand()));
      stat("With auto scaling", cost.money(total.autoScaled()));
      stat("Provisioned for the peak", cost.money(total.provisionedForPeak()));
      out.add("</dl>");
    }
    page.note(cost.isMeasured() ? cost.assumptions() : cost.summary());
    page.note(Answer.loadNote(run));
    page.note(Answer.MODEL_NOTE);
  }

  private void stat(String label, String value) {
    out.add("<div class='stat'><dt>%s</dt><dd>%s</dd></div>", label, value);
  }

  private void checks(List<Check> checks) {
    out.add("<table><tr><th>Result</th><th>Check</th><th>Expected</th><th>Measured</th></tr>");
    for (var check : checks) {
      out.add(
          "<tr><td class='%s'>%s</td><td>%s</td><td>%s</td><td>%s</td></tr>",
          check.status().id(),
          check.status().label(),
          check.name(),
          check.expected(),
          check.measured());
    }
    out.add("</table>");
  }

  private void charts() {
    var timeline = run.timeline();
    if (timeline.samples().isEmpty()) {
      page.note("The run ended before its first sample.");
      return;
    }
    double scale = run.info().scale();
    double from = Math.min(0, timeline.samples().getFirst().fromSeconds());
    var chart = new LineChart(timeline, Axis.between(from, timeline.endSeconds()), out);
    page.scrolling(
        "Charts",
        () -> {
          chart.draw("Load", "operations per second", false, load());
          chart.draw(
              "Throttling and errors",
              "per second",
              false,
              List.of(
                  Series.of("throttled", "second", timeline, each -> each.throttled() * scale),
                  Series.of("errors", "third", timeline, each -> each.errors() * scale)));
          chart.draw(
              "Latency, including retries",
              "milliseconds (log scale)",
              true,
              List.of(
                  Series.of("p50", "first", timeline, Timeline.Sample::p50),
                  Series.of("p99", "second", timeline, Timeline.Sample::p99),
                  Series.of("p99.9", "third", timeline, Timeline.Sample::p999)));
        });
    if (from < -0.5) {
      page.note("The warm-up is shaded grey.");
    }
    if (!timeline.faults().isEmpty()) {
      page.note("Faults are shaded red until their processes are ready again.");
    }
    if (run.info().generators().size() > 1) {
      page.note(
          "The latency chart shows the highest value of any generator. The tables are exact.");
    }
  }

  private List<Series> load() {
    double scale = run.info().scale();
    if (!run.load().paced()) {
      return List.of(
          Series.of("completed", "first", run.timeline(), each -> each.operations() * scale));
    }
    var total = run.load().total();
    return List.of(
        Series.of("offered", "target", run, total.offered()),
        Series.of("sent", "second", run, total.sent()),
        Series.of("completed", "first", run, total.completed()));
  }

  private Table events() {
    return new Table(
        "r",
        List.of("Seconds", "Event", "Details"),
        run.timeline().events().stream()
            .map(each ->
                List.of(Figures.format("%.1f", each.seconds()), each.kind().label(), each.text()))
            .toList());
  }

  private void settings() {
    out.add("<dl class='settings'>");
    var settings = new LinkedHashMap<String, String>();
    settings.put("scale", Axis.label(run.info().scale()));
    settings.putAll(run.info().settings());
    settings.forEach((name, value) -> out.add("<div><dt>%s</dt><dd>%s</dd></div>", name, value));
    out.add("</dl>");
  }
}
