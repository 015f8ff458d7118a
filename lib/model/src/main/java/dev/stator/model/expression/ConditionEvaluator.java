package dev.stator.model.expression;

import dev.stator.model.Bytes;
import dev.stator.model.expression.Condition.Comparator;
import dev.stator.model.item.DecimalNumber;
import dev.stator.model.item.Items;
import dev.stator.model.item.ValueType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Evaluates conditions on one encoded item, and decodes only the attributes that they name. Not
 * thread-safe.
 *
 * <p>A condition is always true or false. An operand is absent if its attribute is absent, or if it
 * is the size of a type that has none. A comparison, function, BETWEEN or IN with an absent operand
 * or mismatched types is false. The exception is {@code <>}, which is always the negation of {@code
 * =}. Strings, numbers and binaries are ordered by their encoded bytes.
 *
 * <p>The time grows with the sum of the sizes of the item and the conditions, not with their
 * product. Evaluation starts with {@link DirectComparisons}. If those exceed their limit, it starts
 * again with {@link IndexedComparisons}, which give the same results.
 */
public final class ConditionEvaluator {
  private static final int TERM_STEPS = 16;

  private final Bytes item;
  private final List<Condition> conditions;
  private final Paths originalPaths;
  private Paths paths;
  private Comparisons comparisons;
  private long steps;

  /**
   * @param conditions all that {@link #holds(Condition)} will be called with
   */
  public ConditionEvaluator(List<Condition> conditions, Bytes item) {
    this.item = item;
    this.conditions = conditions;
    this.originalPaths = new Paths(item);
    this.paths = originalPaths;
    this.comparisons = new DirectComparisons(item);
  }

  /** Evaluates {@code condition} on {@code item}, which is null for an absent item. */
  public static boolean holds(Condition condition, @Nullable Bytes item) {
    return new ConditionEvaluator(List.of(condition), item == null ? Items.EMPTY : item)
        .holds(condition);
  }

  /** Evaluates one of this evaluator's conditions. */
  public boolean holds(Condition condition) {
    try {
      return test(condition);
    } catch (DirectComparisons.LimitExceededException e) {
      useIndexes();
      return test(condition);
    }
  }

  /** Returns the encoded value of an operand, or null if it is absent. */
  public @Nullable Bytes value(Operand operand) {
    // The indexed copy of the item has another order of map entries.
    if (operand instanceof Operand.Attribute(var path)) {
      return originalPaths.find(path);
    }
    try {
      return valueOf(operand);
    } catch (DirectComparisons.LimitExceededException e) {
      useIndexes();
      return valueOf(operand);
    }
  }

  /**
   * Returns an estimate of the work so far, in steps of about one byte that is examined. It can
   * change between releases, so apply must not depend on it.
   */
  public long steps() {
    return steps
        + comparisons.steps()
        + originalPaths.steps()
        + (paths == originalPaths ? 0 : paths.steps());
  }

  private void useIndexes() {
    var indexed = new IndexedComparisons(item);
    steps += comparisons.steps();
    comparisons = indexed;
    paths = new Paths(indexed.item());
    conditions.forEach(condition -> declareSearches(condition, indexed));
  }

  private void declareSearches(Condition condition, IndexedComparisons indexed) {
    steps += TERM_STEPS;
    switch (condition) {
      case Condition.And(var left, var right) -> {
        declareSearches(left, indexed);
        declareSearches(right, indexed);
      }
      case Condition.Or(var left, var right) -> {
        declareSearches(left, indexed);
        declareSearches(right, indexed);
      }
      case Condition.Not(var negated) -> declareSearches(negated, indexed);
      case Condition.Contains(var operand, var part) -> {
        var whole = valueOf(operand);
        var searched = searchedPart(whole, valueOf(part));
        if (whole != null && searched != null) {
          indexed.expect(whole, searched);
        }
      }
      default -> {}
    }
  }

  private boolean test(Condition condition) {
    return switch (condition) {
      case Condition.And(var left, var right) -> test(left) && test(right);
      case Condition.Or(var left, var right) -> test(left) || test(right);
      case Condition.Not(var negated) -> !test(negated);
      case Condition.Compare(var left, var comparator, var right) ->
          compare(valueOf(left), comparator, valueOf(right));
      case Condition.Between(var operand, var low, var high) ->
          between(valueOf(operand), low, high);
      case Condition.In(var operand, var candidates) -> in(valueOf(operand), candidates);
      case Condition.AttributeExists(var path) -> exists(path);
      case Condition.AttributeNotExists(var path) -> !exists(path);
      case Condition.AttributeType(var operand, var type) -> hasType(valueOf(operand), type);
      case Condition.BeginsWith(var operand, var prefix) ->
          beginsWith(valueOf(operand), valueOf(prefix));
      case Condition.Contains(var operand, var part) -> contains(valueOf(operand), valueOf(part));
    };
  }

  private boolean exists(AttributePath path) {
    steps += TERM_STEPS;
    return paths.find(path) != null;
  }

  /** The encoded value of an operand; null when it is absent. */
  private @Nullable Bytes valueOf(Operand operand) {
    steps += TERM_STEPS;
    return switch (operand) {
      case Operand.Attribute(var path) -> paths.find(path);
      case Operand.Literal(var value) -> value;
      case Operand.Size(var of) -> sizeOf(valueOf(of));
    };
  }

  private @Nullable Bytes sizeOf(@Nullable Bytes value) {
    if (value == null) {
      return null;
    }
    return switch (Items.type(value)) {
      case S -> number(comparisons.utf16Length(Items.scalar(value)));
      case B -> number(Items.scalarLength(value));
      case SS, NS, BS, L, M -> number(Items.elementCount(value));
      case N, BOOL, NULL -> null;
    };
  }

  private static Bytes number(int value) {
    return DecimalNumber.of(value).toValue();
  }

  private boolean compare(@Nullable Bytes left, Comparator comparator, @Nullable Bytes right) {
    if (left == null || right == null) {
      return comparator == Comparator.NOT_EQUAL;
    }
    return switch (comparator) {
      case EQUAL -> comparisons.equal(left, right);
      case NOT_EQUAL -> !comparisons.equal(left, right);
      case LESS -> ordered(left, right) && order(left, right) < 0;
      case LESS_OR_EQUAL -> ordered(left, right) && order(left, right) <= 0;
      case GREATER -> ordered(left, right) && order(left, right) > 0;
      case GREATER_OR_EQUAL -> ordered(left, right) && order(left, right) >= 0;
    };
  }

  /** Whether both are strings, both numbers or both binaries. */
  private static boolean ordered(Bytes left, Bytes right) {
    return left.get(0) == right.get(0)
        && switch (Items.type(left)) {
          case S, N, B -> true;
          case BOOL, NULL, L, M, SS, NS, BS -> false;
        };
  }

  private int order(Bytes left, Bytes right) {
    return comparisons.order(Items.scalar(left), Items.scalar(right));
  }

  private boolean between(@Nullable Bytes value, Operand low, Operand high) {
    return compare(value, Comparator.GREATER_OR_EQUAL, valueOf(low))
        && compare(value, Comparator.LESS_OR_EQUAL, valueOf(high));
  }

  private boolean in(@Nullable Bytes value, List<Operand> candidates) {
    if (value == null) {
      return false;
    }
    for (var candidate : candidates) {
      if (compare(value, Comparator.EQUAL, valueOf(candidate))) {
        return true;
      }
    }
    return false;
  }

  private static boolean hasType(@Nullable Bytes value, String type) {
    return value != null && Items.type(value).name().equals(type);
  }

  private boolean beginsWith(@Nullable Bytes value, @Nullable Bytes prefix) {
    if (value == null
        || prefix == null
        || value.get(0) != prefix.get(0)
        || !Comparisons.isText(value)) {
      return false;
    }
    var start = Items.scalar(prefix);
    return comparisons.commonLength(Items.scalar(value), start) == start.length();
  }

  private boolean contains(@Nullable Bytes whole, @Nullable Bytes part) {
    var searched = searchedPart(whole, part);
    return whole != null && searched != null && comparisons.contains(whole, searched);
  }

  /** Returns what {@link Comparisons#contains} looks for, or null if the types exclude a match. */
  private static @Nullable Bytes searchedPart(@Nullable Bytes whole, @Nullable Bytes part) {
    if (whole == null || part == null) {
      return null;
    }
    return switch (Items.type(whole)) {
      case S, SS -> contentOf(part, ValueType.S);
      case B, BS -> contentOf(part, ValueType.B);
      case NS -> contentOf(part, ValueType.N);
      case L -> part;
      case N, BOOL, NULL, M -> null;
    };
  }

  private static @Nullable Bytes contentOf(Bytes value, ValueType type) {
    return Items.type(value) == type ? Items.scalar(value) : null;
  }
}
