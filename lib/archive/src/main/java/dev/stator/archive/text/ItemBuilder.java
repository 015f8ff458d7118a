package dev.stator.archive.text;

import dev.stator.model.Bytes;
import dev.stator.model.capacity.Limits;
import dev.stator.model.error.RequestException;
import dev.stator.model.item.AttributeNames;
import dev.stator.model.item.ItemWriter;
import dev.stator.model.item.Items;
import dev.stator.model.item.ValueType;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/**
 * Encodes one item at a time with the API's checks, and stops as soon as the item is too large.
 * Every method throws {@link RequestException} for invalid input.
 */
public final class ItemBuilder {
  public static final String NOT_UNICODE =
      "The text is not valid UTF-8 or contains an unpaired surrogate";

  private static final int QUOTED_CHARS_MAX = 60;

  private final ItemWriter writer = new ItemWriter().limitSize(Limits.ITEM_BYTES_MAX);
  private int depth;
  private @Nullable String attribute;

  public void begin() {
    writer.reset().beginItem();
    depth = 0;
    attribute = null;
  }

  public Bytes end() {
    attribute = null;
    var item = writer.endItem().take();
    if (Items.size(item) > Limits.ITEM_BYTES_MAX) {
      throw RequestException.validation(ItemWriter.TOO_LARGE);
    }
    return item;
  }

  /** Returns the bad row for an error, with the attribute that was being read. */
  public Row.Bad reject(long line, RequestException error) {
    String name = writer.isTooLarge() ? null : attribute;
    attribute = null;
    return new Row.Bad(
        line, name == null ? error.text() : error.text() + " (attribute " + quote(name) + ")");
  }

  /** Quotes text from a file for a message, shortened if necessary. */
  public static String quote(String text) {
    return '"'
        + (text.length() > QUOTED_CHARS_MAX ? text.substring(0, QUOTED_CHARS_MAX) + "..." : text)
        + '"';
  }

  public void name(String name) {
    if (depth == 0) {
      attribute = name;
    }
    AttributeNames.check(name);
    requireUnicode(name);
    writer.name(name);
  }

  public void string(String value) {
    requireUnicode(value);
    writer.string(value);
  }

  public void number(String text) {
    writer.number(text);
  }

  public void binary(byte[] value) {
    writer.binary(value, 0, value.length);
  }

  public void base64(String text) {
    byte[] value;
    try {
      value = Base64.getDecoder().decode(text);
    } catch (IllegalArgumentException e) {
      throw RequestException.validation("A binary value is not valid base64: " + quote(text));
    }
    binary(value);
  }

  public void bool(boolean value) {
    writer.bool(value);
  }

  public void nullValue() {
    writer.nothing();
  }

  /** Starts a map, a list or a set. */
  public void open(ValueType type) {
    depth++;
    switch (type) {
      case M -> writer.beginMap();
      case L -> writer.beginList();
      default -> writer.beginSet(type);
    }
  }

  public void close(ValueType type) {
    depth--;
    switch (type) {
      case M -> writer.endMap();
      case L -> writer.endList();
      default -> writer.endSet();
    }
  }

  private static void requireUnicode(String text) {
    if (!isUnicode(text)) {
      throw RequestException.validation(NOT_UNICODE);
    }
  }

  /** Whether the text has no unpaired surrogate. */
  public static boolean isUnicode(String text) {
    int i = 0;
    while (i < text.length()) {
      char c = text.charAt(i++);
      if (Character.isSurrogate(c)
          && (i == text.length() || !Character.isSurrogatePair(c, text.charAt(i++)))) {
        return false;
      }
    }
    return true;
  }
}
