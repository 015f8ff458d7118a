package dev.stator.archive.load;

import dev.stator.archive.cut.SnapshotPart;
import dev.stator.archive.task.TaskType;
import dev.stator.model.key.KeyRange;
import dev.stator.model.load.LoadTarget;

/**
 * The task that loads the rows of a snapshot's part into a recreated partition.
 *
 * @param range only these row keys are loaded
 * @param beforeTerm the partition rejects the rows from this Raft term on
 * @param mapVersion of a cluster map that has the table
 */
public record PartRefill(
    LoadTarget target, SnapshotPart part, KeyRange range, long beforeTerm, long mapVersion) {
  public static final TaskType<PartRefill, PartRestore.Result> TASK =
      new TaskType<>("refill-part", TaskType.Pool.BULK, PartRefill.class, PartRestore.Result.class);
}
