package dev.stator.client.data.files;

import dev.stator.archive.text.ReadOptions;
import dev.stator.archive.text.format.FileFormat;
import dev.stator.client.CommandFailure;
import dev.stator.model.item.ValueType;
import dev.stator.model.table.TableSchema;
import java.nio.charset.Charset;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code stator import} that say how to read a file. */
final class ImportOptions {
  @Option(
      names = "--format",
      paramLabel = "NAME",
      description =
          "dynamodb-json, json, jsonl, ion, csv or tsv. Default: detected from the content.")
  private @Nullable String format;

  @Option(
      names = "--source-table",
      paramLabel = "NAME",
      description =
          "Table or array to take from a JSON file that has several, such as a batch-write-item file or a NoSQL Workbench model. Default: TABLE, or the only one.")
  private @Nullable String sourceTable;

  @Option(
      names = "--type",
      split = ",",
      paramLabel = "NAME=TYPE",
      description =
          "Type of a CSV column or plain JSON attribute: S, N, B (base64), BOOL, or L, M, SS, NS, BS (as JSON). Default for CSV: keys have the table's types, and other columns are strings.")
  private List<String> types = List.of();

  @Option(
      names = "--encoding",
      paramLabel = "NAME",
      description = "Character set, such as windows-1252. Default: UTF-8 or UTF-16, detected.")
  private @Nullable String encoding;

  @Option(
      names = "--delimiter",
      paramLabel = "CHAR",
      description = "CSV delimiter, or 'tab'. Default: comma, semicolon, tab or bar, detected.")
  private @Nullable String delimiter;

  @Option(
      names = "--decimal-mark",
      paramLabel = "point|comma",
      description = "Decimal mark of numbers. Setting it also allows thousands separators.")
  private @Nullable String decimalMark;

  @Option(
      names = "--header",
      split = ",",
      paramLabel = "NAME",
      description = "Column names of CSV that has no header row.")
  private List<String> header = List.of();

  @Option(
      names = "--skip-lines",
      paramLabel = "N",
      description =
          "Ignore the first lines of CSV, for example to replace its header with --header.")
  private int skipLines;

  @Option(
      names = "--quotes",
      paramLabel = "enclosing|literal",
      description =
          "Whether quotes enclose cells or are part of the values. Default: detected if tabs or bars separate the cells, otherwise enclosing.")
  private @Nullable String quotes;

  @Option(
      names = "--json-cells",
      paramLabel = "dynamodb|plain",
      description =
          "Whether maps and lists in CSV are DynamoDB JSON, as in the AWS console's downloads. Default: detected.")
  private @Nullable String jsonCells;

  private enum Quotes {
    ENCLOSING,
    LITERAL
  }

  private enum JsonCells {
    DYNAMODB,
    PLAIN
  }

  private enum DecimalMark {
    POINT,
    COMMA
  }

  @Nullable String sourceTable() {
    return sourceTable;
  }

  void sourceTable(String name) {
    sourceTable = name;
  }

  @Nullable FileFormat format() {
    return format == null ? null : Choices.parse("--format", format, FileFormat.class);
  }

  ReadOptions forTable(TableSchema schema, Consumer<String> notices) {
    if (skipLines < 0) {
      throw CommandFailure.usage("--skip-lines must not be negative.", "See: stator import --help");
    }
    return new ReadOptions(
        schema.name(),
        sourceTable,
        schema.keys(),
        Stream.concat(
                schema.indexes().stream().flatMap(index -> index.keys().stream()),
                schema.vectorIndexes().stream().flatMap(index -> index.searchAttributes().stream()))
            .toList(),
        types(schema),
        charset(),
        delimiter(),
        decimalMark(),
        header.stream().map(String::strip).toList(),
        skipLines,
        quotes == null ? null : Choices.parse("--quotes", quotes, Quotes.class) == Quotes.ENCLOSING,
        jsonCells == null
            ? null
            : Choices.parse("--json-cells", jsonCells, JsonCells.class) == JsonCells.DYNAMODB,
        notices);
  }

  private Map<String, ValueType> types(TableSchema schema) {
    var parsed = new LinkedHashMap<String, ValueType>();
    for (String entry : types) {
      int separator = Math.max(entry.lastIndexOf('='), entry.lastIndexOf(':'));
      if (separator < 1) {
        throw CommandFailure.usage(
            "--type " + entry + " is not NAME=TYPE.", "For example: --type price=N,tags=SS");
      }
      String name = entry.substring(0, separator).strip();
      var type = Choices.parse("--type", entry.substring(separator + 1).strip(), ValueType.class);
      var keyType = ReadOptions.keyType(schema.keys(), name);
      if (keyType != null && keyType != type) {
        throw CommandFailure.usage(
            "The key " + name + " has type " + keyType + ", not " + type + ".",
            "Remove it from --type.");
      }
      parsed.put(name, type);
    }
    return parsed;
  }

  private @Nullable Charset charset() {
    try {
      return encoding == null ? null : Charset.forName(encoding);
    } catch (IllegalArgumentException e) {
      throw CommandFailure.usage(
          "Unknown encoding " + encoding + ".",
          "Use a name such as utf-8, windows-1252 or shift_jis.");
    }
  }

  private @Nullable Character delimiter() {
    if (delimiter == null) {
      return null;
    }
    if (delimiter.equalsIgnoreCase("tab") || delimiter.equals("\\t")) {
      return '\t';
    }
    if (delimiter.length() != 1 || "\"\r\n".contains(delimiter)) {
      throw CommandFailure.usage(
          "--delimiter must be one character other than a quote or line break.",
          "For example: --delimiter ';'");
    }
    return delimiter.charAt(0);
  }

  private @Nullable Character decimalMark() {
    if (decimalMark == null) {
      return null;
    }
    return Choices.parse("--decimal-mark", decimalMark, DecimalMark.class) == DecimalMark.COMMA
        ? ','
        : '.';
  }
}
