package dev.stator.storage.bulkput;

import dev.stator.archive.bulkput.Checkpoint;
import dev.stator.archive.task.DataJobException;
import dev.stator.archive.text.PutSource;
import dev.stator.archive.text.Row;
import dev.stator.expression.BulkConditionParser;
import dev.stator.model.Bytes;
import dev.stator.model.bulkput.ConditionText;
import dev.stator.model.error.RequestException;
import dev.stator.model.key.IndexKeys;
import dev.stator.model.key.Keyspace;
import dev.stator.model.table.TableSchema;
import dev.stator.model.vector.VectorChecks;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Validates the records of one object, and writes them one buffer at a time. Used by one thread.
 */
final class ObjectLoader {
  /** The objects and array headers of a buffered put. */
  private static final int PUT_OVERHEAD_BYTES = 200;

  private final PutSource source;
  private final int object;
  private final TableSchema table;
  private final Supplier<BulkConditionParser> conditions;
  private final PutResults results;
  private final List<PendingPut> buffer = new ArrayList<>();
  private long bufferedBytes;
  private long bufferedUnits;
  private long records;
  private Checkpoint.State state = Checkpoint.State.OPEN;

  /**
   * @param object the object's position among all objects of the job
   */
  ObjectLoader(
      PutSource source,
      int object,
      TableSchema table,
      Supplier<BulkConditionParser> conditions,
      PutResults results) {
    this.source = source;
    this.object = object;
    this.table = table;
    this.conditions = conditions;
    this.results = results;
  }

  /** Returns the number of records that were skipped, written or reported. */
  long records() {
    return records;
  }

  Checkpoint.State state() {
    return state;
  }

  /** Reads past the records of earlier tasks. Compressed objects have no other way to seek. */
  void skip(long count) throws IOException, InterruptedException {
    for (; records < count; records++) {
      var row = source.next();
      if (row == null || (row instanceof Row.Bad bad && bad.endsFile())) {
        throw new DataJobException(
            BulkPutTaskHandler.OBJECT_MODIFIED,
            "An input object has fewer records than when it was first read.");
      }
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
    }
  }

  /**
   * Processes the next records.
   *
   * @param unitsMax limits the write units in the table, and so the time under a rate limit
   */
  void loadNext(PutSender sender, Pacing pacing, long unitsMax)
      throws IOException, InterruptedException {
    while (state == Checkpoint.State.OPEN
        && bufferedBytes < pacing.bufferBytes()
        && bufferedUnits < unitsMax) {
      readRecord();
      pacing.work().pace();
    }
    sender.send(buffer);
    buffer.clear();
    bufferedBytes = 0;
    bufferedUnits = 0;
  }

  private void readRecord() throws IOException {
    bufferedBytes += PUT_OVERHEAD_BYTES;
    switch (source.next()) {
      case null -> state = Checkpoint.State.COMPLETE;
      case Row.Item row -> add(records++, row.item(), source.condition());
      case Row.Bad bad when bad.endsFile() -> {
        results.invalid(null, endOfObjectMessage(bad), null);
        state = Checkpoint.State.MALFORMED;
      }
      case Row.Bad bad -> results.invalid(records++, bad.reason(), null);
    }
  }

  /** Programs detect an abandoned object by the last sentence, which is DynamoDB's. */
  private static String endOfObjectMessage(Row.Bad bad) {
    String reason = bad.reason().endsWith(".") ? bad.reason() : bad.reason() + ".";
    return "Line " + bad.line() + ": " + reason + " Remainder of the file will not be processed.";
  }

  /** Checks what the router checks for PutItem. The partition checks the rest. */
  private void add(long index, Bytes item, @Nullable ConditionText text) throws IOException {
    PendingPut put;
    try {
      var condition = text == null ? null : conditions.get().parse(text, table);
      put = new PendingPut(object, index, Keyspace.baseRow(table, item), item, condition);
      IndexKeys.checkItem(table, item);
      VectorChecks.checkItem(table, item);
    } catch (RequestException e) {
      results.invalid(index, e.text(), item);
      return;
    }
    buffer.add(put);
    bufferedBytes += put.rowKey.length() + item.length() + (text == null ? 0 : text.heapBytes());
    bufferedUnits += put.unitsMin(table);
  }
}
