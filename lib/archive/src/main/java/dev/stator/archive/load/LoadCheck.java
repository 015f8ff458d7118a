package dev.stator.archive.load;

import dev.stator.archive.task.TaskType;
import dev.stator.model.load.LoadTarget;

/**
 * The result of the last task of a load, which waits for the table's global indexes.
 *
 * @param items the number of items in the table
 */
public record LoadCheck(long items) {
  public static final TaskType<LoadTarget, LoadCheck> TASK =
      new TaskType<>("load-check", TaskType.Pool.SHORT, LoadTarget.class, LoadCheck.class);
}
