package dev.stator.chaos.fuzz.growth;

import com.fasterxml.jackson.core.io.JsonStringEncoder;
import java.util.Map;
import java.util.stream.Collectors;

/** Builds JSON as text, because requests may repeat members or nest beyond any parser's limit. */
public final class Json {
  private Json() {}

  /** Formats a template in which ' stands for ". The arguments are inserted unchanged. */
  public static String of(String template, Object... arguments) {
    return template.replace('\'', '"').formatted(arguments);
  }

  static String quote(String text) {
    return '"' + new String(JsonStringEncoder.getInstance().quoteAsString(text)) + '"';
  }

  static String member(String name, String json) {
    return '"' + name + "\":" + json;
  }

  static String object(Map<String, String> members) {
    return members.entrySet().stream()
        .map(member -> member(member.getKey(), member.getValue()))
        .collect(Collectors.joining(",", "{", "}"));
  }
}
