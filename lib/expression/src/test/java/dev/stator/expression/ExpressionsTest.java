package dev.stator.expression;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.Bytes;
import dev.stator.model.error.RequestException;
import dev.stator.model.item.InvalidValue;
import dev.stator.model.item.ItemWriter;
import dev.stator.runtime.memory.MemoryAccount;
import dev.stator.testing.Seeds;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

final class ExpressionsTest {
  private static final Bytes ONE = new ItemWriter().number("1").take();
  private final Expressions expressions = new Expressions(new MemoryAccount(1 << 20));

  @Test
  void aTextServesRequestsWithOtherNamesAndValues() {
    var two = new ItemWriter().number("2").take();
    assertEquals(
        "EQUAL(/x, N:1)",
        condition("#n = :v", Placeholders.of(Map.of("#n", "x"), Map.of(":v", ONE), false)));
    assertEquals(
        "EQUAL(/y.z, N:2)",
        condition("#n = :v", Placeholders.of(Map.of("#n", "y.z"), Map.of(":v", two), false)));
  }

  @Test
  void textsHaveLimits() {
    refused("The expression can not be empty;", "");
    refused("Expression size has exceeded the maximum allowed size;", " ".repeat(4097));
    condition("a=:v" + " ".repeat(4092), one());
    refused(
        "The expression contains too many operators; operator count: 301",
        chain("a=:v", " OR ", 151));
    condition(chain("a=:v", " OR ", 150), one());
    refused(
        "The expression contains too many operators; operator count: 301",
        "NOT ".repeat(300) + "a=:v");
    refused(
        "The document path has too many nesting levels; nesting levels: 33",
        chain("a", ".", 33) + "=:v");
    condition(chain("a", ".", 32) + "=:v", one());
    refused(
        "The IN operator is provided with too many operands; number of operands: 101",
        "a IN (" + chain(":v", ",", 101) + ")");
    condition("a IN (" + chain(":v", ",", 100) + ")", one());
  }

  @Test
  void noTextTakesLongOrDeepRecursion() {
    refused(
        "The expression has redundant parentheses;", "(".repeat(2000) + "a=:v" + ")".repeat(2000));
    refused(
        "The expression has redundant parentheses;", "(".repeat(300) + "a=:v" + ")".repeat(300));
    refused(
        "The expression has redundant parentheses;",
        "(".repeat(300) + "a" + ")".repeat(300) + "=:v");
    condition("a=:v AND (".repeat(149) + "a=:v" + ")".repeat(149), one());
    condition("NOT (".repeat(299) + "a=:v" + ")".repeat(299), one());
    expressions.update("SET a=" + "if_not_exists(b,".repeat(200) + ":v" + ")".repeat(200), one());
  }

  @Test
  void thePredictionCacheStaysSmallAlsoAfterErrors() {
    var reader = new ExpressionReader();
    reader.condition("(a.b[1] = :v OR NOT size(#c) BETWEEN :v AND :w) AND contains(a, :v)");
    reader.update("SET a = if_not_exists(b, :v) + :v, c = list_append(c, :v) REMOVE d[0]");
    assertTrue(reader.cachedStates() > 0);

    var random = new Random(Seeds.get());
    for (int i = 0; i < 10; i++) {
      var opening = new StringBuilder();
      random.ints(100, 0, 2).forEach(grouped -> opening.append(grouped == 0 ? "f(" : "(f("));
      assertThrows(ExpressionException.class, () -> reader.condition(opening + "a ="));
      assertTrue(reader.cachedStates() <= ExpressionReader.CACHED_STATES_MAX);
    }
  }

  @Test
  void placeholdersAreChecked() {
    refused(
        "ExpressionAttributeNames must not be empty", () -> Placeholders.of(Map.of(), null, false));
    refused(
        "ExpressionAttributeValues must not be empty",
        () -> Placeholders.of(null, Map.of(), false));
    refused(
        "ExpressionAttributeNames contains invalid key: Syntax error; key: \"n\"",
        () -> Placeholders.of(Map.of("n", "x"), null, false));
    refused(
        "ExpressionAttributeNames contains invalid key: Syntax error; key: \"#a-b\"",
        () -> Placeholders.of(Map.of("#a-b", "x"), null, false));
    refused(
        "ExpressionAttributeNames contains invalid value: Empty attribute name for key #n",
        () -> Placeholders.of(Map.of("#n", ""), null, false));
    refused(
        "ExpressionAttributeValues contains invalid key: Syntax error; key: \":\"",
        () -> Placeholders.of(null, Map.of(":", ONE), false));
    refused(
        "ExpressionAttributeValues contains invalid key: The expression attribute map contains an empty key;",
        () -> Placeholders.of(null, Map.of("", ONE), false));
    refused(
        "ExpressionAttributeNames contains invalid key: "
            + "The expression attribute map contains a key that is too long; size of key: 256",
        () -> Placeholders.of(Map.of("#" + "a".repeat(255), "x"), null, false));
    refused(
        "ExpressionAttributeValues contains invalid value: no for key :v",
        () -> Placeholders.of(Map.of("#n", ""), Map.of(":v", new InvalidValue("no")), true));
  }

  @Test
  void placeholdersHaveTwoMegabytesAtMost() {
    int half = 1024 * 1024;
    var name = "n".repeat(half / 16 - 2);
    var names = new HashMap<String, String>();
    for (int i = 0; i < 16; i++) {
      names.put("#" + (char) ('a' + i), name);
    }
    Placeholders.of(names, Map.of(":v", text(half - 2)), false);
    refused(
        "Combined size of ExpressionAttributeNames and ExpressionAttributeValues exceeds max size",
        () -> Placeholders.of(names, Map.of(":v", text(half - 1)), false));
    refused(
        "ExpressionAttributeValues exceeds max size",
        () -> Placeholders.of(null, Map.of(":v", text(2 * half - 1)), false));
    Placeholders.of(null, Map.of(":v", text(2 * half - 2)), false);
  }

  private static Bytes text(int length) {
    return new ItemWriter().string("x".repeat(length)).take();
  }

  @Test
  void allPlaceholdersMustBeUsed() {
    var placeholders =
        Placeholders.of(
            Map.of("#a", "a", "#b", "b", "#c", "c"), Map.of(":v", ONE, ":w", ONE), false);
    refused(
        "Value provided in ExpressionAttributeNames unused in expressions: keys: {#c, #a, #b}",
        placeholders::rejectUnused);
    expressions.update("SET #a = :v REMOVE #b", placeholders);
    refused(
        "Value provided in ExpressionAttributeNames unused in expressions: keys: {#c}",
        placeholders::rejectUnused);
    expressions.projection("#c", placeholders);
    refused(
        "Value provided in ExpressionAttributeValues unused in expressions: keys: {:w}",
        placeholders::rejectUnused);
    expressions.condition("ConditionExpression", "a < :w", placeholders);
    placeholders.rejectUnused();
  }

  private static Placeholders one() {
    return Placeholders.of(null, Map.of(":v", ONE), false);
  }

  private String condition(String text, Placeholders placeholders) {
    return TreeText.of(expressions.condition("ConditionExpression", text, placeholders));
  }

  private void refused(String message, String text) {
    refused("Invalid ConditionExpression: " + message, () -> condition(text, one()));
  }

  private static void refused(String message, Executable call) {
    assertEquals(message, assertThrows(RequestException.class, call).text());
  }

  private static String chain(String link, String joint, int links) {
    return String.join(joint, java.util.Collections.nCopies(links, link));
  }
}
