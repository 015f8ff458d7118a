package dev.stator.archive.cut;

import dev.stator.archive.file.CorruptObjectException;
import dev.stator.model.key.KeyRange;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Checks that chunks and pages, given in key order, cover a range without gaps or overlaps. */
final class Tiling {
  private final KeyRange range;
  private Base.@Nullable Entry last;

  Tiling(KeyRange range) {
    this.range = range;
  }

  void add(Base.Entry entry) throws CorruptObjectException {
    var start = entry.range().start();
    if (last == null
        ? start.compareTo(range.start()) > 0
        : !Objects.equals(start, last.range().end())) {
      throw corrupt(entry, "the manifest has a gap or an overlap before its key range");
    }
    if (entry instanceof Base.Chunk(var keys, _, var file)
        && file.count() > 0
        && !(keys.contains(file.firstKey()) && keys.contains(file.lastKey()))) {
      throw corrupt(entry, "it has keys outside the range that the manifest gives it");
    }
    last = entry;
  }

  void requireCovered() throws CorruptObjectException {
    if (last == null) {
      throw new CorruptObjectException("that lists the table's files", "it has no row file");
    }
    var end = last.range().end();
    if (end != null && (range.end() == null || end.compareTo(range.end()) < 0)) {
      throw corrupt(last, "the manifest has a gap after its key range");
    }
  }

  private static CorruptObjectException corrupt(Base.Entry entry, String problem) {
    return new CorruptObjectException(entry.name(), problem);
  }
}
