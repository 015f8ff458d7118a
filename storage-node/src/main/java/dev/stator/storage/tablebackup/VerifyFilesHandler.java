package dev.stator.storage.tablebackup;

import dev.stator.archive.file.Change;
import dev.stator.archive.file.ChangeFileReader;
import dev.stator.archive.file.CorruptObjectException;
import dev.stator.archive.file.FileRef;
import dev.stator.archive.file.Row;
import dev.stator.archive.file.RowFileReader;
import dev.stator.archive.tablebackup.VerifyFiles;
import dev.stator.archive.task.TaskType;
import dev.stator.model.Bytes;
import dev.stator.runtime.admission.BackgroundPacer;
import dev.stator.storage.datatask.DataTaskHandler;
import dev.stator.storage.datatask.TaskContext;
import dev.stator.storage.replica.Replicas;
import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Reads files to their end. Their readers check the checksums and counts, and this class checks the
 * keys.
 */
final class VerifyFilesHandler implements DataTaskHandler<VerifyFiles, Long> {
  private final Replicas replicas;

  /** Returns a file's next key, or null at its end. */
  private interface KeySource {
    @Nullable Bytes next() throws IOException;
  }

  VerifyFilesHandler(Replicas replicas) {
    this.replicas = replicas;
  }

  @Override
  public TaskType<VerifyFiles, Long> type() {
    return VerifyFiles.TASK;
  }

  @Override
  public BackgroundPacer.Work startWork(VerifyFiles request, BackgroundPacer pacer) {
    return BackupTasks.startWork(replicas.map(), pacer);
  }

  @Override
  public Long run(VerifyFiles request, TaskContext context)
      throws IOException, InterruptedException {
    var store = context.stores().archive();
    var key = context.keys().open(request.key());
    for (var file : request.rowFiles()) {
      try (var rows = new RowFileReader(store, file, key)) {
        checkKeys(
            file,
            () -> Optional.ofNullable(rows.next()).map(Row::key).orElse(null),
            /* mayRepeat= */ false,
            context);
      }
    }
    for (var file : request.changeFiles()) {
      try (var changes = new ChangeFileReader(store, file, key)) {
        checkKeys(
            file,
            () -> Optional.ofNullable(changes.next()).map(Change::key).orElse(null),
            /* mayRepeat= */ true,
            context);
      }
    }
    return context.items();
  }

  private void checkKeys(FileRef file, KeySource keys, boolean mayRepeat, TaskContext context)
      throws IOException, InterruptedException {
    String object = context.stores().archive().describe(file.name());
    Bytes previous = null;
    for (var key = keys.next(); key != null; key = keys.next()) {
      if (previous == null && !key.equals(file.firstKey())) {
        throw new CorruptObjectException(object, "its first key differs from the manifest");
      }
      if (previous != null && key.compareTo(previous) < (mayRepeat ? 0 : 1)) {
        throw new CorruptObjectException(object, "its keys are not in order");
      }
      previous = key;
      context.advance(1, 0);
    }
    if (previous != null && !previous.equals(file.lastKey())) {
      throw new CorruptObjectException(object, "its last key differs from the manifest");
    }
    context.advance(0, file.bytes());
  }
}
