package dev.stator.router.request.dispatch;

import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Finds the table of a large write without parsing its body, so that refusing it costs little. The
 * name decides only where the request waits.
 */
final class LargeWrites {
  private static final int BODY_BYTES_MIN = 16 << 10;

  /** SDKs write the name either before or after the item. */
  private static final int SEARCHED_BYTES = 512;

  private static final Set<String> OPERATIONS =
      Set.of("PutItem", "UpdateItem", "BatchWriteItem", "TransactWriteItems");
  private static final Pattern NAME =
      Pattern.compile("\"(?:TableName\"\\s*:|RequestItems\"\\s*:\\s*\\{)\\s*\"([\\w.-]{3,255})\"");

  private LargeWrites() {}

  /** Returns null if the request is not a large write, or if no name is found. */
  static @Nullable String tableName(String operation, byte[] body) {
    if (body.length < BODY_BYTES_MIN || !OPERATIONS.contains(operation)) {
      return null;
    }
    var name = search(body, 0);
    return name != null ? name : search(body, body.length - SEARCHED_BYTES);
  }

  private static @Nullable String search(byte[] body, int from) {
    var matcher = NAME.matcher(new String(body, from, SEARCHED_BYTES, StandardCharsets.ISO_8859_1));
    return matcher.find() ? matcher.group(1) : null;
  }
}
