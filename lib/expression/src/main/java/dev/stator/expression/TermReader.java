package dev.stator.expression;

import dev.stator.expression.Function.Use;
import dev.stator.expression.Syntax.Call;
import dev.stator.expression.Syntax.Mistake;
import dev.stator.expression.Syntax.Path;
import dev.stator.expression.Syntax.Piece;
import dev.stator.expression.Syntax.Term;
import dev.stator.expression.Syntax.ValuePlaceholder;
import dev.stator.expression.grammar.ExpressionParser.CallContext;
import dev.stator.expression.grammar.ExpressionParser.CallOperandContext;
import dev.stator.expression.grammar.ExpressionParser.GroupedOperandContext;
import dev.stator.expression.grammar.ExpressionParser.NameContext;
import dev.stator.expression.grammar.ExpressionParser.OperandContext;
import dev.stator.expression.grammar.ExpressionParser.PathContext;
import dev.stator.expression.grammar.ExpressionParser.PathOperandContext;
import dev.stator.expression.grammar.ExpressionParser.StepContext;
import dev.stator.expression.grammar.ExpressionParser.ValueOperandContext;
import dev.stator.model.capacity.Limits;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads paths, operands and calls, which all expressions share; counts the operators of one
 * expression.
 */
final class TermReader {
  private int operators;

  /** Fails at the first operator over the limit, which also bounds the readers' recursion. */
  void countOperator() {
    if (++operators > Limits.EXPRESSION_OPERATORS_MAX) {
      throw tooManyOperators();
    }
  }

  static ExpressionException tooManyOperators() {
    return new ExpressionException(
        "The expression contains too many operators; operator count: "
            + (Limits.EXPRESSION_OPERATORS_MAX + 1));
  }

  Term operand(OperandContext tree, Use use) {
    return switch (tree) {
      case PathOperandContext operand -> path(operand.path());
      case ValueOperandContext operand -> new ValuePlaceholder(operand.VALUE().getText());
      case CallOperandContext operand -> call(operand.call(), use);
      case GroupedOperandContext grouped -> operand(grouped.operand(), use);
      default -> throw new IllegalStateException("No operand: " + tree.getText());
    };
  }

  Call call(CallContext tree, Use use) {
    countOperator();
    var inside = use.inUpdate() ? Use.ASSIGNED_PART : Use.OPERAND;
    var arguments = new ArrayList<Term>();
    for (var argument : tree.operand()) {
      arguments.add(operand(argument, inside));
    }
    return new Call(tree.NAME().getText(), use, List.copyOf(arguments));
  }

  Path path(PathContext tree) {
    var pieces = new ArrayList<Piece>();
    pieces.add(name(tree.first));
    for (var step : tree.step()) {
      pieces.add(step.name() == null ? position(step) : name(step.name()));
    }
    return new Path(pieces);
  }

  private static Piece name(NameContext tree) {
    var text = tree.getText();
    if (tree.PLACEHOLDER() != null) {
      return new Piece.NamePlaceholder(text);
    }
    return ReservedWords.contains(text)
        ? new Mistake("Attribute name is a reserved keyword; reserved keyword: " + text)
        : new Piece.Name(text);
  }

  private static Piece position(StepContext tree) {
    var digits = tree.POSITION().getText();
    try {
      return new Piece.Position(Integer.parseInt(digits));
    } catch (NumberFormatException tooLarge) {
      return new Mistake("List index is not within the allowable range; index: [" + digits + "]");
    }
  }
}
