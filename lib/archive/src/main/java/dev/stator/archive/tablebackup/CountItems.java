package dev.stator.archive.tablebackup;

import dev.stator.archive.cut.SnapshotPart;
import dev.stator.archive.task.TaskType;
import dev.stator.model.tablebackup.BackupRecord;

/** Asks a node for the number and size of the items in one part of a snapshot. */
public record CountItems(SnapshotPart part) {
  public static final int SINCE_VERSION = 4;

  public static final TaskType<CountItems, BackupRecord.Size> TASK =
      new TaskType<>("count-items", TaskType.Pool.BULK, CountItems.class, BackupRecord.Size.class);
}
