package dev.stator.router.request.legacy;

import dev.stator.model.error.RequestException;
import dev.stator.model.expression.Condition;
import dev.stator.router.request.validation.Members;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Reads QueryFilter, ScanFilter and KeyConditions, and joins their conditions or those of Expected.
 */
public final class LegacyConditions {
  private LegacyConditions() {}

  /**
   * Reads a map of conditions by attribute.
   *
   * @param conditions members of shape Condition by name; null when the request gave none
   * @throws RequestException with DynamoDB's message if values do not fit their operator
   */
  public static List<LegacyCondition> read(@Nullable Map<String, Object> conditions) {
    if (conditions == null) {
      return List.of();
    }
    var read = new ArrayList<LegacyCondition>(conditions.size());
    conditions.forEach((attribute, members) -> read.add(read(attribute, (Members) members)));
    return List.copyOf(read);
  }

  private static LegacyCondition read(String attribute, Members condition) {
    return LegacyCondition.of(
        attribute,
        ComparisonOperator.named(condition.requiredText("ComparisonOperator")),
        condition.elements("AttributeValueList"));
  }

  /**
   * Rejects a ConditionalOperator that is unknown or has nothing to join.
   *
   * @param operator the member, or null when the request gave none
   */
  public static void checkOperator(@Nullable String operator, int conditions) {
    if (operator != null && conditions == 0) {
      throw RequestException.validation(
          "ConditionalOperator cannot be used without Filter or Expected");
    }
    if (operator != null && conditions == 1) {
      throw RequestException.validation(
          "ConditionalOperator can only be used when Filter or Expected has two or more elements");
    }
    if (operator != null && !operator.equals("AND") && !operator.equals("OR")) {
      throw RequestException.validation(
          "Failed to satisfy constraint: Member must satisfy enum value set: [ALL, OR]");
    }
  }

  /**
   * Reads a filter and checks its ConditionalOperator.
   *
   * @param member the member of the request that holds the filter
   */
  public static List<LegacyCondition> filter(Members request, String member) {
    var conditions = request.dictionary(member);
    checkOperator(request.text("ConditionalOperator"), conditions == null ? 0 : conditions.size());
    return read(conditions);
  }

  /**
   * All conditions as one tree; null when there are none. The tree is as shallow as possible,
   * because there may be very many.
   *
   * @param operator AND, OR, or null, which means AND
   */
  public static @Nullable Condition joined(
      List<LegacyCondition> conditions, @Nullable String operator) {
    return conditions.isEmpty() ? null : tree(conditions, "OR".equals(operator));
  }

  private static Condition tree(List<LegacyCondition> conditions, boolean any) {
    int count = conditions.size();
    if (count == 1) {
      return conditions.getFirst().toCondition();
    }
    var left = tree(conditions.subList(0, count / 2), any);
    var right = tree(conditions.subList(count / 2, count), any);
    return any ? new Condition.Or(left, right) : new Condition.And(left, right);
  }
}
