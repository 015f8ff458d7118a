package dev.stator.archive.text.csv;

import de.siegmar.fastcsv.reader.CsvParseException;
import dev.stator.archive.text.FileInput;
import dev.stator.archive.text.ItemBuilder;
import dev.stator.archive.text.MalformedFileException;
import dev.stator.archive.text.Row;
import dev.stator.archive.text.RowReader;
import dev.stator.archive.text.csv.CsvRecords.CsvRow;
import dev.stator.model.error.RequestException;
import dev.stator.model.item.ItemWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The reading loop of both CSV dialects. After a quoting error, row boundaries are unknown. */
abstract class CsvRowReader extends RowReader {
  final ItemBuilder item = new ItemBuilder();

  private final FileInput input;
  private final CsvRecords records;
  private final long linesSkipped;

  CsvRowReader(FileInput input, CsvRecords records, long linesSkipped) {
    super(input);
    this.input = input;
    this.records = records;
    this.linesSkipped = linesSkipped;
  }

  /** Adds the row's attributes to {@link #item}. Returns false if the row holds no item. */
  abstract boolean convert(CsvRow row) throws IOException;

  @Override
  protected final long line() {
    return linesSkipped + records.line();
  }

  @Override
  protected final @Nullable Row read() throws IOException {
    for (var row = nextRecord(); row != null; row = nextRecord()) {
      item.begin();
      try {
        if (convert(row)) {
          var encoded = item.end();
          input.allow(row.cells().size());
          return new Row.Item(line(), encoded);
        }
      } catch (RequestException e) {
        return item.reject(line(), e);
      }
    }
    return null;
  }

  private @Nullable CsvRow nextRecord() throws MalformedFileException {
    try {
      return records.next();
    } catch (CsvParseException | UncheckedIOException e) {
      String detail = (e.getMessage() + " " + e.getCause()).toLowerCase(Locale.ROOT);
      throw malformed(
          e,
          detail.contains("buffer size")
              ? "A cell is larger than any item can be, or its closing quote is missing"
              : detail.contains("unclosed")
                  ? "A quoted cell has no closing quote"
                  : "A quoted cell has text after its closing quote. Write each quote in a value twice");
    }
  }

  static void requireSize(CsvRow row) {
    if (row.oversized()) {
      throw RequestException.validation(
          row.cells().size() == CsvRecords.COLUMNS_MAX
              ? "The row has more than " + CsvRecords.COLUMNS_MAX + " columns"
              : ItemWriter.TOO_LARGE);
    }
  }

  static RequestException wrongWidth(int cells, int columns) {
    return RequestException.validation(
        "The row has %d %s, but the header has %d"
                .formatted(cells, cells == 1 ? "column" : "columns", columns)
            + (cells > columns ? ". Put quotes around values that contain the delimiter" : ""));
  }

  /** Checks the header's names. Empty names are left to the dialect. */
  static void checkNames(List<String> names) throws MalformedFileException {
    var seen = new HashSet<String>();
    for (String name : names) {
      if (!ItemBuilder.isUnicode(name)) {
        throw new MalformedFileException(ItemBuilder.NOT_UNICODE);
      }
      if (!name.isEmpty() && !seen.add(name)) {
        throw new MalformedFileException(
            "The header has the column " + ItemBuilder.quote(name) + " twice. Rename one of them");
      }
    }
  }
}
