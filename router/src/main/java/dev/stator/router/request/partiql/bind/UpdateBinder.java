package dev.stator.router.request.partiql.bind;

import dev.stator.expression.Expressions;
import dev.stator.model.Bytes;
import dev.stator.model.error.RequestException;
import dev.stator.model.expression.AttributePath;
import dev.stator.model.expression.UpdateExpression;
import dev.stator.model.expression.UpdateExpression.Action;
import dev.stator.model.expression.UpdateExpression.Value;
import dev.stator.model.item.Items;
import dev.stator.model.item.ValueType;
import dev.stator.router.request.partiql.syntax.Statement;
import dev.stator.router.request.partiql.syntax.Term;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** Converts SET and REMOVE clauses to an {@link UpdateExpression}. */
final class UpdateBinder {
  private final ValueBinder values;

  UpdateBinder(ValueBinder values) {
    this.values = values;
  }

  UpdateExpression bind(List<Statement.Change> changes) {
    var actions = changes.stream().map(this::action).toList();
    Expressions.rejectOverlaps(actions.stream().map(Action::path).toList());
    return new UpdateExpression(actions);
  }

  private Action action(Statement.Change change) {
    var path = change.path();
    var value = change.value();
    if (value == null) {
      return new Action.Remove(path);
    }
    if (value instanceof Term.Invocation call && call.function().equals("set_add")) {
      return new Action.Add(path, elements(path, call));
    }
    if (value instanceof Term.Invocation call && call.function().equals("set_delete")) {
      return new Action.Delete(path, elements(path, call));
    }
    return new Action.Set(path, value(value));
  }

  /** Returns the set that set_add or set_delete applies to the assigned attribute. */
  private Bytes elements(AttributePath assigned, Term.Invocation call) {
    var arguments = OperandTypes.arguments(call, 2);
    var name = call.function().toUpperCase(Locale.ROOT);
    if (!arguments.getFirst().equals(new Term.Attribute(assigned))) {
      throw RequestException.validation(
          "The first argument to " + name + " must equal the assignment value");
    }
    var set = values.constant(arguments.getLast());
    if (set == null || !Items.type(set).isSet()) {
      throw RequestException.validation(
          "The second argument to " + name + " must be a value with type SET");
    }
    return set;
  }

  private Value value(Term term) {
    var constant = values.constant(term);
    if (constant != null) {
      return new Value.Literal(constant);
    }
    return switch (term) {
      case Term.Attribute(var path) -> new Value.Attribute(path);
      case Term.Arithmetic arithmetic -> {
        var left = value(arithmetic.left(), arithmetic.symbol(), OperandTypes.NUMBER);
        var right = value(arithmetic.right(), arithmetic.symbol(), OperandTypes.NUMBER);
        yield arithmetic.subtract() ? new Value.Minus(left, right) : new Value.Plus(left, right);
      }
      case Term.Invocation call -> call(call);
      default ->
          throw RequestException.validation("Expected a value, but found a condition or MISSING");
    };
  }

  private Value value(Term term, String operator, Set<ValueType> allowed) {
    var value = value(term);
    if (value instanceof Value.Literal(var literal)) {
      OperandTypes.require(operator, literal, allowed);
    }
    return value;
  }

  private Value call(Term.Invocation call) {
    var name = call.function();
    return switch (name) {
      case "list_append" -> {
        var arguments = OperandTypes.arguments(call, 2);
        yield new Value.ListAppend(
            value(arguments.getFirst(), name, OperandTypes.LIST),
            value(arguments.getLast(), name, OperandTypes.LIST));
      }
      case "if_not_exists" -> {
        var arguments = OperandTypes.arguments(call, 2);
        yield new Value.IfNotExists(
            OperandTypes.path(name, arguments.getFirst()), value(arguments.getLast()));
      }
      default -> throw OperandTypes.misplaced(call);
    };
  }
}
