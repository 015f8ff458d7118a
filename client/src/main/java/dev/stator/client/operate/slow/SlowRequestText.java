package dev.stator.client.operate.slow;

import dev.stator.admin.slow.SlowRequestReport;
import dev.stator.client.Columns;
import dev.stator.client.TerminalText;
import dev.stator.model.timing.SlowRequest;
import dev.stator.runtime.text.Figures;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Formats slow requests for a terminal. */
final class SlowRequestText {
  private static final Map<String, String> MEANINGS =
      Map.ofEntries(
          Map.entry("receive", "reading the body from the client"),
          Map.entry("admission", "waiting for the router's CPU or memory"),
          Map.entry("router", "other work in the router, and control plane calls"),
          Map.entry("routing", "failed attempts, and pauses between them"),
          Map.entry("conflict", "pauses between the transaction's attempts"),
          Map.entry("network", "between the router and the node"),
          Map.entry("queue", "waiting on the node for a log entry"),
          Map.entry("raft", "replication, fsync and earlier entries"),
          Map.entry("apply", "applying the entry"),
          Map.entry("node", "reading, and other work on the node"),
          Map.entry("respond", "writing the response to the client"));

  private SlowRequestText() {}

  static String list(SlowRequestReport report) {
    if (report.requests().isEmpty()) {
      return "No recent request took %d ms or longer.\n".formatted(report.thresholdMillis());
    }
    var rows = new ArrayList<List<String>>();
    rows.add(
        List.of("TIME", "OPERATION", "TABLE", "TOTAL", "LONGEST STAGE", "REQUEST ID", "ERROR"));
    for (var request : report.requests()) {
      rows.add(
          List.of(
              Instant.ofEpochSecond(request.startMillis() / 1_000).toString(),
              request.operation(),
              request.table().isEmpty() ? "-" : request.table(),
              Figures.latency(request.durationMicros()),
              request.stageMicros().entrySet().stream()
                  .max(Map.Entry.comparingByValue())
                  .map(stage -> stage.getKey() + " " + share(stage.getValue(), request))
                  .orElse("-"),
              request.requestId(),
              request.error()));
    }
    return columns(rows);
  }

  static String details(SlowRequest request) {
    var facts =
        List.of(
            List.of("Request", request.requestId()),
            List.of("Operation", request.operation()),
            List.of("Table", request.table()),
            List.of("Index", request.index()),
            List.of("Caller", request.caller()),
            List.of("Source IP", request.sourceIp()),
            List.of("Throttled by", request.throttleReason()),
            List.of("Error", request.error()),
            List.of("Started", Instant.ofEpochMilli(request.startMillis()).toString()),
            List.of("Total", Figures.latency(request.durationMicros())),
            List.of("Router", request.router()),
            List.of("Calls", String.valueOf(request.callCount())),
            List.of("Retries", String.valueOf(request.retryCount())),
            List.of("Trace", request.traceId()));
    var stages = new ArrayList<List<String>>();
    stages.add(List.of("STAGE", "TIME", "SHARE", "MEANING"));
    request
        .stageMicros()
        .forEach((stage, micros) ->
            stages.add(
                List.of(
                    stage,
                    Figures.latency(micros),
                    share(micros, request),
                    MEANINGS.getOrDefault(stage, ""))));
    return columns(facts.stream().filter(fact -> !fact.getLast().isEmpty()).toList())
        + "\n"
        + columns(stages)
        + attempts(request);
  }

  private static String attempts(SlowRequest request) {
    var rows = new ArrayList<List<String>>();
    rows.add(List.of("SENT AFTER", "TIME", "PARTITION", "NODE", "OUTCOME"));
    for (var call : request.calls()) {
      rows.add(
          List.of(
              Figures.latency(call.offsetMicros()),
              Figures.latency(call.durationMicros()),
              String.valueOf(call.partitionId()),
              call.node(),
              call.outcome()));
    }
    return request.calls().isEmpty() ? "" : "\n" + columns(rows);
  }

  /** Returns a line for each reason why entries may be missing. */
  static String gaps(SlowRequestReport report) {
    var text = new StringBuilder();
    for (var each : report.unanswered()) {
      String line = "Entries from %s are missing: %s.".formatted(each.server(), each.error());
      text.append(TerminalText.escape(line)).append('\n');
    }
    if (report.dropped() > 0) {
      text.append(
          "The limit slow-requests.per-second has dropped %s since the routers started.\n"
              .formatted(Figures.count(report.dropped(), "slow request")));
    }
    return text.toString();
  }

  private static String share(long micros, SlowRequest request) {
    return Figures.percent((double) micros / Math.max(1, request.durationMicros()));
  }

  private static String columns(List<List<String>> rows) {
    return Columns.align(
        rows.stream().map(row -> row.stream().map(TerminalText::escape).toList()).toList());
  }
}
