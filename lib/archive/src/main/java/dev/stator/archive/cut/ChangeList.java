package dev.stator.archive.cut;

import dev.stator.archive.file.FileKey;
import dev.stator.archive.file.FileRef;
import dev.stator.archive.file.ManifestFiles;
import dev.stator.archive.store.ObjectStore;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;

/**
 * A stored list of change files, sorted by their first keys. Its pages are numbered objects, so the
 * size of this record does not depend on the list's length.
 *
 * @param files the number of change files
 * @param bytes their size
 */
public record ChangeList(String prefix, int pages, long files, long bytes) {
  static final Comparator<FileRef> ORDER = Comparator.comparing(FileRef::firstKey);

  /** One stored object. */
  record Page(List<FileRef> files) {}

  static String pageName(String prefix, int page) {
    return prefix + page + ".json";
  }

  /** Reads one page. The error for a missing or corrupt page names it. */
  public List<FileRef> read(int page, ObjectStore store, FileKey key) throws IOException {
    Interrupts.check();
    return ManifestFiles.read(store, pageName(prefix, page), Page.class, key).files();
  }
}
