package dev.stator.archive.tablebackup;

import dev.stator.archive.cut.Base;
import dev.stator.archive.file.ArchiveKey;
import dev.stator.archive.task.TaskType;
import dev.stator.model.key.KeyRange;

/**
 * Asks a partition's leader to copy the first items of a range to one row file.
 *
 * @param range relative keys. The partition must hold the start, but need not hold the rest.
 * @param namePrefix the start of the file's name
 */
public record CopyChunk(
    long partitionId, int tableId, KeyRange range, ArchiveKey key, String namePrefix) {
  public static final TaskType<CopyChunk, Copied> TASK =
      new TaskType<>("copy-chunk", TaskType.Pool.BULK, CopyChunk.class, Copied.class);

  /**
   * @param chunk starts where the requested range starts
   * @param itemBytes the sum of the items' sizes as DynamoDB counts them
   */
  public record Copied(Base.Chunk chunk, long itemBytes) {}
}
