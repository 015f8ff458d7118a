package dev.stator.router.request.operation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.expression.Expressions;
import dev.stator.expression.Placeholders;
import dev.stator.runtime.memory.MemoryAccount;
import java.util.Collections;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What operations do when the router is short of memory, and with input that expands. */
class RequestMemoryTest {
  private static final int MIB = 1 << 20;
  private static final String LARGE = "x".repeat(400_000);

  private final TestRouter router = new TestRouter().withMusic();

  private static String key(int i) {
    return "'p':{'S':'a'},'s':{'N':'" + i + "'}";
  }

  private String put(int i, String value) {
    return router.call(
        "PutItem", "{'TableName':'Music','Item':{" + key(i) + ",'v':{'S':'" + value + "'}}}");
  }

  private String get(int i) {
    return router.call("GetItem", "{'TableName':'Music','Key':{" + key(i) + "}}");
  }

  private String getBatch(int keys) {
    return router.call(
        "BatchGetItem",
        IntStream.range(0, keys)
            .mapToObj(i -> "{" + key(i) + "}")
            .collect(Collectors.joining(",", "{'RequestItems':{'Music':{'Keys':[", "]}}}")));
  }

  private static int count(String text, String part) {
    return text.split(part, -1).length - 1;
  }

  @Test
  void smallRequestsSucceedWhileLargeOnesAreThrottled() {
    put(0, LARGE);
    long taken = router.memory.limitBytes() - MIB;
    router.memory.charge(taken);
    assertTrue(get(0).contains("ThrottlingException"));
    assertTrue(put(1, LARGE).contains("ThrottlingException"));
    assertEquals("{}", get(1), "a throttled write has no effect");
    assertEquals("{}", put(2, "small"));
    assertTrue(get(2).contains("small"));
    router.memory.release(taken);
    assertTrue(get(0).contains(LARGE));
    assertEquals(0, router.memory.usedBytes());
  }

  @Test
  void aBatchReturnsWhatFitsAndTheOtherKeysAsUnprocessed() {
    for (int i = 0; i < 50; i++) {
      put(i, LARGE);
    }
    assertEquals(41, count(getBatch(50), LARGE.substring(0, 10) + "'"));
    router.memory.charge(router.memory.largeLimitBytes() + 4 * MIB);
    var parts = getBatch(50).split("UnprocessedKeys");
    int returned = count(parts[0], "'p':");
    assertTrue(returned > 0 && returned < 20, returned + " items");
    assertEquals(50 - returned, count(parts[1], "'p':"));
  }

  @Test
  void aValueThatAnExpressionRepeatsIsRejectedBeforeItIsCopied() {
    var expression =
        String.join(" OR ", Collections.nCopies(13, "v IN (:v" + ",:v".repeat(99) + ")"));
    var values = "'ExpressionAttributeValues':{':v':{'S':'" + LARGE + "'}}";
    assertTrue(
        router
            .call(
                "Scan",
                "{'TableName':'Music','FilterExpression':'" + expression + "'," + values + "}")
            .contains("must not take more than 14 MB"));
    assertTrue(
        router
            .call(
                "DeleteItem",
                "{'TableName':'Music','Key':{"
                    + key(0)
                    + "},'ConditionExpression':'"
                    + expression
                    + "',"
                    + values
                    + "}")
            .contains("must not take more than 1 MB"));
  }

  @Test
  void millionsOfListElementsAreRejectedWhileTheyAreParsed() {
    var reply =
        router.call(
            "BatchWriteItem", "{'RequestItems':{'Music':[{}" + ",{}".repeat(5_000_000) + "]}}");
    assertTrue(
        reply.contains("needs more memory than this router allows"), reply.substring(0, 150));
    assertEquals(0, router.memory.usedBytes());
  }

  @Test
  void parsedExpressionsAreBoundedInBytes() {
    var account = new MemoryAccount(MIB);
    var expressions = new Expressions(account);
    for (int i = 0; i < 100; i++) {
      expressions.projection("a" + i + "x".repeat(1_000), Placeholders.of(null, null, false));
      assertTrue(account.usedBytes() <= account.limitBytes());
    }
    assertTrue(account.usedBytes() > 0);
  }
}
