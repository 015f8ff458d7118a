package dev.stator.admin.slow;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.stator.admin.AdminClient;
import dev.stator.admin.AdminException;
import dev.stator.model.settings.SlowRequestSettings;
import dev.stator.model.timing.SlowRequest;
import dev.stator.model.timing.SlowRequestPage;
import dev.stator.model.timing.SlowRequestQuery;
import dev.stator.proto.json.JsonText;
import dev.stator.rpc.diagnostics.DiagnosticsClient;
import dev.stator.rpc.diagnostics.DiagnosticsClient.AttachedRouter;
import dev.stator.rpc.diagnostics.SlowRequestClient;
import dev.stator.rpc.membership.MemberReport;
import dev.stator.runtime.concurrent.Parallel;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The slow requests of all routers.
 *
 * @param routers how many routers answered
 * @param dropped the slow requests that their rate limits have kept out of the logs
 * @param unanswered the routers, and the members with their routers, whose entries are missing
 * @param requests newest first
 */
public record SlowRequestReport(
    long thresholdMillis,
    int routers,
    long dropped,
    List<Unanswered> unanswered,
    List<SlowRequest> requests) {

  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(3);

  public record Unanswered(String server, String error) {}

  /**
   * Asks every router, through the control plane's members. Needs no leader.
   *
   * @throws AdminException if no member responds
   */
  public static SlowRequestReport read(AdminClient admin, SlowRequestQuery query)
      throws InterruptedException {
    return read(admin, admin.memberReport(), query, CALL_TIMEOUT, CALL_TIMEOUT);
  }

  /** The same with timeouts for listing the routers, and then for reading their logs. */
  public static SlowRequestReport read(
      AdminClient admin,
      MemberReport members,
      SlowRequestQuery query,
      Duration listTimeout,
      Duration readTimeout)
      throws InterruptedException {
    var diagnostics = new DiagnosticsClient(admin::channel);
    var unanswered = new ArrayList<Unanswered>();
    var routers = new ArrayList<AttachedRouter>();
    var lists =
        Parallel.map(
            members.members(),
            member ->
                member.running()
                    ? diagnostics.routersOf(member.recorded().serviceAddress(), listTimeout)
                    : Optional.<List<AttachedRouter>>empty());
    for (int i = 0; i < lists.size(); i++) {
      String address = members.members().get(i).recorded().serviceAddress();
      lists
          .get(i)
          .ifPresentOrElse(
              routers::addAll,
              () ->
                  unanswered.add(
                      new Unanswered(address, "this control plane member does not respond")));
    }
    var client = new SlowRequestClient(admin::channel);
    var answers = Parallel.map(routers, router -> client.read(router, query, readTimeout));
    var pages = new ArrayList<SlowRequestPage>();
    for (int i = 0; i < routers.size(); i++) {
      switch (answers.get(i)) {
        case SlowRequestClient.Answered(var page) -> pages.add(page);
        case SlowRequestClient.Failed(var error) ->
            unanswered.add(new Unanswered(routers.get(i).apiAddress(), error));
      }
    }
    return of(query, pages, unanswered);
  }

  /** Returns what a router can report when no member responds: its own entries. */
  public static SlowRequestReport withoutControlPlane(SlowRequestQuery query, SlowRequestPage own) {
    var others = new Unanswered("other routers", "no control plane member responds");
    return of(query, List.of(own), List.of(others));
  }

  private static SlowRequestReport of(
      SlowRequestQuery query, List<SlowRequestPage> pages, List<Unanswered> unanswered) {
    return new SlowRequestReport(
        pages.isEmpty()
            ? SlowRequestSettings.THRESHOLD.defaultValue().toMillis()
            : pages.getFirst().thresholdMillis(),
        pages.size(),
        pages.stream().mapToLong(SlowRequestPage::dropped).sum(),
        List.copyOf(unanswered),
        pages.stream()
            .flatMap(page -> page.requests().stream())
            .sorted(Comparator.comparingLong(SlowRequest::startMillis).reversed())
            .limit(query.limit())
            .toList());
  }

  /** Returns the report as JSON. The field names are a public interface. */
  public String json() {
    return JsonText.indented(json -> {
      json.writeStartObject();
      json.writeNumberField("thresholdMillis", thresholdMillis);
      json.writeNumberField("routers", routers);
      json.writeNumberField("dropped", dropped);
      json.writeArrayFieldStart("unanswered");
      for (var each : unanswered) {
        json.writeStartObject();
        json.writeStringField("server", each.server());
        json.writeStringField("error", each.error());
        json.writeEndObject();
      }
      json.writeEndArray();
      json.writeArrayFieldStart("requests");
      for (var request : requests) {
        write(json, request);
      }
      json.writeEndArray();
      json.writeEndObject();
    });
  }

  private static void write(JsonGenerator json, SlowRequest request) throws IOException {
    json.writeStartObject();
    json.writeStringField("requestId", request.requestId());
    json.writeNumberField("startMillis", request.startMillis());
    json.writeNumberField("durationMicros", request.durationMicros());
    json.writeStringField("router", request.router());
    json.writeStringField("operation", request.operation());
    json.writeStringField("table", request.table());
    json.writeStringField("index", request.index());
    json.writeStringField("caller", request.caller());
    json.writeStringField("sourceIp", request.sourceIp());
    json.writeStringField("throttleReason", request.throttleReason());
    json.writeStringField("error", request.error());
    json.writeStringField("traceId", request.traceId());
    json.writeObjectFieldStart("stageMicros");
    for (var stage : request.stageMicros().entrySet()) {
      json.writeNumberField(stage.getKey(), stage.getValue());
    }
    json.writeEndObject();
    json.writeNumberField("callCount", request.callCount());
    json.writeNumberField("retryCount", request.retryCount());
    json.writeArrayFieldStart("calls");
    for (var call : request.calls()) {
      json.writeStartObject();
      json.writeNumberField("partitionId", call.partitionId());
      json.writeStringField("node", call.node());
      json.writeStringField("outcome", call.outcome());
      json.writeNumberField("offsetMicros", call.offsetMicros());
      json.writeNumberField("durationMicros", call.durationMicros());
      json.writeEndObject();
    }
    json.writeEndArray();
    json.writeEndObject();
  }
}
