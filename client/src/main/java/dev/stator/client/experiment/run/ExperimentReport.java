package dev.stator.client.experiment.run;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.stator.client.Columns;
import dev.stator.client.TerminalText;
import dev.stator.client.experiment.bench.BenchJson;
import dev.stator.client.experiment.bench.LoadMeasurement;
import dev.stator.client.experiment.result.Check;
import dev.stator.client.experiment.result.Expectations;
import dev.stator.client.experiment.result.RunInfo;
import dev.stator.client.experiment.result.RunResult;
import dev.stator.client.experiment.result.report.RunReport;
import dev.stator.client.experiment.timeline.Timeline;
import dev.stator.client.experiment.traffic.ApiCall;
import dev.stator.proto.json.JsonText;
import dev.stator.runtime.text.Figures;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The results of an experiment, as text, JSON and HTML.
 *
 * @param details lines that explain the checks, such as the end of a command's output
 */
public record ExperimentReport(
    RunInfo info,
    List<Check> checks,
    LoadMeasurement load,
    List<String> details,
    Timeline timeline) {
  public ExperimentReport {
    checks = List.copyOf(checks);
    details = List.copyOf(details);
  }

  public boolean passed() {
    return checks.stream().allMatch(Check::met);
  }

  private String title() {
    return info.name() + (passed() ? ": passed" : ": FAILED");
  }

  public String text() {
    var rows = new ArrayList<List<String>>();
    rows.add(List.of("RESULT", "CHECK", "EXPECTED", "MEASURED"));
    checks.forEach(check ->
        rows.add(
            List.of(check.status().label(), check.name(), check.expected(), check.measured())));
    return "%s%n%s%n%s%n%n%s%n"
        .formatted(
            new RunReport(result()).summary(),
            loadText(),
            String.join("\n", Columns.table("", rows)),
            TerminalText.escape(title()));
  }

  private String loadText() {
    if (load.results().isEmpty()) {
      return load.text();
    }
    var rows = new ArrayList<List<String>>();
    rows.add(List.of("COUNT", "OPERATION", "TABLE", "STATUS", "RESPONSE"));
    for (var row : load.results()) {
      rows.add(
          List.of(
              Figures.count(row.count()),
              row.call().operation(),
              String.join(", ", row.call().tables()),
              row.status().id(),
              row.result().text()));
    }
    return load.text() + "\n" + String.join("\n", Columns.table("r", rows)) + "\n";
  }

  RunResult result() {
    String text = loadText() + "\n" + String.join("\n", details);
    return new RunResult(info, load.result(), Expectations.NONE, checks, timeline, text);
  }

  String html() {
    return new RunReport(result()).html();
  }

  String json() {
    return JsonText.indented(json -> {
      json.writeStartObject();
      json.writeStringField("name", info.name());
      json.writeBooleanField("passed", passed());
      writeChecks(json);
      writeLoad(json);
      writeResults(json);
      BenchJson.texts(json, "details", details);
      BenchJson.events(json, timeline);
      writeFaults(json);
      writeSamples(json);
      json.writeEndObject();
    });
  }

  private void writeChecks(JsonGenerator json) throws IOException {
    json.writeArrayFieldStart("checks");
    for (var check : checks) {
      json.writeStartObject();
      json.writeStringField("name", check.name());
      json.writeStringField("status", check.status().id());
      json.writeStringField("expected", check.expected());
      json.writeStringField("measured", check.measured());
      json.writeEndObject();
    }
    json.writeEndArray();
  }

  private void writeLoad(JsonGenerator json) throws IOException {
    json.writeObjectFieldStart("load");
    json.writeNumberField("seconds", load.seconds());
    json.writeNumberField("operations", load.operations());
    BenchJson.offeredLoad(json, load.result());
    json.writeNumberField("failed", load.failed());
    json.writeNumberField("retries", load.retries());
    json.writeNumberField("throttledRequests", load.throttledRequests());
    if (load.operations() > 0) {
      BenchJson.latencies(json, load.latencies());
    }
    writeIfMeasured(json, "longestGapMillis", load.longestGapMillis());
    writeIfMeasured(json, "longestWriteGapMillis", load.gapMillis().get(ApiCall.Access.WRITE));
    writeIfMeasured(json, "longestReadGapMillis", load.gapMillis().get(ApiCall.Access.READ));
    json.writeEndObject();
  }

  private static void writeIfMeasured(JsonGenerator json, String name, @Nullable Long value)
      throws IOException {
    if (value != null) {
      json.writeNumberField(name, value);
    }
  }

  private void writeResults(JsonGenerator json) throws IOException {
    json.writeArrayFieldStart("results");
    for (var row : load.results()) {
      json.writeStartObject();
      json.writeStringField("operation", row.call().operation());
      BenchJson.texts(json, "tables", row.call().tables());
      json.writeStringField("status", row.status().id());
      json.writeStringField("code", row.result().code());
      BenchJson.texts(json, "reasons", row.result().reasons());
      json.writeNumberField("count", row.count());
      json.writeEndObject();
    }
    json.writeEndArray();
  }

  private void writeFaults(JsonGenerator json) throws IOException {
    json.writeArrayFieldStart("faults");
    for (var fault : timeline.faults()) {
      json.writeStartObject();
      json.writeNumberField("fromSeconds", fault.fromSeconds());
      json.writeNumberField("toSeconds", fault.toSeconds());
      json.writeStringField("text", fault.label());
      json.writeEndObject();
    }
    json.writeEndArray();
  }

  private void writeSamples(JsonGenerator json) throws IOException {
    json.writeArrayFieldStart("samples");
    for (var sample : timeline.samples()) {
      json.writeStartObject();
      json.writeNumberField("fromSeconds", sample.fromSeconds());
      json.writeNumberField("toSeconds", sample.toSeconds());
      json.writeNumberField("operationsPerSecond", sample.operations());
      json.writeNumberField("throttledPerSecond", sample.throttled());
      json.writeNumberField("failedPerSecond", sample.errors());
      if (!Double.isNaN(sample.p50())) {
        json.writeNumberField("p50Millis", sample.p50());
        json.writeNumberField("p99Millis", sample.p99());
      }
      json.writeEndObject();
    }
    json.writeEndArray();
  }
}
