package dev.stator.client.experiment.result.report;

import dev.stator.client.TerminalText;
import java.util.Arrays;
import java.util.Locale;
import java.util.stream.Collectors;

/** Builds HTML and SVG from templates. Every string argument is escaped. */
final class Markup {
  private final StringBuilder text = new StringBuilder();

  /** Appends a line. The template is trusted markup. */
  Markup add(String template, Object... arguments) {
    Object[] escaped =
        Arrays.stream(arguments)
            .map(argument -> argument instanceof Number ? argument : escape(argument.toString()))
            .toArray();
    text.append(String.format(Locale.ROOT, template, escaped)).append('\n');
    return this;
  }

  private static String escape(String text) {
    return text.lines()
        .map(TerminalText::escape)
        .collect(Collectors.joining("\n"))
        .replace("&", "&amp;")
        .replace("<", "&lt;")
        .replace(">", "&gt;")
        .replace("\"", "&quot;")
        .replace("'", "&#39;");
  }

  @Override
  public String toString() {
    return text.toString();
  }
}
