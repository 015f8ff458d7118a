package dev.stator.client.experiment.bench;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.stator.client.experiment.bench.transact.TransactionSettings;
import dev.stator.client.experiment.result.LoadResult;
import dev.stator.client.experiment.timeline.Timeline;
import dev.stator.proto.json.JsonText;
import java.io.IOException;
import java.util.List;
import org.HdrHistogram.Histogram;

/**
 * Formats a report as JSON. Latencies are in microseconds, and CPU in microseconds per operation.
 */
public final class BenchJson {
  private BenchJson() {}

  static String of(BenchReport report) {
    return JsonText.indented(json -> {
      json.writeStartObject();
      json.writeStringField("workload", report.plan().workloadName());
      json.writeNumberField("connections", report.plan().connections());
      json.writeNumberField("itemBytes", report.plan().itemBytes());
      json.writeNumberField("seconds", report.seconds());
      json.writeNumberField("operations", report.operations());
      json.writeNumberField("operationsPerSecond", report.perSecond());
      if (report.scannedItems() > 0) {
        json.writeNumberField("scannedMegabytesPerSecond", report.scannedMegabytesPerSecond());
      }
      offeredLoad(json, report.load());
      transactions(json, report);
      var burst = report.burst();
      if (burst != null) {
        burst.write(json);
      }
      latencies(json, report.latencies());
      cpu(json, report);
      json.writeNumberField("retries", report.retries());
      json.writeNumberField("errors", report.errors());
      json.writeNumberField("throttledRequests", report.throttledRequests());
      json.writeNumberField("throttledOperations", report.throttledOperations());
      var findings = report.findings();
      if (findings != null) {
        json.writeNumberField("acknowledged", report.acknowledged());
        json.writeNumberField("readBack", findings.readBackCount());
        json.writeNumberField("lost", findings.lostCount());
        json.writeNumberField("doubled", findings.doubledCount());
        json.writeNumberField("throttledApplied", findings.throttledAppliedCount());
        json.writeNumberField("stale", findings.staleCount());
        json.writeNumberField("unreadable", findings.unreadableCount());
        json.writeNumberField("longestGapMillis", report.gapMillis());
        json.writeNumberField("longestGapBeganSeconds", report.gapBeganSeconds());
      }
      events(json, report.timeline());
      texts(json, "faults", report.faults());
      texts(json, "verify", report.verdicts());
      json.writeBooleanField("passed", report.passed());
      json.writeEndObject();
    });
  }

  private static void transactions(JsonGenerator json, BenchReport report) throws IOException {
    var settings = report.plan().transactions();
    var results = report.transactions();
    if (settings == null || results == null) {
      return;
    }
    json.writeNumberField("itemsPerTransaction", settings.items());
    json.writeStringField("placement", settings.placementName());
    if (settings.placement() != TransactionSettings.Placement.ANY) {
      json.writeNumberField("partitionsPerTransaction", results.partitions());
    }
    json.writeNumberField("contentionPercent", settings.contentionPercent());
    json.writeNumberField("conflicts", results.conflicts());
  }

  /** Writes the offered, sent and completed operations of a paced load. */
  public static void offeredLoad(JsonGenerator json, LoadResult load) throws IOException {
    if (load.paced()) {
      var total = load.total();
      json.writeNumberField("offered", total.offered().count());
      json.writeNumberField("sent", total.sent().count());
      json.writeNumberField("completed", total.completed().count());
    }
  }

  public static void latencies(JsonGenerator json, Histogram latencies) throws IOException {
    json.writeObjectFieldStart("latencyMicros");
    for (double percentile : new double[] {50, 90, 99, 99.9}) {
      String name = "p" + (percentile == 99.9 ? "99.9" : Integer.toString((int) percentile));
      json.writeNumberField(name, latencies.getValueAtPercentile(percentile));
    }
    json.writeNumberField("max", latencies.getMaxValue());
    json.writeEndObject();
  }

  private static void cpu(JsonGenerator json, BenchReport report) throws IOException {
    double operations = Math.max(1, report.operations());
    json.writeObjectFieldStart("cpuMicrosPerOperation");
    json.writeNumberField("servers", report.serverCpuMicros());
    json.writeNumberField("generator", report.generatorCpuMicros());
    for (var process : report.cpuByProcess().entrySet()) {
      json.writeNumberField(process.getKey(), process.getValue() / operations);
    }
    json.writeEndObject();
  }

  public static void events(JsonGenerator json, Timeline timeline) throws IOException {
    json.writeArrayFieldStart("events");
    for (var event : timeline.events()) {
      json.writeStartObject();
      json.writeNumberField("seconds", event.seconds());
      json.writeStringField("kind", event.kind().id());
      json.writeStringField("text", event.text());
      json.writeEndObject();
    }
    json.writeEndArray();
  }

  public static void texts(JsonGenerator json, String name, List<String> values)
      throws IOException {
    json.writeArrayFieldStart(name);
    for (String value : values) {
      json.writeString(value);
    }
    json.writeEndArray();
  }
}
