package dev.stator.archive.cut;

import dev.stator.archive.file.CorruptObjectException;
import dev.stator.archive.file.FileKey;
import dev.stator.archive.file.ManifestFiles;
import dev.stator.archive.store.ObjectStore;
import dev.stator.model.key.KeyRange;
import java.io.IOException;

/**
 * The document that lists the chunks, or the further pages, of one range of a base.
 *
 * @param itemBytes the size of the range's items, which a resumed copy needs
 */
record StoredPage(Base contents, long itemBytes) {
  /** Reads a page, and checks it against the entry that refers to it. */
  static StoredPage read(Base.Page page, ObjectStore store, FileKey key) throws IOException {
    var stored = ManifestFiles.read(store, page.name(), StoredPage.class, key);
    stored.contents.requireTiles(page.range());
    if (!stored.entry(page.name()).equals(page)) {
      throw new CorruptObjectException(
          store.describe(page.name()), "its range or totals differ from the manifest");
    }
    return stored;
  }

  /** Returns the entry that refers to this page. */
  Base.Page entry(String name) {
    var entries = contents.entries();
    var range = new KeyRange(entries.getFirst().range().start(), entries.getLast().range().end());
    return new Base.Page(
        range,
        name,
        contents.latestAsOf(),
        contents.chunkCount(),
        contents.rows(),
        contents.bytes());
  }
}
