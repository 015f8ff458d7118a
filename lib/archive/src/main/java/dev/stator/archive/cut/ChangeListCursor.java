package dev.stator.archive.cut;

import dev.stator.archive.file.FileKey;
import dev.stator.archive.file.FileRef;
import dev.stator.archive.store.ObjectStore;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/** Merges lists of change files by their first keys. It holds one page of each. Not thread-safe. */
public final class ChangeListCursor {
  private final ObjectStore store;
  private final FileKey key;
  private final PriorityQueue<Source> sources =
      new PriorityQueue<>(
          Comparator.comparing((Source source) -> source.files.element(), ChangeList.ORDER));

  private static final class Source {
    final Deque<FileRef> files = new ArrayDeque<>();
    final @Nullable ChangeList list;
    int nextPage;

    Source(@Nullable ChangeList list) {
      this.list = list;
    }
  }

  /**
   * @param unlisted further files, in any order
   */
  public ChangeListCursor(
      List<FileRef> unlisted, List<ChangeList> lists, ObjectStore store, FileKey key)
      throws IOException {
    this.store = store;
    this.key = key;
    var inMemory = new Source(null);
    inMemory.files.addAll(unlisted.stream().sorted(ChangeList.ORDER).toList());
    enqueue(inMemory);
    for (var list : lists) {
      enqueue(new Source(list));
    }
  }

  /** Returns null after the last file. */
  public @Nullable FileRef next() throws IOException {
    var source = sources.poll();
    if (source == null) {
      return null;
    }
    var file = source.files.remove();
    enqueue(source);
    return file;
  }

  private void enqueue(Source source) throws IOException {
    var list = source.list;
    while (source.files.isEmpty() && list != null && source.nextPage < list.pages()) {
      source.files.addAll(list.read(source.nextPage++, store, key));
    }
    if (!source.files.isEmpty()) {
      sources.add(source);
    }
  }
}
