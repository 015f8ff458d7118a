package dev.stator.router.delivery.trigger;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import dev.stator.proto.json.JsonFactories;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;

/**
 * Reads a Lambda partial batch response: {@code {"batchItemFailures": [{"itemIdentifier":
 * "<sequence number>"}]}}.
 */
final class FailedChanges {
  private static final int ALL_FAILED = 0;

  private FailedChanges() {}

  /**
   * Returns the position of the first failed record, or the size of the batch if none failed. An
   * invalid response fails every record. So does a Lambda error object, which the runtime emulator
   * returns with status 200.
   */
  static int first(List<PlacedEvent> events, JoinedBytes response) {
    try (var parser = JsonFactories.TRIGGER_RESPONSE.createParser(response.open())) {
      var token = parser.nextToken();
      if (token != null && token != JsonToken.VALUE_NULL && token != JsonToken.START_OBJECT) {
        return ALL_FAILED;
      }
      int first = token == JsonToken.START_OBJECT ? readReport(parser, events) : events.size();
      return parser.nextToken() == null ? first : ALL_FAILED;
    } catch (IOException e) {
      return ALL_FAILED;
    }
  }

  private static int readReport(JsonParser parser, List<PlacedEvent> events) throws IOException {
    int first = events.size();
    for (String name; (name = parser.nextFieldName()) != null; parser.skipChildren()) {
      var token = parser.nextToken();
      if (name.equals("errorType") && token == JsonToken.VALUE_STRING) {
        return ALL_FAILED;
      }
      if (name.equals("batchItemFailures") && token != JsonToken.VALUE_NULL) {
        first = token == JsonToken.START_ARRAY ? readFailures(parser, events) : ALL_FAILED;
        if (first == ALL_FAILED) {
          break;
        }
      }
    }
    return first;
  }

  private static int readFailures(JsonParser parser, List<PlacedEvent> events) throws IOException {
    var positions = new HashMap<String, Integer>();
    int first = events.size();
    while (parser.nextToken() == JsonToken.START_OBJECT) {
      while (positions.size() < events.size()) {
        positions.put(events.get(positions.size()).at().text(), positions.size());
      }
      int position = ALL_FAILED;
      for (String name; (name = parser.nextFieldName()) != null; parser.skipChildren()) {
        if (parser.nextToken() == JsonToken.VALUE_STRING && name.equals("itemIdentifier")) {
          position = positions.getOrDefault(parser.getText(), ALL_FAILED);
        }
      }
      first = Math.min(first, position);
    }
    return parser.currentToken() == JsonToken.END_ARRAY ? first : ALL_FAILED;
  }
}
