package dev.stator.router.request.operation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import dev.stator.model.error.ErrorMessage;
import java.lang.management.ManagementFactory;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Oversized input gets DynamoDB's error in a short message, and is not stored first. */
class LargeInputTest {
  private static final String KEY = "'p':{'S':'a'},'s':{'N':'1'}";
  private static final String TOO_LARGE = "'Item size has exceeded the maximum allowed size'}";
  private static final String LONG = "x".repeat(500_000);
  private static final String HUGE = "{'S':'" + "x".repeat(2_200_000) + "'}";

  private final TestRouter router = new TestRouter().withMusic();

  record Case(String name, String operation, Supplier<String> members, String ending) {
    @Override
    public String toString() {
      return name;
    }
  }

  private static String times(int count, IntFunction<String> element) {
    return IntStream.range(0, count).mapToObj(element).collect(Collectors.joining(","));
  }

  private static String put(String value) {
    return "'TableName':'Music','Item':{" + KEY + ",'a':" + value + "}";
  }

  private static String batch(String value) {
    return "'RequestItems':{'Music':[{'PutRequest':{'Item':{" + KEY + ",'a':" + value + "}}}]}";
  }

  private static String key(String attributes) {
    return "'TableName':'Music','Key':{" + attributes + "}";
  }

  private static String repeatedSet(String type, String element) {
    return "{'" + type + "':[" + times(450_000, _ -> element) + "]}";
  }

  private static String list(int count) {
    return "{'L':[" + times(count, _ -> "{'L':[]}") + "]}";
  }

  static Stream<Case> cases() {
    return Stream.of(
        new Case("list", "PutItem", () -> put(list(110_000)), TOO_LARGE),
        new Case("list in a batch", "BatchWriteItem", () -> batch(list(110_000)), TOO_LARGE),
        new Case(
            "map",
            "PutItem",
            () -> put("{'M':{" + times(70_000, i -> "'" + i + "':{'N':'1'}") + "}}"),
            TOO_LARGE),
        new Case(
            "set",
            "PutItem",
            () -> put("{'SS':[" + times(90_000, i -> "'" + i + "'") + "]}"),
            TOO_LARGE),
        new Case(
            "absent table", "PutItem", () -> put(HUGE).replace("Music", "Absent"), "not found'}"),
        new Case(
            "duplicates",
            "PutItem",
            () -> put(repeatedSet("SS", "''")),
            "...] contains duplicates.'}"),
        new Case(
            "duplicates in a batch",
            "BatchWriteItem",
            () -> batch(repeatedSet("SS", "'a'")),
            "a...] contains duplicates.'}"),
        new Case(
            "duplicate numbers in a batch",
            "BatchWriteItem",
            () -> batch(repeatedSet("NS", "'1'")),
            "'Input collection contains duplicates'}"),
        new Case(
            "name",
            "PutItem",
            () -> put("{'M':{'" + LONG.repeat(3) + "':{'N':'1'}}}"),
            "must be less than 65536 bytes'}"),
        new Case("number", "PutItem", () -> put("{'N':'" + LONG + "'}"), "xxx...'}"),
        new Case(
            "zeros in a batch",
            "BatchWriteItem",
            () -> batch("{'N':'1" + "0".repeat(500_000) + "'}"),
            "larger than supported range'}"),
        new Case(
            "string in a key",
            "GetItem",
            () -> key("'p':" + HUGE + ",'s':{'N':'1'}"),
            "size limit of2048 bytes'}"),
        new Case(
            "string in a start key",
            "Scan",
            () -> "'TableName':'Music','ExclusiveStartKey':{'p':" + HUGE + ",'s':{'N':'1'}}",
            "size limit of2048 bytes'}"),
        new Case(
            "list in a key",
            "DeleteItem",
            () -> key(KEY + ",'a':" + list(110_000)),
            "'The provided key element does not match the schema'}"),
        new Case(
            "expression value",
            "DeleteItem",
            () ->
                key(KEY)
                    + ",'ConditionExpression':'a = :a','ExpressionAttributeValues':{':a':"
                    + HUGE
                    + "}",
            "ExpressionAttributeValues exceeds max size'}"),
        new Case(
            "attribute update",
            "UpdateItem",
            () -> key(KEY) + ",'AttributeUpdates':{'a':{'Value':" + HUGE + "}}",
            "Item size to update has exceeded the maximum allowed size'}"),
        new Case(
            "parameter",
            "ExecuteStatement",
            () -> "'Statement':'SELECT * FROM Music WHERE a = ?','Parameters':[" + HUGE + "]",
            "more than 2 MB together'}"),
        new Case(
            "table name",
            "GetItem",
            () -> key(KEY).replace("Music", LONG),
            "less than or equal to 255'}"),
        new Case(
            "table name in a batch",
            "BatchGetItem",
            () -> "'RequestItems':{'" + LONG + "':{'Keys':[{" + KEY + "}]}}",
            "[a-zA-Z0-9_.-]+]'}"),
        new Case(
            "actions",
            "TransactGetItems",
            () -> "'TransactItems':[" + times(5_000, _ -> "{'Get':{" + key(KEY) + "}}") + "]",
            "less than or equal to 100'}"),
        new Case(
            "legacy attribute",
            "Scan",
            () -> "'TableName':'Music','ScanFilter':{'" + LONG + "':null}",
            "xxx'}"));
  }

  @ParameterizedTest
  @MethodSource("cases")
  void theErrorIsShort(Case each) {
    var reply = router.call(each.operation, "{" + each.members.get() + "}");
    assertTrue(reply.length() < ErrorMessage.CHARS_MAX + 200, () -> reply.length() + " characters");
    assertTrue(reply.endsWith(each.ending), reply);
  }

  @Test
  void aValueOfTheLargestSizeIsAccepted() {
    var value = "{'S':'" + "x".repeat(1_000_000) + "'}";
    var condition = ",'ConditionExpression':'a <> :a','ExpressionAttributeValues':{':a':" + value;
    assertEquals("{}", router.call("DeleteItem", "{" + key(KEY) + condition + "}}"));
  }

  @Test
  void anItemWithMoreNamesThanAreCachedIsReadCompletely() {
    var map = "{'M':{" + times(20_000, i -> "'" + i + "':{'N':'1'}") + "}}";
    assertEquals("{}", router.call("PutItem", "{" + put(map) + "}"));
    var reply = router.call("GetItem", "{" + key(KEY) + "}");
    assertTrue(reply.contains(map));
  }

  /** The test's own copies of the body and the parser's strings take part of each limit. */
  @Test
  void aRefusalAllocatesLittleMoreThanTheRequest() {
    assertAllocatesAtMost(
        60, "TransactWriteItems", "'TransactItems':[" + times(20_000, _ -> "{'Put':{}}") + "]");
    assertAllocatesAtMost(30, "PutItem", put("{'SS':[" + times(900_000, _ -> "''") + "]}"));
    var numbers = "{'L':[" + times(50_000, _ -> "{'N':'1e125'}") + "]}";
    assertAllocatesAtMost(30, "BatchWriteItem", batch(numbers).replace("Music", "?"));
    assertAllocatesAtMost(
        30, "BatchGetItem", "'RequestItems':{'?':{'Keys':[{'a':" + numbers + "}]}}");
    assertAllocatesAtMost(
        30, "BatchWriteItem", "'RequestItems':{'" + LONG + "':[" + times(2_000, _ -> "{}") + "]}");
  }

  private void assertAllocatesAtMost(int timesTheBody, String operation, String members) {
    var body = "{" + members + "}";
    router.call(operation, "{}"); // loads the classes
    var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();
    var reply = router.call(operation, body);
    long times = (threads.getCurrentThreadAllocatedBytes() - before) / body.length();
    assertTrue(reply.contains("ValidationException"), operation);
    assertTrue(times <= timesTheBody, operation + " allocates " + times + " times its body");
  }
}
