package dev.stator.router.security.policy;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.stator.proto.json.JsonFactories;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * The form in which DynamoDB stores a resource-based policy. It has no whitespace, a fixed order of
 * elements, a Version and a list of statements. Any other list of one value becomes that value.
 * Accounts become ARNs, and repeated principals are removed. Other lists keep their order and
 * duplicates.
 */
public final class CanonicalPolicy {
  private static final Pattern ACCOUNT_ID = Pattern.compile("\\d{12}");

  private CanonicalPolicy() {}

  /**
   * @throws MalformedPolicyException if the document is not a valid resource-based policy
   */
  public static String of(String document) {
    var text = new StringWriter();
    try (var json = JsonFactories.STANDARD.createGenerator(text)) {
      write(json, policy(document));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return escapeUnpairedSurrogates(text.toString());
  }

  /** Encoding one as UTF-8 would replace it with a question mark, which is a wildcard. */
  private static String escapeUnpairedSurrogates(String json) {
    var escaped = new StringBuilder(json.length());
    for (int codePoint : json.codePoints().toArray()) {
      if (Character.getType(codePoint) == Character.SURROGATE) {
        escaped.append("\\u").append(Integer.toHexString(codePoint));
      } else {
        escaped.appendCodePoint(codePoint);
      }
    }
    return escaped.toString();
  }

  /**
   * Whether two documents are valid, and their canonical forms differ at most in the order of keys.
   */
  public static boolean areEquivalent(String one, String other) {
    try {
      return policy(one).equals(policy(other));
    } catch (MalformedPolicyException e) {
      return false;
    }
  }

  private static Map<String, Object> policy(String document) {
    var _ = Policy.parse(document, PolicyKind.RESOURCE);
    var policy = PolicyJson.object(PolicyJson.read(document), "The policy");
    policy.putIfAbsent("Version", PolicyParser.FIRST_VERSION);
    policy.computeIfPresent(
        "Statement",
        (_, given) ->
            PolicyJson.oneOrMany(given).stream().map(CanonicalPolicy::statement).toList());
    return ordered(policy, PolicyParser.POLICY_ELEMENTS);
  }

  private static Object statement(Object given) {
    var statement = PolicyJson.object(given, "Statement");
    statement.computeIfPresent("Principal", CanonicalPolicy::principals);
    statement.computeIfPresent("NotPrincipal", CanonicalPolicy::principals);
    return withoutSingletonLists(ordered(statement, PolicyParser.STATEMENT_ELEMENTS));
  }

  private static Object principals(String element, Object given) {
    if (given instanceof String) {
      return given;
    }
    var byType = PolicyJson.object(given, element);
    byType.replaceAll((type, names) ->
        PolicyJson.strings(names, type).stream()
            .map(name -> principal(type, name))
            .distinct()
            .toList());
    return byType;
  }

  private static String principal(String type, String name) {
    return type.equals("AWS") && ACCOUNT_ID.matcher(name).matches()
        ? "arn:aws:iam::" + name + ":root"
        : name;
  }

  private static Object withoutSingletonLists(Object value) {
    if (value instanceof Map) {
      var members = PolicyJson.object(value, "An element");
      members.replaceAll((_, member) -> withoutSingletonLists(member));
      return members;
    }
    return value instanceof List<?> list && list.size() == 1 ? list.getFirst() : value;
  }

  private static Map<String, Object> ordered(Map<String, Object> members, List<String> order) {
    var ordered = new LinkedHashMap<String, Object>();
    members.entrySet().stream()
        .sorted(Comparator.comparingInt(member -> order.indexOf(member.getKey())))
        .forEachOrdered(member -> ordered.put(member.getKey(), member.getValue()));
    return ordered;
  }

  private static void write(JsonGenerator json, Object value) throws IOException {
    switch (value) {
      case Map<?, ?> members -> {
        json.writeStartObject();
        for (var member : members.entrySet()) {
          json.writeFieldName((String) member.getKey());
          write(json, member.getValue());
        }
        json.writeEndObject();
      }
      case List<?> elements -> {
        json.writeStartArray();
        for (var element : elements) {
          write(json, element);
        }
        json.writeEndArray();
      }
      case PolicyJson.Literal(var text) -> json.writeRawValue(text);
      default -> json.writeString((String) value);
    }
  }
}
