package dev.stator.router.request.partiql.syntax;

import dev.stator.model.capacity.Limits;
import dev.stator.model.error.RequestException;
import dev.stator.model.expression.AttributePath;
import dev.stator.model.expression.Condition;
import dev.stator.model.item.AttributeNames;
import dev.stator.model.item.DecimalNumber;
import dev.stator.model.item.ItemWriter;
import dev.stator.router.request.partiql.grammar.PartiqlParser;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.antlr.v4.runtime.Token;
import org.jspecify.annotations.Nullable;

/** Converts the expressions of one parse tree to {@link Term}s, and numbers its parameters. */
final class TermBuilder {
  private static final Term ZERO = new Term.Constant(DecimalNumber.ZERO.toValue());

  private final ItemWriter writer = new ItemWriter();
  private int parameterCount;
  private int operatorCount;

  int parameterCount() {
    return parameterCount;
  }

  List<Term> terms(PartiqlParser.@Nullable ExpressionsContext list) {
    if (list == null) {
      return List.of();
    }
    var terms = new ArrayList<Term>();
    for (var expression : list.expression()) { // A stream would multiply the recursion depth.
      terms.add(term(expression));
    }
    return List.copyOf(terms);
  }

  Term term(PartiqlParser.ExpressionContext expression) {
    var parts = expression.conjunction();
    var term = conjunction(parts.getFirst());
    for (var part : parts.subList(1, parts.size())) {
      countOperator(part.getStart());
      term = new Term.Or(term, conjunction(part));
    }
    return term;
  }

  private Term conjunction(PartiqlParser.ConjunctionContext conjunction) {
    var parts = conjunction.negation();
    var term = negation(parts.getFirst());
    for (var part : parts.subList(1, parts.size())) {
      countOperator(part.getStart());
      term = new Term.And(term, negation(part));
    }
    return term;
  }

  private Term negation(PartiqlParser.NegationContext negation) {
    var term = sum(negation.sum());
    var test = negation.test();
    if (test != null) {
      term = test(term, test);
      if (test.getToken(PartiqlParser.NOT, 0) != null) {
        countOperator(test.getStart());
        term = new Term.Not(term);
      }
    }
    for (var not : negation.NOT()) {
      countOperator(not.getSymbol());
      term = new Term.Not(term);
    }
    return term;
  }

  private Term test(Term operand, PartiqlParser.TestContext test) {
    return switch (test) {
      case PartiqlParser.ComparisonContext comparison -> {
        var symbol = comparison.comparator.getText();
        yield new Term.Compare(operand, comparator(symbol), symbol, sum(comparison.sum()));
      }
      case PartiqlParser.RangeContext range ->
          new Term.Between(operand, sum(range.sum(0)), sum(range.sum(1)));
      case PartiqlParser.MembershipContext in -> new Term.In(operand, terms(in.expressions()));
      case PartiqlParser.TypeTestContext is ->
          new Term.Is(operand, is.type.getText().toUpperCase(Locale.ROOT));
      default -> throw new IllegalStateException("Unknown test " + test.getClass());
    };
  }

  private static Condition.Comparator comparator(String symbol) {
    return switch (symbol) {
      case "=" -> Condition.Comparator.EQUAL;
      case "<>", "!=" -> Condition.Comparator.NOT_EQUAL;
      case "<" -> Condition.Comparator.LESS;
      case "<=" -> Condition.Comparator.LESS_OR_EQUAL;
      case ">" -> Condition.Comparator.GREATER;
      case ">=" -> Condition.Comparator.GREATER_OR_EQUAL;
      default -> throw new IllegalStateException("Unknown comparator " + symbol);
    };
  }

  private Term sum(PartiqlParser.SumContext sum) {
    var parts = sum.signed();
    var term = signed(parts.getFirst());
    for (int i = 1; i < parts.size(); i++) {
      var operator = sum.operators.get(i - 1);
      countOperator(operator);
      term = new Term.Arithmetic(term, operator.getText().equals("-"), signed(parts.get(i)));
    }
    return term;
  }

  private Term signed(PartiqlParser.SignedContext signed) {
    if (signed.sign == null) {
      return primary(signed.primary());
    }
    if (signed.primary().getStart().getType() == PartiqlParser.NUMBER) {
      return new Term.Constant(writer.number(signed.getText()).take());
    }
    countOperator(signed.sign);
    return new Term.Arithmetic(ZERO, signed.sign.getText().equals("-"), primary(signed.primary()));
  }

  private Term primary(PartiqlParser.PrimaryContext primary) {
    return switch (primary) {
      case PartiqlParser.ScalarContext scalar -> scalar(scalar.value);
      case PartiqlParser.CallContext call ->
          new Term.Invocation(
              call.function.getText().toLowerCase(Locale.ROOT), terms(call.expressions()));
      case PartiqlParser.AttributeContext attribute -> new Term.Attribute(path(attribute.path()));
      case PartiqlParser.GroupingContext grouping -> term(grouping.expression());
      case PartiqlParser.ListContext list -> new Term.ListOf(terms(list.expressions()));
      case PartiqlParser.BagContext bag -> new Term.SetOf(terms(bag.expressions()));
      case PartiqlParser.TupleContext tuple -> map(tuple);
      default -> throw new IllegalStateException("Unknown term " + primary.getClass());
    };
  }

  private Term map(PartiqlParser.TupleContext tuple) {
    var entries = new ArrayList<Term.MapEntry>();
    for (var entry : tuple.entry()) {
      entries.add(new Term.MapEntry(term(entry.expression(0)), term(entry.expression(1))));
    }
    return new Term.MapOf(List.copyOf(entries));
  }

  private Term scalar(Token token) {
    return switch (token.getType()) {
      case PartiqlParser.STRING -> new Term.Constant(writer.string(unquote(token)).take());
      case PartiqlParser.NUMBER -> new Term.Constant(writer.number(token.getText()).take());
      case PartiqlParser.TRUE -> new Term.Constant(writer.bool(true).take());
      case PartiqlParser.FALSE -> new Term.Constant(writer.bool(false).take());
      case PartiqlParser.NULL -> new Term.Constant(writer.nothing().take());
      case PartiqlParser.MISSING -> new Term.Missing();
      default -> new Term.Parameter(parameterCount++);
    };
  }

  /** Each counted operator adds a level to the tree, so the limit bounds later recursion. */
  private void countOperator(Token token) {
    if (++operatorCount > Limits.EXPRESSION_OPERATORS_MAX) {
      throw StatementSyntaxErrors.at(
          token, "More than " + Limits.EXPRESSION_OPERATORS_MAX + " operators");
    }
  }

  static AttributePath path(PartiqlParser.PathContext path) {
    var steps = new ArrayList<AttributePath.Step>();
    steps.add(nameStep(name(path.name())));
    for (var step : path.step()) {
      if (step.name() != null) {
        steps.add(nameStep(name(step.name())));
      } else if (step.STRING() != null) {
        steps.add(nameStep(unquote(step.STRING().getSymbol())));
      } else {
        steps.add(indexStep(step.NUMBER().getSymbol()));
      }
    }
    if (steps.size() > Limits.NESTING_LEVELS_MAX) {
      throw RequestException.validation(
          "The document path has too many nesting levels; nesting levels: " + steps.size());
    }
    return new AttributePath(steps);
  }

  private static AttributePath.Step nameStep(String name) {
    AttributeNames.check(name);
    return new AttributePath.Name(name);
  }

  private static AttributePath.Step indexStep(Token number) {
    try {
      return new AttributePath.Index(Integer.parseInt(number.getText()));
    } catch (NumberFormatException e) {
      throw StatementSyntaxErrors.at(number, "Invalid list index " + number.getText());
    }
  }

  static String name(PartiqlParser.NameContext name) {
    return name.QUOTED_NAME() == null ? name.getText() : unquote(name.getStart());
  }

  /** Removes the outer quotes. Inside them, a doubled quote stands for one. */
  private static String unquote(Token token) {
    var text = token.getText();
    var quote = text.substring(0, 1);
    return text.substring(1, text.length() - 1).replace(quote + quote, quote);
  }
}
