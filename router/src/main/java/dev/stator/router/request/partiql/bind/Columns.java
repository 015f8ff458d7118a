package dev.stator.router.request.partiql.bind;

import dev.stator.model.Bytes;
import dev.stator.model.error.RequestException;
import dev.stator.model.expression.AttributePath;
import dev.stator.model.expression.Condition;
import dev.stator.model.expression.ConditionEvaluator;
import dev.stator.model.expression.ConditionPaths;
import dev.stator.model.expression.Operand;
import dev.stator.model.expression.Projection;
import dev.stator.model.item.ItemWriter;
import dev.stator.model.item.Items;
import dev.stator.model.item.ValueType;
import dev.stator.router.request.partiql.syntax.Term;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The select list. Unlike a projection expression, it returns a flat item: {@code a.b[0]} becomes
 * the attribute {@code b[0]}. A computed column, or one whose name is taken, is named by its
 * position: {@code _1}, {@code _2}. A column without a value is left out.
 */
public final class Columns {
  private static final Columns ALL = new Columns();
  private static final Bytes TRUE = new ItemWriter().bool(true).take();
  private static final Bytes FALSE = new ItemWriter().bool(false).take();

  /** Computes a column. The columns of a row share an evaluator, and so its indexes. */
  private interface Column {
    @Nullable Bytes valueIn(ConditionEvaluator item);
  }

  private final Map<String, Column> columns = new LinkedHashMap<>();
  private final Set<String> attributes = new LinkedHashSet<>();
  private final List<Condition> conditions = new ArrayList<>();
  private int operands;
  private boolean topLevelOnly = true;

  private Columns() {}

  static Columns bind(List<Term> terms, ConditionBinder binder) {
    if (terms.isEmpty()) {
      return ALL;
    }
    var bound = new Columns();
    var names = new HashSet<String>();
    for (var term : terms) {
      if (term instanceof Term.Attribute(var path) && path.steps().size() == 1) {
        names.add(path.root());
      }
    }
    var seen = new HashSet<AttributePath>();
    for (int i = 0; i < terms.size(); i++) {
      var term = terms.get(i);
      if (!(term instanceof Term.Attribute(var path)) || seen.add(path)) {
        bound.columns.put(bound.name(term, "_" + (i + 1), names), bound.column(term, binder));
      }
    }
    if (bound.attributes.isEmpty()) {
      throw RequestException.validation(
          "The select list must name an attribute. Attribute names need double quotes or none");
    }
    return bound;
  }

  private String name(Term term, String position, Set<String> taken) {
    if (term instanceof Term.Attribute(var path) && path.steps().size() == 1) {
      return path.root();
    }
    topLevelOnly = false;
    var name = term instanceof Term.Attribute(var path) ? lastName(path) : position;
    for (var fallback = position; !taken.add(name); fallback = "_" + fallback) {
      name = fallback;
    }
    return name;
  }

  private static String lastName(AttributePath path) {
    var name = "";
    for (var step : path.steps()) {
      name =
          switch (step) {
            case AttributePath.Name(var text) -> text;
            case AttributePath.Index(int position) -> name + "[" + position + "]";
          };
    }
    return name;
  }

  private Column column(Term term, ConditionBinder binder) {
    return switch (term) {
      case Term.Arithmetic(var left, boolean subtract, var right) ->
          arithmetic(column(left, binder), subtract, column(right, binder));
      case Term.Invocation call when call.function().equals("size") -> value(binder.operand(call));
      case Term.Invocation _,
          Term.And _,
          Term.Or _,
          Term.Not _,
          Term.Compare _,
          Term.Between _,
          Term.In _,
          Term.Is _ ->
          truth(binder.condition(term));
      default -> value(binder.operand(term));
    };
  }

  private Column value(Operand operand) {
    if ((operand instanceof Operand.Size(var of) ? of : operand)
        instanceof Operand.Attribute(var path)) {
      attributes.add(path.root());
    }
    operands++;
    return item -> item.value(operand);
  }

  private Column truth(Condition condition) {
    var paths = ConditionPaths.of(condition);
    paths.forEach(path -> attributes.add(path.root()));
    operands += paths.size();
    conditions.add(condition);
    return item -> item.holds(condition) ? TRUE : FALSE;
  }

  private static Column arithmetic(Column left, boolean subtract, Column right) {
    return item -> {
      var first = left.valueIn(item);
      var second = right.valueIn(item);
      return first == null
              || second == null
              || Items.type(first) != ValueType.N
              || Items.type(second) != ValueType.N
          ? null
          : ValueBinder.calculate(first, subtract, second);
    };
  }

  /** Returns about how many operands the router evaluates for each row of a query or scan. */
  public int operandsPerRow() {
    return topLevelOnly ? 0 : operands;
  }

  /** Returns the top-level attributes that the columns need, or null for the whole item. */
  public @Nullable Projection projection() {
    return columns.isEmpty()
        ? null
        : new Projection(attributes.stream().map(AttributePath::of).toList());
  }

  /**
   * Returns the result row for an item.
   *
   * @param projected whether {@link #projection} has already been applied to the item
   */
  public Bytes row(Bytes item, boolean projected) {
    if (columns.isEmpty() || (projected && topLevelOnly)) {
      return item;
    }
    var writer = new ItemWriter().beginItem();
    var evaluator = new ConditionEvaluator(conditions, item);
    columns.forEach((name, column) -> {
      var value = column.valueIn(evaluator);
      if (value != null) {
        writer.name(name).value(value);
      }
    });
    return writer.endItem().take();
  }
}
