package dev.stator.expression;

import dev.stator.expression.Syntax.Call;
import dev.stator.model.expression.AttributePath;
import dev.stator.model.expression.AttributePath.Index;
import dev.stator.model.expression.AttributePath.Name;
import dev.stator.model.item.ValueType;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** DynamoDB's checks of the operands of operators and functions, as far as they need no item. */
final class OperandChecks {
  private OperandChecks() {}

  /**
   * Returns the function of a call. Rejects an unknown function, or one that is invalid in this
   * position or with these operands.
   */
  static Function function(Call call) {
    var name = call.function();
    var function = Function.named(name);
    if (function == null) {
      throw noFunction(name);
    }
    boolean inUpdate = call.use().inUpdate();
    if (function.inUpdate() != inUpdate) {
      throw new ExpressionException(
          "The function is not allowed in "
              + (inUpdate ? "an update" : "a condition")
              + " expression; function: "
              + name);
    }
    if (!function.allowedAs(call.use())) {
      throw new ExpressionException(
          "The function is not allowed to be used this way in an expression; function: " + name);
    }
    int given = call.arguments().size();
    if (given != function.operands()) {
      throw new ExpressionException(
          "Incorrect number of operands for operator or function; operator or function: "
              + name
              + ", number of operands: "
              + given);
    }
    return function;
  }

  static ExpressionException noFunction(String name) {
    return new ExpressionException("Invalid function name; function: " + name);
  }

  /** Rejects an operand whose type is known and not among {@code allowed}. */
  static void type(String operator, @Nullable ValueType type, Set<ValueType> allowed) {
    if (type != null && !allowed.contains(type)) {
      throw wrongType(operator, type.name());
    }
  }

  static ExpressionException wrongType(String operator, String type) {
    return new ExpressionException(
        "Incorrect operand type for operator or function; operator or function: "
            + operator
            + ", operand type: "
            + type);
  }

  static ExpressionException notAPath(Function function) {
    return new ExpressionException(
        "Operator or function requires a document path; operator or function: " + function.text());
  }

  /** The error for a path that is compared with itself. */
  static ExpressionException notDistinct(String operator, AttributePath path) {
    return new ExpressionException(
        "The first operand must be distinct from the remaining operands for this operator or function; operator: "
            + operator
            + ", first operand: "
            + show(path));
  }

  /** A path as messages show it, for example [a, [0], b]. */
  static String show(AttributePath path) {
    return path.steps().stream()
        .map(step ->
            switch (step) {
              case Name(var name) -> name;
              case Index(int position) -> "[" + position + "]";
            })
        .collect(Collectors.joining(", ", "[", "]"));
  }
}
