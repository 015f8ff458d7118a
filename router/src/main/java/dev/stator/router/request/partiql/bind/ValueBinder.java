package dev.stator.router.request.partiql.bind;

import dev.stator.model.Bytes;
import dev.stator.model.error.RequestException;
import dev.stator.model.item.AttributeNames;
import dev.stator.model.item.DecimalNumber;
import dev.stator.model.item.ItemWriter;
import dev.stator.model.item.Items;
import dev.stator.model.item.ValueType;
import dev.stator.router.request.partiql.syntax.Term;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Evaluates the terms that do not depend on an item: literals, parameters and their sums. */
final class ValueBinder {
  private final List<Bytes> parameters;

  ValueBinder(List<Bytes> parameters) {
    this.parameters = parameters;
  }

  /** Returns the encoded value of a term, or null if the term is not a constant. */
  @Nullable Bytes constant(Term term) {
    return switch (term) {
      case Term.Constant(var value) -> value;
      case Term.Parameter(int number) -> parameters.get(number);
      case Term.ListOf _, Term.SetOf _, Term.MapOf _ -> write(term, new ItemWriter()).take();
      case Term.Arithmetic arithmetic -> sum(arithmetic);
      default -> null;
    };
  }

  private @Nullable Bytes sum(Term.Arithmetic arithmetic) {
    var left = constant(arithmetic.left());
    var right = left == null ? null : constant(arithmetic.right());
    if (left == null || right == null) {
      return null;
    }
    OperandTypes.require(arithmetic.symbol(), left, OperandTypes.NUMBER);
    OperandTypes.require(arithmetic.symbol(), right, OperandTypes.NUMBER);
    return calculate(left, arithmetic.subtract(), right);
  }

  /** Adds or subtracts two encoded numbers. */
  static Bytes calculate(Bytes left, boolean subtract, Bytes right) {
    var first = new DecimalNumber(Items.scalar(left));
    var second = new DecimalNumber(Items.scalar(right));
    return (subtract ? first.minus(second) : first.plus(second)).toValue();
  }

  private ItemWriter write(Term term, ItemWriter writer) {
    return switch (term) {
      case Term.ListOf(var elements) -> {
        writer.beginList();
        elements.forEach(element -> write(element, writer));
        yield writer.endList();
      }
      case Term.SetOf(var elements) -> writeSet(elements, writer);
      case Term.MapOf(var entries) -> writeMap(entries, writer);
      default -> writer.value(element(term));
    };
  }

  private ItemWriter writeSet(List<Term> elements, ItemWriter writer) {
    if (elements.isEmpty()) {
      throw RequestException.validation("Empty bags are not supported");
    }
    var values = new ArrayList<Bytes>(elements.size());
    for (var element : elements) {
      values.add(element(element));
    }
    var type = Items.type(values.getFirst());
    if (!OperandTypes.ORDERED.contains(type)
        || values.stream().anyMatch(value -> Items.type(value) != type)) {
      throw RequestException.validation(
          "Unsupported data type in Bag. The elements must be all strings, all numbers or all binaries");
    }
    writer.beginSet(ValueType.valueOf(type + "S"));
    values.forEach(value -> writer.element(Items.scalar(value)));
    return writer.endSet();
  }

  private ItemWriter writeMap(List<Term.MapEntry> entries, ItemWriter writer) {
    var names = new HashSet<String>();
    writer.beginMap();
    for (var entry : entries) {
      var key = constant(entry.name());
      if (key == null || Items.type(key) != ValueType.S) {
        throw RequestException.validation(
            "The names in a map must be strings in single quotes, such as {'id': 1}");
      }
      var name = Items.scalar(key).utf8();
      AttributeNames.check(name);
      if (!names.add(name)) {
        throw RequestException.validation("Duplicate name in a map: " + name);
      }
      write(entry.value(), writer.name(name));
    }
    return writer.endMap();
  }

  private Bytes element(Term term) {
    var value = constant(term);
    if (value == null) {
      throw RequestException.validation(
          "Unsupported data type: A list, set or map can contain only literals and parameters. Strings need single quotes");
    }
    return value;
  }
}
