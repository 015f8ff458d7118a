package dev.stator.client.experiment.workload.request;

import dev.stator.client.experiment.workload.value.Format;
import dev.stator.client.experiment.workload.value.Value;
import dev.stator.client.experiment.workload.value.ValueReader;
import dev.stator.client.experiment.yaml.YamlValue;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Compiles attribute values. A mapping whose only key is a type is DynamoDB JSON. Other values are
 * plain: an unquoted number, true, false or null has its type, and any other text is a string.
 */
final class AttributeWriter {
  private static final int DEPTH_MAX = 32;
  private static final Set<String> TYPES =
      Set.of("S", "N", "B", "BOOL", "NULL", "L", "M", "SS", "NS", "BS");

  /** Without leading zeros, so that 01234 stays a string. */
  private static final Pattern PLAIN_NUMBER = Pattern.compile("-?(0|[1-9]\\d*)(\\.\\d+)?");

  static final Pattern PLACEHOLDER =
      Pattern.compile("(<?)<(" + ValueReader.NAME + ")(?:#([1-9]\\d{0,2}))?>");

  private final BodyBuilder out;
  private final Map<String, Value> values;
  private Reference.@Nullable Copy copy;

  AttributeWriter(BodyBuilder out, Map<String, Value> values) {
    this.out = out;
    this.values = values;
  }

  /** Sets the repeated entry that the following values are in, or null. */
  void setCopy(Reference.@Nullable Copy copy) {
    this.copy = copy;
  }

  /** Returns the members of a mapping whose keys are attribute names. */
  static Map<String, YamlValue> attributes(YamlValue mapping) {
    return mapping.members(key -> {
      if (key.text().equals("<<") || PLACEHOLDER.matcher(key.text()).find()) {
        throw key.error("A name cannot be generated or merged. Write the attribute's name.");
      }
    });
  }

  /** Returns the type and the content of a value. */
  static Map.Entry<String, YamlValue> typed(YamlValue value) {
    if (value.isMapping()) {
      var members = attributes(value);
      return members.size() == 1 && TYPES.containsAll(members.keySet())
          ? members.entrySet().iterator().next()
          : Map.entry("M", value);
    }
    if (value.isList()) {
      return Map.entry("L", value);
    }
    String text = value.exactText();
    if (!value.isUnquoted()) {
      return Map.entry("S", value);
    }
    if (text.isEmpty()) {
      throw value.error(
          value.subject() + " has no value. Put a text that starts with # in quotes.");
    }
    if (value.isNull()) {
      return Map.entry("NULL", value);
    }
    if (text.equalsIgnoreCase("true") || text.equalsIgnoreCase("false")) {
      return Map.entry("BOOL", value);
    }
    return Map.entry(PLAIN_NUMBER.matcher(text).matches() ? "N" : "S", value);
  }

  void write(YamlValue value) {
    write(value, 1);
  }

  private void write(YamlValue value, int depth) {
    if (depth > DEPTH_MAX) {
      throw value.error("The value is nested more than 32 levels deep.");
    }
    var typed = typed(value);
    String type = typed.getKey();
    var content = typed.getValue();
    out.json("{\"" + type + "\":");
    switch (type) {
      case "NULL" -> out.json("true");
      case "BOOL" -> out.json(Boolean.toString(content.flag()));
      case "M" -> {
        out.json("{");
        attributes(content)
            .forEach((name, member) -> {
              out.name(name);
              write(member, depth + 1);
            });
        out.json("}");
      }
      case "L", "SS", "NS", "BS" -> {
        out.json("[");
        for (var element : content.list()) {
          out.separate();
          if (type.equals("L")) {
            write(element, depth + 1);
          } else {
            scalar(type.substring(0, 1), element);
          }
        }
        out.json("]");
      }
      default -> scalar(type, content);
    }
    out.json("}");
  }

  private void scalar(String type, YamlValue value) {
    String text = value.exactText();
    var placeholder = PLACEHOLDER.matcher(text);
    boolean encodes = type.equals("B") && placeholder.find();
    if (type.equals("N") && !Format.NUMBER.matcher(placeholder.replaceAll("1")).matches()) {
      throw value.error("'" + text + "' is not a number.");
    }
    out.json("\"");
    if (encodes) {
      out.gap(CompiledRequest.BASE64_START);
    }
    int from = 0;
    for (placeholder.reset(); placeholder.find(); from = placeholder.end()) {
      out.escaped(text.substring(from, placeholder.start()));
      if (placeholder.group(1).isEmpty()) {
        reference(placeholder, type, value);
      } else {
        out.escaped(placeholder.group().substring(1));
      }
    }
    out.escaped(text.substring(from));
    if (encodes) {
      out.gap(CompiledRequest.BASE64_END);
    }
    out.json("\"");
  }

  private void reference(Matcher placeholder, String type, YamlValue place) {
    var value = ValueReader.named(values, placeholder.group(2), place);
    String nonNumber = value.format().nonNumber();
    if (type.equals("N") && nonNumber != null) {
      throw place.error(
          "'%s' is not always a number: it can be '%s'.".formatted(value.name(), nonNumber));
    }
    int variant = placeholder.group(3) == null ? 1 : Integer.parseInt(placeholder.group(3));
    out.reference(new Reference(value, variant, copy, place));
  }
}
