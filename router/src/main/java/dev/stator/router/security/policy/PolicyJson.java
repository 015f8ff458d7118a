package dev.stator.router.security.policy;

import static dev.stator.router.security.policy.condition.PolicyText.quote;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import dev.stator.proto.json.JsonFactories;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Reads a policy's JSON into maps, lists, strings and {@link Literal}s. Rejects duplicate keys,
 * because readers disagree about which one counts.
 */
final class PolicyJson {
  /** Policy, statements, statement, Condition, operator, values. */
  private static final int DEPTH_MAX = 6;

  /** A number or boolean, which only conditions may have. */
  record Literal(String text) {}

  private PolicyJson() {}

  static Object read(String json) {
    if (json.startsWith("\uFEFF")) {
      throw new MalformedPolicyException(
          "The policy starts with a byte order mark. Save it as UTF-8 without one.");
    }
    if (!StandardCharsets.UTF_8.newEncoder().canEncode(json)) {
      throw new MalformedPolicyException("The policy contains an unpaired surrogate character.");
    }
    try (var parser = JsonFactories.STANDARD.createParser(json)) {
      if (parser.nextToken() == null) {
        throw new MalformedPolicyException("The policy is empty.");
      }
      var value = value(parser, 1);
      if (parser.nextToken() != null) {
        throw error(parser, "Unexpected text after the policy");
      }
      return value;
    } catch (JsonProcessingException e) {
      throw syntaxError(json, e);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Object value(JsonParser parser, int depth) throws IOException {
    var token = parser.currentToken();
    if (token.isStructStart() && depth > DEPTH_MAX) {
      throw error(parser, "The policy is nested too deeply");
    }
    if (token == JsonToken.START_OBJECT) {
      var members = new LinkedHashMap<String, Object>();
      while (parser.nextToken() != JsonToken.END_OBJECT) {
        var name = parser.currentName();
        if (members.containsKey(name)) {
          throw error(parser, "Duplicate key " + quote(name));
        }
        parser.nextToken();
        members.put(name, value(parser, depth + 1));
      }
      return members;
    }
    if (token == JsonToken.START_ARRAY) {
      var elements = new ArrayList<Object>();
      while (parser.nextToken() != JsonToken.END_ARRAY) {
        elements.add(value(parser, depth + 1));
      }
      return elements;
    }
    if (token == JsonToken.VALUE_NULL) {
      throw error(parser, "A policy cannot contain null");
    }
    return token == JsonToken.VALUE_STRING ? parser.getText() : new Literal(parser.getText());
  }

  private static MalformedPolicyException error(JsonParser parser, String problem) {
    var at = parser.currentTokenLocation();
    return new MalformedPolicyException(
        "%s at line %d, column %d.".formatted(problem, at.getLineNr(), at.getColumnNr()));
  }

  private static MalformedPolicyException syntaxError(String json, JsonProcessingException e) {
    var at = e.getLocation();
    if (at == null || at.getCharOffset() < 0) {
      return new MalformedPolicyException("The policy is not valid JSON.");
    }
    int offset = (int) Math.min(at.getCharOffset(), json.length());
    var found =
        offset == json.length()
            ? "it ends too early"
            : "see " + quote(json.substring(offset, Math.min(offset + 20, json.length())));
    return new MalformedPolicyException(
        "The policy is not valid JSON at line %d, column %d: %s."
            .formatted(at.getLineNr(), at.getColumnNr(), found));
  }

  static Map<String, Object> object(Object value, String element) {
    if (!(value instanceof Map<?, ?> map)) {
      throw new MalformedPolicyException(element + " must be a JSON object.");
    }
    var members = new LinkedHashMap<String, Object>();
    map.forEach((name, member) -> members.put((String) name, member));
    return members;
  }

  static String string(Object value, String element) {
    if (!(value instanceof String text)) {
      throw new MalformedPolicyException(element + " must be a string.");
    }
    return text;
  }

  /** Returns the elements of an array, or a single value as a list. */
  static List<?> oneOrMany(Object value) {
    return value instanceof List<?> list ? list : List.of(value);
  }

  /** Reads a string or a non-empty array of strings. */
  static List<String> strings(Object value, String element) {
    var values = oneOrMany(value);
    if (values.isEmpty()) {
      throw new MalformedPolicyException(element + " must not be empty.");
    }
    return values.stream().map(each -> string(each, "Each value of " + element)).toList();
  }
}
