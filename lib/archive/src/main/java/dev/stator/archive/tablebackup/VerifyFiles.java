package dev.stator.archive.tablebackup;

import dev.stator.archive.file.ArchiveKey;
import dev.stator.archive.file.FileRef;
import dev.stator.archive.task.TaskType;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Asks a node to read files completely. The result is the number of records in them. */
public record VerifyFiles(ArchiveKey key, List<FileRef> rowFiles, List<FileRef> changeFiles) {
  public static final TaskType<VerifyFiles, Long> TASK =
      new TaskType<>("verify-files", TaskType.Pool.BULK, VerifyFiles.class, Long.class);

  private static final long TASK_BYTES = 16 << 20;
  private static final int TASK_FILES_MAX = 200;

  /** Divides the files among tasks, in order. */
  public List<VerifyFiles> divide() {
    var tasks = new ArrayList<VerifyFiles>();
    groups(rowFiles).forEach(files -> tasks.add(new VerifyFiles(key, files, List.of())));
    groups(changeFiles).forEach(files -> tasks.add(new VerifyFiles(key, List.of(), files)));
    return tasks;
  }

  /** Returns the row files, followed by the change files. */
  public List<FileRef> files() {
    return Stream.concat(rowFiles.stream(), changeFiles.stream()).toList();
  }

  public VerifyFiles only(Predicate<FileRef> wanted) {
    return new VerifyFiles(
        key,
        rowFiles.stream().filter(wanted).toList(),
        changeFiles.stream().filter(wanted).toList());
  }

  private static List<List<FileRef>> groups(List<FileRef> files) {
    var groups = new ArrayList<List<FileRef>>();
    long bytes = 0;
    for (var file : files) {
      if (groups.isEmpty() || bytes >= TASK_BYTES || groups.getLast().size() == TASK_FILES_MAX) {
        groups.add(new ArrayList<>());
        bytes = 0;
      }
      groups.getLast().add(file);
      bytes += file.bytes();
    }
    return groups;
  }
}
