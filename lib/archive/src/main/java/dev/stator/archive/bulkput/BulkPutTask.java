package dev.stator.archive.bulkput;

import dev.stator.archive.store.ListedObject;
import dev.stator.archive.task.TaskType;
import dev.stator.model.bulkput.BulkPutSpec;
import java.util.List;

/**
 * Continues a group of objects from a checkpoint for some seconds, and returns the next checkpoint.
 *
 * @param attempt names the report files. No other task of the job has the same number, so a late
 *     task cannot replace the reports of another
 * @param unitsPerSecond this task's share of the job's rate limit, or 0 for none
 * @param jobNumber identifies the job in receipts; 0 while the cluster version allows none
 * @param firstObject the position of the group's first object among all objects of the job
 */
public record BulkPutTask(
    String jobId,
    BulkPutSpec spec,
    List<ListedObject> objects,
    Checkpoint from,
    long attempt,
    long unitsPerSecond,
    long jobNumber,
    int firstObject) {
  public static final TaskType<BulkPutTask, Checkpoint> TYPE =
      new TaskType<>("bulk-put", TaskType.Pool.BULK, BulkPutTask.class, Checkpoint.class);
}
