package dev.stator.storage.bulkput;

import dev.stator.archive.bulkput.BulkPutTask;
import dev.stator.archive.bulkput.Checkpoint;
import dev.stator.archive.bulkput.ReportWriter;
import dev.stator.archive.store.ObjectStores;
import dev.stator.model.Bytes;
import dev.stator.model.bulkput.BulkPutCounts;
import dev.stator.model.bulkput.BulkPutSpec;
import dev.stator.model.table.TableSchema;
import dev.stator.model.write.IndexEffects;
import dev.stator.model.write.Outcome;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Counts the results of one task's records, and reports those that are not written. Thread-safe.
 */
final class PutResults implements AutoCloseable {
  /** Stands for the index of an error that ends its object. */
  private static final long END_OF_OBJECT = Long.MAX_VALUE;

  private final TableSchema table;
  private final ReportWriter errors;
  private final ReportWriter conditionFailures;
  private final Map<String, Long> units = new HashMap<>();

  /** The reported records of the current object that no checkpoint covers: about one buffer. */
  private final NavigableSet<Long> reportedAhead;

  private String objectName = "";
  private long failed;
  private @Nullable IOException reportFailure;

  PutResults(ObjectStores stores, BulkPutTask task, TableSchema table) {
    this.table = table;
    this.reportedAhead = new TreeSet<>(task.from().reportedAhead());
    this.errors = new ReportWriter(stores, task, BulkPutSpec.OutputType.ERROR);
    this.conditionFailures =
        new ReportWriter(stores, task, BulkPutSpec.OutputType.CONDITION_CHECK_FAILURE);
  }

  boolean reportsOldImages() {
    return conditionFailures.isRequested();
  }

  synchronized void beginObject(String name) {
    objectName = name;
    failed = 0;
    units.clear();
  }

  /** Notes that the task's checkpoint has reached a position in the current object. */
  synchronized void advanceTo(Checkpoint.Position position) {
    if (position.state() == Checkpoint.State.OPEN) {
      reportedAhead.headSet(position.records()).clear();
    } else {
      reportedAhead.clear();
    }
  }

  synchronized List<Long> reportedAhead() {
    return List.copyOf(reportedAhead);
  }

  /** Returns the failures and the write units since {@link #beginObject}. */
  synchronized BulkPutCounts counts() {
    return new BulkPutCounts(0, failed, 0, units);
  }

  /**
   * @param index null if the error ends the object
   */
  synchronized void invalid(@Nullable Long index, String message, @Nullable Bytes item)
      throws IOException {
    failed++;
    report(errors, new ReportWriter.Line(objectName, index, message, item, null));
  }

  /** Returns the write units. */
  synchronized long conditionFailed(PendingPut put, Outcome.ConditionFailed outcome)
      throws IOException {
    report(
        conditionFailures,
        new ReportWriter.Line(
            objectName, put.index, "The conditional request failed", put.item, outcome.existing()));
    return add(BulkPutCounts.TABLE, outcome.units());
  }

  /** Returns the write units in the table and its indexes. */
  synchronized long written(long tableUnits, @Nullable IndexEffects effects) {
    long total = add(BulkPutCounts.TABLE, tableUnits);
    if (effects == null) {
      return total;
    }
    for (int i = 0; i < effects.localUnits().size(); i++) {
      total +=
          add(
              BulkPutCounts.LOCAL_INDEX + table.localIndexes().get(i).name(),
              effects.localUnits().get(i));
    }
    for (var each : effects.globalUnits()) {
      var index = table.globalIndex(each.indexId());
      total +=
          index == null
              ? each.units()
              : add(BulkPutCounts.GLOBAL_INDEX + index.name(), each.units());
    }
    for (var each : effects.vectorBytes()) {
      var index = table.vectorIndex(each.indexId());
      if (index != null) {
        add(BulkPutCounts.VECTOR_INDEX + index.name(), each.bytes());
      }
    }
    return total;
  }

  private void report(ReportWriter writer, ReportWriter.Line line) throws IOException {
    if (!writer.isRequested()
        || !reportedAhead.add(Objects.requireNonNullElse(line.index(), END_OF_OBJECT))) {
      return;
    }
    try {
      writer.write(line);
    } catch (IOException e) {
      reportFailure = e;
      throw e;
    }
  }

  private long add(String name, long added) {
    if (added > 0) {
      units.merge(name, added, Long::sum);
    }
    return added;
  }

  synchronized boolean hasUncommittedLines() {
    return errors.hasUncommittedLines() || conditionFailures.hasUncommittedLines();
  }

  /** Makes the reports durable. Fails if a line could not be written. */
  synchronized void commit() throws IOException {
    if (reportFailure != null) {
      throw reportFailure;
    }
    errors.commit();
    conditionFailures.commit();
  }

  @Override
  public synchronized void close() {
    errors.close();
    conditionFailures.close();
  }
}
