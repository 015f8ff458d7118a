package dev.stator.router.request.json;

import dev.stator.model.error.ErrorMessage;
import dev.stator.model.item.ValueType;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * DynamoDB's messages from before 2026 for invalid numbers and sets. They apply to requests under
 * {@link Rules#OLDER}.
 */
public final class LegacyErrorMessages {
  private static final String INVALID = "One or more parameter values were invalid: ";
  private static final String UNDERFLOW =
      "Number underflow. Attempting to store a number with magnitude smaller than supported range";

  private LegacyErrorMessages() {}

  /**
   * Returns the message for a number. DynamoDB parsed it as a BigDecimal, whose magnitude is an
   * int.
   *
   * @param error the current message
   */
  static String number(String text, String error) {
    if (error.startsWith("Number ")) {
      return outOfRange(text, error);
    }
    return text.isEmpty() ? error.replace(": ", "") : error;
  }

  /** Computes the scale and precision of a BigDecimal from its text, in linear time. */
  private static String outOfRange(String text, String error) {
    long scale = 0;
    long precision = 0;
    boolean inFraction = false;
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c == 'e' || c == 'E') {
        long exponent = Long.parseLong(text, i + 1, text.length(), 10);
        scale -= Math.clamp(exponent, Long.MIN_VALUE / 2, Long.MAX_VALUE / 2);
        break;
      }
      inFraction |= c == '.';
      int digit = Character.digit(c, 10);
      scale += digit >= 0 && inFraction ? 1 : 0;
      precision += digit > 0 || (digit == 0 && precision > 0) ? 1 : 0;
    }
    if (scale != (int) scale) {
      return "The parameter cannot be converted to a numeric value: " + ErrorMessage.quote(text);
    }
    return Math.max(precision, 1) - scale == Integer.MAX_VALUE + 1L ? UNDERFLOW : error;
  }

  /** Whether the message of {@link #set} could show another element after these. */
  public static boolean showsMore(List<String> given) {
    return given.size() < ErrorMessage.VALUE_CHARS_MAX;
  }

  /**
   * @param given the elements as written in the request
   * @param error the current message
   */
  public static String set(ValueType type, List<String> given, String error) {
    if (!error.startsWith("One or more parameter values were invalid: Input collection ")) {
      return error;
    }
    return switch (type) {
      case NS -> "Input collection contains duplicates";
      case BS -> collection(given) + "of type BS contains duplicates.";
      default -> collection(given) + " contains duplicates.";
    };
  }

  static String nullIn(ValueType set) {
    return INVALID
        + switch (set) {
          case BS -> "Binary sets may not contain null or empty values";
          case NS -> "Numeric sets may not contain null";
          default -> "An string set may not have a null string as a member";
        };
  }

  /**
   * Returns the error that DynamoDB reports: that of the first attribute in a hash map of all
   * attributes.
   *
   * @param errors by attribute, in request order
   * @param attributes the number of attributes, including the valid ones
   */
  static String first(Map<String, String> errors, int attributes) {
    var inHashOrder = HashMap.<String, String>newHashMap(attributes);
    inHashOrder.putAll(errors);
    return inHashOrder.values().iterator().next();
  }

  private static String collection(List<String> given) {
    return INVALID + "Input collection [" + ErrorMessage.join(", ", given) + "]";
  }
}
