package dev.stator.archive.cut;

import dev.stator.archive.file.FileKey;
import dev.stator.archive.store.ObjectStore;
import dev.stator.model.key.KeyRange;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * Streams the chunks of a base that overlap a range, in key order. It holds one page of each level.
 * Not thread-safe.
 */
public final class ChunkCursor {
  private final KeyRange range;
  private final ObjectStore store;
  private final FileKey key;
  private final Deque<Base.Entry> pending = new ArrayDeque<>();

  public ChunkCursor(Base base, KeyRange range, ObjectStore store, FileKey key) {
    this.range = range;
    this.store = store;
    this.key = key;
    push(base);
  }

  /** Returns null after the last chunk. The error for a missing or corrupt page names it. */
  public Base.@Nullable Chunk next() throws IOException {
    while (pending.peek() instanceof Base.Page page) {
      Interrupts.check();
      var stored = StoredPage.read(page, store, key);
      pending.pop();
      push(stored.contents());
    }
    return (Base.Chunk) pending.poll();
  }

  private void push(Base base) {
    for (var entry : base.entries().reversed()) {
      if (entry.range().overlaps(range)) {
        pending.push(entry);
      }
    }
  }
}
