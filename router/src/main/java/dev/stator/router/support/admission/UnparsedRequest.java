package dev.stator.router.support.admission;

import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * What a short search finds out about a request that is expensive to parse. Under load it waits in
 * this form, so that holding and refusing it cost little. The result decides only where it waits.
 */
public record UnparsedRequest(String operation, String tableName, boolean write, int bodyBytes) {
  private static final int LARGE_BODY_BYTES_MIN = 1 << 10;

  /** SDKs write the name either before or after the item. */
  private static final int SEARCHED_BYTES = 512;

  private static final Set<String> SINGLE_ITEM =
      Set.of("PutItem", "UpdateItem", "ExecuteStatement", "SearchVectors");
  private static final Set<String> MULTI_ITEM =
      Set.of(
          "BatchGetItem",
          "BatchWriteItem",
          "BatchExecuteStatement",
          "TransactGetItems",
          "TransactWriteItems",
          "ExecuteTransaction");
  private static final Set<String> READS =
      Set.of("BatchGetItem", "TransactGetItems", "SearchVectors");
  private static final Pattern NAME =
      Pattern.compile(
          "\"(?:(?:TableName\"\\s*:|RequestItems\"\\s*:\\s*\\{)\\s*\"(?:arn:[^/\"]*/)?"
              + "|Statement\"\\s*:\\s*\"(?i:(?<select>SELECT [^\"]*? FROM)|UPDATE|INSERT INTO|DELETE FROM) (?:\\\\\")?)"
              + "(?<table>[\\w.-]{3,255})[\" \\\\]");

  /** Returns null if the request is cheap to parse, or if no table name is found. */
  public static @Nullable UnparsedRequest of(String operation, byte[] body) {
    if (!MULTI_ITEM.contains(operation)
        && (body.length < LARGE_BODY_BYTES_MIN || !SINGLE_ITEM.contains(operation))) {
      return null;
    }
    int length = Math.min(body.length, SEARCHED_BYTES);
    for (int from : new int[] {0, body.length - length}) {
      var name = NAME.matcher(new String(body, from, length, StandardCharsets.ISO_8859_1));
      if (name.find()) {
        boolean write = !READS.contains(operation) && name.group("select") == null;
        return new UnparsedRequest(operation, name.group("table"), write, body.length);
      }
    }
    return null;
  }
}
