package dev.stator.router.request.validation;

import dev.stator.model.error.ErrorMessage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A member that fails to satisfy a constraint of the model.
 *
 * @param path its position in the request, for example scanFilter.a.member.comparisonOperator
 * @param value null: absent
 * @param quoting whether messages show the value
 * @param ofBounds whether a number, or how many elements there are, is out of bounds
 */
record Violation(
    String path, @Nullable Object value, boolean quoting, String constraint, boolean ofBounds) {
  boolean isOfAbsence() {
    return value == null;
  }

  /** Whether the violation concerns the format of a table name. */
  boolean isOfTableName() {
    return (path.equals("tableName") && !ofBounds && !isOfAbsence())
        || constraint.startsWith("Map keys");
  }

  /** The last part of the path. */
  String member() {
    return path.substring(path.lastIndexOf('.') + 1);
  }

  String text() {
    return text(String::valueOf);
  }

  /**
   * @param json formats lists and maps for the newer rules
   */
  String newerText(Function<Object, String> json) {
    return text(shown ->
        shown instanceof ErrorValueFormatter(_, var composite) && composite != null
            ? json.apply(composite)
            : shown.toString());
  }

  private String text(Function<Object, String> show) {
    var shown =
        !quoting
            ? ""
            : value == null ? "null " : "'" + ErrorMessage.quote(show.apply(value)) + "' ";
    return "Value " + shown + "at '" + path + "' failed to satisfy constraint: " + constraint;
  }

  /**
   * The newer rules' message for a violated bound: it has the member's name from the request, and
   * no value.
   */
  String textOfBounds() {
    var member = member();
    var before = path.substring(0, path.length() - member.length());
    return "Value at '"
        + capital(before)
        + capital(member)
        + "' failed to satisfy constraint: "
        + constraint;
  }

  private static String capital(String word) {
    return word.isEmpty() ? word : Character.toUpperCase(word.charAt(0)) + word.substring(1);
  }
}
