package dev.stator.expression;

import dev.stator.model.Bytes;
import dev.stator.model.bulkput.ConditionText;
import dev.stator.model.error.RequestException;
import dev.stator.model.expression.Condition;
import dev.stator.model.item.ItemReader;
import dev.stator.model.table.TableSchema;
import dev.stator.runtime.memory.MemoryAccount;
import java.util.HashMap;
import java.util.Map;

/** Compiles the conditions of bulk puts on storage nodes, as for PutItem. Thread-safe. */
public final class BulkConditionParser {
  private static final long CACHE_BYTES = 4 << 20;

  private final Expressions expressions = new Expressions(new MemoryAccount(CACHE_BYTES));

  /**
   * @throws RequestException with PutItem's message
   */
  public Condition parse(ConditionText text, TableSchema table) {
    if (text.expression() == null) {
      throw RequestException.validation(
          (text.names() != null ? "ExpressionAttributeNames" : "ExpressionAttributeValues")
              + " can only be specified when using expressions");
    }
    var placeholders =
        Placeholders.of(
            text.names(), text.values() == null ? null : byPlaceholder(text.values()), false);
    var condition = expressions.condition("ConditionExpression", text.expression(), placeholders);
    placeholders.rejectUnused();
    KeyPathRules.rejectNested(table, condition);
    return condition;
  }

  private static Map<String, Bytes> byPlaceholder(Bytes item) {
    var values = new HashMap<String, Bytes>();
    var reader = new ItemReader(item);
    for (int left = reader.enterItem(); left > 0; left--) {
      reader.readName();
      values.put(reader.text(), reader.readValue());
    }
    return values;
  }
}
