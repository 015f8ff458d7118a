package dev.stator.router.request.partiql;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.router.request.operation.TestRouter;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks the accesses that a SELECT compiles to, as EXPLAIN shows them. */
class SelectCompilerTest {
  private static final Pattern ACCESS =
      Pattern.compile("'Operation':\\{'S':'(\\w+)'}.*?'Detail':\\{'S':'(.*?)'}}");

  private final TestRouter router = new TestRouter();

  SelectCompilerTest() {
    router.call(
        "CreateTable",
        "{'TableName':'Grid','BillingMode':'PAY_PER_REQUEST','AttributeDefinitions':["
            + "{'AttributeName':'p','AttributeType':'N'},{'AttributeName':'s','AttributeType':'N'}],"
            + "'KeySchema':[{'AttributeName':'p','KeyType':'HASH'},{'AttributeName':'s','KeyType':'RANGE'}]}");
  }

  private String explain(String where) {
    return router.call(
        "ExecuteStatement", "{'Statement':'EXPLAIN SELECT * FROM Grid WHERE " + where + "'}");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          s = 2 AND 1 = p | GetItem p = 1 AND s = 2
          p = 1 AND s = 2 AND a = 3 | GetItem p = 1 AND s = 2; filter on a
          p = 1 AND s IN [3, 2, 3] | GetItem p = 1 AND s = 2 / GetItem p = 1 AND s = 3
          p IN [2, 1] AND 5 < s | Query p = 2 AND s > 5 / Query p = 1 AND s > 5
          p = 1 OR (p = 2 AND s = 3) | Query p = 1 / GetItem p = 2 AND s = 3
          p = 1 AND (a = 1 OR b = 2) | Query p = 1; filter on a, b
          (p = 1 AND a = 1) OR (p = 1 AND b = 2) | Query p = 1; filter on p, a, b
          p = 1 AND (NOT s = 2 OR s > 1) | Query p = 1; filter on s
          p = 1 AND (s < 2 OR s >= 2) ORDER BY s DESC | Query p = 1 AND s >= 2; descending / Query p = 1 AND s < 2; descending
          p IN [9, -1, 10] ORDER BY p DESC | Query p = 10 / Query p = 9 / Query p = -1
          p IN [1, 2] AND p IN [2, 3] | Query p = 2
          p > 1 | Scan full scan; filter on p
          p = 1 OR a = 2 | Scan full scan; filter on p, a
          s = 1 | Scan full scan; filter on s
          """)
  void choosesAccesses(String where, String expected) {
    var reply = explain(where);
    var accesses = ACCESS.matcher(reply).results().map(row -> row.group(1) + " " + row.group(2));
    assertEquals(expected, accesses.collect(Collectors.joining(" / ")), reply);
  }

  @Test
  void aSelectListWithManyOperandsShortensThePage() {
    for (int s = 0; s < 400; s++) {
      router.call("PutItem", "{'TableName':'Grid','Item':{'p':{'N':'1'},'s':{'N':'" + s + "'}}}");
    }
    var column = "s IN [" + "a,".repeat(98) + "a], ";

    var reply =
        router.call(
            "ExecuteStatement",
            "{'Statement':'SELECT " + column.repeat(32) + "s FROM Grid WHERE p = 1'}");

    assertEquals((1 << 20) / 3_201, Pattern.compile("'_1'").matcher(reply).results().count());
  }

  @Test
  void contradictionsReadNothing() {
    assertEquals("{'Items':[]}", explain("p = 1 AND s > 5 AND s < 5"));
    assertEquals("{'Items':[]}", explain("p = 1 AND p = 2"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          p = 1 AND (s > 1 OR s > 2) | Overlapping conditions with range keys
          p = 1 AND (s = 1 OR a = 2) | Overlapping conditions with range keys
          p = TRUE | data type should match
          p > 1 ORDER BY p | non-optional hash key condition
          p = 1 AND s = 1 ORDER BY a | Variable reference a in ORDER BY clause
          p IN [1, 2] ORDER BY s, p | Must have hash key in ORDER BY clause
          """)
  void rejects(String where, String message) {
    var reply = explain(where);
    assertTrue(reply.contains("ValidationException") && reply.contains(message), reply);
  }

  @Test
  void limitsTheNumberOfReads() {
    assertEquals(50, ACCESS.matcher(explain("p IN " + numbers(50))).results().count());
    assertTrue(explain("p IN " + numbers(51)).contains("Too many decomposed"));
    assertTrue(
        explain("p = 1" + " AND (s > 1 OR s < 0)".repeat(60)).contains("Too many decomposed"));
  }

  private static String numbers(int count) {
    return IntStream.range(0, count).boxed().toList().toString();
  }
}
