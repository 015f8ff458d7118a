package dev.stator.archive.cut;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.stator.archive.file.CorruptObjectException;
import dev.stator.archive.file.FileRef;
import dev.stator.archive.file.ManifestFiles;
import dev.stator.model.key.KeyRange;
import java.util.Comparator;
import java.util.List;
import java.util.function.ToLongFunction;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * A copy of a table, taken in chunks at different times while the table was being written.
 *
 * <p>The list of a large table's chunks is a tree of pages in the object store, and this record is
 * its root. {@link BaseBuilder} writes the pages, and {@link ChunkCursor} reads them. The ranges of
 * the chunks and the pages together must tile the relative keys.
 *
 * @param chunks only those that are in no page, sorted by range
 */
public record Base(List<Chunk> chunks, @JsonInclude(JsonInclude.Include.NON_EMPTY) List<Page> pages)
    implements ManifestFiles.Versioned {
  /** The first cluster version that writes pages. */
  public static final int PAGES_SINCE_VERSION = 4;

  private static final Comparator<Entry> ORDER =
      Comparator.comparing((Entry entry) -> entry.range().start())
          .thenComparing(entry -> !entry.range().isEmpty());

  /** A chunk or a page. */
  sealed interface Entry {
    KeyRange range();

    /** Returns the name of its object. */
    String name();
  }

  /**
   * The rows of one range, read from one store snapshot.
   *
   * @param asOf the partition's clock at that snapshot: the file shows exactly the changes whose
   *     version is not higher
   */
  public record Chunk(KeyRange range, long asOf, FileRef file) implements Entry {
    @Override
    public String name() {
      return file.name();
    }
  }

  /** Refers to a {@link StoredPage}, and has the totals of all chunks in its range. */
  public record Page(
      KeyRange range, String name, long latestAsOf, long chunkCount, long rows, long bytes)
      implements Entry {}

  public Base {
    chunks = chunks.stream().sorted(ORDER).toList();
    pages = pages == null ? List.of() : List.copyOf(pages); // format 1 lacks the field
  }

  public Base(List<Chunk> chunks) {
    this(chunks, List.of());
  }

  @Override
  public int format() {
    return pages.isEmpty() ? 1 : 2;
  }

  /** Returns the highest clock of any chunk. An earlier cut needs before images. */
  public long latestAsOf() {
    return values(Chunk::asOf, Page::latestAsOf).max().orElse(0);
  }

  /** Returns the size of the chunks' objects. */
  public long bytes() {
    return values(chunk -> chunk.file().bytes(), Page::bytes).sum();
  }

  public long rows() {
    return values(chunk -> chunk.file().count(), Page::rows).sum();
  }

  public long chunkCount() {
    return values(_ -> 1, Page::chunkCount).sum();
  }

  private LongStream values(ToLongFunction<Chunk> ofChunk, ToLongFunction<Page> ofPage) {
    return LongStream.concat(chunks.stream().mapToLong(ofChunk), pages.stream().mapToLong(ofPage));
  }

  /** Returns the chunks and pages in key order. */
  List<Entry> entries() {
    return Stream.<Entry>concat(chunks.stream(), pages.stream()).sorted(ORDER).toList();
  }

  /**
   * Fails unless every key belongs to exactly one chunk or page. Pages are checked when they are
   * read.
   */
  public void requireComplete() throws CorruptObjectException {
    requireTiles(KeyRange.ALL);
  }

  void requireTiles(KeyRange range) throws CorruptObjectException {
    var tiling = new Tiling(range);
    for (var entry : entries()) {
      tiling.add(entry);
    }
    tiling.requireCovered();
  }
}
