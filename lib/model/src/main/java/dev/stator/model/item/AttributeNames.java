package dev.stator.model.item;

import dev.stator.model.capacity.Limits;
import dev.stator.model.error.RequestException;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** DynamoDB's rules for the names of attributes and map entries. */
public final class AttributeNames {
  public static final String TOO_LARGE =
      "Attribute name is too large, must be less than 65536 bytes";

  private AttributeNames() {}

  /** What is wrong with a name, in DynamoDB's words; null when nothing is. */
  public static @Nullable String fault(String name) {
    if (name.isEmpty()) {
      return "Empty attribute name";
    }
    return isTooLong(name) ? TOO_LARGE : null;
  }

  /**
   * @throws RequestException with DynamoDB's message if the name is invalid
   */
  public static void check(String name) {
    var fault = fault(name);
    if (fault != null) {
      throw RequestException.validation(fault);
    }
  }

  private static boolean isTooLong(String name) {
    return name.length() > Limits.ATTRIBUTE_NAME_BYTES_MAX / 3
        && (name.length() > Limits.ATTRIBUTE_NAME_BYTES_MAX
            || name.getBytes(StandardCharsets.UTF_8).length > Limits.ATTRIBUTE_NAME_BYTES_MAX);
  }
}
