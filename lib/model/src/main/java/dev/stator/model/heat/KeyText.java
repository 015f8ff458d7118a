package dev.stator.model.heat;

import dev.stator.model.item.DecimalNumber;
import dev.stator.model.key.ItemOrder;
import dev.stator.model.key.KeyCodec;
import dev.stator.model.key.KeyFields;
import dev.stator.model.table.KeyType;
import dev.stator.model.table.TableSchema;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.stream.Collectors;

/** Decodes hot keys to attribute values. */
public final class KeyText {
  private static final int SHOWN_CHARACTERS_MAX = 80;

  private KeyText() {}

  /**
   * @param value a string or number as the user wrote it, or a binary in Base64; not escaped
   */
  public record Attribute(String name, KeyType type, String value) {}

  /** Returns the key's attributes, or none if its index no longer exists. */
  public static List<Attribute> attributes(TableSchema table, HotKey key) {
    if (key.indexId() != 0 && table.globalIndex(key.indexId()) == null) {
      return List.of();
    }
    var order = ItemOrder.of(table, key.indexId());
    var attributes = new ArrayList<Attribute>();
    for (var value : KeyFields.values(order, key.key())) {
      var attribute = order.keys().get(attributes.size());
      String text =
          switch (attribute.type()) {
            case S -> KeyCodec.decode(value).utf8();
            case N -> new DecimalNumber(value).toString();
            case B -> Base64.getEncoder().encodeToString(KeyCodec.decode(value).toArray());
          };
      attributes.add(new Attribute(attribute.name(), attribute.type(), text));
    }
    return List.copyOf(attributes);
  }

  /** See {@link #describe(List)}. */
  public static String describe(TableSchema table, HotKey key) {
    return describe(attributes(table, key));
  }

  /** Returns one line such as {@code pk="a", sk=5} that is safe for terminals and logs. */
  public static String describe(List<Attribute> attributes) {
    return attributes.stream()
        .map(attribute -> {
          String quote = attribute.type() == KeyType.N ? "" : "\"";
          return escape(attribute.name()) + "=" + quote + escape(attribute.value()) + quote;
        })
        .collect(Collectors.joining(", "));
  }

  private static String escape(String text) {
    var shown = new StringBuilder();
    text.codePoints()
        .limit(SHOWN_CHARACTERS_MAX)
        .forEach(character -> {
          switch (Character.getType(character)) {
            case Character.CONTROL,
                Character.FORMAT,
                Character.LINE_SEPARATOR,
                Character.PARAGRAPH_SEPARATOR ->
                shown.append("\\u%04x".formatted(character));
            default ->
                shown
                    .append(character == '"' || character == '\\' ? "\\" : "")
                    .appendCodePoint(character);
          }
        });
    return text.codePointCount(0, text.length()) > SHOWN_CHARACTERS_MAX
        ? shown + "..."
        : shown.toString();
  }
}
