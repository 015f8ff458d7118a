package dev.stator.client.operate.trigger;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.stator.admin.AdminClient;
import dev.stator.client.Columns;
import dev.stator.client.CommandFailure;
import dev.stator.model.stream.ShardId;
import dev.stator.model.trigger.ShardCheckpoint;
import dev.stator.model.trigger.TriggerHealth;
import dev.stator.model.trigger.TriggerRecord;
import dev.stator.model.trigger.TriggerTarget;
import dev.stator.proto.json.JsonText;
import dev.stator.proto.trigger.ShownTrigger;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Formats triggers as a table or as JSON. */
final class TriggerText {
  private TriggerText() {}

  static ShownTrigger shown(AdminClient admin, long triggerId) {
    return admin.ask(client -> client.triggers().list()).stream()
        .filter(each -> each.trigger().triggerId() == triggerId)
        .findFirst()
        .orElseThrow(() ->
            new CommandFailure("The trigger t" + triggerId + " was removed.", "Add it again."));
  }

  /** Whether a router delivers the trigger's changes. */
  static boolean begun(ShownTrigger shown) {
    return shown.runs() && shown.trigger().begun() && shown.stop() == null;
  }

  static String columns(List<ShownTrigger> triggers) {
    var rows = new ArrayList<List<String>>();
    rows.add(List.of("TRIGGER", "TABLE", "STATE", "ROUTER", "LAG", "DELIVERED", "GIVEN UP", "TO"));
    for (var shown : triggers) {
      var trigger = shown.trigger();
      rows.add(
          List.of(
              trigger.name(),
              trigger.spec().table(),
              shown.state(),
              shown.runs() ? shown.routerAddress() : "-",
              shown.runs() ? seconds(shown.health().lagMillisMax()) : "-",
              Long.toString(shown.health().delivered()),
              Long.toString(shown.health().givenUp()),
              trigger.spec().target().displayText()));
    }
    var text = new StringBuilder(Columns.align(rows));
    triggers.forEach(shown -> details(text, shown));
    return text.toString();
  }

  private static void details(StringBuilder text, ShownTrigger shown) {
    var trigger = shown.trigger();
    var health = shown.health();
    text.append('\n');
    var rows = new ArrayList<List<String>>();
    for (var place : places(trigger)) {
      rows.add(
          List.of(
              trigger.name(),
              place.getKey().toString(),
              place.getValue().done() ? "done" : place.getValue().next().text(),
              seconds(health.lagMillis().getOrDefault(place.getKey(), 0L))));
    }
    if (!rows.isEmpty()) {
      rows.addFirst(List.of("", "SHARD", "NEXT", "LAG"));
      text.append(Columns.align(rows));
    }
    if (shown.stop() != null) {
      text.append(trigger.name()).append(" is stopped. ").append(stopReason(shown)).append('\n');
    }
    if (!health.note().isEmpty()) {
      text.append(trigger.name()).append(": ").append(health.note()).append('\n');
    }
    if (!health.lastError().isEmpty()) {
      text.append(trigger.name())
          .append(" failed last at ")
          .append(Instant.ofEpochMilli(health.lastErrorMillis()))
          .append(": ")
          .append(health.lastError().replaceAll("[\\p{Cc}\\p{Zl}\\p{Zp}]+", " "))
          .append('\n');
    }
  }

  private static String stopReason(ShownTrigger shown) {
    var stop = shown.stop();
    return stop == null ? "" : stop.describe(shown.trigger().name());
  }

  private static List<Map.Entry<ShardId, ShardCheckpoint>> places(TriggerRecord trigger) {
    return trigger.places().entrySet().stream()
        .sorted(Comparator.comparing(place -> place.getKey().toString()))
        .toList();
  }

  private static String seconds(long millis) {
    return millis == 0 ? "0 s" : String.format(Locale.ROOT, "%.1f s", millis / 1_000.0);
  }

  // ----------------------------------------------------------------------------------------------
  // JSON

  static String json(List<ShownTrigger> triggers) {
    return JsonText.indented(json -> {
      json.writeStartObject();
      json.writeArrayFieldStart("triggers");
      for (var shown : triggers) {
        write(json, shown);
      }
      json.writeEndArray();
      json.writeEndObject();
    });
  }

  static String json(ShownTrigger shown) {
    return JsonText.indented(json -> write(json, shown));
  }

  /** Formats a trigger that was just changed, whose delivery status is not known yet. */
  static String json(TriggerRecord trigger) {
    return json(new ShownTrigger(trigger, !trigger.router().isEmpty(), TriggerHealth.UNKNOWN));
  }

  private static void write(JsonGenerator json, ShownTrigger shown) throws IOException {
    var trigger = shown.trigger();
    var spec = trigger.spec();
    var health = shown.health();
    json.writeStartObject();
    json.writeStringField("trigger", trigger.name());
    json.writeStringField("table", spec.table());
    json.writeStringField("account", spec.account());
    json.writeStringField("region", spec.region());
    json.writeStringField("streamLabel", spec.streamLabel());
    json.writeStringField("target", spec.target().text());
    json.writeBooleanField(
        "sendsAuthorization",
        spec.target() instanceof TriggerTarget.Http http
            && !http.authorizationProperty().isEmpty());
    json.writeStringField("state", shown.state());
    json.writeStringField("router", shown.routerAddress());
    json.writeNumberField("token", trigger.token());
    json.writeNumberField("createdMillis", trigger.createdMillis());
    options(json, trigger);
    json.writeNumberField("lagMillis", health.lagMillisMax());
    json.writeNumberField("delivered", health.delivered());
    json.writeNumberField("givenUp", health.givenUp());
    json.writeStringField("stopReason", stopReason(shown));
    json.writeStringField("note", health.note());
    json.writeStringField("lastError", health.lastError());
    json.writeNumberField("lastErrorMillis", health.lastErrorMillis());
    json.writeArrayFieldStart("shards");
    for (var place : places(trigger)) {
      json.writeStartObject();
      json.writeStringField("shard", place.getKey().toString());
      json.writeStringField("next", place.getValue().next().text());
      json.writeBooleanField("done", place.getValue().done());
      json.writeNumberField("lagMillis", health.lagMillis().getOrDefault(place.getKey(), 0L));
      json.writeEndObject();
    }
    json.writeEndArray();
    json.writeEndObject();
  }

  private static void options(JsonGenerator json, TriggerRecord trigger) throws IOException {
    var options = trigger.spec().options();
    json.writeNumberField("batchSize", options.batchSize());
    json.writeNumberField("batchWindowSeconds", options.batchWindow().toSeconds());
    json.writeStringField("start", options.fromStart() ? "TRIM_HORIZON" : "LATEST");
    json.writeArrayFieldStart("filters");
    for (var filter : options.filters()) {
      json.writeString(filter);
    }
    json.writeEndArray();
    json.writeNumberField("retries", options.retriesMax());
    json.writeNumberField("maxRecordAgeSeconds", options.recordAgeMaxSeconds());
    json.writeBooleanField("bisect", options.bisect());
    json.writeBooleanField("reportFailures", options.reportFailures());
    json.writeStringField("deadLetter", options.deadLetters());
    json.writeNumberField("timeoutSeconds", options.timeout().toSeconds());
  }
}
