package dev.stator.archive.text.json;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import dev.stator.archive.text.GroupedNotices;
import dev.stator.archive.text.ItemBuilder;
import dev.stator.archive.text.ItemSource;
import dev.stator.archive.text.ReadOptions;
import dev.stator.archive.text.Row;
import dev.stator.archive.text.RowReader;
import dev.stator.archive.text.ScalarParser;
import dev.stator.archive.text.TextInput;
import dev.stator.archive.text.TextSample;
import dev.stator.model.Bytes;
import dev.stator.model.error.RequestException;
import dev.stator.model.item.ValueType;
import dev.stator.proto.json.JsonFactories;
import java.io.IOException;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Reads items from JSON lines, arrays, and objects that hold an array, such as a Scan response. */
public final class JsonSource extends RowReader {
  private static final String SKIPPED = "Skipped beside the array of rows: ";

  private static final Set<String> PAGE_FIELDS =
      Set.of("Count", "ScannedCount", "ConsumedCapacity", "ResponseMetadata", "$metadata");
  private static final Set<String> CONTINUATION_FIELDS = Set.of("LastEvaluatedKey", "NextToken");
  private static final Set<String> CHANGE_FIELDS =
      Set.of("Metadata", "Keys", "NewImage", "OldImage");

  private final TextInput text;
  private final JsonLayout layout;
  private final @Nullable ReadOptions options;
  private final @Nullable LineReader lines;
  private final ItemBuilder item = new ItemBuilder();
  private final JsonItemReader values = new JsonItemReader(item);
  private final GroupedNotices notices = new GroupedNotices();

  /** The attributes with a declared type that some row has had. */
  private final Set<String> typedNames = new HashSet<>();

  private @Nullable JsonParser parser;
  private boolean inList;
  private boolean morePages;

  private JsonSource(TextInput text, JsonLayout layout, @Nullable ReadOptions options) {
    super(text.input());
    this.text = text;
    this.layout = layout;
    this.options = options;
    this.lines = layout.lines() ? new LineReader(text) : null;
  }

  /** Reads ImportTable's format: one <code>{"Item":{...}}</code> on each line. */
  public static ItemSource exportLines(TextInput text) {
    return new JsonSource(text, JsonLayout.EXPORT, null);
  }

  /**
   * Detects the layout from the start of the file.
   *
   * @param typed whether the items are DynamoDB JSON; null to detect that too
   */
  public static ItemSource detect(
      TextInput text, TextSample sample, @Nullable Boolean typed, ReadOptions options)
      throws IOException {
    options.reportUnused(options.csvFlags(), "the file is JSON");
    var detector = new JsonLayoutDetector(sample, options);
    if (detector.isWorkbenchModel()) {
      return WorkbenchSource.open(text, sample, options);
    }
    var detected = detector.detect();
    var layout = typed == null ? detected : detected.withTyped(typed);
    if (layout.typed()) {
      options.reportUnused(options.typeFlags(), "DynamoDB JSON states its types");
    }
    var source = new JsonSource(text, layout, options);
    String table = source.table();
    if (table != null && !layout.chosenByName()) {
      options
          .notices()
          .accept(
              "The requests for the table %s are imported into %s."
                  .formatted(ItemBuilder.quote(table), options.table()));
    }
    return source;
  }

  /** Whether a notice only says that a file has more than the items of the chosen table. */
  public static boolean isAboutOtherTables(String notice) {
    return notice.contains(SKIPPED) || notice.contains(WorkbenchSource.ONLY_ITEMS);
  }

  @Override
  public @Nullable String table() {
    if (options != null && layout.chosenByName()) {
      return options.table();
    }
    return layout.itemPath().equals(JsonLayout.PUT_REQUEST) ? layout.listField() : null;
  }

  @Override
  protected long line() {
    return lines != null ? lines.line() : parser == null ? 1 : parser.currentLocation().getLineNr();
  }

  @Override
  protected @Nullable Row read() throws IOException {
    while (true) {
      if (parser == null) {
        if (lines != null && !lines.nextLine()) {
          return null;
        }
        parser =
            (options == null ? JsonFactories.ITEMS : JsonFactories.EDITED_ITEMS)
                .createParser(lines != null ? lines : new ByteOrderMarkFilter(text));
        inList = false;
      }
      Row row;
      try {
        row = nextRow(parser);
        if (row != null) {
          return row;
        }
      } catch (JsonProcessingException e) {
        row = new Row.Bad(line(), JsonItemReader.describe(e), lines == null);
      }
      parser.close();
      parser = null;
      if (row != null) {
        return row;
      }
      if (lines == null) {
        return null;
      }
    }
  }

  @Override
  protected void reportNotices() {
    if (options == null) {
      return;
    }
    for (String name : options.types().keySet()) {
      if (!layout.typed() && !typedNames.contains(name)) {
        notices.add("No row has %s, which --type names.", name);
      }
    }
    notices.report(options.notices());
    if (morePages) {
      options
          .notices()
          .accept(
              "The file ends with LastEvaluatedKey or NextToken, so it may hold only part of the scanned table.");
    }
  }

  private @Nullable Row nextRow(JsonParser json) throws IOException {
    for (var token = json.nextToken(); token != null; token = json.nextToken()) {
      if (token == JsonToken.END_ARRAY) {
        inList = false;
      } else if (token == JsonToken.FIELD_NAME) {
        var problem = outerField(json);
        if (problem != null) {
          return problem;
        }
      } else if (token == JsonToken.START_OBJECT && layout.listField() != null && !inList) {
        morePages = false;
      } else if (token != JsonToken.END_OBJECT && !isOuterArray(json)) {
        return row(json);
      }
    }
    return null;
  }

  private boolean isOuterArray(JsonParser json) {
    return options != null
        && json.isExpectedStartArrayToken()
        && json.getParsingContext().getNestingDepth() == 1;
  }

  /**
   * Enters the array of rows, or skips a field next to it. A field that may hold rows is an error,
   * unless the user has chosen another table.
   */
  private @Nullable Row outerField(JsonParser json) throws IOException {
    String name = json.currentName();
    long line = line();
    var token = json.nextToken();
    if (name.equals(layout.listField()) && token == JsonToken.START_ARRAY) {
      inList = true;
      return null;
    }
    if (JsonLayout.TABLE_MAPS.contains(name) && token == JsonToken.START_OBJECT) {
      return null;
    }
    json.skipChildren();
    if (CONTINUATION_FIELDS.contains(name)) {
      morePages |= token != JsonToken.VALUE_NULL;
    } else if (!PAGE_FIELDS.contains(name) && options != null) {
      if ((token == JsonToken.START_ARRAY && !layout.chosenByName())
          || name.equals(options.partitionKey())
          || name.equals("Item")) {
        return new Row.Bad(
            line,
            "The field %s was skipped, because the rows are in the array \"%s\""
                .formatted(ItemBuilder.quote(name), layout.listField()));
      }
      notices.add(SKIPPED + "%s.", name);
    }
    return null;
  }

  private Row row(JsonParser json) throws IOException {
    long line = lines != null ? lines.line() : json.currentTokenLocation().getLineNr();
    int outerDepth = JsonItemReader.outerDepth(json);
    try {
      return new Row.Item(line, unwrap(json, 0));
    } catch (RequestException e) {
      JsonItemReader.skipTo(json, outerDepth);
      return item.reject(line, e);
    }
  }

  private Bytes unwrap(JsonParser json, int level) throws IOException {
    JsonItemReader.expect(json, JsonToken.START_OBJECT, "an object");
    if (level == layout.itemPath().size()) {
      return layout.typed() || options == null ? values.typedItem(json) : plainItem(json, options);
    }
    String wrapper = layout.itemPath().get(level);
    Bytes found = null;
    for (String name = json.nextFieldName(); name != null; name = json.nextFieldName()) {
      json.nextToken();
      if (name.equals(wrapper) && found == null) {
        found = unwrap(json, level + 1);
      } else if (PAGE_FIELDS.contains(name)) {
        json.skipChildren();
      } else if (name.equals("DeleteRequest")) {
        throw RequestException.validation(
            "A DeleteRequest cannot be imported. Send it with aws dynamodb batch-write-item");
      } else {
        throw RequestException.validation(
            CHANGE_FIELDS.contains(name)
                ? "A record of an incremental export cannot be imported. Use a full export"
                : "Expected an object with the single field \""
                    + wrapper
                    + "\", but found the field "
                    + ItemBuilder.quote(name));
      }
    }
    if (found == null) {
      throw RequestException.validation("The object has no field \"" + wrapper + "\"");
    }
    return found;
  }

  private Bytes plainItem(JsonParser json, ReadOptions declared) throws IOException {
    item.begin();
    for (String name = json.nextFieldName(); name != null; name = json.nextFieldName()) {
      item.name(name);
      var token = json.nextToken();
      var type = declared.typeOf(name);
      if (type != null) {
        typedNames.add(name);
      }
      if (type == null
          || token == JsonToken.VALUE_NULL
          || (type == ValueType.N && token.isNumeric())) {
        values.plainValue(json);
      } else if (token.isScalarValue()) {
        new ScalarParser(declared, false, notices).parse(name, type, json.getText(), item);
      } else if (type.isSet() || type == ValueType.L || type == ValueType.M) {
        values.plainContainer(json, type);
      } else {
        JsonItemReader.expect(json, JsonToken.VALUE_STRING, "a value of type " + type);
      }
    }
    return item.end();
  }
}
