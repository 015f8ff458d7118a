package dev.stator.archive.export;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.stator.archive.cut.SnapshotPart;
import dev.stator.archive.store.ObjectStore;
import dev.stator.archive.store.ObjectStores;
import dev.stator.archive.store.PutOptions;
import dev.stator.archive.store.StoredObject;
import dev.stator.archive.task.TaskType;
import dev.stator.model.Bytes;
import dev.stator.model.export.ExportSpec;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Writes one part of a snapshot as data files. The same task always writes the same bytes to the
 * same names, so a late copy of it cannot invalidate the manifest.
 *
 * @param fromCut the cut at the start of an incremental export's period
 * @param keyNames the names of the table's key attributes
 * @param filter an encoded range read with the filter and the projection, or null for none
 * @param fileBytes the size at which a further file begins, or 0 for a single file
 */
public record ExportTask(
    ExportSpec spec,
    String objectName,
    SnapshotPart part,
    long fromCut,
    List<String> keyNames,
    @Nullable Bytes filter,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) long fileBytes) {
  public static final TaskType<ExportTask, DataFile> TYPE =
      new TaskType<>("export", TaskType.Pool.BULK, ExportTask.class, DataFile.class);

  /**
   * A finished data file.
   *
   * @param itemBytes the size of its items by DynamoDB's rules
   * @param further the part's other files, if this is its first
   */
  public record DataFile(
      StoredObject object,
      long items,
      long itemBytes,
      @JsonInclude(JsonInclude.Include.NON_EMPTY) List<DataFile> further) {
    public DataFile {
      further = further == null ? List.of() : List.copyOf(further);
    }

    /** Returns this file and the further ones. */
    public Stream<DataFile> all() {
      return Stream.concat(Stream.of(this), further.stream());
    }
  }

  public static ObjectStore bucket(ObjectStores stores, ExportSpec spec) throws IOException {
    return stores.bucket(spec.destination().bucket(), spec.destination().owner());
  }

  public static PutOptions putOptions(ExportSpec spec) {
    return new PutOptions(spec.destination().sseAlgorithm(), spec.destination().sseKmsKeyId());
  }
}
