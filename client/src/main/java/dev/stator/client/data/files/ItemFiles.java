package dev.stator.client.data.files;

import dev.stator.archive.text.json.JsonSource;
import dev.stator.client.CommandFailure;
import dev.stator.client.support.http.DynamoReply;
import dev.stator.model.Bytes;
import dev.stator.model.table.TableSchema;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/**
 * A file or downloaded export, read as {@code stator import} reads it, for callers that accept no
 * bad row. The methods throw {@link CommandFailure} for invalid options and incomplete exports.
 */
public final class ItemFiles {
  private static final int BAD_ROWS_SHOWN = 20;
  private static final int WORKERS = 16;

  private final Path path;
  private final ImportOptions options = new ImportOptions();
  private final boolean readsAllTables;

  /** The result of {@link #check}, or 0 before it. */
  private long checkedRows;

  /** Receives what a pass over the files finds. Messages start with the file and line. */
  public interface Listener {
    /** Reports a bad row or an unreadable file, on any thread. */
    void problem(String message);

    void note(String message);

    /** Called for each valid row, with its number and an estimate of the total. */
    void progress(long rows, long expectedRows);
  }

  /** Sends a BatchWriteItem request, with retries. Must be thread-safe. */
  public interface Sender {
    DynamoReply send(String body) throws InterruptedException;
  }

  /**
   * @param arguments options of {@code stator import} that say how to read a file
   * @param sourceTable the table to take from a file whose other tables the caller also reads
   */
  public ItemFiles(Path path, List<String> arguments, @Nullable String sourceTable) {
    this.path = path;
    this.readsAllTables = sourceTable != null;
    if (!arguments.isEmpty()) {
      try {
        new CommandLine(options)
            .setExpandAtFiles(false)
            .parseArgs(arguments.toArray(String[]::new));
      } catch (CommandLine.ParameterException e) {
        throw CommandFailure.usage(e.getMessage() + ".", "See: stator import --help");
      }
    }
    if (sourceTable != null) {
      options.sourceTable(sourceTable);
    }
  }

  public Path path() {
    return path;
  }

  /** Whether one table of the file has been chosen by name. */
  public boolean hasSourceTable() {
    return options.sourceTable() != null;
  }

  /** Checks every row, and writes nothing. Passes on the valid items, and returns their number. */
  public long check(TableSchema schema, Listener listener, Consumer<Bytes> items)
      throws IOException, InterruptedException {
    Consumer<String> notes =
        note -> {
          boolean aboutWholeFile =
              JsonSource.isAboutOtherTables(note) || note.endsWith(FileImport.NO_ROWS);
          if (!readsAllTables || !aboutWholeFile) {
            listener.note(note);
          }
        };
    var reader = new FileImport(schema, options, listener::problem, notes, BAD_ROWS_SHOWN);
    read(reader, InputFile.expand(path, notes), listener, (_, _, row) -> items.accept(row.item()));
    if (reader.succeeded()) {
      reader.findings().forEach(finding -> listener.note(path + ": note: " + finding));
    }
    checkedRows = reader.validRows();
    return checkedRows;
  }

  /** Writes the rows, without repeating the notes of {@link #check}. Returns their number. */
  public long write(TableSchema schema, Sender sender, Listener listener)
      throws IOException, InterruptedException {
    var reader = new FileImport(schema, options, listener::problem, _ -> {}, BAD_ROWS_SHOWN);
    try (var writer =
        new BatchWriter(schema.name(), (_, body) -> sender.send(body), WORKERS, reader::reject)) {
      read(reader, InputFile.expand(path, _ -> {}), listener, writer::add);
      writer.flush();
      return writer.written();
    }
  }

  private void read(
      FileImport reader, List<InputFile> files, Listener listener, FileImport.Target target)
      throws InterruptedException {
    long bytes = files.stream().mapToLong(InputFile::bytes).sum();
    reader.read(
        files,
        InputStream.nullInputStream(),
        (key, file, row) -> {
          if (Thread.interrupted()) {
            throw new InterruptedException();
          }
          target.add(key, file, row);
          listener.progress(
              reader.validRows(), checkedRows > 0 ? checkedRows : reader.expectedRows(bytes));
        });
  }
}
