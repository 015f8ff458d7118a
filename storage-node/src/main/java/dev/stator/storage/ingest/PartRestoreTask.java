package dev.stator.storage.ingest;

import dev.stator.archive.cut.SnapshotReader;
import dev.stator.archive.load.PartRestore;
import dev.stator.archive.task.TaskType;
import dev.stator.runtime.admission.BackgroundPacer;
import dev.stator.storage.datatask.DataTaskHandler;
import dev.stator.storage.datatask.TaskContext;
import dev.stator.storage.feature.NodeContext;
import java.io.IOException;

/** Reads one part of a snapshot and sends its rows to the new table. */
public final class PartRestoreTask implements DataTaskHandler<PartRestore, PartRestore.Result> {
  private final NodeContext node;

  public PartRestoreTask(NodeContext node) {
    this.node = node;
  }

  @Override
  public TaskType<PartRestore, PartRestore.Result> type() {
    return PartRestore.TASK;
  }

  /** An application may be waiting for the table. */
  @Override
  public BackgroundPacer.Work startWork(PartRestore request, BackgroundPacer pacer) {
    return pacer.startUrgent();
  }

  @Override
  public PartRestore.Result run(PartRestore request, TaskContext context)
      throws IOException, InterruptedException {
    long items = 0;
    try (var loader = BulkLoader.open(node, request.target(), context.work());
        var reader =
            SnapshotReader.open(
                request.part(), context.stores().archive(), context.keys(), context.scratch())) {
      for (var row = reader.next(); row != null; row = reader.next()) {
        loader.addRow(row.key(), row.item());
        context.advance(1, row.item().length());
        items++;
      }
      loader.finish();
    }
    return new PartRestore.Result(items);
  }
}
