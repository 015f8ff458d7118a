package dev.stator.api.monitoring;

import static org.junit.jupiter.api.Assertions.assertFalse;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;

/** One of the Grafana dashboards. Its variables are replaced as Grafana does for "All". */
record Dashboard(JsonNode json) {
  static List<Dashboard> all() throws IOException {
    var dashboards = new ArrayList<Dashboard>();
    try (var files = Files.list(AlertRule.DIRECTORY.resolve("dashboards"))) {
      for (var file : files.sorted().toList()) {
        dashboards.add(new Dashboard(Doctor.parse(Files.readString(file))));
      }
    }
    return dashboards;
  }

  /** Returns the panels other than rows. */
  List<JsonNode> panels() {
    return Prometheus.elements(json.path("panels")).stream()
        .filter(panel -> !panel.path("type").asText().equals("row"))
        .toList();
  }

  private List<JsonNode> queryVariables() {
    return Prometheus.elements(json.at("/templating/list")).stream()
        .filter(each -> each.path("type").asText().equals("query"))
        .toList();
  }

  private String expand(String query) {
    String expanded = query.replace("$__rate_interval", "1m");
    for (var variable : queryVariables()) {
      expanded =
          expanded.replace(
              "$" + variable.path("name").asText(), variable.path("allValue").asText());
    }
    assertFalse(expanded.contains("$"), "An undefined variable is in " + query);
    return expanded;
  }

  /** Returns the queries that yield no number, or lack a label that their legend shows. */
  List<String> queriesWithoutData(Prometheus prometheus) {
    var empty = new ArrayList<String>();
    for (var variable : queryVariables()) {
      String query = expand(variable.path("query").asText());
      if (prometheus
          .labelValues(
              AlertRule.find("^label_values\\((.*), ", query).getFirst(),
              AlertRule.find(", (\\w+)\\)$", query).getFirst())
          .isEmpty()) {
        empty.add(query);
      }
    }
    for (var target :
        panels().stream()
            .flatMap(panel -> Prometheus.elements(panel.path("targets")).stream())
            .toList()) {
      String query = expand(target.path("expr").asText());
      var labels =
          AlertRule.find("\\{\\{(\\w+)}}", target.path("legendFormat").asText()).stream()
              .filter(label -> Traffic.setsLabel(query, label))
              .toList();
      // Without this, a default value would hide a misspelled metric.
      boolean hasData =
          prometheus.query(query.replace(" or vector(0)", "")).stream()
              .anyMatch(series ->
                  series.at("/value/1").asText().matches("-?\\d.*")
                      && labels.stream().allMatch(series.path("metric")::has));
      if (!hasData) {
        empty.add(query);
      }
    }
    return empty;
  }
}
