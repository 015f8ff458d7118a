package dev.stator.router.request.compile.vector;

import dev.stator.model.error.RequestException;
import dev.stator.model.expression.Condition;
import dev.stator.model.expression.Operand;
import dev.stator.model.item.Items;
import dev.stator.model.item.ValueType;
import java.util.List;
import java.util.Map;

/** DynamoDB orders only numbers in a search condition. Stator enforces this in strict mode. */
public final class OrderedComparisons {
  private static final Map<Condition.Comparator, String> SYMBOLS =
      Map.of(
          Condition.Comparator.LESS,
          "<",
          Condition.Comparator.LESS_OR_EQUAL,
          "<=",
          Condition.Comparator.GREATER,
          ">",
          Condition.Comparator.GREATER_OR_EQUAL,
          ">=");

  private OrderedComparisons() {}

  /** Checks a condition that {@link SearchCompiler} has accepted. */
  public static void requireNumbers(Condition condition) {
    switch (condition) {
      case Condition.And(var left, var right) ->
          List.of(left, right).forEach(OrderedComparisons::requireNumbers);
      case Condition.Or(var left, var right) ->
          List.of(left, right).forEach(OrderedComparisons::requireNumbers);
      case Condition.Not(var negated) -> requireNumbers(negated);
      case Condition.Between(var operand, var low, _) -> requireNumber("BETWEEN", operand, low);
      case Condition.Compare(var left, var comparator, var right) -> {
        String symbol = SYMBOLS.get(comparator);
        if (symbol != null) {
          requireNumber(symbol, left, right);
          requireNumber(symbol, right, left);
        }
      }
      default -> {}
    }
  }

  private static void requireNumber(String operator, Operand attribute, Operand literal) {
    if (attribute instanceof Operand.Attribute(var path)
        && literal instanceof Operand.Literal(var value)
        && Items.type(value) != ValueType.N) {
      throw RequestException.validation(
          "SearchConditionExpression allows this operator only on Number (N) attributes; operator: %s, attribute: %s, attribute type: %s"
              .formatted(operator, path.root(), Items.type(value)));
    }
  }
}
