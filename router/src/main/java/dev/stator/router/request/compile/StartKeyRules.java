package dev.stator.router.request.compile;

import dev.stator.model.Bytes;
import dev.stator.model.error.RequestException;
import dev.stator.model.item.Items;
import dev.stator.model.key.IndexKeys;
import dev.stator.model.key.ItemOrder;
import dev.stator.model.table.KeyAttribute;
import java.util.regex.Pattern;

/** Validates the ExclusiveStartKey of a query or scan. */
public final class StartKeyRules {
  static final String INVALID = "The provided starting key is invalid";

  /** The errors in a value that DynamoDB reports without mentioning the start key. */
  private static final Pattern UNPREFIXED_ERRORS =
      Pattern.compile(
          "contains duplicates|number set|numeric value|significant digits|number with magnitude");

  private StartKeyRules() {}

  /**
   * Returns the row key after which to continue.
   *
   * @throws RequestException if the start key does not fit the table or index
   */
  static Bytes row(ItemOrder order, Bytes startKey) {
    if (!matchesSchema(order, startKey)) {
      throw RequestException.validation(INVALID);
    }
    try {
      return order.row(startKey);
    } catch (RequestException e) {
      throw valueError(e);
    }
  }

  /**
   * Like {@link #row}, for a Scan. DynamoDB explains a schema mismatch only when a table is
   * scanned; a Query or an index Scan gets the short message.
   */
  static Bytes rowOfScan(ItemOrder order, Bytes startKey) {
    try {
      return row(order, startKey);
    } catch (RequestException e) {
      IndexKeys.checkPlace(order, startKey);
      if (order.index() == null && !matchesSchema(order, startKey)) {
        throw invalid("The provided key element does not match the schema");
      }
      throw e;
    }
  }

  private static boolean matchesSchema(ItemOrder order, Bytes startKey) {
    var position = order.position();
    return Items.count(startKey) == position.size()
        && position.stream().allMatch(key -> isIn(startKey, key));
  }

  private static boolean isIn(Bytes startKey, KeyAttribute key) {
    var value = Items.attribute(startKey, key.name());
    return value != null && Items.type(value).name().equals(key.type().name());
  }

  /** Returns the error to report for an invalid value in a start key. */
  public static RequestException valueError(RequestException e) {
    return e.isEmptyKeyValue() || UNPREFIXED_ERRORS.matcher(e.text()).find()
        ? e
        : invalid(e.text());
  }

  static RequestException invalid(String why) {
    return RequestException.validation(INVALID + ": " + why);
  }
}
