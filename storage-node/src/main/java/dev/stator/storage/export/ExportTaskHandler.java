package dev.stator.storage.export;

import dev.stator.archive.cut.ChangedItemReader;
import dev.stator.archive.cut.SnapshotReader;
import dev.stator.archive.export.DataFileWriter;
import dev.stator.archive.export.ExportTask;
import dev.stator.archive.export.ExportTask.DataFile;
import dev.stator.archive.task.TaskType;
import dev.stator.model.Bytes;
import dev.stator.model.export.ExportSpec;
import dev.stator.model.item.ItemEdits;
import dev.stator.model.item.Items;
import dev.stator.model.stream.ItemChange;
import dev.stator.storage.datatask.DataTaskHandler;
import dev.stator.storage.datatask.TaskContext;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Streams one part of a snapshot from the archive to gzip files in the user's bucket. */
public final class ExportTaskHandler implements DataTaskHandler<ExportTask, DataFile> {
  @Override
  public TaskType<ExportTask, DataFile> type() {
    return ExportTask.TYPE;
  }

  @Override
  public DataFile run(ExportTask task, TaskContext context)
      throws IOException, InterruptedException {
    var spec = task.spec();
    var bucket = ExportTask.bucket(context.stores(), spec);
    try (var files = new DataFileWriter(bucket, task)) {
      var period = spec.period();
      if (period == null) {
        writeItems(task, files, context);
      } else {
        writeChanges(task, period.view(), files, context);
      }
      return files.finish();
    }
  }

  private static void writeItems(ExportTask task, DataFileWriter files, TaskContext context)
      throws IOException, InterruptedException {
    var selection = ItemSelection.of(task.filter());
    try (var rows =
        SnapshotReader.open(
            task.part(), context.stores().archive(), context.keys(), context.scratch())) {
      for (var row = rows.next(); row != null; row = rows.next()) {
        if (selection.includes(row.item())) {
          var item = selection.project(row.item());
          long bytes = Items.size(item);
          files.nextRecord(bytes).write(item);
          context.advance(1, bytes);
        } else {
          context.advance(0, 0);
        }
      }
    }
  }

  private static void writeChanges(
      ExportTask task, ExportSpec.View view, DataFileWriter files, TaskContext context)
      throws IOException, InterruptedException {
    var selection = ItemSelection.of(task.filter());
    try (var items =
        ChangedItemReader.open(
            task.part(),
            task.fromCut(),
            context.stores().archive(),
            context.keys(),
            context.scratch())) {
      for (var item = items.next(); item != null; item = items.next()) {
        var latest =
            item.newImage() != null ? item.newImage() : Objects.requireNonNull(item.oldImage());
        if (!selection.includes(latest)) {
          context.advance(0, 0);
          continue;
        }
        var keys = keys(latest, task.keyNames());
        var newImage = selection.projectImage(item.newImage());
        var oldImage =
            view == ExportSpec.View.NEW_AND_OLD_IMAGES
                ? selection.projectImage(item.oldImage())
                : null;
        long bytes = size(oldImage) + size(newImage);
        files
            .nextRecord(bytes)
            .writeChange(
                TimeUnit.MILLISECONDS.toMicros(ItemChange.millisOf(item.commitVersion())),
                keys,
                oldImage,
                newImage);
        context.advance(1, bytes);
      }
    }
  }

  private static Bytes keys(Bytes item, List<String> names) {
    var keys = Items.EMPTY;
    for (String name : names) {
      keys =
          ItemEdits.with(
              keys, Bytes.utf8(name), Objects.requireNonNull(Items.attribute(item, name), name));
    }
    return keys;
  }

  private static long size(@Nullable Bytes item) {
    return item == null ? 0 : Items.size(item);
  }
}
