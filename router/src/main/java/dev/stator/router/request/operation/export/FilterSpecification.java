package dev.stator.router.request.operation.export;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.stator.expression.Expressions;
import dev.stator.model.Bytes;
import dev.stator.model.cluster.TableDescriptor;
import dev.stator.model.error.RequestException;
import dev.stator.model.expression.AttributePath;
import dev.stator.model.expression.Condition;
import dev.stator.model.expression.ConditionPaths;
import dev.stator.model.expression.Projection;
import dev.stator.proto.export.StoredExportFilter;
import dev.stator.proto.item.MessageSizes;
import dev.stator.proto.item.RangeCodec;
import dev.stator.router.request.compile.KeyConditionExtractor;
import dev.stator.router.request.compile.RangeCompiler;
import dev.stator.router.request.json.JsonOutput;
import dev.stator.router.request.operation.RequestExpressions;
import dev.stator.router.request.validation.Members;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The parsed FilterSpecification of an export.
 *
 * @param json the member's value, which is equal for equal requests
 */
record FilterSpecification(
    String json,
    @Nullable Condition keyCondition,
    @Nullable Condition filter,
    @Nullable Projection projection) {
  private static final String KEY_CONDITION = "KeyConditionExpression";
  private static final String FILTER = "FilterExpression";
  private static final String PROJECTION = "ProjectionExpression";
  private static final List<String> EXPRESSIONS = List.of(PROJECTION, FILTER, KEY_CONDITION);
  private static final int OPERATORS_MAX = 300;
  private static final int NAME_BYTES_MAX = 250;

  /** The compiled expressions hold a value once for each use. */
  private static final int COMPILED_BYTES_MAX = 3 << 20;

  /** Returns null if the request has no expression. */
  static @Nullable FilterSpecification read(@Nullable Members members, Expressions parser) {
    if (members == null) {
      return null;
    }
    var expressions = RequestExpressions.of(members, parser, EXPRESSIONS, List.of());
    var filter = expressions.condition(FILTER);
    var keyCondition = expressions.condition(KEY_CONDITION);
    var projection = expressions.projection();
    expressions.rejectUnused();
    if (filter == null && keyCondition == null && projection == null) {
      return null;
    }
    checkLimits(FILTER, filter);
    checkLimits(KEY_CONDITION, keyCondition);
    if (projection != null) {
      checkNames(PROJECTION, projection.paths());
    }
    return new FilterSpecification(json(members), keyCondition, filter, projection);
  }

  /**
   * @throws RequestException if the expressions do not fit the table's keys
   */
  StoredExportFilter compile(TableDescriptor table) {
    var keys = keyCondition == null ? null : KeyConditionExtractor.conditions(keyCondition);
    var read = RangeCompiler.export(table, keys, filter, projection);
    if (MessageSizes.of(read) > COMPILED_BYTES_MAX) {
      throw RequestException.validation(
          "Invalid FilterSpecification: The expressions exceed 3 MB when each use of a value is counted");
    }
    return new StoredExportFilter(json, RangeCodec.toBytes(read));
  }

  private static void checkLimits(String parameter, @Nullable Condition condition) {
    if (condition == null) {
      return;
    }
    int operators = operators(condition);
    if (operators > OPERATORS_MAX) {
      throw RequestException.validation(
          "Invalid %s: The expression contains too many operators; operator count: %d"
              .formatted(parameter, operators));
    }
    checkNames(parameter, ConditionPaths.of(condition));
  }

  private static int operators(Condition condition) {
    return switch (condition) {
      case Condition.And(var left, var right) -> 1 + operators(left) + operators(right);
      case Condition.Or(var left, var right) -> 1 + operators(left) + operators(right);
      case Condition.Not(var negated) -> 1 + operators(negated);
      default -> 1;
    };
  }

  private static void checkNames(String parameter, List<AttributePath> paths) {
    for (var path : paths) {
      for (var step : path.steps()) {
        if (step instanceof AttributePath.Name(var name)
            && name.getBytes(UTF_8).length > NAME_BYTES_MAX) {
          throw RequestException.validation(
              "Invalid %s: An attribute name has more than %d bytes"
                  .formatted(parameter, NAME_BYTES_MAX));
        }
      }
    }
  }

  private static String json(Members members) {
    var out = new JsonOutput().beginObject();
    for (String name : EXPRESSIONS) {
      String text = members.text(name);
      if (text != null) {
        out.name(name).text(text);
      }
    }
    writeMap(out, members, "ExpressionAttributeNames", name -> out.text((String) name));
    writeMap(out, members, "ExpressionAttributeValues", value -> out.value((Bytes) value));
    return out.endObject().toString();
  }

  private static void writeMap(
      JsonOutput out, Members members, String name, Consumer<Object> writeValue) {
    Map<String, Object> map = members.dictionary(name);
    if (map != null) {
      out.name(name).beginObject();
      new TreeMap<>(map)
          .forEach((placeholder, value) -> {
            out.name(placeholder);
            writeValue.accept(value);
          });
      out.endObject();
    }
  }
}
