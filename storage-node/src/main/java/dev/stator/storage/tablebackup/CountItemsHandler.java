package dev.stator.storage.tablebackup;

import dev.stator.archive.cut.SnapshotReader;
import dev.stator.archive.tablebackup.CountItems;
import dev.stator.archive.task.TaskType;
import dev.stator.model.item.Items;
import dev.stator.model.tablebackup.BackupRecord;
import dev.stator.runtime.admission.BackgroundPacer;
import dev.stator.storage.datatask.DataTaskHandler;
import dev.stator.storage.datatask.TaskContext;
import dev.stator.storage.replica.Replicas;
import java.io.IOException;

/** Counts the items that a restore of one part would load. */
record CountItemsHandler(Replicas replicas)
    implements DataTaskHandler<CountItems, BackupRecord.Size> {
  @Override
  public TaskType<CountItems, BackupRecord.Size> type() {
    return CountItems.TASK;
  }

  @Override
  public BackgroundPacer.Work startWork(CountItems request, BackgroundPacer pacer) {
    return BackupTasks.startWork(replicas.map(), pacer);
  }

  @Override
  public BackupRecord.Size run(CountItems request, TaskContext context)
      throws IOException, InterruptedException {
    try (var rows =
        SnapshotReader.open(
            request.part(), context.stores().archive(), context.keys(), context.scratch())) {
      for (var row = rows.next(); row != null; row = rows.next()) {
        context.advance(1, Items.size(row.item()));
      }
    }
    return new BackupRecord.Size(context.items(), context.bytes());
  }
}
