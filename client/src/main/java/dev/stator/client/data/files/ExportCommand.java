package dev.stator.client.data.files;

import static dev.stator.runtime.text.Figures.count;

import dev.stator.archive.text.Compression;
import dev.stator.archive.text.ItemSink;
import dev.stator.archive.text.TextInput;
import dev.stator.archive.text.csv.CsvSink;
import dev.stator.archive.text.format.FileFormat;
import dev.stator.archive.text.ion.IonSink;
import dev.stator.archive.text.json.DynamoDbJsonSink;
import dev.stator.archive.text.json.PlainJsonSink;
import dev.stator.client.CommandFailure;
import dev.stator.client.Guarded;
import dev.stator.client.TerminalText;
import dev.stator.client.Terminals;
import dev.stator.client.support.discovery.EndpointOptions;
import dev.stator.client.support.progress.Progress;
import dev.stator.client.support.table.TableClient;
import dev.stator.client.support.table.TableClient.Description;
import dev.stator.runtime.diagnostics.SystemError;
import dev.stator.runtime.text.Figures;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code stator export}. */
@Command(
    name = "export",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Exports a table's items to a local file or standard output.",
      "It scans the table, so the result is not a snapshot of a table that is being written. "
          + "DynamoDB JSON, Ion, CSV and TSV import back to the same items; plain JSON has no sets or binary values."
    },
    footer = {
      "",
      "Exit codes: 0 if every item was exported; 1 after an error; 2 for invalid arguments.",
      "",
      "Examples:",
      "  stator export Orders orders.json.gz",
      "  stator export Orders orders.csv",
      "  stator export Orders --format jsonl | jq .total",
      "  stator export Orders open.csv --filter-expression 'attribute_not_exists(paid)'"
    })
public final class ExportCommand implements Callable<Integer> {
  /** The exit code that a shell reports after SIGPIPE. */
  private static final int EXIT_BROKEN_PIPE = 141;

  @Parameters(index = "0", paramLabel = "TABLE", description = "Table name.")
  private String table = "";

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "FILE",
      description = "File to create. Default: standard output.")
  private Path file = Path.of("-");

  @Option(
      names = "--format",
      paramLabel = "NAME",
      description =
          "dynamodb-json, json (an array), jsonl, ion, csv or tsv. Default: by the extension .csv, .tsv or .ion, otherwise dynamodb-json.")
  private @Nullable String formatName;

  @Option(
      names = "--compress",
      paramLabel = "NAME",
      description = "gzip, zstd or none. Default: by the extension .gz or .zst.")
  private @Nullable String compressionName;

  @Option(names = "--force", description = "Replace FILE if it exists.")
  private boolean force;

  @Option(
      names = "--bom",
      description =
          "Start CSV with a byte order mark, which Excel needs to recognize UTF-8, and write numbers of more than 15 digits as text.")
  private boolean byteOrderMark;

  @Option(
      names = "--eventually-consistent",
      description = "Use half the read capacity, but possibly miss the latest writes.")
  private boolean eventuallyConsistent;

  @Option(
      names = "--workers",
      paramLabel = "N",
      description =
          "Segments scanned in parallel; with 1, the order of items is stable. Default: 4.")
  private int workers = 4;

  @Mixin private final FilterOptions filters = new FilterOptions();
  @Mixin private final EndpointOptions endpoints = new EndpointOptions();

  private final StandardStreams streams;

  public ExportCommand() {
    this(StandardStreams.ofProcess());
  }

  ExportCommand(StandardStreams streams) {
    this.streams = streams;
  }

  @Override
  public Integer call() {
    return Guarded.run(() -> {
      checkOptions();
      var client = new TableClient(endpoints.routers(), table);
      var description = client.describe();
      if (description == null) {
        throw client.missing("Run 'aws dynamodb list-tables' for the names.");
      }
      var scan = new ParallelScan(client, workers, !eventuallyConsistent, filters);
      try (var report = new Progress(streams.err())) {
        if (!toTerminal()) {
          report.showItems(
              "exporting",
              scan::items,
              () -> filters.selectsAllItems() ? description.itemCount() : 0);
        }
        export(scan, description);
        summarize(report, scan);
        return 0;
      } catch (IOException e) {
        if (SystemError.BROKEN_PIPE.isCauseOf(e)) {
          return EXIT_BROKEN_PIPE;
        }
        throw new CommandFailure(
            "Cannot write " + destination() + ": " + e.getMessage() + ".",
            "The export did not complete.");
      }
    });
  }

  private void checkOptions() {
    if (workers < 1 || workers > ImportCommand.WORKERS_MAX) {
      throw CommandFailure.usage(
          "--workers must be from 1 to " + ImportCommand.WORKERS_MAX + ".",
          "See: stator export --help");
    }
    var _ = filters.members();
    var format = format();
    if (byteOrderMark && format != FileFormat.CSV && format != FileFormat.TSV) {
      throw CommandFailure.usage(
          "--bom is only for CSV and TSV.", "Remove it, or add --format csv.");
    }
    if (compression() != Compression.NONE && toTerminal()) {
      throw CommandFailure.usage(
          "Compressed output cannot be shown on a terminal.",
          "Name a file, or redirect the output.");
    }
  }

  private FileFormat format() {
    if (formatName != null) {
      return Choices.parse("--format", formatName, FileFormat.class);
    }
    String name = file.toString().toLowerCase(Locale.ROOT).replaceFirst("\\.(gz|zstd?)$", "");
    return switch (name.substring(Math.max(name.lastIndexOf('.'), 0))) {
      case ".csv" -> FileFormat.CSV;
      case ".tsv" -> FileFormat.TSV;
      case ".ion" -> FileFormat.ION;
      case ".xls", ".xlsx", ".ods", ".parquet", ".zip", ".bz2", ".xz" ->
          throw CommandFailure.usage(
              "Files such as " + file + " cannot be written.",
              "Use .csv, .tsv, .json or .ion, optionally with .gz or .zst.");
      default -> FileFormat.DYNAMODB_JSON;
    };
  }

  private Compression compression() {
    if (compressionName != null) {
      return Choices.parse("--compress", compressionName, Compression.class);
    }
    String name = file.toString().toLowerCase(Locale.ROOT);
    if (name.endsWith(".gz")) {
      return Compression.GZIP;
    }
    return name.endsWith(".zst") || name.endsWith(".zstd") ? Compression.ZSTD : Compression.NONE;
  }

  private boolean toStandardOutput() {
    return file.toString().equals("-") || file.toString().equals("/dev/stdout");
  }

  private boolean toTerminal() {
    return toStandardOutput() && Terminals.isInteractive();
  }

  private String destination() {
    return toStandardOutput() ? "standard output" : file.toString();
  }

  private void export(ParallelScan scan, Description description)
      throws IOException, InterruptedException {
    if (toStandardOutput() || OutputFile.isSpecial(file)) {
      var out = toStandardOutput() ? streams.out() : new FileOutputStream(file.toFile());
      write(scan, description, out, Path.of(System.getProperty("java.io.tmpdir")));
      return;
    }
    try (var output = new OutputFile(file, force)) {
      write(scan, description, output.open(), output.directory());
      output.commit();
    }
  }

  private void write(
      ParallelScan scan, Description description, OutputStream out, Path spoolDirectory)
      throws IOException, InterruptedException {
    try (var sink = sink(compression().compress(out), description, spoolDirectory)) {
      scan.run(sink);
      sink.finish();
    }
  }

  private ItemSink sink(OutputStream out, Description description, Path spoolDirectory)
      throws IOException {
    if (byteOrderMark) {
      out.write(String.valueOf(TextInput.BYTE_ORDER_MARK).getBytes(StandardCharsets.UTF_8));
    }
    var format = format();
    return switch (format) {
      case DYNAMODB_JSON -> new DynamoDbJsonSink(out);
      case JSON, JSONL -> new PlainJsonSink(out, format == FileFormat.JSON);
      case ION -> new IonSink(out);
      case CSV, TSV ->
          new CsvSink(
              out,
              format == FileFormat.CSV ? ',' : '\t',
              byteOrderMark,
              description.schema().keys(),
              spoolDirectory,
              toTerminal() ? TerminalText::escape : UnaryOperator.identity());
    };
  }

  private void summarize(Progress report, ParallelScan scan) {
    report.close();
    var format = format();
    report.say(
        Figures.format(
            "Exported %s from %s to %s as %s in %.1f s.",
            count(scan.items(), "item"),
            table,
            destination(),
            Choices.label(format),
            report.seconds()));
    if ((format == FileFormat.JSON || format == FileFormat.JSONL)
        && scan.itemsWithSetsOrBinary() > 0) {
      report.say(
          "Warning: in "
              + count(scan.itemsWithSetsOrBinary(), "item")
              + ", sets became arrays or binary values became base64 strings. To keep the types, use --format dynamodb-json.");
    }
  }
}
