package dev.stator.archive.text.json;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import dev.stator.archive.text.GroupedNotices;
import dev.stator.archive.text.ItemBuilder;
import dev.stator.model.Bytes;
import dev.stator.model.error.RequestException;
import dev.stator.model.item.ItemWriter;
import dev.stator.model.item.ValueType;
import dev.stator.proto.json.JsonFactories;
import java.io.IOException;
import java.io.StringWriter;

/**
 * Reads the items of a NoSQL Workbench model. They are DynamoDB JSON, but in published models the
 * content of a map or list can also be plain JSON, or repeat the attribute's type. Valid DynamoDB
 * JSON is always read as such, and content that has types only in part is an error.
 */
final class WorkbenchItemReader {
  /** Exceeds the DynamoDB JSON of the largest item. */
  private static final int CONTENT_CHARS_MAX = 8 << 20;

  private final JsonItemReader values;
  private final GroupedNotices notices;
  private final ItemBuilder trialItem = new ItemBuilder();
  private final JsonItemReader trial = new JsonItemReader(trialItem);

  WorkbenchItemReader(ItemBuilder item, GroupedNotices notices) {
    this.values = new JsonItemReader(item);
    this.notices = notices;
  }

  Bytes item(JsonParser json) throws IOException {
    return values.typedItem(json, this::content);
  }

  private void content(JsonParser json, ValueType type) throws IOException {
    if (type != ValueType.M && type != ValueType.L) {
      values.typedContent(json, type);
      return;
    }
    String content = copy(json);
    String attribute = json.getParsingContext().getParent().getCurrentName();
    try (var parser = open(content)) {
      if (isValid(content, type, trial::typedContent)) {
        values.typedContent(parser, type);
      } else if (content.startsWith("{\"" + type.name() + "\":")
          && isValid(content, type, (inner, _) -> trial.typedValue(inner, trial::typedContent))) {
        values.typedValue(parser, values::typedContent);
        notices.add("The repeated type of these attributes is ignored: %s.", attribute);
      } else if (hasTypes(content)) {
        values.typedContent(parser, type); // Reports the mistake.
      } else {
        values.plainContainer(parser, type);
        notices.add(
            "The content of these attributes has no types, and is read as plain JSON: %s.",
            attribute);
      }
    }
  }

  private boolean isValid(String content, ValueType type, JsonItemReader.ContentReader reader)
      throws IOException {
    try (var parser = open(content)) {
      trialItem.begin();
      trialItem.name("a");
      reader.read(parser, type);
      return true;
    } catch (RequestException _) {
      return false;
    }
  }

  /** Whether any value within the content has a field with the name of a type. */
  private static boolean hasTypes(String content) throws IOException {
    try (var parser = open(content)) {
      while (parser.nextToken() != null) {
        if (parser.hasToken(JsonToken.FIELD_NAME)
            && parser.getParsingContext().getNestingDepth() > 1
            && JsonItemReader.TYPES.containsKey(parser.currentName())) {
          return true;
        }
      }
      return false;
    }
  }

  private static JsonParser open(String content) throws IOException {
    var parser = JsonFactories.ITEMS.createParser(content);
    parser.nextToken();
    return parser;
  }

  /** Returns the current value as compact JSON, and leaves the parser at its last token. */
  private static String copy(JsonParser json) throws IOException {
    int outerDepth = JsonItemReader.outerDepth(json);
    var text = new StringWriter();
    try (var out = JsonFactories.EXPORT.createGenerator(text)) {
      do {
        if (json.currentToken().isNumeric()) {
          out.writeNumber(json.getText());
        } else {
          out.copyCurrentEvent(json);
        }
        if (text.getBuffer().length() > CONTENT_CHARS_MAX) {
          throw RequestException.validation(ItemWriter.TOO_LARGE);
        }
      } while (json.getParsingContext().getNestingDepth() > outerDepth && json.nextToken() != null);
    }
    return text.toString();
  }
}
