package dev.stator.router.request.operation;

import dev.stator.expression.Expressions;
import dev.stator.expression.Placeholders;
import dev.stator.model.error.RequestException;
import dev.stator.model.expression.Condition;
import dev.stator.model.expression.Projection;
import dev.stator.model.expression.UpdateExpression;
import dev.stator.router.request.legacy.Expected;
import dev.stator.router.request.validation.Members;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Parses the expressions of a request, or of one table's entry in it, in DynamoDB's order: the
 * rules between members, then names and values (with the first expression), then each expression,
 * then unused names and values.
 */
public final class RequestExpressions {
  private static final String VALUES = "ExpressionAttributeValues";
  private static final List<String> WITHOUT_VALUES = List.of("ProjectionExpression");
  private static final List<String> LEGACY_PROJECTION = List.of("AttributesToGet");

  private final Members members;
  private final Expressions expressions;

  /** Null until the first expression is compiled. */
  private @Nullable Placeholders placeholders;

  private RequestExpressions(Members members, Expressions expressions) {
    this.members = members;
    this.expressions = expressions;
  }

  /**
   * Checks the rules between members.
   *
   * @param parameters the members that hold expressions, in DynamoDB's order
   * @param legacy the legacy members that these replace, in DynamoDB's order
   */
  public static RequestExpressions of(
      Members members, Expressions expressions, List<String> parameters, List<String> legacy) {
    var read = new RequestExpressions(members, expressions);
    read.checkMembers(parameters, legacy);
    return read;
  }

  /** For an action of a transaction, in which DynamoDB ignores placeholders without expression. */
  public static RequestExpressions ofTransactionAction(Members action, Expressions expressions) {
    return new RequestExpressions(action, expressions);
  }

  /** Reads the projection of a read by key, in either form. Returns null for the whole item. */
  public static @Nullable Projection keyReadProjection(Members members, Expressions expressions) {
    var compiled = of(members, expressions, WITHOUT_VALUES, LEGACY_PROJECTION);
    var attributes = AttributesToGet.read(members);
    var expression = compiled.projection();
    compiled.rejectUnused();
    return expression == null ? attributes : expression;
  }

  private void checkMembers(List<String> parameters, List<String> legacy) {
    var given = present(parameters);
    var givenLegacy = present(legacy);
    if (!given.isEmpty() && !givenLegacy.isEmpty()) {
      throw RequestException.validation(
          "Can not use both expression and non-expression parameters in the same request: Non-expression parameters: {"
              + String.join(", ", givenLegacy)
              + "} Expression parameters: {"
              + String.join(", ", given)
              + "}");
    }
    if (given.isEmpty()) {
      rejectWithoutExpression("ExpressionAttributeNames", "");
    }
    if ((given.isEmpty() || given.equals(WITHOUT_VALUES)) && takesValues()) {
      rejectWithoutExpression(VALUES, missing(parameters));
    }
  }

  private boolean takesValues() {
    return members.shape().member(VALUES) != null;
  }

  private List<String> present(List<String> names) {
    List<String> present = List.of();
    for (var name : names) {
      if (members.has(name)) {
        present = present.isEmpty() ? new ArrayList<>() : present;
        present.add(name);
      }
    }
    return present;
  }

  private void rejectWithoutExpression(String member, String missing) {
    if (members.has(member)) {
      if (!members.isUnderOlderRules()) {
        placeholders(); // Errors in the placeholders are reported first.
      }
      throw RequestException.validation(
          member + " can only be specified when using expressions" + missing);
    }
  }

  /** Lists the expressions that could use values. Only the older rules name them. */
  private String missing(List<String> parameters) {
    if (!members.isUnderOlderRules()) {
      return "";
    }
    var missing = new ArrayList<>(parameters);
    missing.removeAll(WITHOUT_VALUES);
    return ": " + String.join(" and ", missing) + (missing.size() == 1 ? " is null" : " are null");
  }

  private @Nullable Map<String, Object> values() {
    return takesValues() ? members.dictionary(VALUES) : null;
  }

  public @Nullable UpdateExpression update() {
    var text = members.text("UpdateExpression");
    return text == null ? null : expressions.update(text, placeholders());
  }

  /** The condition of a write, which Expected may state instead. */
  public @Nullable Condition writeCondition() {
    var condition = condition();
    return condition == null ? Expected.read(members) : condition;
  }

  public @Nullable Condition condition() {
    return condition("ConditionExpression");
  }

  /** The condition in a member, for example FilterExpression. */
  public @Nullable Condition condition(String parameter) {
    var text = members.text(parameter);
    return text == null ? null : expressions.condition(parameter, text, placeholders());
  }

  public @Nullable Projection projection() {
    var text = members.text("ProjectionExpression");
    return text == null ? null : expressions.projection(text, placeholders());
  }

  @SuppressWarnings({"unchecked", "rawtypes"})
  private Placeholders placeholders() {
    var known = placeholders;
    if (known == null) {
      Map<String, String> names = (Map) members.dictionary("ExpressionAttributeNames");
      known = Placeholders.of(names, values(), members.isUnderOlderRules());
      placeholders = known;
    }
    return known;
  }

  /** Rejects unused names and values. Call it after all expressions are parsed. */
  public void rejectUnused() {
    if (placeholders != null) {
      placeholders.rejectUnused();
    }
  }
}
