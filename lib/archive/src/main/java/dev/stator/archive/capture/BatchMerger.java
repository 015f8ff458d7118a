package dev.stator.archive.capture;

import dev.stator.archive.file.Change;
import dev.stator.archive.file.ChangeFileReader;
import dev.stator.archive.file.ChangeFileWriter;
import dev.stator.archive.file.FileKey;
import dev.stator.archive.file.FileRef;
import dev.stator.archive.store.ObjectStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;

/**
 * Keeps sorted batches of changes in a scratch store, with the archive's encryption, and merges
 * them into one file. Not thread-safe.
 */
final class BatchMerger {
  /** Each open batch holds up to about 1 MiB. */
  private static final int BATCHES_MAX = 16;

  private final ObjectStore scratch;
  private final FileKey key;
  private final Runnable pace;
  private final List<FileRef> batches = new ArrayList<>();

  private record Head(Change change, ChangeFileReader reader) {}

  /**
   * @param pace called after each merged change
   */
  BatchMerger(ObjectStore scratch, FileKey key, Runnable pace) {
    this.scratch = scratch;
    this.key = key;
    this.pace = pace;
  }

  boolean isEmpty() {
    return batches.isEmpty();
  }

  boolean isFull() {
    return batches.size() >= BATCHES_MAX;
  }

  void add(List<Change> sorted) throws IOException {
    batches.add(ChangeFiles.write(sorted, scratch, "batch", key));
  }

  /** Writes every change of the batches to a new file, and deletes the batches. */
  FileRef mergeTo(ObjectStore store, String prefix) throws IOException {
    var readers = new ArrayList<ChangeFileReader>();
    var heads = new PriorityQueue<Head>(Comparator.comparing(Head::change, ChangeFiles.ORDER));
    FileRef merged;
    try (var writer = new ChangeFileWriter(store, prefix, key)) {
      for (var batch : batches) {
        readers.add(new ChangeFileReader(scratch, batch, key));
        advance(readers.getLast(), heads);
      }
      for (var head = heads.poll(); head != null; head = heads.poll()) {
        writer.add(head.change());
        advance(head.reader(), heads);
        pace.run();
      }
      merged = writer.finish();
    } finally {
      for (var reader : readers) {
        reader.close();
      }
    }
    while (!batches.isEmpty()) {
      scratch.delete(batches.removeLast().name());
    }
    return merged;
  }

  private static void advance(ChangeFileReader reader, PriorityQueue<Head> heads)
      throws IOException {
    var change = reader.next();
    if (change != null) {
      heads.add(new Head(change, reader));
    }
  }
}
