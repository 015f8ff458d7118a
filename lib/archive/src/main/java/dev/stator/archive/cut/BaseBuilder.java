package dev.stator.archive.cut;

import dev.stator.archive.file.FileKey;
import dev.stator.archive.file.ManifestFiles;
import dev.stator.archive.store.ObjectStore;
import dev.stator.model.Bytes;
import dev.stator.model.key.KeyRange;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Collects the chunks of a base in any order, and moves them to pages. Not thread-safe.
 *
 * <p>Chunks have level 0, and a page is one level above its entries. Adjacent entries of one level
 * form a run. A run becomes a page when it is full, or when it lies between two runs of higher
 * levels and so cannot grow. A range without gaps therefore keeps at most two runs of each level in
 * memory, whatever its size.
 */
public final class BaseBuilder {
  /** The heap size of a full run: about 250 chunks with short keys. */
  public static final long PAGE_BYTES = 192 << 10;

  private static final int ENTRY_OVERHEAD_BYTES = 550;
  private static final String PAGES = "pages/";

  private final ObjectStore store;
  private final FileKey key;
  private final String prefix;
  private final long pageBytes;
  private final NavigableMap<Bytes, Run> runs = new TreeMap<>();

  /** The runs that are ready to become pages. */
  private final Set<Run> due = new LinkedHashSet<>();

  /** Is told about each range that {@link #loadPages} adds. */
  public interface Listener {
    void added(KeyRange range, long items, long itemBytes);
  }

  private static final class Run {
    final int level;
    final List<Base.Entry> entries = new ArrayList<>();
    KeyRange range;
    long itemBytes;
    long heapBytes;

    Run(int level, Base.Entry entry, long itemBytes) {
      this.level = level;
      this.range = entry.range();
      this.itemBytes = itemBytes;
      // A chunk has four keys of similar length.
      this.heapBytes = ENTRY_OVERHEAD_BYTES + entry.name().length() + 4L * range.start().length();
      entries.add(entry);
    }
  }

  /**
   * @param prefix ends with a slash, and belongs to one base
   * @param pageBytes {@link Long#MAX_VALUE} to write no pages
   */
  public BaseBuilder(ObjectStore store, FileKey key, String prefix, long pageBytes) {
    this.store = store;
    this.key = key;
    this.prefix = prefix + PAGES;
    this.pageBytes = pageBytes;
  }

  public static boolean isPage(String objectName) {
    return objectName.contains("/" + PAGES);
  }

  /** Adds the pages of earlier attempts, from the highest level down, except those that overlap. */
  public void loadPages(Listener listener) throws IOException {
    var directories = store.listDirectories(prefix);
    // A page is written after its entries, so the levels are consecutive.
    for (int level = directories.size(); level > 0; level--) {
      loadLevel(level, listener);
    }
  }

  private void loadLevel(int level, Listener listener) throws IOException {
    store.forEach(
        prefix + level + "/",
        object -> {
          var stored = ManifestFiles.read(store, object.name(), StoredPage.class, key);
          var page = stored.entry(object.name());
          if (insert(new Run(level, page, stored.itemBytes()))) {
            listener.added(page.range(), page.rows(), stored.itemBytes());
          }
        });
  }

  /** Adds a chunk, or returns false if it overlaps an earlier one. */
  public boolean add(Base.Chunk chunk, long itemBytes) {
    return insert(new Run(0, chunk, itemBytes));
  }

  /** Writes the pages that are due. A failure loses nothing, and the next call continues. */
  public void writePages() throws IOException {
    while (!due.isEmpty()) {
      var run = due.iterator().next();
      int level = run.level + 1;
      String name = prefix + level + "/" + UUID.randomUUID() + ".json";
      var stored = new StoredPage(baseOf(run.entries), run.itemBytes);
      ManifestFiles.write(store, name, stored, key);
      remove(run);
      insert(new Run(level, stored.entry(name), run.itemBytes));
    }
  }

  private boolean insert(Run added) {
    var start = added.range.start();
    if (Stream.of(runs.floorEntry(start), runs.ceilingEntry(start))
        .anyMatch(other -> other != null && other.getValue().range.overlaps(added.range))) {
      return false;
    }
    runs.put(start, added);
    var left = before(added);
    var right = after(added);
    var run = left != null && left.level == added.level ? join(left, added) : added;
    if (right != null && right.level == run.level) {
      join(run, right);
    }
    Stream.of(before(run), run, after(run))
        .filter(each -> each != null && isDue(each))
        .forEach(due::add);
    return true;
  }

  private Run join(Run left, Run right) {
    remove(right);
    left.entries.addAll(right.entries);
    left.range = new KeyRange(left.range.start(), right.range.end());
    left.itemBytes += right.itemBytes;
    left.heapBytes += right.heapBytes;
    return left;
  }

  private void remove(Run run) {
    runs.remove(run.range.start());
    due.remove(run);
  }

  private boolean isDue(Run run) {
    var left = before(run);
    var right = after(run);
    return run.heapBytes >= pageBytes
        || (left != null && right != null && Math.min(left.level, right.level) > run.level);
  }

  /** Returns the run that ends where this one starts. */
  private @Nullable Run before(Run run) {
    var lower = runs.lowerEntry(run.range.start());
    return lower != null && Objects.equals(run.range.start(), lower.getValue().range.end())
        ? lower.getValue()
        : null;
  }

  /** Returns the run that starts where this one ends. */
  private @Nullable Run after(Run run) {
    var higher = runs.higherEntry(run.range.start());
    return higher != null && Objects.equals(higher.getKey(), run.range.end())
        ? higher.getValue()
        : null;
  }

  /** Returns the relative ranges that no chunk covers, in order. */
  public List<KeyRange> gaps() {
    var gaps = new ArrayList<KeyRange>();
    var from = Bytes.EMPTY;
    for (var run : runs.values()) {
      if (!run.range.start().equals(from)) {
        gaps.add(new KeyRange(from, run.range.start()));
      }
      from = run.range.end();
      if (from == null) {
        return gaps;
      }
    }
    gaps.add(new KeyRange(from, null));
    return gaps;
  }

  /** Returns all entries that are in memory. They are a complete base once there are no gaps. */
  public Base base() {
    return baseOf(runs.values().stream().flatMap(run -> run.entries.stream()).toList());
  }

  private static Base baseOf(List<Base.Entry> entries) {
    var chunks = new ArrayList<Base.Chunk>();
    var pages = new ArrayList<Base.Page>();
    for (var entry : entries) {
      switch (entry) {
        case Base.Chunk chunk -> chunks.add(chunk);
        case Base.Page page -> pages.add(page);
      }
    }
    return new Base(chunks, pages);
  }
}
