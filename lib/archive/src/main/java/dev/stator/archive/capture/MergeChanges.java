package dev.stator.archive.capture;

import dev.stator.archive.file.ArchiveKey;
import dev.stator.archive.file.ArchiveKeys;
import dev.stator.archive.file.ChangeFileReader;
import dev.stator.archive.file.FileRef;
import dev.stator.archive.store.ObjectStore;
import dev.stator.archive.task.TaskType;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Asks a node to rewrite many small change files as a few. Every change is kept.
 *
 * @param prefix starts the name of each new file
 */
public record MergeChanges(List<FileRef> files, ArchiveKey key, String prefix) {
  public static final TaskType<MergeChanges, Merged> TASK =
      new TaskType<>("merge-changes", TaskType.Pool.BULK, MergeChanges.class, Merged.class);

  private static final int FILES_MAX = 500;
  private static final long FILE_BYTES_MAX = 64 << 20;

  /** Bounds the size of a request, in which keys can be large. */
  private static final long KEY_BYTES_MAX = 256 << 10;

  /** The new files. */
  public record Merged(List<FileRef> files) {}

  /**
   * Divides files among tasks by key. Each new file then covers a narrow range, so that a restore
   * can still be divided into parts.
   */
  public static List<MergeChanges> divide(List<FileRef> files, ArchiveKey key, String prefix) {
    var tasks = new ArrayList<MergeChanges>();
    var group = new ArrayList<FileRef>();
    long fileBytes = 0;
    long keyBytes = 0;
    for (var file : files.stream().sorted(Comparator.comparing(FileRef::firstKey)).toList()) {
      group.add(file);
      fileBytes += file.bytes();
      keyBytes += file.firstKey().length() + file.lastKey().length();
      if (group.size() == FILES_MAX || fileBytes >= FILE_BYTES_MAX || keyBytes >= KEY_BYTES_MAX) {
        tasks.add(new MergeChanges(List.copyOf(group), key, prefix));
        group.clear();
        fileBytes = 0;
        keyBytes = 0;
      }
    }
    if (!group.isEmpty()) {
      tasks.add(new MergeChanges(List.copyOf(group), key, prefix));
    }
    return tasks;
  }

  /**
   * Reads and verifies every file, and writes new ones with up to about 64 MiB of changes each.
   *
   * @param scratch holds the changes of one new file, if they do not fit in memory
   * @param pace called after each change
   */
  public Merged run(ObjectStore store, ArchiveKeys keys, ObjectStore scratch, Runnable pace)
      throws IOException, InterruptedException {
    var fileKey = keys.open(key);
    var merged = new ChangeFiles(store, prefix, fileKey, new BatchMerger(scratch, fileKey, pace));
    for (var file : files) {
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
      try (var reader = new ChangeFileReader(store, file, fileKey)) {
        for (var change = reader.next(); change != null; change = reader.next()) {
          merged.add(change.copy());
          pace.run();
        }
      }
    }
    return new Merged(merged.finish());
  }
}
