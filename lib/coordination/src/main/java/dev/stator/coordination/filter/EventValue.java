package dev.stator.coordination.filter;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import dev.stator.model.Bytes;
import dev.stator.proto.json.JsonFactories;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;

/**
 * A JSON value in an event. An object or list is only a range of the event's bytes and is parsed on
 * demand, because the tree of one stream record can take over 100 MB.
 *
 * @param text of a scalar; a string is unescaped and has no quotes
 * @param json of an object or list
 */
record EventValue(JsonToken token, String text, Bytes json) {
  static final EventValue ABSENT = new EventValue(JsonToken.NOT_AVAILABLE, "", Bytes.EMPTY);

  static EventValue of(Bytes object) {
    return new EventValue(JsonToken.START_OBJECT, "", object);
  }

  boolean isScalar() {
    return token.isScalarValue();
  }

  boolean isString() {
    return token == JsonToken.VALUE_STRING;
  }

  /** Returns the wanted members of an object. Other values have no members. */
  Map<String, EventValue> members(Predicate<String> wanted) {
    var members = new HashMap<String, EventValue>();
    if (token != JsonToken.START_OBJECT) {
      return members;
    }
    try (var parser = enter()) {
      for (String name; (name = parser.nextFieldName()) != null; ) {
        parser.nextToken();
        if (wanted.test(name)) {
          members.put(name, read(parser));
        } else {
          parser.skipChildren();
        }
      }
      return members;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Tests each element of a list, or the value itself if it is not a list. */
  boolean anyElement(Predicate<EventValue> test) {
    if (token != JsonToken.START_ARRAY) {
      return test.test(this);
    }
    try (var parser = enter()) {
      while (parser.nextToken() != JsonToken.END_ARRAY) {
        if (test.test(read(parser))) {
          return true;
        }
      }
      return false;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private JsonParser enter() throws IOException {
    var parser = JsonFactories.EVENT.createParser(json.array(), json.arrayOffset(), json.length());
    parser.nextToken();
    return parser;
  }

  private EventValue read(JsonParser parser) throws IOException {
    var start = parser.currentToken();
    if (start.isScalarValue()) {
      return new EventValue(start, parser.getText(), Bytes.EMPTY);
    }
    int from = (int) parser.currentLocation().getByteOffset() - 1;
    parser.skipChildren();
    int to = (int) parser.currentLocation().getByteOffset();
    return new EventValue(start, "", json.slice(from, to - from));
  }
}
