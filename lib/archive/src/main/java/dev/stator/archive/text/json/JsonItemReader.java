package dev.stator.archive.text.json;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.core.io.JsonEOFException;
import dev.stator.archive.text.ItemBuilder;
import dev.stator.model.Bytes;
import dev.stator.model.error.RequestException;
import dev.stator.model.item.ItemWriter;
import dev.stator.model.item.ValueType;
import java.io.IOException;
import java.util.Arrays;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Converts JSON tokens to attribute values. Each method starts at the first token of its value, and
 * throws {@link RequestException} if the value is invalid.
 */
public final class JsonItemReader {

  static final Map<String, ValueType> TYPES =
      Arrays.stream(ValueType.values())
          .collect(Collectors.toUnmodifiableMap(ValueType::name, Function.identity()));

  private static final String ONE_TYPE = "must contain exactly one of the supported datatypes";

  /** Reads what follows the type in an attribute value. */
  interface ContentReader {
    void read(JsonParser parser, ValueType type) throws IOException;
  }

  private final ItemBuilder item;
  private final ContentReader typed = this::typedContent;

  public JsonItemReader(ItemBuilder item) {
    this.item = item;
  }

  /** Reads an object of attribute values in DynamoDB JSON. */
  public Bytes typedItem(JsonParser parser) throws IOException {
    return typedItem(parser, typed);
  }

  /** Leaves the content of each top-level attribute to the given reader. */
  Bytes typedItem(JsonParser parser, ContentReader content) throws IOException {
    item.begin();
    typedEntries(parser, content);
    return item.end();
  }

  private void typedEntries(JsonParser parser, ContentReader content) throws IOException {
    expect(parser, JsonToken.START_OBJECT, "an object");
    for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
      item.name(name);
      parser.nextToken();
      typedValue(parser, content);
    }
  }

  /** Like the API, ignores types whose content is null, which some SDKs write. */
  void typedValue(JsonParser parser, ContentReader content) throws IOException {
    expect(parser, JsonToken.START_OBJECT, "a typed value such as {\"S\":\"text\"}");
    boolean found = false;
    for (String tag = parser.nextFieldName(); tag != null; tag = parser.nextFieldName()) {
      if (parser.nextToken() == JsonToken.VALUE_NULL) {
        continue;
      }
      var type = TYPES.get(tag);
      if (type == null) {
        throw RequestException.validation(
            "Supplied AttributeValue has the unknown datatype " + ItemBuilder.quote(tag));
      }
      if (found) {
        throw RequestException.validation(
            "Supplied AttributeValue has more than one datatypes set, " + ONE_TYPE);
      }
      found = true;
      content.read(parser, type);
    }
    if (!found) {
      throw RequestException.validation("Supplied AttributeValue is empty, " + ONE_TYPE);
    }
  }

  /** Reads what follows the type in an attribute value. */
  public void typedContent(JsonParser parser, ValueType type) throws IOException {
    switch (type) {
      case S -> item.string(string(parser));
      case N -> item.number(string(parser));
      case B -> item.base64(string(parser));
      case BOOL -> item.bool(bool(parser));
      case NULL -> {
        if (!bool(parser)) {
          throw RequestException.validation(
              "One or more parameter values were invalid: Null attribute value types must have the value of true");
        }
        item.nullValue();
      }
      case M -> {
        item.open(type);
        typedEntries(parser, typed);
        item.close(type);
      }
      case L, SS, NS, BS -> {
        expect(parser, JsonToken.START_ARRAY, "an array");
        item.open(type);
        while (parser.nextToken() != JsonToken.END_ARRAY) {
          switch (type) {
            case L -> typedValue(parser, typed);
            case NS -> item.number(string(parser));
            case BS -> item.base64(string(parser));
            default -> item.string(string(parser));
          }
        }
        item.close(type);
      }
    }
  }

  /** Reads plain JSON. Numbers keep all their digits, and arrays become lists. */
  void plainValue(JsonParser parser) throws IOException {
    switch (parser.currentToken()) {
      case VALUE_STRING -> item.string(parser.getText());
      case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> item.number(parser.getText());
      case VALUE_NULL -> item.nullValue();
      case START_OBJECT -> plainContainer(parser, ValueType.M);
      case START_ARRAY -> plainContainer(parser, ValueType.L);
      default -> item.bool(bool(parser));
    }
  }

  /** Reads a plain object as a map, or a plain array as a list or a set. */
  public void plainContainer(JsonParser parser, ValueType type) throws IOException {
    boolean map = type == ValueType.M;
    expect(
        parser,
        map ? JsonToken.START_OBJECT : JsonToken.START_ARRAY,
        map ? "an object" : "an array");
    item.open(type);
    while (!parser.nextToken().isStructEnd()) {
      switch (type) {
        case M -> {
          item.name(parser.currentName());
          parser.nextToken();
          plainValue(parser);
        }
        case L -> plainValue(parser);
        case NS ->
            item.number(parser.currentToken().isNumeric() ? parser.getText() : string(parser));
        case BS -> item.base64(string(parser));
        default -> item.string(string(parser));
      }
    }
    item.close(type);
  }

  /** The nesting depth around the value that the parser is at. */
  static int outerDepth(JsonParser parser) {
    return parser.getParsingContext().getNestingDepth()
        - (parser.currentToken().isStructStart() ? 1 : 0);
  }

  /** Skips the rest of a value, given its {@link #outerDepth}. */
  static void skipTo(JsonParser parser, int outerDepth) throws IOException {
    while (parser.getParsingContext().getNestingDepth() > outerDepth) {
      parser.nextToken();
    }
  }

  static String string(JsonParser parser) throws IOException {
    expect(parser, JsonToken.VALUE_STRING, "a string");
    return parser.getText();
  }

  private static boolean bool(JsonParser parser) {
    if (parser.currentToken() != JsonToken.VALUE_FALSE) {
      expect(parser, JsonToken.VALUE_TRUE, "true or false");
    }
    return parser.currentToken() == JsonToken.VALUE_TRUE;
  }

  static void expect(JsonParser parser, JsonToken token, String description) {
    if (parser.currentToken() != token) {
      String found =
          switch (parser.currentToken()) {
            case START_OBJECT -> "an object";
            case START_ARRAY -> "an array";
            case VALUE_STRING -> "a string";
            case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> "a number";
            case VALUE_TRUE, VALUE_FALSE -> "a boolean";
            case VALUE_NULL -> "null";
            case null, default -> "nothing";
          };
      throw RequestException.validation("Expected " + description + ", but found " + found);
    }
  }

  /** Describes a syntax error or an exceeded limit without Jackson's advice to programmers. */
  public static String describe(JsonProcessingException error) {
    String message = String.valueOf(error.getOriginalMessage());
    if (error instanceof StreamConstraintsException) {
      return message.startsWith("String")
          ? ItemWriter.TOO_LARGE
          : message.replaceFirst(", from `.*`", "");
    }
    if (error instanceof JsonEOFException || message.startsWith("Unexpected end-of-input")) {
      return "Invalid JSON: the text ends inside a value";
    }
    return "Invalid JSON: "
        + message.replaceFirst(
            "(?s)(: enable `| \\(for \\w+ starting at| \\(not recognized as one since).*", "");
  }
}
