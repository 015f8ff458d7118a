package dev.stator.client.experiment.bench.timeline;

import dev.stator.client.experiment.bench.timeline.Timeline.Sample;
import dev.stator.client.experiment.result.Check;
import java.util.List;

/** Renders a run as one HTML page that has no scripts and loads nothing. */
public final class HtmlReport {
  private static final String HEAD =
      """
      <!DOCTYPE html>
      <html lang='en'>
      <head>
      <meta charset='utf-8'/>
      <meta name='viewport' content='width=device-width, initial-scale=1'/>
      <meta http-equiv='Content-Security-Policy' content="default-src 'none'; style-src 'unsafe-inline'"/>
      <title>%s</title>
      <style>
      :root { color-scheme: light dark; color: #1f2328; background: #ffffff; }
      body { font: 15px/1.5 system-ui, sans-serif; max-width: 960px; margin: 2em auto; padding: 0 1em; }
      h1 { font-size: 1.4em; overflow-wrap: anywhere; }
      h2 { font-size: 1.1em; }
      pre { overflow-x: auto; padding: 1em; background: rgba(128, 128, 128, 0.12); font-size: 13px; }
      table { border-collapse: collapse; }
      th, td { text-align: left; vertical-align: top; padding: 0.15em 1.5em 0.15em 0; }
      td:first-child { text-align: right; font-variant-numeric: tabular-nums; }
      svg { display: block; margin: 1em 0; font: 12px sans-serif; }
      text { fill: currentColor; }
      path { fill: none; stroke: currentColor; }
      .title { font-size: 15px; font-weight: bold; }
      .grid { opacity: 0.15; }
      .axis { opacity: 0.6; }
      .warm-up { fill: currentColor; opacity: 0.07; }
      .outage { fill: currentColor; opacity: 0.1; }
      .checks td:first-child { text-align: left; font-weight: bold; white-space: nowrap; }
      .line { stroke-width: 2; stroke-linecap: round; stroke-linejoin: round; }
      .reference { stroke-width: 1; opacity: 0.6; }
      .second { stroke-dasharray: 7 4; }
      .third { stroke-dasharray: 1 4; }
      .event { font-weight: bold; white-space: nowrap; }
      .event path { stroke-dasharray: 3 3; }
      .fault path { stroke-dasharray: none; stroke-width: 1.5; }
      .first { color: #0969da; }
      .second, .hot-spot { color: #bc4c00; }
      .third, .fault, .missed, .not-measured { color: #cf222e; }
      .split, .recovery, .ready, .met { color: #1a7f37; }
      .merge { color: #8250df; }
      .move, .new-node { color: #0e7490; }
      .transfer, .election { color: #656d76; }
      @media (prefers-color-scheme: dark) {
        :root { color: #e6edf3; background: #0d1117; }
        .first { color: #58a6ff; }
        .second, .hot-spot { color: #f0a045; }
        .third, .fault, .missed, .not-measured { color: #ff7b72; }
        .split, .recovery, .ready, .met { color: #56d364; }
        .merge { color: #d2a8ff; }
        .move, .new-node { color: #39c5cf; }
        .transfer, .election { color: #9198a1; }
      }
      </style>
      </head>
      <body>\
      """;

  private HtmlReport() {}

  /**
   * @param summary the report's plain text
   */
  public static String render(String title, String summary, Timeline timeline) {
    return render(title, List.of(), summary, timeline);
  }

  /** The same with a table of checks at the top. */
  public static String render(String title, List<Check> checks, String summary, Timeline timeline) {
    return render(
        title,
        checks,
        summary,
        timeline,
        List.of(new Series("successful", "first", Sample::operations)));
  }

  /** The same with other lines in the throughput chart. */
  public static String render(
      String title,
      List<Check> checks,
      String summary,
      Timeline timeline,
      List<Series> throughput) {
    var out = new Markup().add(HEAD, title).add("<h1>%s</h1>", title);
    checks(checks, out);
    out.add("<pre>%s</pre>", summary.strip());
    if (timeline.samples().isEmpty()) {
      out.add("<p>The run ended before its first sample.</p>");
    } else {
      legend(timeline, out);
      charts(new LineChart(timeline, out), throughput);
    }
    events(timeline, out);
    return out.add("</body></html>").toString();
  }

  private static void checks(List<Check> checks, Markup out) {
    if (checks.isEmpty()) {
      return;
    }
    out.add(
        "<table class='checks'><tr><th>Result</th><th>Check</th><th>Expected</th><th>Measured</th></tr>");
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

  private static void legend(Timeline timeline, Markup out) {
    out.add("<p>Each point covers one second. Any warm-up is shaded grey.");
    if (!timeline.faults().isEmpty()) {
      out.add("Faults are shaded red until their processes are ready again.");
    }
    for (var kind : EventKind.values()) {
      if (timeline.count(kind) > 0) {
        out.add(
            "<span class='event %s'>&#160;%s: %s</span>", kind.id(), kind.letter(), kind.label());
      }
    }
    out.add("</p>");
  }

  private static void charts(LineChart chart, List<Series> throughput) {
    chart.draw("Throughput", "operations per second", false, throughput);
    chart.draw(
        "Throttling and failures",
        "per second",
        false,
        List.of(
            new Series("throttled", "second", Sample::throttled),
            new Series("failed", "third", Sample::errors)));
    chart.draw(
        "Latency, including retries",
        "milliseconds (log scale)",
        true,
        List.of(
            new Series("p50", "first", Sample::p50),
            new Series("p99", "second", Sample::p99),
            new Series("p99.9", "third", Sample::p999)));
  }

  private static void events(Timeline timeline, Markup out) {
    out.add("<h2>Events</h2>");
    if (timeline.events().isEmpty()) {
      out.add("<p>No events were recorded.</p>");
      return;
    }
    out.add(
        "<p>The list includes events during the initial load and the read-back, which the charts do not cover.</p>");
    out.add("<table><tr><th>Seconds</th><th>Event</th><th>Details</th></tr>");
    for (var event : timeline.events()) {
      out.add(
          "<tr><td>%.1f</td><td class='event %s'>%s</td><td>%s</td></tr>",
          event.seconds(), event.kind().id(), event.kind().label(), event.text());
    }
    out.add("</table>");
  }
}
