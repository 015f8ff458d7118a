package dev.stator.storage.tableimport;

import dev.stator.archive.tableimport.ImportTask;
import dev.stator.archive.task.DataJobException;
import dev.stator.archive.task.TaskType;
import dev.stator.archive.text.Compression;
import dev.stator.archive.text.ItemSource;
import dev.stator.archive.text.Row;
import dev.stator.archive.text.format.AwsFormats;
import dev.stator.model.tableimport.ImportCounts;
import dev.stator.storage.datatask.DataTaskHandler;
import dev.stator.storage.datatask.TaskContext;
import dev.stator.storage.feature.NodeContext;
import dev.stator.storage.ingest.BulkLoader;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Streams objects into a new table. An invalid row is counted, logged and skipped. An object that
 * cannot be read to its end fails the job, because the number of lost items would be unknown.
 */
public final class ImportTaskHandler implements DataTaskHandler<ImportTask, ImportTask.Result> {
  private static final Logger LOG = LoggerFactory.getLogger(ImportTaskHandler.class);
  private static final int ERRORS_LOGGED = 1_000;
  private static final Pattern CONTROL_CHARACTERS =
      Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]");

  /** A reason's own words. Text from the file follows a colon, a quote or a bracket. */
  private static final Pattern BEFORE_VALUES =
      Pattern.compile(
          "(?:(?:One or more parameter values|Invalid JSON)[a-z ]*[:.] )?[^:\"'(\\[{]*");

  private final NodeContext node;

  public ImportTaskHandler(NodeContext node) {
    this.node = node;
  }

  @Override
  public TaskType<ImportTask, ImportTask.Result> type() {
    return ImportTask.TYPE;
  }

  @Override
  public ImportTask.Result run(ImportTask task, TaskContext context)
      throws IOException, InterruptedException {
    var source = task.source();
    var bucket = context.stores().bucket(source.bucket(), source.owner());
    var errors = new Errors(task.target().name(), context.keys().encrypts());
    try (var loader = BulkLoader.open(node, task.target(), context.work())) {
      for (String object : task.objects()) {
        try (var in = bucket.get(object);
            var rows = open(task, in)) {
          load(source.url(object), rows, loader, errors, context);
        }
      }
      loader.finish();
    }
    return new ImportTask.Result(
        new ImportCounts(context.items(), errors.count, context.bytes()), errors.first);
  }

  private static ItemSource open(ImportTask task, InputStream in) throws IOException {
    var source = task.source();
    var compression = Compression.valueOf(source.compression());
    return switch (source.format()) {
      case "DYNAMODB_JSON" -> AwsFormats.readDynamoDbJson(in, compression);
      case "ION" -> AwsFormats.readIon(in, compression);
      case "CSV" ->
          AwsFormats.readCsv(
              in, compression, source.delimiter(), source.headers(), task.keyAttributes());
      default -> throw new IllegalArgumentException("Unknown input format " + source.format());
    };
  }

  private static void load(
      String url, ItemSource rows, BulkLoader loader, Errors errors, TaskContext context)
      throws IOException, InterruptedException {
    long bytesBefore = context.bytes();
    for (var row = rows.next(); row != null; row = rows.next()) {
      switch (row) {
        case Row.Item(long line, var item) -> {
          String reason = loader.addItem(item);
          if (reason != null) {
            errors.add(errors.describe(url, line, reason));
          }
        }
        case Row.Bad(long line, var reason, boolean endsFile) -> {
          if (endsFile) {
            throw new DataJobException(
                ImportTask.ITEM_VALIDATION_ERROR,
                "An object cannot be read to its end, so nothing was imported. "
                    + errors.describe(url, line, reason));
          }
          errors.add(errors.describe(url, line, reason));
        }
      }
      context.advance(1, bytesBefore + rows.bytesRead() - context.bytes());
    }
    context.advance(0, bytesBefore + rows.bytesRead() - context.bytes());
  }

  private static final class Errors {
    private final String table;
    private final boolean hidesValues;
    private final List<String> first = new ArrayList<>();
    private long count;

    Errors(String table, boolean hidesValues) {
      this.table = table;
      this.hidesValues = hidesValues;
    }

    /** The result goes to the log and the cluster map, which are not encrypted. */
    String describe(String url, long line, String reason) {
      var words = BEFORE_VALUES.matcher(reason);
      String shown = hidesValues && words.lookingAt() ? words.group().strip() : reason;
      return CONTROL_CHARACTERS.matcher(url + ", line " + line + ": " + shown).replaceAll("?");
    }

    void add(String error) {
      if (++count <= ImportTask.ERRORS_RETURNED) {
        first.add(error);
      }
      if (count <= ERRORS_LOGGED) {
        LOG.warn("The import of table {} skips {}", table, error);
      }
    }
  }
}
