package dev.stator.admin.bundle;

import dev.stator.model.history.ClusterEvent;
import dev.stator.proto.json.JsonText;
import dev.stator.runtime.text.FreeText;
import java.time.Instant;
import java.util.List;

/** Formats the cluster's timeline without the causes that its errors quote. */
final class EventsJson {
  private EventsJson() {}

  static String format(List<ClusterEvent> events) {
    return JsonText.indented(json -> {
      json.writeStartObject();
      json.writeArrayFieldStart("events");
      for (var event : events) {
        // A finding was filtered when it was recorded.
        boolean failure = event.level() == ClusterEvent.Level.ERROR && event.findingId().isEmpty();
        json.writeStartObject();
        json.writeStringField("time", Instant.ofEpochMilli(event.millis()).toString());
        json.writeStringField("category", event.category().name());
        json.writeStringField("level", event.level().name());
        json.writeStringField("text", failure ? FreeText.firstClause(event.text()) : event.text());
        json.writeEndObject();
      }
      json.writeEndArray();
      json.writeEndObject();
    });
  }
}
