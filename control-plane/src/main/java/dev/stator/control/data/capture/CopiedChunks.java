package dev.stator.control.data.capture;

import dev.stator.archive.cut.Base;
import dev.stator.archive.cut.BaseBuilder;
import dev.stator.archive.file.FileKey;
import dev.stator.archive.file.ManifestFiles;
import dev.stator.archive.store.ObjectStore;
import dev.stator.archive.tablebackup.CopyChunk;
import dev.stator.model.Bytes;
import dev.stator.model.datajob.JobProgress;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.RelativeKeys;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The chunks of a base that are finished, and their checkpoints in the object store. Thread-safe.
 *
 * <p>A checkpoint lists the chunks since the previous one, and has a unique name. A former leader
 * may have copied the same keys with other boundaries, so {@link #load} skips chunks that overlap.
 * That includes those that are already in a page.
 */
final class CopiedChunks {
  private static final double TOKENS = 0x1p64;

  /** One stored object. */
  record Checkpoint(List<CopyChunk.Copied> chunks) {}

  private final ObjectStore store;
  private final FileKey key;
  private final String prefix;
  private final BaseBuilder builder;
  private final List<CopyChunk.Copied> unsaved = new ArrayList<>();
  private long items;
  private long itemBytes;
  private double fraction;

  private CopiedChunks(ObjectStore store, FileKey key, String basePrefix, long pageBytes) {
    this.store = store;
    this.key = key;
    this.prefix = basePrefix + "checkpoints/";
    this.builder = new BaseBuilder(store, key, basePrefix, pageBytes);
  }

  static CopiedChunks load(ObjectStore store, FileKey key, String basePrefix, int clusterVersion)
      throws IOException {
    long pageBytes =
        clusterVersion >= Base.PAGES_SINCE_VERSION ? BaseBuilder.PAGE_BYTES : Long.MAX_VALUE;
    var copied = new CopiedChunks(store, key, basePrefix, pageBytes);
    copied.builder.loadPages(copied::count);
    store.forEach(
        copied.prefix,
        object -> {
          ManifestFiles.read(store, object.name(), Checkpoint.class, key)
              .chunks()
              .forEach(copied::include);
          copied.writePages();
        });
    return copied;
  }

  synchronized void add(CopyChunk.Copied copied) {
    include(copied);
    unsaved.add(copied);
  }

  /** See {@link BaseBuilder#writePages}. */
  synchronized void writePages() throws IOException {
    builder.writePages();
  }

  private synchronized void include(CopyChunk.Copied copied) {
    var chunk = copied.chunk();
    if (builder.add(chunk, copied.itemBytes())) {
      count(chunk.range(), chunk.file().count(), copied.itemBytes());
    }
  }

  private synchronized void count(KeyRange range, long addedItems, long addedBytes) {
    items += addedItems;
    itemBytes += addedBytes;
    fraction += position(range.end()) - position(range.start());
  }

  /** Returns the share of all tokens that come before a relative key. */
  private static double position(@Nullable Bytes relativeKey) {
    return relativeKey == null ? 1 : (double) (RelativeKeys.token(relativeKey) >>> 1) * 2 / TOKENS;
  }

  /** Stores a checkpoint. If that fails, a later attempt copies its chunks again. */
  void save() throws IOException {
    List<CopyChunk.Copied> chunks;
    synchronized (this) {
      chunks = List.copyOf(unsaved);
      unsaved.clear();
    }
    if (!chunks.isEmpty()) {
      ManifestFiles.write(store, prefix + UUID.randomUUID() + ".json", new Checkpoint(chunks), key);
    }
  }

  /** Returns the relative ranges that no chunk covers, in order. */
  synchronized List<KeyRange> gaps() {
    return builder.gaps();
  }

  synchronized JobProgress progress() {
    return new JobProgress("copy", Math.round(100 * fraction), 100, items, itemBytes, "");
  }

  synchronized Base base() {
    return builder.base();
  }
}
