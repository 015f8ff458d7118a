package dev.stator.client.experiment.result.report;

import dev.stator.client.experiment.result.RunInfo;
import dev.stator.client.experiment.result.RunResult;
import dev.stator.runtime.text.Figures;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Objects;

/** Writes the parts that the page of a run and the page of a comparison share. */
final class Page {
  private static final String HEAD =
      """
      <!DOCTYPE html>
      <html lang='en'>
      <head>
      <meta charset='utf-8'/>
      <meta name='viewport' content='width=device-width, initial-scale=1'/>
      <meta http-equiv='Content-Security-Policy' content="default-src 'none'; style-src 'unsafe-inline'"/>
      <title>%s</title>
      <style>\
      """;
  private static final DateTimeFormatter DATE =
      DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss 'UTC'", Locale.ROOT)
          .withZone(ZoneOffset.UTC);

  final Markup out = new Markup();

  Page(String title) {
    out.add(HEAD, title).add(styles().replace("%", "%%")).add("</style></head><body><main>");
  }

  private static String styles() {
    try (var in = Objects.requireNonNull(Page.class.getResourceAsStream("report.css"))) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  String finish() {
    return out.add("</main></body></html>").toString();
  }

  void card(String heading, Runnable body) {
    out.add("<section class='card'><h2>%s</h2><div class='body'>", heading);
    body.run();
    out.add("</div></section>");
  }

  /** Adds a card whose content has no margin, and scrolls if the window is narrow. */
  void wideCard(String heading, Runnable body) {
    out.add("<section class='card'><h2>%s</h2>", heading);
    scrolling(heading, body);
    out.add("</section>");
  }

  void scrolling(String label, Runnable body) {
    out.add("<div class='scroll' tabindex='0' role='group' aria-label='%s'>", label);
    body.run();
    out.add("</div>");
  }

  void note(String text) {
    out.add("<p class='muted'>%s</p>", text);
  }

  void findings(RunResult run) {
    for (var finding : Answer.of(run)) {
      out.add(
          "<article class='finding %s'><h3>%s</h3>", finding.tone().cssClass(), finding.headline());
      if (!finding.evidence().isEmpty()) {
        out.add("<ul>");
        finding.evidence().forEach(line -> out.add("<li>%s</li>", line));
        out.add("</ul>");
      }
      if (!finding.advice().isEmpty()) {
        out.add("<p><strong>To fix it:</strong> %s</p>", finding.advice());
      }
      out.add("</article>");
    }
  }

  static String origin(RunInfo info) {
    String text = DATE.format(info.started()) + ", Stator " + info.version();
    return info.generators().size() == 1
        ? text
        : Figures.format(
            "%s, %d generators that started within %.1f s",
            text, info.generators().size(), info.startSpreadSeconds());
  }
}
