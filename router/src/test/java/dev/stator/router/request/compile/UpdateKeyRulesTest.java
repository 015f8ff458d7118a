package dev.stator.router.request.compile;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.stator.expression.Expressions;
import dev.stator.expression.KeyPathRules;
import dev.stator.expression.Placeholders;
import dev.stator.model.Bytes;
import dev.stator.model.error.RequestException;
import dev.stator.model.expression.Condition;
import dev.stator.model.expression.UpdateExpression;
import dev.stator.model.item.ItemWriter;
import dev.stator.model.table.Derived;
import dev.stator.model.table.IndexProjection;
import dev.stator.model.table.IndexSchema;
import dev.stator.model.table.KeyAttribute;
import dev.stator.model.table.KeyType;
import dev.stator.model.table.TableSchema;
import dev.stator.runtime.memory.MemoryAccount;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

final class UpdateKeyRulesTest {
  private static final Bytes ONE = new ItemWriter().number("1").take();
  private static final Bytes EMPTY = new ItemWriter().string("").take();
  private static final TableSchema TABLE =
      new TableSchema(
          0x01000001,
          1,
          "Music",
          new KeyAttribute("id", KeyType.S),
          new KeyAttribute("at", KeyType.N));
  private static final TableSchema INDEXED =
      new TableSchema(
          TABLE.tableId(),
          1,
          "Music",
          TABLE.partitionKey(),
          TABLE.sortKey(),
          1,
          Derived.of(
              List.of(
                  IndexSchema.global(
                      "i",
                      0x7a000001,
                      List.of(new KeyAttribute("g", KeyType.S)),
                      1,
                      IndexProjection.ALL))));

  private final Expressions expressions = new Expressions(new MemoryAccount(1 << 20));

  @Test
  void keyAttributesAreNotUpdated() {
    for (var name : new String[] {"id", "at"}) {
      assertRejected(
          "One or more parameter values were invalid: Cannot update attribute "
              + name
              + ". This attribute is part of the key",
          () -> UpdateKeyRules.check(update("SET q = :v REMOVE #k.x", name), TABLE));
    }
    UpdateKeyRules.check(update("SET q = #k, r.id = :v", "id"), TABLE);
  }

  @Test
  void keyAttributesAreScalars() {
    var message =
        "Key attributes must be scalars; list random access '[]' and map lookup '.' are not allowed: ";
    assertRejected(
        message + "Key: at", () -> UpdateKeyRules.check(update("SET q = #k.x + :v", "at"), TABLE));
    for (var text : List.of("#k.x", "size(#k[0])")) {
      assertRejected(
          message + "IndexKey: g",
          () ->
              KeyPathRules.rejectNested(
                  INDEXED, condition("a=:v AND NOT (b=:v OR " + text + "=:v)")));
    }
    KeyPathRules.rejectNested(INDEXED, condition("#k = :v"));
    KeyPathRules.rejectNested(INDEXED, condition("#k = x.g"));
  }

  @Test
  void aValueOfTheWrongTypeForAnIndexKeyIsRejected() {
    for (var text : List.of("SET #k = :v", "SET #k = a + :v", "ADD #k :v")) {
      assertRejected(
          "One or more parameter values were invalid: Type mismatch for Index Key g Expected: S Actual: N IndexName: i",
          () -> UpdateKeyRules.check(update(text, "g"), INDEXED));
    }
    for (var text : List.of("SET #k = a REMOVE b", "SET #k = if_not_exists(a, :v)")) {
      UpdateKeyRules.check(update(text, "g"), INDEXED);
    }
  }

  @Test
  void anEmptyIndexKeyValueIsRejected() {
    assertRejected(
        "One or more parameter values are not valid. The update expression attempted to update a"
            + " secondary index key to a value that is not supported. The AttributeValue for a key"
            + " attribute cannot contain an empty string value.",
        () -> UpdateKeyRules.check(update("SET a = :v, #k = :v", "g", EMPTY), INDEXED));
    UpdateKeyRules.check(update("SET #k = :v", "a", EMPTY), INDEXED);
    UpdateKeyRules.check(update("SET #k = if_not_exists(a, :v)", "g", EMPTY), INDEXED);
  }

  @Test
  void anOversizedIndexKeyValueIsRejected() {
    var longest = new ItemWriter().string("x".repeat(2048)).take();
    var tooLong = new ItemWriter().string("x".repeat(2049)).take();
    UpdateKeyRules.check(update("SET #k = :v", "g", longest), INDEXED);
    assertRejected(
        "One or more parameter values were invalid: Size limit exceeded for Index Key g"
            + " Actual Size: 2049 bytes Max Size: 2048 bytes IndexName: i",
        () -> UpdateKeyRules.check(update("SET #k = :v", "g", tooLong), INDEXED));
    UpdateKeyRules.check(update("SET #k = if_not_exists(a, :v)", "g", tooLong), INDEXED);
  }

  private UpdateExpression update(String text, String name) {
    return update(text, name, ONE);
  }

  private UpdateExpression update(String text, String name, Bytes value) {
    return expressions.update(
        text, Placeholders.of(Map.of("#k", name), Map.of(":v", value), false));
  }

  private Condition condition(String text) {
    return expressions.condition(
        "ConditionExpression", text, Placeholders.of(Map.of("#k", "g"), Map.of(":v", ONE), false));
  }

  private static void assertRejected(String message, Executable call) {
    assertEquals(message, assertThrows(RequestException.class, call).text());
  }
}
