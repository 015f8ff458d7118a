package dev.stator.archive.text.ion;

import com.amazon.ion.IonReader;
import com.amazon.ion.IonType;
import dev.stator.archive.text.ItemBuilder;
import dev.stator.archive.text.Row;
import dev.stator.model.Bytes;
import dev.stator.model.error.RequestException;
import dev.stator.model.item.BoundedNumbers;
import dev.stator.model.item.ValueType;
import java.math.BigDecimal;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Converts top-level Ion values to items. */
final class IonItemReader {
  static final String SET_ANNOTATION = "$dynamodb_";

  private final ItemBuilder item;
  private final boolean wrapperOptional;

  /**
   * @param wrapperOptional whether a struct without the field Item is itself an item
   */
  IonItemReader(ItemBuilder item, boolean wrapperOptional) {
    this.item = item;
    this.wrapperOptional = wrapperOptional;
  }

  /** Converts the current value, and leaves the reader at the top level. */
  Row row(IonReader ion, long line) {
    try {
      return new Row.Item(line, unwrap(ion));
    } catch (RequestException e) {
      while (ion.getDepth() > 0) {
        ion.stepOut();
      }
      return item.reject(line, e);
    }
  }

  private Bytes unwrap(IonReader ion) {
    item.begin();
    if (ion.getType() != IonType.STRUCT || ion.isNullValue()) {
      throw RequestException.validation("Expected an Ion struct such as {Item:{...}}");
    }
    ion.stepIn();
    var type = ion.next();
    if (type == IonType.STRUCT && !ion.isNullValue() && "Item".equals(ion.getFieldName())) {
      ion.stepIn();
      entries(ion, ion.next());
      if (ion.next() != null) {
        throw RequestException.validation("Expected a struct with the single field Item");
      }
      ion.stepOut();
    } else if (type == IonType.STRUCT && "Record".equals(ion.getFieldName())) {
      throw RequestException.validation(
          "A record of an incremental export cannot be imported. Use a full export");
    } else if (wrapperOptional) {
      entries(ion, type);
    } else {
      throw RequestException.validation("Expected a struct with the single field Item");
    }
    return item.end();
  }

  /** Reads the open struct from its first field, and steps out of it. */
  void entries(IonReader ion, @Nullable IonType first) {
    for (var type = first; type != null; type = ion.next()) {
      String name = ion.getFieldName();
      item.name(name == null ? "" : name);
      value(ion, type);
    }
    ion.stepOut();
  }

  private void value(IonReader ion, IonType type) {
    if (ion.isNullValue()) {
      item.nullValue();
      return;
    }
    switch (type) {
      case STRING -> item.string(ion.stringValue());
      case BOOL -> item.bool(ion.booleanValue());
      case DECIMAL -> number(ion.bigDecimalValue());
      case INT -> number(new BigDecimal(ion.bigIntegerValue()));
      case BLOB -> item.binary(ion.newBytes());
      case STRUCT -> {
        item.open(ValueType.M);
        ion.stepIn();
        entries(ion, ion.next());
        item.close(ValueType.M);
      }
      case LIST -> list(ion, listType(ion));
      default ->
          throw RequestException.validation(
              "The Ion type "
                  + type.name().toLowerCase(Locale.ROOT)
                  + " has no DynamoDB equivalent. Use a string, decimal or blob");
    }
  }

  private void number(BigDecimal value) {
    BoundedNumbers.checkDigits(value.unscaledValue());
    item.number(value.toString());
  }

  private static ValueType listType(IonReader ion) {
    for (String annotation : ion.getTypeAnnotations()) {
      if (annotation.startsWith(SET_ANNOTATION)) {
        return switch (annotation.substring(SET_ANNOTATION.length())) {
          case "SS" -> ValueType.SS;
          case "NS" -> ValueType.NS;
          case "BS" -> ValueType.BS;
          default ->
              throw RequestException.validation(
                  "Unknown set annotation " + ItemBuilder.quote(annotation));
        };
      }
    }
    return ValueType.L;
  }

  private void list(IonReader ion, ValueType listType) {
    item.open(listType);
    ion.stepIn();
    for (var type = ion.next(); type != null; type = ion.next()) {
      if (listType.isSet() && (ion.isNullValue() || !isElement(type, listType))) {
        throw RequestException.validation(
            "A set of type " + listType + " contains a value of another type");
      }
      value(ion, type);
    }
    ion.stepOut();
    item.close(listType);
  }

  private static boolean isElement(IonType type, ValueType set) {
    return switch (set) {
      case SS -> type == IonType.STRING;
      case NS -> type == IonType.DECIMAL || type == IonType.INT;
      default -> type == IonType.BLOB;
    };
  }
}
