package dev.stator.archive.cut;

import dev.stator.archive.file.ArchiveKey;
import dev.stator.archive.file.FileKey;
import dev.stator.archive.file.FileRef;
import dev.stator.archive.file.ManifestFiles;
import dev.stator.archive.store.ObjectStore;
import dev.stator.model.cluster.TableDescriptor;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.UUID;

/**
 * Collects the change files of a snapshot in bounded memory, with an external merge sort in the
 * object store. It writes nothing if they fit in its buffer. Not thread-safe.
 */
public final class ChangeListBuilder {
  /** About 10,000 files with short keys. */
  public static final long BUFFER_BYTES = 6 << 20;

  /** A merge or a reader holds one page of each list, which makes two buffers. */
  private static final int LISTS_MAX = 32;

  private static final int PAGES_PER_BUFFER = LISTS_MAX / 2;

  private final ObjectStore store;
  private final FileKey key;
  private final String prefix;
  private final long bufferBytesMax;
  private final List<FileRef> buffer = new ArrayList<>();
  private final List<ChangeList> lists = new ArrayList<>();
  private long bufferBytes;

  /**
   * @param prefix ends with a slash. Several builders can share it.
   * @param bufferBytesMax {@link Long#MAX_VALUE} to write no pages
   */
  public ChangeListBuilder(ObjectStore store, FileKey key, String prefix, long bufferBytesMax) {
    this.store = store;
    this.key = key;
    this.prefix = prefix + "change-lists/";
    this.bufferBytesMax = bufferBytesMax;
  }

  public void addAll(List<FileRef> files) throws IOException {
    for (var file : files) {
      buffer.add(file);
      bufferBytes += file.heapBytes();
      if (bufferBytes >= bufferBytesMax) {
        storeBuffer();
      }
    }
  }

  /** Returns a snapshot with all the files that were added. */
  public Snapshot finish(TableDescriptor table, ArchiveKey archiveKey, Base base, long cut)
      throws IOException {
    if (!lists.isEmpty() && !buffer.isEmpty()) {
      storeBuffer();
    }
    while (lists.size() > LISTS_MAX) {
      var inputs = lists.subList(0, Math.min(LISTS_MAX, lists.size() - LISTS_MAX + 1));
      var merged = write(new ChangeListCursor(List.of(), inputs, store, key));
      for (var input : inputs) {
        store.deleteAll(input.prefix());
      }
      inputs.clear();
      lists.add(merged);
    }
    return new Snapshot(table, archiveKey, base, buffer, lists, cut);
  }

  private void storeBuffer() throws IOException {
    lists.add(write(new ChangeListCursor(buffer, List.of(), store, key)));
    buffer.clear();
    bufferBytes = 0;
  }

  private ChangeList write(ChangeListCursor sorted) throws IOException {
    String name = prefix + UUID.randomUUID() + "/";
    int pages = 0;
    var sizes = new LongSummaryStatistics();
    for (var page = nextPage(sorted); !page.isEmpty(); page = nextPage(sorted)) {
      ManifestFiles.write(
          store, ChangeList.pageName(name, pages++), new ChangeList.Page(page), key);
      page.forEach(file -> sizes.accept(file.bytes()));
    }
    return new ChangeList(name, pages, sizes.getCount(), sizes.getSum());
  }

  private List<FileRef> nextPage(ChangeListCursor sorted) throws IOException {
    var page = new ArrayList<FileRef>();
    long heapBytes = 0;
    while (heapBytes <= bufferBytesMax / PAGES_PER_BUFFER) {
      var file = sorted.next();
      if (file == null) {
        break;
      }
      page.add(file);
      heapBytes += file.heapBytes();
    }
    return page;
  }
}
