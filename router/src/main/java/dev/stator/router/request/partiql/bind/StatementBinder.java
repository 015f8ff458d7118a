package dev.stator.router.request.partiql.bind;

import dev.stator.model.Bytes;
import dev.stator.model.capacity.Limits;
import dev.stator.model.error.RequestException;
import dev.stator.model.expression.Condition;
import dev.stator.model.item.ItemReader;
import dev.stator.model.item.ItemWriter;
import dev.stator.model.item.Items;
import dev.stator.model.item.ValueType;
import dev.stator.router.request.compile.ItemCompiler;
import dev.stator.router.request.partiql.syntax.ParsedStatement;
import dev.stator.router.request.partiql.syntax.Statement;
import dev.stator.router.request.partiql.syntax.Term;
import dev.stator.router.request.plan.ReturnValues;
import dev.stator.router.request.validation.TableNames;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Binds the parameters of one statement. */
public final class StatementBinder {
  private final ValueBinder values;
  private final ConditionBinder conditions;

  private StatementBinder(List<Bytes> parameters) {
    values = new ValueBinder(parameters);
    conditions = new ConditionBinder(values);
  }

  /**
   * @param parameters encoded attribute values
   * @throws RequestException if the statement is invalid for any table
   */
  public static BoundStatement bind(ParsedStatement parsed, List<Bytes> parameters) {
    if (parameters.size() != parsed.parameterCount()) {
      throw RequestException.validation(
          "Number of parameters in request and statement don't match.");
    }
    long bytes = 0;
    for (var parameter : parameters) {
      bytes += Items.valueSize(parameter);
    }
    if (bytes > Limits.PLACEHOLDER_BYTES_MAX) {
      throw parametersTooLarge();
    }
    checkTarget(parsed.statement());
    return new StatementBinder(parameters).bind(parsed.statement());
  }

  public static RequestException parametersTooLarge() {
    return RequestException.validation(
        "The parameters of a statement must not take more than 2 MB together");
  }

  private static void checkTarget(Statement statement) {
    var table = statement.target().table();
    if (!TableNames.isValid(table) && !table.startsWith("arn:")) {
      throw RequestException.validation(
          "1 validation error detected: Value '"
              + table
              + "' at 'tableName' failed to satisfy constraint: Member must "
              + violatedConstraint(table));
    }
    if (statement.target().index() != null && !(statement instanceof Statement.Select)) {
      throw RequestException.validation("This operation is not supported on an index");
    }
  }

  private static String violatedConstraint(String table) {
    if (table.length() < Limits.TABLE_NAME_CHARS_MIN) {
      return "have length greater than or equal to " + Limits.TABLE_NAME_CHARS_MIN;
    }
    return table.length() > Limits.TABLE_NAME_CHARS_MAX
        ? "have length less than or equal to " + Limits.TABLE_NAME_CHARS_MAX
        : "satisfy regular expression pattern: [a-zA-Z0-9_.-]+";
  }

  private BoundStatement bind(Statement statement) {
    return switch (statement) {
      case Statement.Select select -> select(select);
      case Statement.Exists(var target, var select) ->
          new BoundStatement.Exists(target, select(select).where());
      case Statement.Insert(var target, var item) -> new BoundStatement.Insert(target, item(item));
      case Statement.Update(var target, var changes, var where, var returning) ->
          new BoundStatement.Update(
              target, new UpdateBinder(values).bind(changes), where(where), returning);
      case Statement.Delete(var target, var where, var returning) ->
          new BoundStatement.Delete(target, where(where), oldValuesOnly(returning));
    };
  }

  private BoundStatement.Select select(Statement.Select select) {
    if (select.where() == null && !select.orderBy().isEmpty()) {
      throw RequestException.validation(
          "Must have WHERE clause in the statement when using ORDER BY clause.");
    }
    return new BoundStatement.Select(
        select.target(),
        Columns.bind(select.columns(), conditions),
        where(select.where()),
        select.orderBy());
  }

  private @Nullable Condition where(@Nullable Term where) {
    return where == null ? null : conditions.condition(where);
  }

  private Bytes item(Term term) {
    var map = values.constant(term);
    if (map == null || Items.type(map) != ValueType.M) {
      throw RequestException.validation(
          "Unsupported operation: The value of an INSERT statement must be one item, such as {'id': 1}");
    }
    var reader = new ItemReader(map);
    var writer = new ItemWriter(map.length()).beginItem();
    for (int rest = reader.enter(); rest > 0; rest--) {
      reader.readName();
      writer.name(reader.content()).value(reader.readValue());
    }
    var item = writer.endItem().take();
    if (Items.levels(item) > Limits.NESTING_LEVELS_MAX) {
      throw RequestException.validation(ItemWriter.TOO_DEEP);
    }
    ItemCompiler.checkSize(item);
    return item;
  }

  private static ReturnValues oldValuesOnly(ReturnValues returning) {
    if (returning != ReturnValues.NONE && returning != ReturnValues.ALL_OLD) {
      throw RequestException.validation(
          "Invalid returning clause: RETURNING "
              + returning.name().replace("UPDATED", "MODIFIED").replace('_', ' ')
              + " *. Only RETURNING ALL OLD * is allowed in DELETE statements.");
    }
    return returning;
  }
}
