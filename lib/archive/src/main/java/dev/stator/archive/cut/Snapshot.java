package dev.stator.archive.cut;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.stator.archive.file.ArchiveKey;
import dev.stator.archive.file.ArchiveKeys;
import dev.stator.archive.file.FileKey;
import dev.stator.archive.file.FileRef;
import dev.stator.archive.file.ManifestFiles;
import dev.stator.archive.store.ObjectStore;
import dev.stator.model.cluster.TableDescriptor;
import dev.stator.model.key.KeyRange;
import java.io.IOException;
import java.util.List;

/**
 * A table at one cut: a base, and the changes that move each chunk to the cut.
 *
 * <p>The state of a key is the after image of its last change that is in the cut and that the chunk
 * lacks. Without one, it is the before image of its first change that the chunk has and that is not
 * in the cut. Otherwise it is the chunk's row.
 *
 * @param key encrypts all the files
 * @param changes in any order. They may repeat changes and hold changes that are not needed.
 * @param changeLists further change files, if there are too many for {@code changes}
 * @param cut the snapshot holds exactly the changes whose commit version is not higher
 */
public record Snapshot(
    TableDescriptor table,
    ArchiveKey key,
    Base base,
    List<FileRef> changes,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) List<ChangeList> changeLists,
    long cut)
    implements ManifestFiles.Versioned {
  private static final long PART_BYTES_MIN = 4 << 20;
  private static final int PARTS_MAX = 2048;

  public Snapshot {
    changes = List.copyOf(changes);
    changeLists =
        changeLists == null ? List.of() : List.copyOf(changeLists); // format 1 lacks the field
  }

  public Snapshot(
      TableDescriptor table, ArchiveKey key, Base base, List<FileRef> changes, long cut) {
    this(table, key, base, changes, List.of(), cut);
  }

  @Override
  public int format() {
    return changeLists.isEmpty() ? base.format() : 2;
  }

  /** Returns the size of all objects. */
  public long bytes() {
    return base.bytes()
        + changes.stream().mapToLong(FileRef::bytes).sum()
        + changeLists.stream().mapToLong(ChangeList::bytes).sum();
  }

  /** Returns the number of row files and change files. */
  public long fileCount() {
    return base.chunkCount()
        + changes.size()
        + changeLists.stream().mapToLong(ChangeList::files).sum();
  }

  /**
   * Divides the snapshot into parts, in key order, that tasks can read independently. The same
   * snapshot always gives the same ranges.
   *
   * @param workPrefix where long file lists are stored. The caller deletes it when the job ends.
   * @throws CorruptObjectException if the chunks do not tile the keys
   */
  public List<SnapshotPart> parts(ObjectStore store, ArchiveKeys keys, String workPrefix)
      throws IOException {
    return parts(KeyRange.ALL, store, keys, workPrefix);
  }

  /** Divides one range, which must not be empty. The parts omit the files outside it. */
  public List<SnapshotPart> parts(
      KeyRange range, ObjectStore store, ArchiveKeys keys, String workPrefix) throws IOException {
    long partBytes = Math.max(PART_BYTES_MIN, PartPlanner.cost(this) / PARTS_MAX);
    return parts(range, store, keys.open(key), workPrefix, partBytes);
  }

  List<SnapshotPart> parts(
      KeyRange range, ObjectStore store, FileKey fileKey, String workPrefix, long partBytes)
      throws IOException {
    base.requireComplete();
    try (var parts = new PartWriter(this, store, fileKey, workPrefix)) {
      PartPlanner.divide(
          new ChunkCursor(base, range, store, fileKey),
          new ChangeListCursor(changes, changeLists, store, fileKey),
          range,
          partBytes,
          parts);
      return parts.parts();
    }
  }
}
