package dev.stator.router.dax.codec;

import dev.stator.model.Bytes;
import dev.stator.model.capacity.Limits;
import dev.stator.model.error.RequestException;
import dev.stator.model.expression.AttributePath;
import dev.stator.model.item.InvalidValue;
import dev.stator.router.dax.cbor.CborReader;
import dev.stator.router.dax.cbor.CborTags;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;

/**
 * Turns an expression that a DAX client has parsed back into text with placeholders. The router's
 * own parser then validates and caches it like the expression of a JSON request.
 *
 * <p>The encoding is {@code [1, tree, values]}. A node of the tree is {@code [operator,
 * operands...]} and refers to a value by its position. An update is a list of actions. A projection
 * is a list of paths, and has no values.
 */
public final class ExpressionDecoder {
  private static final int FORMAT = 1;

  private final String parameter;
  private final ExpressionPlaceholders placeholders;
  private final ItemDecoder items;
  private final CborReader in;
  private final StringBuilder text = new StringBuilder();

  /** The values follow the tree, so their placeholders are inserted afterwards. */
  private final List<ValueReference> references = new ArrayList<>();

  private final List<AttributePath> paths = new ArrayList<>();

  private record ValueReference(int textOffset, long position) {}

  /**
   * A decoded expression.
   *
   * @param paths all of its paths, in order
   */
  public record Decoded(String text, List<AttributePath> paths) {}

  private ExpressionDecoder(
      String parameter, Bytes encoded, ExpressionPlaceholders placeholders, ItemDecoder items) {
    this.parameter = parameter;
    this.placeholders = placeholders;
    this.items = items;
    this.in = new CborReader(encoded);
  }

  /**
   * Decodes an expression.
   *
   * @param parameter its member in the API, such as FilterExpression
   */
  public static Decoded decode(
      String parameter, Bytes encoded, ExpressionPlaceholders placeholders, ItemDecoder items) {
    return new ExpressionDecoder(parameter, encoded, placeholders, items).decode();
  }

  private Decoded decode() {
    in.beginArray();
    if (in.integer() != FORMAT) {
      throw CborReader.malformed("unknown expression format");
    }
    switch (parameter) {
      case "ProjectionExpression" -> {
        in.beginArray();
        commaSeparated();
      }
      case "UpdateExpression" -> actions();
      default -> node(0);
    }
    if (in.hasNext()) {
      insertValues();
    } else if (!references.isEmpty()) {
      throw CborReader.malformed("an expression has no values");
    }
    return new Decoded(text.toString(), paths);
  }

  private void actions() {
    ExpressionOperator clause = null;
    in.beginArray();
    while (in.hasNext()) {
      in.beginArray();
      var action = ExpressionOperator.of(in.integer());
      text.append(action == clause ? "," : (clause == null ? "" : " ") + action.text());
      clause = action;
      node(0);
      if (in.hasNext()) {
        text.append(action == ExpressionOperator.SET ? '=' : ' ');
        node(0);
        in.end();
      }
    }
  }

  /**
   * Appends one node. The scanner has limited the depth, and the parser rejects misplaced
   * operators.
   *
   * @param precedenceMin an operator that binds less tightly needs parentheses here
   */
  private void node(int precedenceMin) {
    checkLength();
    in.beginArray();
    var operator = ExpressionOperator.of(in.integer());
    int precedence = operator.precedence();
    text.append(precedence < precedenceMin ? "(" : "");
    switch (operator) {
      case EQUAL, NOT_EQUAL, LESS, GREATER_OR_EQUAL, GREATER, LESS_OR_EQUAL, PLUS, MINUS ->
          binary(operator, 0, 0);
      case AND, OR -> binary(operator, precedence, precedence + 1);
      case NOT -> {
        text.append(operator.text());
        node(precedence);
        in.end();
      }
      case BETWEEN -> {
        node(0);
        text.append(operator.text());
        binary(ExpressionOperator.AND, 0, 0);
      }
      case IN -> {
        node(0);
        in.beginArray();
        arguments(operator);
        in.end();
      }
      case ATTRIBUTE_EXISTS,
          ATTRIBUTE_NOT_EXISTS,
          ATTRIBUTE_TYPE,
          BEGINS_WITH,
          CONTAINS,
          SIZE,
          IF_NOT_EXISTS,
          LIST_APPEND ->
          arguments(operator);
      case VALUE -> {
        items.countExpressionTerm();
        references.add(new ValueReference(text.length(), in.integer()));
        in.end();
      }
      case PATH -> path();
      case SET, ADD, DELETE, REMOVE -> throw CborReader.malformed("an update action is misplaced");
    }
    text.append(precedence < precedenceMin ? ")" : "");
  }

  private void binary(ExpressionOperator operator, int leftPrecedence, int rightPrecedence) {
    node(leftPrecedence);
    text.append(operator.text());
    node(rightPrecedence);
    in.end();
  }

  private void arguments(ExpressionOperator function) {
    text.append(function.text()).append('(');
    commaSeparated();
    text.append(')');
  }

  private void commaSeparated() {
    for (var separator = ""; in.hasNext(); separator = ",") {
      text.append(separator);
      node(0);
    }
  }

  private void path() {
    var steps = new ArrayList<AttributePath.Step>();
    do {
      checkLength();
      items.countExpressionTerm();
      if (!steps.isEmpty() && in.tag() == CborTags.LIST_INDEX) {
        long index = in.integer();
        text.append('[').append(index).append(']');
        steps.add(new AttributePath.Index((int) index)); // The parser rejects a larger index.
      } else {
        var name = in.text();
        text.append(steps.isEmpty() ? "" : ".").append(placeholders.ofName(name));
        steps.add(new AttributePath.Name(name));
      }
    } while (in.hasNext());
    paths.add(new AttributePath(steps));
  }

  private void insertValues() {
    var values = new ArrayList<Object>();
    InvalidValue invalid = null;
    in.beginArray();
    while (invalid == null && in.hasNext() && values.size() < references.size()) {
      values.add(items.value(in));
      invalid = values.getLast() instanceof InvalidValue found ? found : null;
    }
    var byPosition = new HashMap<Long, String>();
    int inserted = 0;
    for (var reference : references) {
      long position = reference.position;
      var value = position >= 0 && position < values.size() ? values.get((int) position) : invalid;
      if (value == null) {
        throw CborReader.malformed("an expression refers to a missing value");
      }
      var placeholder = byPosition.computeIfAbsent(position, _ -> placeholders.ofValue(value));
      text.insert(reference.textOffset + inserted, placeholder);
      inserted += placeholder.length();
    }
  }

  /** Bounds the memory for an expression that the parser would reject for the same reason. */
  private void checkLength() {
    if (text.length() > Limits.EXPRESSION_BYTES_MAX) {
      throw RequestException.validation(
          "Invalid " + parameter + ": Expression size has exceeded the maximum allowed size;");
    }
  }
}
