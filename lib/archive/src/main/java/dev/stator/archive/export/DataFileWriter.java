package dev.stator.archive.export;

import dev.stator.archive.export.ExportTask.DataFile;
import dev.stator.archive.store.ObjectStore;
import dev.stator.archive.store.ObjectUpload;
import dev.stator.archive.text.Compression;
import dev.stator.archive.text.ExportSink;
import dev.stator.archive.text.format.AwsFormats;
import dev.stator.model.export.ExportLayout;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Writes the records of an export task, and begins a further file when one is full. Not
 * thread-safe.
 */
public final class DataFileWriter implements AutoCloseable {
  private final ObjectStore bucket;
  private final ExportTask task;
  private final List<DataFile> finished = new ArrayList<>();
  private ObjectUpload upload;
  private @Nullable ExportSink sink;
  private long items;
  private long itemBytes;

  public DataFileWriter(ObjectStore bucket, ExportTask task) throws IOException {
    this.bucket = bucket;
    this.task = task;
    this.upload = bucket.create(task.objectName(), ExportTask.putOptions(task.spec()));
  }

  /** Counts one record, and returns the sink to write it to. */
  public ExportSink nextRecord(long recordItemBytes) throws IOException {
    if (task.fileBytes() > 0 && upload.bytes() >= task.fileBytes()) {
      commit();
      upload =
          bucket.create(
              ExportLayout.furtherFile(task.objectName(), finished.size()),
              ExportTask.putOptions(task.spec()));
    }
    items++;
    itemBytes += recordItemBytes;
    return sink();
  }

  /** Commits the last file. A task without records has one empty file. */
  public DataFile finish() throws IOException {
    commit();
    var first = finished.getFirst();
    return new DataFile(
        first.object(), first.items(), first.itemBytes(), finished.subList(1, finished.size()));
  }

  private ExportSink sink() throws IOException {
    if (sink == null) {
      sink =
          switch (task.spec().format()) {
            case DYNAMODB_JSON -> AwsFormats.writeDynamoDbJson(upload.stream(), Compression.GZIP);
            case ION -> AwsFormats.writeIon(upload.stream(), Compression.GZIP);
          };
    }
    return sink;
  }

  private void commit() throws IOException {
    try (var ending = sink()) {
      sink = null;
      ending.finish();
    }
    finished.add(new DataFile(upload.commit(), items, itemBytes, List.of()));
    upload.close();
    items = 0;
    itemBytes = 0;
  }

  @Override
  public void close() throws IOException {
    try (var _ = upload) {
      if (sink != null) {
        sink.close();
      }
    }
  }
}
