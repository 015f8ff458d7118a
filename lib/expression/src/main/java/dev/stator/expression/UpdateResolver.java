package dev.stator.expression;

import dev.stator.expression.Syntax.Action;
import dev.stator.expression.Syntax.Assigned;
import dev.stator.expression.Syntax.Call;
import dev.stator.expression.Syntax.Mistake;
import dev.stator.expression.Syntax.Path;
import dev.stator.expression.Syntax.Term;
import dev.stator.expression.Syntax.ValuePlaceholder;
import dev.stator.model.Bytes;
import dev.stator.model.expression.UpdateExpression;
import dev.stator.model.expression.UpdateExpression.Value;
import dev.stator.model.item.Items;
import dev.stator.model.item.ValueType;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Substitutes a request's names and values into an update. It checks operands innermost first and
 * in text order, and then checks for overlapping paths, so that it reports the same error as
 * DynamoDB if there are several.
 */
final class UpdateResolver {
  private static final Set<ValueType> NUMBER = Set.of(ValueType.N);
  private static final Set<ValueType> LIST = Set.of(ValueType.L);
  private static final Set<ValueType> SETS = Set.of(ValueType.SS, ValueType.NS, ValueType.BS);
  private static final Set<ValueType> ADDABLE =
      Set.of(ValueType.N, ValueType.SS, ValueType.NS, ValueType.BS);

  private final Placeholders placeholders;
  private final PathResolver paths;

  UpdateResolver(Placeholders placeholders) {
    this.placeholders = placeholders;
    this.paths = new PathResolver(placeholders);
  }

  UpdateExpression resolve(Syntax.Update update) {
    var actions = update.actions().stream().map(this::action).toList();
    PathOverlaps.refuse(actions.stream().map(UpdateExpression.Action::path).toList());
    return new UpdateExpression(actions);
  }

  private UpdateExpression.Action action(Action action) {
    return switch (action) {
      case Action.Set(var path, var assigned) ->
          new UpdateExpression.Action.Set(paths.resolve(path), assigned(assigned));
      case Action.Remove(var path) -> new UpdateExpression.Action.Remove(paths.resolve(path));
      case Action.Add(var path, var value) ->
          new UpdateExpression.Action.Add(paths.resolve(path), changeBy("ADD", value, ADDABLE));
      case Action.Delete(var path, var value) ->
          new UpdateExpression.Action.Delete(paths.resolve(path), changeBy("DELETE", value, SETS));
      case Mistake(var message) -> throw new ExpressionException(message);
    };
  }

  private Bytes changeBy(String keyword, ValuePlaceholder placeholder, Set<ValueType> allowed) {
    var value = placeholders.value(placeholder.placeholder());
    var type = Items.type(value);
    if (!allowed.contains(type)) {
      throw new ExpressionException(
          "Incorrect operand type for operator or function; operator: "
              + keyword
              + ", operand type: "
              + longName(type)
              + ", typeSet: ALLOWED_FOR_ADD_OPERAND"); // also for DELETE
    }
    return value;
  }

  private static String longName(ValueType type) {
    return switch (type) {
      case S -> "STRING";
      case N -> "NUMBER";
      case B -> "Binary";
      case BOOL -> "BOOL";
      case NULL -> "NULL";
      case L -> "LIST";
      case M -> "MAP";
      case SS, NS, BS ->
          throw new IllegalStateException("A set is never an incorrect operand type");
    };
  }

  private Value assigned(Assigned assigned) {
    return switch (assigned) {
      case Assigned.Plain(var term) -> value(term);
      case Assigned.Plus(var left, var right) -> {
        var operands = numbers("+", left, right);
        yield new Value.Plus(operands.getFirst(), operands.getLast());
      }
      case Assigned.Minus(var left, var right) -> {
        var operands = numbers("-", left, right);
        yield new Value.Minus(operands.getFirst(), operands.getLast());
      }
    };
  }

  private List<Value> numbers(String operator, Term left, Term right) {
    var operands = List.of(value(left), value(right));
    operands.forEach(operand -> OperandChecks.type(operator, typeOf(operand), NUMBER));
    return operands;
  }

  private Value value(Term term) {
    return switch (term) {
      case Path path -> new Value.Attribute(paths.resolve(path));
      case ValuePlaceholder(var placeholder) -> new Value.Literal(placeholders.value(placeholder));
      case Call call -> call(call);
    };
  }

  private Value call(Call call) {
    var arguments = new ArrayList<Value>();
    for (var argument : call.arguments()) {
      arguments.add(value(argument));
    }
    var function = OperandChecks.function(call);
    return switch (function) {
      case IF_NOT_EXISTS -> ifNotExists(arguments.getFirst(), arguments.getLast());
      case LIST_APPEND -> {
        arguments.forEach(argument -> OperandChecks.type(function.text(), typeOf(argument), LIST));
        yield new Value.ListAppend(arguments.getFirst(), arguments.getLast());
      }
      case ATTRIBUTE_EXISTS, ATTRIBUTE_NOT_EXISTS, ATTRIBUTE_TYPE, BEGINS_WITH, CONTAINS, SIZE ->
          throw new IllegalStateException(function + " assigns nothing");
    };
  }

  private static Value ifNotExists(Value first, Value otherwise) {
    if (!(first instanceof Value.Attribute(var path))) {
      throw OperandChecks.notAPath(Function.IF_NOT_EXISTS);
    }
    if (otherwise.equals(first)) {
      throw OperandChecks.notDistinct(Function.IF_NOT_EXISTS.text(), path);
    }
    return new Value.IfNotExists(path, otherwise);
  }

  /** The type of a value; null if it depends on the item. */
  private static @Nullable ValueType typeOf(Value value) {
    return value instanceof Value.Literal(var literal) ? Items.type(literal) : null;
  }
}
