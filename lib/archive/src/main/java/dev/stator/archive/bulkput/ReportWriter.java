package dev.stator.archive.bulkput;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.stator.archive.store.ObjectStores;
import dev.stator.archive.store.ObjectUpload;
import dev.stator.archive.text.Compression;
import dev.stator.archive.text.json.JsonItemWriter;
import dev.stator.model.Bytes;
import dev.stator.model.bulkput.BulkPutSpec;
import java.io.IOException;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Streams one type of report of one task to the output bucket. It creates no file until it has a
 * line, and none for a type that the job has not requested. Not thread-safe.
 */
public final class ReportWriter implements AutoCloseable {
  private static final long FILE_BYTES_MAX = 200L << 20;

  /** Leaves room for the last line, which can hold two items. */
  private static final long LINE_BYTES_MAX = 8L << 20;

  private final ObjectStores stores;
  private final BulkPutTask task;
  private final BulkPutSpec.OutputType type;
  private int files;
  private @Nullable OpenFile open;

  private record OpenFile(ObjectUpload upload, JsonGenerator json) {}

  /**
   * A record that was not written.
   *
   * @param index its position in the object, from 0; null if the error ends the object
   */
  public record Line(
      String objectName,
      @Nullable Long index,
      String message,
      @Nullable Bytes newImage,
      @Nullable Bytes oldImage) {}

  public ReportWriter(ObjectStores stores, BulkPutTask task, BulkPutSpec.OutputType type) {
    this.stores = stores;
    this.task = task;
    this.type = type;
  }

  /**
   * Deletes the reports of a job's tasks whose checkpoints were not stored. Other tasks have
   * repeated their work.
   *
   * @param kept the attempts of the stored checkpoints. Nothing is deleted if one is unknown
   */
  public static void deleteAbandoned(
      ObjectStores stores, BulkPutSpec spec, String jobId, Set<Long> kept) throws IOException {
    if (kept.contains(0L)) {
      return;
    }
    String prefix = spec.reportPrefix(jobId);
    var reportName =
        Pattern.compile(
            Pattern.quote(prefix) + "(\\d{1,18})/output/[a-z-]+/output-\\d+\\.json\\.gz");
    var bucket = stores.bucket(spec.output().bucket(), spec.output().owner());
    bucket.forEach(
        prefix,
        object -> {
          var name = reportName.matcher(object.name());
          if (name.matches() && !kept.contains(Long.parseLong(name.group(1)))) {
            bucket.delete(object.name());
          }
        });
  }

  public boolean isRequested() {
    return task.spec().reports().contains(type);
  }

  public void write(Line line) throws IOException {
    if (!isRequested()) {
      return;
    }
    var file = open == null ? openFile() : open;
    var json = file.json();
    json.writeStartObject();
    json.writeObjectFieldStart("itemLocation");
    json.writeStringField("inputSourceArn", task.spec().inputArn(line.objectName()));
    if (line.index() != null) {
      json.writeNumberField("itemIndex", line.index());
    }
    json.writeEndObject();
    json.writeArrayFieldStart("errorMessages");
    // A message can quote invalid text, which the generator would reject.
    json.writeString(new String(line.message().getBytes(UTF_8), UTF_8));
    json.writeEndArray();
    writeImage(json, "newImage", line.newImage());
    writeImage(json, "oldImage", line.oldImage());
    json.writeEndObject();
    json.writeRaw('\n');
    if (file.upload().bytes() > FILE_BYTES_MAX - LINE_BYTES_MAX) {
      commit();
    }
  }

  private OpenFile openFile() throws IOException {
    var spec = task.spec();
    var upload =
        BulkPutManifest.create(
            stores, spec, spec.reportName(task.jobId(), task.attempt(), type, files++));
    try {
      open =
          new OpenFile(
              upload, JsonItemWriter.generator(Compression.GZIP.compress(upload.stream())));
      return open;
    } catch (IOException | RuntimeException e) {
      upload.close();
      throw e;
    }
  }

  private static void writeImage(JsonGenerator json, String name, @Nullable Bytes item)
      throws IOException {
    if (item != null) {
      json.writeObjectFieldStart(name);
      json.writeFieldName("Item");
      new JsonItemWriter(json, true).item(item);
      json.writeEndObject();
    }
  }

  public boolean hasUncommittedLines() {
    return open != null;
  }

  /** Makes all lines durable. */
  public void commit() throws IOException {
    if (open != null) {
      open.json().close();
      open.upload().commit();
      close();
    }
  }

  /** Discards the lines that are not committed. */
  @Override
  public void close() {
    if (open != null) {
      open.upload().close();
      open = null;
    }
  }
}
