package dev.stator.client.data.files;

import static dev.stator.runtime.text.Figures.count;

import dev.stator.archive.text.json.JsonItemWriter;
import dev.stator.client.CommandFailure;
import dev.stator.client.Guarded;
import dev.stator.client.TerminalText;
import dev.stator.client.support.discovery.EndpointOptions;
import dev.stator.client.support.progress.Progress;
import dev.stator.client.support.table.TableClient;
import dev.stator.model.table.KeyAttribute;
import dev.stator.model.table.KeyType;
import dev.stator.model.table.TableSchema;
import dev.stator.runtime.text.Figures;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code stator import}. */
@Command(
    name = "import",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Imports items from local files into a table.",
      "Reads CSV, TSV, JSON, JSON Lines, DynamoDB JSON, Ion, the output of 'aws dynamodb scan', batch-write-item files, NoSQL Workbench models and downloaded exports, with or without gzip or zstd. "
          + "A row replaces the item that has its key. Bad rows are reported by file and line, and the others are imported."
    },
    footer = {
      "",
      "Exit codes: 0 if every row was imported; 1 after a bad row or another error; 2 for invalid arguments.",
      "",
      "Examples:",
      "  stator import Products products.csv --create id --type price=N --dry-run",
      "  stator import Products products.csv --create id --type price=N",
      "  stator import Orders AWSDynamoDB/01700000000000-1a2b3c4d",
      "  aws dynamodb scan --table-name Orders | stator import Orders -"
    })
public final class ImportCommand implements Callable<Integer> {
  static final int WORKERS_MAX = 64;

  @Parameters(index = "0", paramLabel = "TABLE", description = "Table name.")
  private String table = "";

  @Parameters(
      index = "1..*",
      arity = "1..*",
      paramLabel = "FILE",
      description = "Files or directories, or - for standard input.")
  private List<Path> paths = List.of();

  @Option(
      names = "--create",
      paramLabel = "KEY[,SORTKEY]",
      description =
          "Create the table with these keys if it is missing. Each is NAME (a string), NAME:N or NAME:B.")
  private @Nullable String create;

  @Option(
      names = "--dry-run",
      description =
          "Check every row and print the first items, but write nothing. With --create, no server is needed.")
  private boolean dryRun;

  @Option(
      names = "--show",
      paramLabel = "N",
      description = "Items that --dry-run prints. Default: 3.")
  private long show = 3;

  @Mixin private final ImportOptions options = new ImportOptions();

  @Option(
      names = "--max-bad-rows",
      paramLabel = "N",
      description = "Stop when there are more bad rows. Default: no limit.")
  private long badRowsMax = Long.MAX_VALUE;

  @Option(names = "--workers", paramLabel = "N", description = "Concurrent requests. Default: 16.")
  private int workers = 16;

  @Mixin private final EndpointOptions endpoints = new EndpointOptions();

  private final StandardStreams streams;
  private boolean tableReady;

  public ImportCommand() {
    this(StandardStreams.ofProcess());
  }

  ImportCommand(StandardStreams streams) {
    this.streams = streams;
  }

  @Override
  public Integer call() {
    return Guarded.run(() -> {
      if (workers < 1 || workers > WORKERS_MAX || badRowsMax < 0) {
        throw CommandFailure.usage(
            "--workers must be from 1 to " + WORKERS_MAX + ", and --max-bad-rows at least 0.",
            "See: stator import --help");
      }
      var newKeys = keysToCreate();
      var files = files();
      if (dryRun && !newKeys.isEmpty()) {
        return check(TableClient.schema(table, newKeys), files);
      }
      var client = new TableClient(endpoints.routers(), table);
      var existing = client.describe();
      if (existing == null && newKeys.isEmpty()) {
        throw client.missing(
            "To create it, add --create with its key, for example --create id or --create artist,year:N.");
      }
      var schema = existing == null ? TableClient.schema(table, newKeys) : existing.schema();
      requireKeys(schema, newKeys);
      tableReady = existing != null && !existing.creating();
      return dryRun ? check(schema, files) : write(client, schema, files);
    });
  }

  private List<InputFile> files() throws IOException {
    var files = new ArrayList<InputFile>();
    for (var path : paths) {
      files.addAll(
          InputFile.expand(path, note -> streams.err().println(TerminalText.escape(note))));
    }
    return files;
  }

  private List<KeyAttribute> keysToCreate() {
    if (create == null) {
      return List.of();
    }
    var keys = new ArrayList<KeyAttribute>();
    for (String key : create.split(",", -1)) {
      int separator = Math.max(key.lastIndexOf(':'), key.lastIndexOf('='));
      var type =
          separator < 0
              ? KeyType.S
              : Choices.parse(
                  "The key type of --create", key.substring(separator + 1).strip(), KeyType.class);
      keys.add(new KeyAttribute((separator < 0 ? key : key.substring(0, separator)).strip(), type));
    }
    if (keys.size() > 2
        || keys.stream().map(KeyAttribute::name).filter(name -> !name.isEmpty()).distinct().count()
            < keys.size()) {
      throw CommandFailure.usage(
          "--create takes a partition key and an optional sort key.",
          "For example: --create artist,year:N");
    }
    return List.copyOf(keys);
  }

  private void requireKeys(TableSchema schema, List<KeyAttribute> keys) {
    if (!keys.isEmpty() && !keys.equals(schema.keys())) {
      throw new CommandFailure(
          "Table " + table + " exists with the key " + keyText(schema) + ".",
          "Remove --create, or use another table.");
    }
  }

  private static String keyText(TableSchema schema) {
    return schema.keys().stream()
        .map(key -> key.name() + ":" + key.type())
        .collect(Collectors.joining(","));
  }

  private int check(TableSchema schema, List<InputFile> files) throws InterruptedException {
    try (var report = new Progress(streams.err())) {
      var reader = new FileImport(schema, options, report::say, report::say, badRowsMax);
      var out = new PrintStream(streams.out(), false, StandardCharsets.UTF_8);
      long bytes = totalBytes(files);
      report.showItems("checking", reader::validRows, () -> reader.expectedRows(bytes));
      reader.read(
          files,
          streams.in(),
          (_, _, row) -> {
            if (reader.validRows() <= show) {
              out.println(TerminalText.escape(JsonItemWriter.itemText(row.item())));
            }
          });
      return summarize(
          report,
          reader,
          "Dry run: "
              + count(reader.validRows(), "row")
              + " would be imported into "
              + table
              + ".");
    }
  }

  private int write(TableClient client, TableSchema schema, List<InputFile> files)
      throws InterruptedException {
    try (var report = new Progress(streams.err())) {
      var reader = new FileImport(schema, options, report::say, report::say, badRowsMax);
      var writer =
          new BatchWriter(
              table,
              (worker, body) -> client.call(worker, "BatchWriteItem", body),
              workers,
              reader::reject);
      long bytes = totalBytes(files);
      report.showItems("importing", writer::written, () -> reader.expectedRows(bytes));
      try (writer) {
        // The table is created late, so that a file with a wrong header leaves no table behind.
        reader.read(
            files,
            streams.in(),
            (key, file, row) -> {
              prepareTable(client, schema, report);
              writer.add(key, file, row);
            });
        if (reader.succeeded()) {
          prepareTable(client, schema, report);
        }
        writer.flush();
      } catch (CommandFailure e) {
        if (reader.validRows() > 0) {
          report.say(
              "The import stopped after at least "
                  + count(writer.written(), "row")
                  + ". Repeating it writes them again.");
        }
        throw e;
      }
      return summarize(
          report,
          reader,
          Figures.format(
              "Imported %s into %s in %.1f s.",
              count(writer.written(), "row"), table, report.seconds()));
    }
  }

  private void prepareTable(TableClient client, TableSchema schema, Progress report)
      throws InterruptedException {
    if (tableReady) {
      return;
    }
    if (create != null) {
      client.create(schema.keys(), 1);
    }
    report.say(
        (create != null ? "Creating" : "Waiting for")
            + " table "
            + table
            + " with the key "
            + keyText(schema)
            + ".");
    requireKeys(client.awaitCreated().schema(), schema.keys());
    tableReady = true;
  }

  private static long totalBytes(List<InputFile> files) {
    return files.stream().mapToLong(InputFile::bytes).sum();
  }

  private static int summarize(Progress report, FileImport reader, String result) {
    report.close();
    report.say(result);
    reader.findings().forEach(report::say);
    return reader.succeeded() ? 0 : 1;
  }
}
