package dev.stator.api.monitoring;

import dev.stator.testing.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** One rule of deploy/monitoring/alerts.yml, as text. */
record AlertRule(String name, String text) {
  static final Path DIRECTORY = Checkout.ROOT.resolve("deploy/monitoring");

  static List<AlertRule> all() throws IOException {
    return Pattern.compile("(?m)^ {6}- alert: (\\w+)\\n(?: {8}.*\\n)+")
        .matcher(Files.readString(DIRECTORY.resolve("alerts.yml")))
        .results()
        .map(match -> new AlertRule(match.group(1), match.group()))
        .toList();
  }

  /** Returns the first group of each match. */
  static List<String> find(String regex, String text) {
    return Pattern.compile(regex).matcher(text).results().map(match -> match.group(1)).toList();
  }

  String expression() {
    return find("(?s)expr:(.*?)\\n {8}\\w", text).getFirst();
  }

  /** Returns the series selectors, such as {@code up{job="a"}}. */
  List<String> selectors() {
    return find("(\\w+\\{[^}]*})", expression());
  }

  /** Returns the labels that the annotations print. */
  List<String> printedLabels() {
    return find("\\$labels\\.(\\w+)", text);
  }

  /** Returns the labels that the rule groups by or prints, apart from the optional ones. */
  List<String> requiredLabels() {
    var grouped =
        find("(?:by|on) \\(([^)]*)\\)", expression()).stream()
            .flatMap(list -> Stream.of(list.split(", ")));
    return Stream.concat(grouped, printedLabels().stream())
        .filter(label -> !Set.of("cluster", "namespace").contains(label))
        .filter(label -> Traffic.setsLabel(expression(), label))
        .toList();
  }
}
