package dev.stator.model.item;

import dev.stator.model.Bytes;
import dev.stator.model.error.ErrorMessage;
import dev.stator.model.error.RequestException;
import java.util.Base64;

/** DynamoDB's error messages for invalid sets. */
final class SetErrors {
  private static final String INVALID = "One or more parameter values were invalid: ";

  private SetErrors() {}

  static RequestException empty(ValueType type) {
    return RequestException.validation(
        INVALID
            + switch (type) {
              case SS -> "An string set  may not be empty";
              case NS -> "An number set  may not be empty";
              case BS -> "Binary sets should not be empty";
              case S, N, B, BOOL, NULL, L, M ->
                  throw new IllegalArgumentException(type + " is not a set type");
            });
  }

  /**
   * Reports a duplicate element. The message lists the elements before the duplicate in sorted
   * order, and then the duplicate and the rest in the order of the request.
   *
   * @param buffer ends with the elements, in the order of the request
   * @param sorted the elements' offsets, in a stable order of their contents
   */
  static RequestException duplicates(ValueType type, Bytes buffer, int[] sorted) {
    if (type == ValueType.NS) {
      return RequestException.validation(INVALID + "Input collection contains duplicates.");
    }
    int duplicate = firstDuplicate(buffer, sorted);
    var out = new ErrorMessage();
    var separator = type == ValueType.SS ? ", " : ",";
    var before = "";
    for (int i = 0; i < sorted.length && !out.isFull(); i++) {
      if (sorted[i] < duplicate) {
        quote(type, element(buffer, sorted[i]), out.append(before));
        before = separator;
      }
    }
    for (int position = duplicate; position < buffer.length() && !out.isFull(); ) {
      var element = element(buffer, position);
      quote(type, element, out.append(separator));
      position += Varint.size(element.length()) + element.length();
    }
    return RequestException.validation(
        INVALID
            + "Input collection ["
            + out
            + (type == ValueType.SS ? "] " : "]of type BS ")
            + "contains duplicates.");
  }

  /** Returns the offset of the first element that equals an earlier one. */
  private static int firstDuplicate(Bytes buffer, int[] sorted) {
    int first = buffer.length();
    for (int i = 1; i < sorted.length; i++) {
      if (sorted[i] < first && element(buffer, sorted[i - 1]).equals(element(buffer, sorted[i]))) {
        first = sorted[i];
      }
    }
    return first;
  }

  private static Bytes element(Bytes buffer, int position) {
    int length = Varint.read(buffer.array(), position);
    return buffer.slice(position + Varint.size(length), length);
  }

  private static void quote(ValueType type, Bytes element, ErrorMessage out) {
    var shown = ErrorMessage.shownPart(element);
    out.append("\"");
    if (type == ValueType.SS) {
      shown.utf8().codePoints().forEach(c -> out.append(escaped(c)));
    } else {
      out.append(base64(shown));
    }
    out.append("\"");
  }

  /** Escapes quotes, backslashes and unprintable characters. */
  private static String escaped(int c) {
    return switch (c) {
      case '"' -> "\\\"";
      case '\\' -> "\\\\";
      case '\n' -> "\\n";
      case '\r' -> "\\r";
      case '\t' -> "\\t";
      case 0 -> "\\0";
      default -> isVisible(c) ? Character.toString(c) : "\\u{" + Integer.toHexString(c) + "}";
    };
  }

  private static boolean isVisible(int c) {
    return switch (Character.getType(c)) {
      case Character.CONTROL,
          Character.FORMAT,
          Character.PRIVATE_USE,
          Character.UNASSIGNED,
          Character.LINE_SEPARATOR,
          Character.PARAGRAPH_SEPARATOR,
          Character.NON_SPACING_MARK,
          Character.ENCLOSING_MARK ->
          false;
      case Character.SPACE_SEPARATOR -> c == ' ';
      default -> true;
    };
  }

  private static String base64(Bytes binary) {
    return Base64.getEncoder().encodeToString(binary.toArray());
  }
}
