package dev.stator.client.data.files;

import static dev.stator.runtime.text.Figures.count;

import dev.stator.archive.text.ItemBuilder;
import dev.stator.archive.text.ItemSource;
import dev.stator.archive.text.MalformedFileException;
import dev.stator.archive.text.Row;
import dev.stator.archive.text.format.LocalFiles;
import dev.stator.model.Bytes;
import dev.stator.model.error.RequestException;
import dev.stator.model.key.IndexKeys;
import dev.stator.model.key.Keyspace;
import dev.stator.model.table.TableSchema;
import dev.stator.model.vector.VectorChecks;
import java.io.FileInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/** Reads files in order, checks each row against the table's keys, and reports what is wrong. */
final class FileImport {
  static final String NO_ROWS = "The file contains no rows.";

  private static final int NOTICES_PER_FILE_MAX = 20;

  private final TableSchema schema;
  private final ImportOptions options;
  private final Consumer<String> problems;
  private final Consumer<String> notes;
  private final long badRowsMax;
  private final DuplicateKeys keys = new DuplicateKeys();
  private final AtomicLong validRows = new AtomicLong();
  private final AtomicLong badRows = new AtomicLong();
  private final AtomicLong bytesRead = new AtomicLong();
  private long incompleteFiles;
  private long duplicates;
  private String firstDuplicate = "";
  private int notices;

  /** Receives the valid rows. */
  interface Target {
    void add(Bytes key, String file, Row.Item row) throws InterruptedException;
  }

  FileImport(
      TableSchema schema,
      ImportOptions options,
      Consumer<String> problems,
      Consumer<String> notes,
      long badRowsMax) {
    this.schema = schema;
    this.options = options;
    this.problems = problems;
    this.notes = notes;
    this.badRowsMax = badRowsMax;
  }

  void read(List<InputFile> files, InputStream standardInput, Target target)
      throws InterruptedException {
    if (files.size() > 1 && reportAmbiguous(files)) {
      problems.accept("No file was imported, because of the ambiguous ones.");
      return;
    }
    for (var file : files) {
      if (badRows.get() > badRowsMax) {
        incomplete(file.name(), "Not read, because earlier files have too many bad rows");
        continue;
      }
      notices = 0;
      var readOptions = options.forTable(schema, text -> notice(file, text));
      var format = options.format();
      var path = file.path();
      try (var source =
          LocalFiles.open(
              new Counted(path == null ? standardInput : new FileInputStream(path.toFile())),
              file.regularFile(),
              format,
              readOptions)) {
        readRows(file, source, target);
      } catch (MalformedFileException e) {
        incomplete(file.name(), withAdvice(e.reason()));
      } catch (IOException e) {
        incomplete(file.name(), "Cannot read the file: " + e.getMessage());
      }
    }
  }

  /**
   * Returns whether a file is ambiguous, before any other is imported. A pipe is checked only when
   * it is read, and the files of an export have one reading.
   */
  private boolean reportAmbiguous(List<InputFile> files) {
    var tables = new LinkedHashMap<InputFile, String>();
    for (var file : files) {
      var path = file.regularFile();
      if (path == null || file.expectedItems() != null) {
        continue;
      }
      var readOptions = options.forTable(schema, _ -> {});
      var format = options.format();
      try (var source = LocalFiles.open(Files.newInputStream(path), path, format, readOptions)) {
        tables.computeIfAbsent(file, _ -> source.table());
      } catch (IOException e) {
        // Other errors are reported when the file is read.
        if (e instanceof MalformedFileException malformed && malformed.isAmbiguous()) {
          incomplete(file.name(), malformed.reason());
        }
      }
    }
    reportOtherTables(tables);
    return incompleteFiles > 0;
  }

  /** If one file is for the target table, a file for another table is probably a mistake. */
  private void reportOtherTables(Map<InputFile, String> tables) {
    if (!tables.containsValue(schema.name())) {
      return;
    }
    tables.forEach((file, table) -> {
      if (!table.equals(schema.name())) {
        incomplete(
            file.name(),
            "The file has rows for %s, but another file has those for %s. Leave it out, or import it separately"
                .formatted(ItemBuilder.quote(table), schema.name()));
      }
    });
  }

  private void readRows(InputFile file, ItemSource source, Target target)
      throws IOException, InterruptedException {
    String name = file.name();
    long rows = 0;
    for (var row = source.next(); row != null; row = source.next(), rows++) {
      switch (row) {
        case Row.Item item -> accept(name, item, target);
        case Row.Bad bad when bad.endsFile() -> {
          incomplete(
              name + ":" + bad.line(),
              withAdvice(bad.reason()) + ". The rest of the file was not read");
          return;
        }
        case Row.Bad bad -> reject(name, bad);
      }
      if (badRows.get() > badRowsMax) {
        incomplete(name + ":" + row.line(), "Stopped after " + count(badRows.get(), "bad row"));
        return;
      }
    }
    var expected = file.expectedItems();
    if (expected != null && expected != rows) {
      incomplete(
          name,
          "The file has " + count(rows, "row") + ", but the export's manifest lists " + expected);
    } else if (expected == null && rows == 0) {
      notice(file, NO_ROWS);
    }
  }

  private void accept(String file, Row.Item row, Target target) throws InterruptedException {
    Bytes key;
    try {
      key = Keyspace.baseRow(schema, row.item());
      IndexKeys.checkItem(schema, row.item());
      VectorChecks.checkItem(schema, row.item());
    } catch (RequestException e) {
      reject(file, new Row.Bad(row.line(), e.text()));
      return;
    }
    if (keys.add(key) && duplicates++ == 0) {
      firstDuplicate = file + ":" + row.line();
    }
    validRows.incrementAndGet();
    target.add(key, file, row);
  }

  /** Reports a bad row. Thread-safe. */
  void reject(String file, Row.Bad row) {
    badRows.incrementAndGet();
    problems.accept(file + ":" + row.line() + ": " + withAdvice(row.reason()));
  }

  private static String withAdvice(String reason) {
    return reason.startsWith(ItemBuilder.NOT_UNICODE)
        ? reason
            + ". If the file has another encoding, name it, for example --encoding windows-1252"
        : reason;
  }

  private void incomplete(String place, String reason) {
    incompleteFiles++;
    problems.accept(place + ": " + reason + ".");
  }

  private void notice(InputFile file, String text) {
    if (notices <= NOTICES_PER_FILE_MAX) {
      notes.accept(
          file.name()
              + ": note: "
              + (notices++ < NOTICES_PER_FILE_MAX ? text : "Further notes are not shown."));
    }
  }

  long validRows() {
    return validRows.get();
  }

  /** Extrapolates the number of valid rows from the bytes read so far. */
  long expectedRows(long totalBytes) {
    return (long) ((double) validRows.get() * totalBytes / Math.max(bytesRead.get(), 1));
  }

  boolean succeeded() {
    return badRows.get() == 0 && incompleteFiles == 0;
  }

  /** Returns the sentences that follow the count of items in the summary. */
  List<String> findings() {
    var findings = new ArrayList<String>();
    if (duplicates > 0) {
      findings.add(
          "%s%s repeated an earlier key, first at %s; the last row of a key wins."
              .formatted(
                  keys.isFull() ? "At least " : "", count(duplicates, "row"), firstDuplicate));
    }
    if (badRows.get() > 0) {
      findings.add("Rejected " + count(badRows.get(), "bad row") + ".");
    }
    if (incompleteFiles > 0) {
      findings.add(count(incompleteFiles, "file") + " could not be read completely.");
    }
    return findings;
  }

  private final class Counted extends FilterInputStream {
    Counted(InputStream in) {
      super(in);
    }

    @Override
    public int read(byte[] buffer, int offset, int length) throws IOException {
      int count = in.read(buffer, offset, length);
      bytesRead.addAndGet(Math.max(count, 0));
      return count;
    }
  }
}
