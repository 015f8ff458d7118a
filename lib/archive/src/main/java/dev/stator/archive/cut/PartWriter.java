package dev.stator.archive.cut;

import dev.stator.archive.file.FileKey;
import dev.stator.archive.file.FileRef;
import dev.stator.archive.store.ObjectStore;
import dev.stator.model.key.KeyRange;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Builds the parts of a snapshot one after another, and streams their file lists to the store. */
final class PartWriter implements AutoCloseable {
  private final Snapshot snapshot;
  private final FileList.Writer<Base.Chunk> chunks;
  private final FileList.Writer<FileRef> changes;
  private final List<SnapshotPart> parts = new ArrayList<>();
  private long latestAsOf;
  private long bytes;

  PartWriter(Snapshot snapshot, ObjectStore store, FileKey key, String prefix) {
    this.snapshot = snapshot;
    this.chunks = new FileList.Writer<>(store, key, prefix);
    this.changes = new FileList.Writer<>(store, key, prefix);
  }

  /** Chunks must be added in key order. */
  void add(Base.Chunk chunk) throws IOException {
    chunks.add(chunk);
    latestAsOf = Math.max(latestAsOf, chunk.asOf());
    bytes += chunk.file().bytes();
  }

  void add(FileRef changeFile) throws IOException {
    changes.add(changeFile);
    bytes += changeFile.bytes();
  }

  void endPart(KeyRange range) throws IOException {
    parts.add(
        new SnapshotPart(
            range,
            snapshot.cut(),
            snapshot.key(),
            latestAsOf,
            bytes,
            chunks.finish(),
            changes.finish()));
    latestAsOf = 0;
    bytes = 0;
  }

  List<SnapshotPart> parts() {
    return parts;
  }

  @Override
  public void close() {
    chunks.close();
    changes.close();
  }
}
