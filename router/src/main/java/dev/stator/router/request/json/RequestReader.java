package dev.stator.router.request.json;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import dev.stator.model.error.ErrorCode;
import dev.stator.model.error.RequestException;
import dev.stator.model.item.BoundedNumbers;
import dev.stator.proto.json.RequestParsers;
import dev.stator.router.request.validation.Members;
import dev.stator.router.request.validation.Shape;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads a request's body into the members of its shape, in one pass; unknown members are skipped,
 * unless the shape refuses them.
 */
public final class RequestReader {

  private final int length;
  private final Rules rules;
  private final ElementMeter elements;
  private @Nullable AttributeValueReader attributeValues;

  private RequestReader(int length, Rules rules, ElementMeter elements) {
    this.elements = elements;
    this.length = length;
    this.rules = rules;
  }

  /**
   * Reads {@code body}; throws a SerializationException if it is not JSON or has the wrong shape.
   * Constraints are not checked here.
   *
   * <p>A request that the newer rules cannot read completely is read again under the older rules.
   */
  public static Members read(byte[] body, int length, Shape.Structure shape) {
    return read(body, length, shape, _ -> {});
  }

  /**
   * Reads {@code body} like the method above, and reports the bytes of the objects that it creates
   * to {@code memory}, which may throw.
   */
  public static Members read(byte[] body, int length, Shape.Structure shape, LongConsumer memory) {
    var elements = new ElementMeter(memory);
    if (shape.isOfItems() && !shape.name().equals("BatchWriteItemInput")) {
      try {
        return read(body, length, shape, Rules.NEWER, elements);
      } catch (RequestException e) {
        if (e.code() == ErrorCode.THROTTLING) {
          throw e;
        }
        // the older rules decide, and produce the error
      }
    }
    try {
      var members = read(body, length, shape, Rules.OLDER, elements);
      members.judgeByOlderRules();
      return members;
    } catch (RequestException e) {
      throw shape.isOfItems() && SerializationErrors.isOfArray(e) ? notJson() : e;
    }
  }

  private static Members read(
      byte[] body, int length, Shape.Structure shape, Rules rules, ElementMeter elements) {
    try {
      return RequestParsers.SHARED.parse(
          body,
          length,
          parser -> new RequestReader(length, rules, elements).request(parser, shape));
    } catch (IOException e) {
      throw notJson();
    }
  }

  private Members request(JsonParser parser, Shape.Structure shape) throws IOException {
    elements.restart();
    if (parser.nextToken() != JsonToken.START_OBJECT) {
      throw notJson();
    }
    var members = structure(parser, shape);
    if (parser.nextToken() != null) {
      throw notJson();
    }
    return members;
  }

  /** DynamoDB gives no details for a body that it cannot parse. */
  private static RequestException notJson() {
    return new RequestException(ErrorCode.SERIALIZATION, "");
  }

  private Members structure(JsonParser parser, Shape.Structure shape) throws IOException {
    var members = new Members(shape);
    String name;
    while ((name = parser.nextFieldName()) != null) {
      var token = parser.nextToken();
      var member = shape.member(name);
      if (member == null && !shape.ignores(name)) {
        throw unknownMember(name, shape);
      }
      if (member == null || token == JsonToken.VALUE_NULL) {
        parser.skipChildren();
      } else if (members.get(member) != null) {
        throw SerializationErrors.duplicateKey();
      } else {
        members.set(member, value(parser, member.shape(), false));
      }
    }
    return members;
  }

  private static RequestException unknownMember(String name, Shape.Structure shape) {
    var known = shape.members().stream().map(Shape.Member::name).toList();
    return RequestException.validation(
        "Unknown member '%.100s'. This operation takes %s."
            .formatted(name, known.isEmpty() ? "no members" : String.join(", ", known)));
  }

  private Object value(JsonParser parser, Shape shape, boolean element) throws IOException {
    var token = parser.currentToken();
    return switch (shape) {
      case Shape.Text _ -> text(parser);
      case Shape.Numeric number -> number(parser, number);
      case Shape.Flag _ -> flag(parser, rules);
      case Shape.Sequence sequence -> sequence(parser, sequence, element);
      case Shape.Dictionary dictionary -> dictionary(parser, dictionary, element);
      case Shape.Item item ->
          item.isKey()
              ? attributeValues().readKey(parser, element)
              : attributeValues().readItem(parser, element);
      case Shape.AttributeValue _ -> attributeValues().readValue(parser, element);
      case Shape.Structure structure -> {
        if (token != JsonToken.START_OBJECT) {
          throw SerializationErrors.notStructure(token, structure.name(), element);
        }
        yield structure(parser, structure);
      }
      case Shape.Blob _ -> text(parser);
    };
  }

  private AttributeValueReader attributeValues() {
    var reader = attributeValues;
    if (reader == null) {
      reader = new AttributeValueReader(length, rules);
      attributeValues = reader;
    }
    return reader;
  }

  static String text(JsonParser parser) throws IOException {
    if (parser.currentToken() != JsonToken.VALUE_STRING) {
      throw SerializationErrors.notConvertible(parser.currentToken(), "String");
    }
    return parser.getText();
  }

  /** Reads a boolean. The older rules also accept some strings. */
  static boolean flag(JsonParser parser, Rules rules) throws IOException {
    return switch (parser.currentToken()) {
      case VALUE_TRUE -> true;
      case VALUE_FALSE -> false;
      case VALUE_STRING -> {
        rules.requireOlder();
        yield switch (parser.getText().toUpperCase(Locale.ROOT)) {
          case "TRUE", "T", "YES", "Y", "1" -> true;
          case "FALSE", "F", "NO", "N", "0" -> false;
          default -> throw SerializationErrors.notBoolean(JsonToken.VALUE_STRING);
        };
      }
      default -> throw SerializationErrors.notBoolean(parser.currentToken());
    };
  }

  /** Whole numbers as Long, clamped to its range; Doubles and Dates as Double. */
  private Object number(JsonParser parser, Shape.Numeric shape) throws IOException {
    var token = parser.currentToken();
    if (token != JsonToken.VALUE_NUMBER_INT && token != JsonToken.VALUE_NUMBER_FLOAT) {
      throw SerializationErrors.notConvertible(token, shape.kind());
    }
    if (shape.kind().startsWith("D")) {
      return parser.getDoubleValue();
    }
    long bound = shape.kind().equals("Integer") ? Integer.MAX_VALUE : Long.MAX_VALUE;
    double value = parser.getDoubleValue();
    if (token == JsonToken.VALUE_NUMBER_FLOAT
        || value > bound
        || value < -(double) bound - 1
        || parser.getText().equals("-0")) {
      rules.requireOlder();
    }
    if (value >= bound) {
      return bound;
    }
    if (value <= -(double) bound - 1) {
      return -bound - 1;
    }
    // use the decimal text: the double nearest to 0.99999999999999999999 is 1
    return Math.abs(value) < 1 ? 0L : BoundedNumbers.decimal(parser.getText()).longValue();
  }

  private List<@Nullable Object> sequence(JsonParser parser, Shape.Sequence shape, boolean nested)
      throws IOException {
    SerializationErrors.requireList(parser.currentToken(), nested);
    var list = new ArrayList<@Nullable Object>();
    while (parser.nextToken() != JsonToken.END_ARRAY) {
      elements.count();
      boolean none = parser.currentToken() == JsonToken.VALUE_NULL;
      list.add(none ? inPlaceOfNull(shape.element()) : value(parser, shape.element(), true));
    }
    return list;
  }

  private Map<String, Object> dictionary(JsonParser parser, Shape.Dictionary shape, boolean nested)
      throws IOException {
    if (parser.currentToken() != JsonToken.START_OBJECT) {
      throw SerializationErrors.notMap(parser.currentToken(), javaName(shape.value()), nested);
    }
    var map = new LinkedHashMap<String, Object>();
    String key;
    while ((key = parser.nextFieldName()) != null) {
      elements.count();
      boolean none = parser.nextToken() == JsonToken.VALUE_NULL;
      var value = none ? inPlaceOfNull(shape.value(), key) : valueInMap(parser, shape.value());
      if (value != null && map.put(key, value) != null) {
        throw SerializationErrors.duplicateKey();
      }
    }
    return map;
  }

  private Object valueInMap(JsonParser parser, Shape shape) throws IOException {
    return shape instanceof Shape.AttributeValue
        ? attributeValues().readExpressionValue(parser)
        : value(parser, shape, true);
  }

  /** Returns the substitute for a null in a list, or null if there is none. */
  private @Nullable Object inPlaceOfNull(Shape shape) {
    return shape instanceof Shape.AttributeValue ? attributeValues().nothingAtAll() : null;
  }

  /** Returns the substitute for a null in a map, or null if there is none. */
  private @Nullable Object inPlaceOfNull(Shape shape, String key) {
    return switch (shape) {
      case Shape.AttributeValue _ -> attributeValues().nothingAtAll();
      case Shape.Text _ -> {
        rules.requireOlder();
        yield "";
      }
      default -> {
        rejectNull(shape, key);
        yield null;
      }
    };
  }

  /**
   * Some maps must not contain null.
   *
   * @param key an attribute, or the table of a batch
   */
  private static void rejectNull(Shape shape, String key) {
    var refusal =
        switch (shape.name()) {
          case "ExpectedAttributeValue" ->
              "One or more parameter values were invalid: ExpectedAttributeValue must not be null for Attribute: "
                  + key;
          case "AttributeValueUpdate" ->
              "Supplied AttributeValueUpdate is empty, must contain one of the supported actions: "
                  + key
                  + " is null";
          case "Condition" -> "The filter condition for an attribute cannot be null: " + key;
          case "KeysAndAttributes" ->
              "The list of keys in RequestItems for BatchGetItem is required: "
                  + key
                  + " has empty list";
          case "WriteRequests" ->
              "The batch write request list for a table cannot be null or empty: " + key;
          default -> null;
        };
    if (refusal != null) {
      throw RequestException.validation(refusal);
    }
  }

  private static String javaName(Shape shape) {
    return switch (shape) {
      case Shape.Text _ -> "java.lang.String";
      case Shape.Sequence list -> "java.util.List<" + javaName(list.element()) + ">";
      default -> SerializationErrors.shape(shape.name());
    };
  }
}
