package dev.stator.router.request.json;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import dev.stator.model.capacity.Limits;
import dev.stator.model.error.ErrorCode;
import dev.stator.model.error.RequestException;
import dev.stator.model.item.AttributeNames;
import dev.stator.model.item.InvalidValue;
import dev.stator.model.item.ItemWriter;
import dev.stator.model.item.ValueType;
import dev.stator.proto.json.NameTooLongException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Transcodes attribute values from JSON to their encoding while they are parsed. Not thread-safe.
 *
 * <p>JSON of the wrong shape is rejected immediately. An invalid value of the right shape is not,
 * because DynamoDB reports other errors first. The first such error is kept, writing stops, and
 * only the shape of the remaining input is checked. Writing also stops as soon as an item or value
 * is larger than any legal one.
 */
final class AttributeValueReader {
  private static final String INVALID = "One or more parameter values were invalid: ";
  private static final String EMPTY =
      "Supplied AttributeValue is empty, must contain exactly one of the supported datatypes";
  private static final String MANY =
      "Supplied AttributeValue has more than one datatypes set, must contain exactly one of the supported datatypes";

  private static final String NULL = "The supplied Item contains a null AttributeValue";

  /**
   * About twice an item's nesting limit. Only the older rules allow deeper input, and they report
   * no other error in it.
   */
  private static final int DEPTH_MAX = 62;

  /** A longer string or binary in a key is cut to this length, which is still far too long. */
  private static final int KEY_VALUE_LENGTH_MAX = Limits.ITEM_BYTES_MAX / 16;

  private final ItemWriter writer;
  private final Rules rules;
  private @Nullable String invalid;

  /** Reported only if there is no other error. */
  private boolean tooDeep;

  private static final int FINDINGS_MAX = 1_000;

  private int depth;
  private boolean inKey;
  private @Nullable AttributeValueReader checker;

  /** The limit on maps and lists around a value. In an item, the attribute counts as one level. */
  private int depthMax = Limits.NESTING_LEVELS_MAX - 1;

  /**
   * @param jsonBytes of the request; an item is about as large as its JSON, or smaller
   */
  AttributeValueReader(int jsonBytes, Rules rules) {
    writer = new ItemWriter(jsonBytes);
    this.rules = rules;
  }

  /** Returns the substitute for a null where an attribute value is required. */
  Object nothingAtAll() {
    rules.requireOlder();
    return new InvalidValue(NULL);
  }

  /**
   * Reads a map of attributes by name; returns {@link dev.stator.model.Bytes} or {@link
   * InvalidValue}.
   */
  Object readItem(JsonParser parser, boolean nested) throws IOException {
    begin(Limits.ITEM_BYTES_MAX);
    SerializationErrors.requireAttributes(parser.currentToken(), nested);
    writer.beginItem();
    attributes(parser);
    if (invalid == null) {
      writer.endItem();
    }
    return result();
  }

  /**
   * Reads a key like {@link #readItem}. DynamoDB's error for an oversized key depends on the table.
   * Such a key is therefore replaced by a small one that the table rejects with the same error.
   */
  Object readKey(JsonParser parser, boolean nested) throws IOException {
    inKey = true;
    try {
      var key = readItem(parser, nested);
      return writer.isTooLarge() ? writer.reset().beginItem().endItem().take() : key;
    } finally {
      inKey = false;
    }
  }

  /** Reads one attribute value; returns {@link dev.stator.model.Bytes} or {@link InvalidValue}. */
  Object readValue(JsonParser parser, boolean element) throws IOException {
    begin(Limits.PLACEHOLDER_BYTES_MAX);
    value(parser, element);
    return result();
  }

  /**
   * Reads an expression attribute value, which is not part of an item; returns the same types as
   * {@link #readValue}.
   */
  Object readExpressionValue(JsonParser parser) throws IOException {
    depthMax++;
    try {
      return readValue(parser, true);
    } finally {
      depthMax--;
    }
  }

  private void begin(int sizeMax) {
    writer.reset().limitSize(sizeMax);
    invalid = null;
    tooDeep = false;
  }

  private Object result() {
    if (tooDeep) {
      note(ItemWriter.TOO_DEEP);
    }
    return invalid == null ? writer.take() : new InvalidValue(invalid);
  }

  private void attributes(JsonParser parser) throws IOException {
    boolean soundBefore = invalid == null;
    int count = 0;
    String name;
    while ((name = nextName(parser)) != null) {
      count++;
      attribute(parser, name);
      if (soundBefore && invalid != null && rules == Rules.OLDER && !writer.isTooLarge()) {
        othersAfter(parser, name, invalid, count);
        return;
      }
    }
  }

  private static @Nullable String nextName(JsonParser parser) throws IOException {
    try {
      return parser.nextFieldName();
    } catch (NameTooLongException e) {
      throw RequestException.validation(AttributeNames.TOO_LARGE);
    }
  }

  private void attribute(JsonParser parser, String name) throws IOException {
    if (invalid == null) {
      invalid = AttributeNames.fault(name);
    }
    if (invalid == null && !isTooDeep()) {
      try {
        writer.name(name);
      } catch (RequestException e) {
        noteRefusal(e);
      }
    }
    if (parser.nextToken() == JsonToken.VALUE_NULL) {
      noteMalformed(NULL + ": " + name + " is null");
    } else {
      value(parser, true);
    }
  }

  /**
   * Also checks the attributes after an invalid one, because DynamoDB may report one of them first.
   * Their number is limited, so that a request cannot fill the memory with errors.
   */
  private void othersAfter(JsonParser parser, String faulty, String finding, int before)
      throws IOException {
    var findings = new LinkedHashMap<String, String>();
    findings.put(faulty, finding);
    int count = before;
    var others = another();
    String name;
    while ((name = nextName(parser)) != null) {
      count++;
      others.begin(Limits.ITEM_BYTES_MAX);
      others.writer.beginItem();
      others.attribute(parser, name);
      tooDeep |= others.tooDeep;
      if (others.invalid != null && !others.writer.isTooLarge() && findings.size() < FINDINGS_MAX) {
        findings.put(name, others.invalid);
      }
    }
    invalid = LegacyErrorMessages.first(findings, count);
  }

  private void value(JsonParser parser, boolean element) throws IOException {
    if (parser.currentToken() != JsonToken.START_OBJECT) {
      throw SerializationErrors.notStructure(parser.currentToken(), "AttributeValue", element);
    }
    int types = 0;
    String type;
    while ((type = parser.nextFieldName()) != null) {
      if (parser.nextToken() == JsonToken.VALUE_NULL || !isType(type)) {
        rules.requireOlder();
        parser.skipChildren();
      } else if (++types == 1) {
        content(parser, type);
      } else {
        rules.requireOlder();
        aside(parser, type);
      }
    }
    if (types == 0) {
      noteMalformed(EMPTY);
    } else if (types > 1) {
      noteMalformed(MANY);
    }
  }

  /**
   * Checks a second type member of one value. An error in it is reported before the error of having
   * two.
   */
  private void aside(JsonParser parser, String type) throws IOException {
    var second = another();
    second.begin(Limits.ITEM_BYTES_MAX);
    second.content(parser, type);
    tooDeep |= second.tooDeep;
    if (second.invalid != null && !second.writer.isTooLarge()) {
      note(second.invalid);
    }
  }

  /** Returns a reader that only validates input after an error. */
  private AttributeValueReader another() {
    var reader = checker != null ? checker : new AttributeValueReader(64, rules);
    checker = reader;
    reader.depth = depth;
    reader.depthMax = depthMax;
    return reader;
  }

  private static boolean isType(String name) {
    return switch (name) {
      case "S", "N", "B", "BOOL", "NULL", "M", "L", "SS", "NS", "BS" -> true;
      default -> false;
    };
  }

  private void content(JsonParser parser, String type) throws IOException {
    switch (type) {
      case "S" -> string(parser);
      case "N" -> number(parser);
      case "B" -> binary(parser);
      case "BOOL" -> bool(parser);
      case "NULL" -> nothing(parser);
      case "M" -> map(parser);
      case "L" -> list(parser);
      case "SS" -> set(parser, ValueType.SS);
      case "NS" -> set(parser, ValueType.NS);
      default -> set(parser, ValueType.BS);
    }
  }

  private void string(JsonParser parser) throws IOException {
    var text = RequestReader.text(parser);
    if (invalid == null) {
      try {
        writer.string(text.substring(0, keptLength(text.length())));
      } catch (RequestException e) {
        noteRefusal(e);
      }
    }
  }

  private void number(JsonParser parser) throws IOException {
    number(RequestReader.text(parser));
  }

  private void number(String text) {
    var finding = attempt(() -> writer.number(text));
    if (finding != null && rules == Rules.OLDER) {
      invalid = LegacyErrorMessages.number(text, finding);
    }
  }

  private void binary(JsonParser parser) throws IOException {
    var bytes = bytes(parser);
    attempt(() -> writer.binary(bytes, 0, keptLength(bytes.length)));
  }

  private int keptLength(int length) {
    return inKey && depth == 0 ? Math.min(length, KEY_VALUE_LENGTH_MAX) : length;
  }

  private void bool(JsonParser parser) throws IOException {
    boolean value = RequestReader.flag(parser, rules);
    attempt(() -> writer.bool(value));
  }

  private void nothing(JsonParser parser) throws IOException {
    if (!RequestReader.flag(parser, rules)) {
      note(INVALID + "Null attribute value types must have the value of true");
    }
    attempt(writer::nothing);
  }

  private void map(JsonParser parser) throws IOException {
    SerializationErrors.requireAttributes(parser.currentToken(), false);
    if (enter(parser, writer::beginMap)) {
      attributes(parser);
      leave(writer::endMap);
    }
  }

  private void list(JsonParser parser) throws IOException {
    SerializationErrors.requireList(parser.currentToken(), false);
    if (enter(parser, writer::beginList)) {
      elements(parser);
      leave(writer::endList);
    }
  }

  private void elements(JsonParser parser) throws IOException {
    JsonToken token;
    while ((token = parser.nextToken()) != JsonToken.END_ARRAY) {
      if (token == JsonToken.VALUE_NULL) {
        noteMalformed(NULL);
      } else {
        value(parser, true);
      }
    }
  }

  /**
   * Begins a map or list. One that is nested too deeply is written without its nesting, so that its
   * other errors are still found.
   *
   * @return false if it was skipped
   */
  private boolean enter(JsonParser parser, Runnable begin) throws IOException {
    if (depth == DEPTH_MAX) {
      rules.requireOlder();
      parser.skipChildren();
      return false;
    }
    depth++;
    if (isTooDeep()) {
      tooDeep = true;
    } else {
      attempt(begin);
    }
    return true;
  }

  private void leave(Runnable end) {
    if (!isTooDeep()) {
      attempt(end);
    }
    depth--;
  }

  private boolean isTooDeep() {
    return depth > depthMax;
  }

  private void set(JsonParser parser, ValueType type) throws IOException {
    SerializationErrors.requireList(parser.currentToken(), false);
    boolean soundBefore = invalid == null;
    attempt(() -> writer.beginSet(type));
    var given = new ArrayList<String>();
    while (parser.nextToken() != JsonToken.END_ARRAY) {
      if (parser.currentToken() == JsonToken.VALUE_NULL) {
        noteMalformed(LegacyErrorMessages.nullIn(type));
        continue;
      }
      byte[] bytes = type == ValueType.BS ? bytes(parser) : new byte[0];
      var text = RequestReader.text(parser);
      switch (type) {
        case BS -> attempt(() -> writer.binary(bytes, 0, bytes.length));
        case NS -> number(text);
        default -> attempt(() -> writer.string(text));
      }
      if (rules == Rules.OLDER && invalid == null && LegacyErrorMessages.showsMore(given)) {
        given.add(text);
      }
    }
    attempt(writer::endSet);
    if (soundBefore && invalid != null && rules == Rules.OLDER) {
      invalid = LegacyErrorMessages.set(type, given, invalid);
    }
  }

  private byte[] bytes(JsonParser parser) throws IOException {
    if (parser.currentToken() != JsonToken.VALUE_STRING) {
      throw SerializationErrors.notBinary(parser.currentToken());
    }
    return Base64Text.decode(parser.getText(), rules);
  }

  private void noteMalformed(String finding) {
    rules.requireOlder();
    note(finding);
  }

  private void note(String finding) {
    if (invalid == null) {
      invalid = finding;
    }
  }

  /**
   * Runs a write unless an error was found earlier, and records the writer's error. Names and
   * strings are so frequent that they do the same without a lambda.
   *
   * @return the new error, or null
   */
  private @Nullable String attempt(Runnable write) {
    if (invalid != null) {
      return null;
    }
    try {
      write.run();
    } catch (RequestException e) {
      noteRefusal(e);
    }
    return invalid;
  }

  private void noteRefusal(RequestException e) {
    if (e.code() != ErrorCode.VALIDATION) {
      throw e;
    }
    invalid = e.text();
  }
}
