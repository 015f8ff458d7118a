package dev.stator.archive.load;

import dev.stator.archive.cut.SnapshotPart;
import dev.stator.archive.task.TaskType;
import dev.stator.model.load.LoadTarget;

/** The task that loads one part of a snapshot into a new table. */
public record PartRestore(LoadTarget target, SnapshotPart part) {
  public static final TaskType<PartRestore, Result> TASK =
      new TaskType<>("restore-part", TaskType.Pool.BULK, PartRestore.class, Result.class);

  /** The number of items in the part. */
  public record Result(long items) {}
}
