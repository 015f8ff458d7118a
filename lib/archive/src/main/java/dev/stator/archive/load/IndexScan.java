package dev.stator.archive.load;

import dev.stator.archive.task.TaskType;
import dev.stator.model.Bytes;
import dev.stator.model.key.KeyRange;
import dev.stator.model.load.LoadTarget;
import java.util.Map;

/**
 * The task that scans a range of a table's items, or of one global index, for an index repair.
 *
 * @param indexRows whether the range holds the index's rows instead of the table's items
 * @param range within one slice
 * @param repairedBuckets a bit set of the {@link RowBuckets} whose rows are repaired. If it is
 *     empty, the task only computes digests
 */
public record IndexScan(
    LoadTarget table, int indexId, boolean indexRows, KeyRange range, Bytes repairedBuckets) {
  public static final TaskType<IndexScan, Result> TASK =
      new TaskType<>(
          "scan-index", TaskType.Pool.BULK, IndexScan.class, Result.class, /* usesStore= */ false);

  public IndexScan withRange(KeyRange other) {
    return new IndexScan(table, indexId, indexRows, other, repairedBuckets);
  }

  /**
   * @param rows the number of index rows that the range has or implies
   * @param sums the sum of their hashes in each bucket that has any
   */
  public record Result(long rows, Map<Integer, Long> sums) {}
}
