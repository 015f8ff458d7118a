package dev.stator.archive.text;

import dev.stator.model.item.ValueType;
import dev.stator.model.table.KeyAttribute;
import java.nio.charset.Charset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * How the command line reads a file. A null setting is detected from the content.
 *
 * @param table the name of the table that receives the items
 * @param sourceTable the table to take from a file that has several; null for {@code table}
 * @param keys the table's partition key, then its sort key if it has one
 * @param indexKeys the key and search attributes of its indexes
 * @param types the types that the user gave for CSV columns and plain JSON attributes
 * @param header the column names of CSV without a header row; otherwise empty
 * @param skipLines the number of lines to ignore at the start of CSV
 * @param quoted whether quotes enclose the cells of CSV, instead of being part of the values
 * @param typedCells whether maps and lists in CSV are DynamoDB JSON
 * @param notices receives a sentence for each part of the file that is skipped or looks incomplete
 */
public record ReadOptions(
    String table,
    @Nullable String sourceTable,
    List<KeyAttribute> keys,
    List<KeyAttribute> indexKeys,
    Map<String, ValueType> types,
    @Nullable Charset encoding,
    @Nullable Character delimiter,
    @Nullable Character decimalMark,
    List<String> header,
    int skipLines,
    @Nullable Boolean quoted,
    @Nullable Boolean typedCells,
    Consumer<String> notices) {

  public String partitionKey() {
    return keys.getFirst().name();
  }

  /** The given flags that only CSV uses. */
  public List<String> csvFlags() {
    var flags = new ArrayList<String>();
    addIf(delimiter != null, "--delimiter", flags);
    addIf(!header.isEmpty(), "--header", flags);
    addIf(skipLines > 0, "--skip-lines", flags);
    addIf(quoted != null, "--quotes", flags);
    addIf(typedCells != null, "--json-cells", flags);
    return flags;
  }

  /** The given flags that only formats without types use. */
  public List<String> typeFlags() {
    var flags = new ArrayList<String>();
    addIf(!types.isEmpty(), "--type", flags);
    addIf(decimalMark != null, "--decimal-mark", flags);
    return flags;
  }

  private static void addIf(boolean given, String flag, List<String> flags) {
    if (given) {
      flags.add(flag);
    }
  }

  /** Tells the user about flags that do not apply to the file. */
  public void reportUnused(List<String> flags, String reason) {
    flags.forEach(flag -> notices.accept(flag + " has no effect, because " + reason + "."));
  }

  /** Returns the type that the user or the table declares for an attribute, if any. */
  public @Nullable ValueType typeOf(String name) {
    var type = types.get(name);
    if (type == null) {
      type = keyType(keys, name);
    }
    return type != null ? type : keyType(indexKeys, name);
  }

  public static @Nullable ValueType keyType(List<KeyAttribute> keys, String name) {
    for (var key : keys) {
      if (key.name().equals(name)) {
        return ValueType.valueOf(key.type().name());
      }
    }
    return null;
  }
}
