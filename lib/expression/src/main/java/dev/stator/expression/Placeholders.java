package dev.stator.expression;

import dev.stator.model.Bytes;
import dev.stator.model.capacity.Limits;
import dev.stator.model.error.ErrorMessage;
import dev.stator.model.error.RequestException;
import dev.stator.model.item.AttributeNames;
import dev.stator.model.item.InvalidValue;
import dev.stator.model.item.ItemWriter;
import dev.stator.model.item.Items;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * ExpressionAttributeNames and ExpressionAttributeValues of one request, and which of them its
 * expressions used. Not thread-safe: it lives as long as its request.
 */
public final class Placeholders {
  private static final String NAMES = "ExpressionAttributeNames";
  private static final String VALUES = "ExpressionAttributeValues";
  private static final int PLACEHOLDER_CHARS_MAX = 255;

  private final Map<String, String> names;
  private final Map<String, Bytes> values;

  // Hash sets, because DynamoDB lists unused placeholders in hash set order.
  private final Set<String> unusedNames;
  private final Set<String> unusedValues;

  private Placeholders(Map<String, String> names, Map<String, Bytes> values) {
    this.names = names;
    this.values = values;
    unusedNames = new HashSet<>(names.keySet());
    unusedValues = new HashSet<>(values.keySet());
  }

  /**
   * Validates a request's placeholders. A map is null if the request omits it.
   *
   * @param names by placeholder, for example #n
   * @param values encoded attribute values, or {@link InvalidValue}, by placeholder, for example :v
   * @param olderRules whether names are checked last, and an error about a value names its
   *     placeholder
   * @throws RequestException with DynamoDB's message if a placeholder, name or value is invalid
   */
  public static Placeholders of(
      @Nullable Map<String, String> names, @Nullable Map<String, ?> values, boolean olderRules) {
    if (names != null) {
      rejectEmpty(NAMES, names);
      names.forEach((key, name) -> {
        checkKey(NAMES, '#', key);
        if (!olderRules) {
          checkName(key, name);
        }
      });
    }
    var valid = values == null ? Map.<String, Bytes>of() : valid(values, olderRules);
    if (names != null && olderRules) {
      names.forEach(Placeholders::checkName);
    }
    checkSize(names == null ? Map.of() : names, valid);
    return new Placeholders(names == null ? Map.of() : names, valid);
  }

  private static Map<String, Bytes> valid(Map<String, ?> values, boolean naming) {
    rejectEmpty(VALUES, values);
    values.keySet().forEach(key -> checkKey(VALUES, ':', key));
    rejectFaulty(values, naming);
    var valid = HashMap.<String, Bytes>newHashMap(values.size());
    values.forEach((key, value) -> valid.put(key, (Bytes) value));
    return valid;
  }

  private static void rejectFaulty(Map<String, ?> values, boolean naming) {
    for (var value : values.values()) {
      if (value instanceof InvalidValue) {
        throw faulty(values, naming);
      }
    }
  }

  /**
   * If several values are invalid, the older rules report the first in hash map order. Excessive
   * nesting is reported only if no value has another error.
   */
  private static RequestException faulty(Map<String, ?> values, boolean naming) {
    var met =
        naming
            ? HashMap.<String, Object>newHashMap(values.size())
            : new LinkedHashMap<String, Object>();
    met.putAll(values);
    met.values().removeIf(value -> !(value instanceof InvalidValue));
    var faults = List.copyOf(met.entrySet());
    var first =
        faults.stream()
            .filter(fault -> !fault.getValue().equals(new InvalidValue(ItemWriter.TOO_DEEP)))
            .findFirst()
            .orElse(faults.getFirst());
    if (first.getValue().equals(InvalidValue.TOO_LARGE)) {
      return RequestException.validation(VALUES + " exceeds max size");
    }
    var message = ((InvalidValue) first.getValue()).message();
    return RequestException.validation(
        naming
            ? VALUES + " contains invalid value: " + message + " for key " + first.getKey()
            : message);
  }

  private static void checkSize(Map<String, String> names, Map<String, Bytes> values) {
    long nameBytes = 0;
    for (var entry : names.entrySet()) {
      nameBytes += entry.getKey().length() + 3L * entry.getValue().length();
    }
    long valueBytes = 0;
    for (var entry : values.entrySet()) {
      valueBytes += entry.getKey().length() + 2L * entry.getValue().length() + 8;
    }
    if (nameBytes + valueBytes <= Limits.PLACEHOLDER_BYTES_MAX) {
      return; // within the limit, because the exact sizes are smaller
    }
    checkExactSize(names, values);
  }

  private static void checkExactSize(Map<String, String> names, Map<String, Bytes> values) {
    long nameBytes = 0;
    for (var entry : names.entrySet()) {
      nameBytes +=
          entry.getKey().length() + entry.getValue().getBytes(StandardCharsets.UTF_8).length;
    }
    long valueBytes = 0;
    for (var entry : values.entrySet()) {
      valueBytes += entry.getKey().length() + Items.valueSize(entry.getValue());
    }
    if (nameBytes > Limits.PLACEHOLDER_BYTES_MAX) {
      throw RequestException.validation(NAMES + " exceeds max size");
    }
    if (valueBytes > Limits.PLACEHOLDER_BYTES_MAX) {
      throw RequestException.validation(VALUES + " exceeds max size");
    }
    if (nameBytes + valueBytes > Limits.PLACEHOLDER_BYTES_MAX) {
      throw RequestException.validation(
          "Combined size of " + NAMES + " and " + VALUES + " exceeds max size");
    }
  }

  /** Rejects the request if it defines a placeholder that no expression uses. */
  public void rejectUnused() {
    rejectUnused(NAMES, unusedNames);
    rejectUnused(VALUES, unusedValues);
  }

  private static void rejectUnused(String parameter, Set<String> unused) {
    if (!unused.isEmpty()) {
      throw RequestException.validation(
          "Value provided in "
              + parameter
              + " unused in expressions: keys: {"
              + ErrorMessage.join(", ", unused)
              + "}");
    }
  }

  /** Returns a placeholder's attribute name, and marks it as used. */
  String name(String placeholder) {
    var name = names.get(placeholder);
    if (name == null) {
      throw new ExpressionException(
          "An expression attribute name used in the document path is not defined; attribute name: "
              + placeholder);
    }
    unusedNames.remove(placeholder);
    return name;
  }

  /** Returns a placeholder's encoded value, and marks it as used. */
  Bytes value(String placeholder) {
    var value = values.get(placeholder);
    if (value == null) {
      throw new ExpressionException(
          "An expression attribute value used in expression is not defined; attribute value: "
              + placeholder);
    }
    unusedValues.remove(placeholder);
    return value;
  }

  private static void rejectEmpty(String parameter, Map<String, ?> given) {
    if (given.isEmpty()) {
      throw RequestException.validation(parameter + " must not be empty");
    }
  }

  private static void checkName(String key, String name) {
    var fault = AttributeNames.fault(name);
    if (fault != null) {
      var named = fault + " for key " + key;
      throw RequestException.validation(
          name.isEmpty() ? NAMES + " contains invalid value: " + named : named);
    }
  }

  private static void checkKey(String parameter, char sigil, String key) {
    if (key.isEmpty()) {
      throw invalidKey(parameter, "The expression attribute map contains an empty key;");
    }
    if (key.length() > PLACEHOLDER_CHARS_MAX) {
      throw invalidKey(
          parameter,
          "The expression attribute map contains a key that is too long; size of key: "
              + key.length());
    }
    if (key.charAt(0) != sigil || key.length() == 1 || !isWord(key, 1)) {
      throw invalidKey(parameter, "Syntax error; key: \"" + key + "\"");
    }
  }

  private static RequestException invalidKey(String parameter, String reason) {
    return RequestException.validation(parameter + " contains invalid key: " + reason);
  }

  private static boolean isWord(String text, int from) {
    for (int i = from; i < text.length(); i++) {
      if (!isWordChar(text.charAt(i))) {
        return false;
      }
    }
    return true;
  }

  private static boolean isWordChar(char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '_';
  }
}
