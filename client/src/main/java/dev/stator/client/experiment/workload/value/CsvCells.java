package dev.stator.client.experiment.workload.value;

import dev.stator.archive.text.ItemSource;
import dev.stator.archive.text.MalformedFileException;
import dev.stator.archive.text.ReadOptions;
import dev.stator.archive.text.Row;
import dev.stator.archive.text.format.FileFormat;
import dev.stator.archive.text.format.LocalFiles;
import dev.stator.client.TerminalText;
import dev.stator.client.experiment.yaml.YamlValue;
import dev.stator.model.Bytes;
import dev.stator.model.item.ItemReader;
import dev.stator.model.item.ValueType;
import dev.stator.model.table.KeyAttribute;
import dev.stator.model.table.KeyType;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Reads one column of a file as {@code stator import} does, which detects its dialect. */
final class CsvCells {
  /** Limits the memory of one column. Each cell also counts with its overhead. */
  private static final long BYTES_MAX = 128 << 20;

  private static final int CELL_OVERHEAD_BYTES = 64;

  private CsvCells() {}

  /**
   * @param place the value that errors name in addition to the file's line
   */
  static List<String> read(Path file, String column, YamlValue place, Consumer<String> notes) {
    var options =
        new ReadOptions(
            "values",
            null,
            List.of(new KeyAttribute(column, KeyType.S)),
            List.of(),
            Map.of(),
            null,
            null,
            null,
            List.of(),
            0,
            null,
            null,
            note -> notes.accept(TerminalText.escape(file + ": note: " + note)));
    try (var rows = LocalFiles.open(Files.newInputStream(file), file, FileFormat.CSV, options)) {
      return cells(rows, file, column, place);
    } catch (MalformedFileException e) {
      throw place.error(file + ": " + withoutOptions(e.reason()));
    } catch (IOException e) {
      throw place.error("Cannot read " + file + ": " + e.getMessage() + ".");
    }
  }

  private static List<String> cells(ItemSource rows, Path file, String column, YamlValue place)
      throws IOException {
    var cells = new ArrayList<String>();
    long bytes = 0;
    for (var row = rows.next(); row != null; row = rows.next()) {
      String cell =
          switch (row) {
            case Row.Item item -> cell(item.item(), column);
            case Row.Bad bad ->
                throw place.error(file + ":" + bad.line() + ": " + withoutOptions(bad.reason()));
          };
      if (cell.isEmpty()) {
        throw place.error(file + ":" + row.line() + ": The column '" + column + "' is empty.");
      }
      bytes += cell.length() + CELL_OVERHEAD_BYTES;
      if (bytes > BYTES_MAX) {
        throw place.error(
            file + ":" + row.line() + ": The file is too large. End it before this line.");
      }
      cells.add(cell);
    }
    if (cells.isEmpty()) {
      throw place.error(file + " has no rows.");
    }
    return cells;
  }

  private static String cell(Bytes item, String column) {
    var reader = new ItemReader(item);
    for (int left = reader.enterItem(); left > 0; left--) {
      reader.readName();
      if (reader.text().equals(column) && reader.type() == ValueType.S) {
        reader.readScalar();
        return reader.text();
      }
      reader.skip();
    }
    return "";
  }

  /** Replaces the advice about options of {@code stator import}, which a workload does not have. */
  private static String withoutOptions(String reason) {
    return reason.replace("the table's key ", "").replaceFirst("\\. [^.]* --[a-z].*", "")
        + ". The file must be CSV in UTF-8, with a header.";
  }
}
