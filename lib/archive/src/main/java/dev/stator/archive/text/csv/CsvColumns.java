package dev.stator.archive.text.csv;

import static dev.stator.archive.text.ItemBuilder.quote;

import dev.stator.archive.text.GroupedNotices;
import dev.stator.archive.text.MalformedFileException;
import dev.stator.archive.text.ReadOptions;
import dev.stator.model.item.ValueType;
import dev.stator.model.table.KeyAttribute;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * The attribute and type of each column. A column without a name must stay empty.
 *
 * @param exported whether the header states types. That depends on the key's column alone, so a
 *     column such as "Force (N)" in another file keeps its name
 */
record CsvColumns(List<CsvColumn> all, boolean exported) {
  static CsvColumns of(List<String> header, ReadOptions options) throws MalformedFileException {
    CsvRowReader.checkNames(header);
    boolean exported =
        header.stream()
            .anyMatch(cell -> CsvLayoutDetector.isTypedColumn(cell, options.partitionKey()));
    var columns = new ArrayList<CsvColumn>();
    for (String cell : header) {
      var column = exported ? CsvColumn.parse(cell) : null;
      if (column == null) {
        String name = exported ? cell : declaredSpelling(cell, header, options);
        column = new CsvColumn(name, Objects.requireNonNullElse(options.typeOf(name), ValueType.S));
      } else if (options.types().getOrDefault(column.name(), column.type()) != column.type()) {
        throw new MalformedFileException(
            "--type conflicts with the column " + quote(cell) + ". Change the header instead");
      }
      columns.add(column);
    }
    var names = columns.stream().map(CsvColumn::name).toList();
    if (!exported) {
      CsvRowReader.checkNames(names);
      noteLiteralTypes(names, options);
    }
    for (var key : options.keys()) {
      require(names, key.name(), "the table's key needs");
    }
    for (String name : options.types().keySet()) {
      require(names, name, "--type names");
    }
    return new CsvColumns(List.copyOf(columns), exported);
  }

  private static void noteLiteralTypes(List<String> names, ReadOptions options) {
    var literal =
        names.stream()
            .filter(name -> CsvColumn.parse(name) != null && options.typeOf(name) == null)
            .toList();
    if (!literal.isEmpty()) {
      options
          .notices()
          .accept(
              "These columns are strings and keep their whole names: %s. To state types in the header, also state the partition key's type."
                  .formatted(GroupedNotices.list(literal)));
    }
  }

  /** Uses the spelling of a key or of --type for a column that differs from it only in case. */
  private static String declaredSpelling(String cell, List<String> header, ReadOptions options) {
    var keys =
        Stream.concat(options.keys().stream(), options.indexKeys().stream())
            .map(KeyAttribute::name);
    var declared =
        Stream.concat(keys, options.types().keySet().stream())
            .filter(name -> name.equalsIgnoreCase(cell) && !header.contains(name))
            .findFirst();
    if (declared.isEmpty() || options.typeOf(cell) != null) {
      return cell;
    }
    options
        .notices()
        .accept("The column " + quote(cell) + " is imported as " + quote(declared.get()) + ".");
    return declared.get();
  }

  private static void require(List<String> names, String name, String user)
      throws MalformedFileException {
    if (!names.contains(name)) {
      throw new MalformedFileException(
          "The header has no column " + quote(name) + ", which " + user);
    }
  }
}
