package dev.stator.model.expression;

import dev.stator.model.Bytes;
import dev.stator.model.item.ItemReader;
import dev.stator.model.item.SortedEntries;
import dev.stator.model.item.ValueType;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Follows document paths through one encoded item. Values outside the path are skipped without
 * decoding. Not thread-safe.
 *
 * <p>The first lookups scan the maps and lists. Once that has cost several passes over the item,
 * each large map or list is indexed on its next use, so that many paths do not take quadratic time.
 */
final class Paths {
  /** Maps and lists of up to this many elements are never indexed. */
  private static final int SCANNED_MAX = 32;

  private static final int SCAN_STEPS_PER_BYTE = 16;
  private static final int SKIP_STEPS = 4;
  private static final int SEARCH_STEPS = 256;

  private final Bytes item;
  private final ItemReader reader = new ItemReader();
  private long steps;

  /** The positions of the elements of maps and lists, by the position of their first element. */
  private @Nullable Map<Integer, int[]> indexes;

  Paths(Bytes item) {
    this.item = item;
  }

  /** See {@link ConditionEvaluator#steps}. */
  long steps() {
    return steps;
  }

  /** The encoded value at {@code path}, as a view; null when the item has none there. */
  @Nullable Bytes find(AttributePath path) {
    return find(path, path.steps().size());
  }

  /**
   * Returns a view of the encoded map or list that contains the last step of {@code path}. The path
   * must have at least two steps.
   */
  @Nullable Bytes findParent(AttributePath path) {
    return find(path, path.steps().size() - 1);
  }

  private @Nullable Bytes find(AttributePath path, int length) {
    if (indexes == null && steps > (long) SCAN_STEPS_PER_BYTE * item.length()) {
      indexes = new HashMap<>();
    }
    boolean found = seekEntry(reader.over(item).enterItem(), path.root());
    for (int i = 1; i < length && found; i++) {
      found =
          switch (path.steps().get(i)) {
            case AttributePath.Name(var name) ->
                reader.type() == ValueType.M && seekEntry(reader.enter(), name);
            case AttributePath.Index(int position) ->
                reader.type() == ValueType.L && seekElement(reader.enter(), position);
          };
    }
    return found ? reader.readValue() : null;
  }

  /** Moves to the value of a name among the next {@code count} entries. */
  private boolean seekEntry(int count, String text) {
    var name = Bytes.utf8(text);
    steps += SKIP_STEPS + name.length();
    if (indexes != null && count > SCANNED_MAX) {
      return search(indexes.computeIfAbsent(reader.position(), _ -> indexEntries(count)), name);
    }
    for (int i = 0; i < count; i++) {
      reader.readName();
      if (reader.contentEquals(name)) {
        steps += (long) SKIP_STEPS * i;
        return true;
      }
      reader.skip();
    }
    steps += (long) SKIP_STEPS * count;
    return false;
  }

  private int[] indexEntries(int count) {
    steps += (long) SEARCH_STEPS * count;
    return SortedEntries.positions(reader, count);
  }

  private boolean search(int[] entries, Bytes name) {
    steps += SEARCH_STEPS;
    int low = 0;
    int high = entries.length;
    while (low < high) {
      int middle = (low + high) >>> 1;
      reader.seek(entries[middle]);
      reader.readName();
      int order = reader.content().compareTo(name);
      if (order == 0) {
        return true;
      } else if (order < 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return false;
  }

  /** Moves to one of the next {@code count} elements. */
  private boolean seekElement(int count, int position) {
    steps += SKIP_STEPS;
    if (position < 0 || position >= count) {
      return false;
    }
    if (indexes != null && position >= SCANNED_MAX) {
      reader.seek(indexes.computeIfAbsent(reader.position(), _ -> indexElements(count))[position]);
      return true;
    }
    steps += (long) SKIP_STEPS * position;
    for (int i = 0; i < position; i++) {
      reader.skip();
    }
    return true;
  }

  private int[] indexElements(int count) {
    steps += (long) SKIP_STEPS * count;
    var positions = new int[count];
    for (int i = 0; i < count; i++) {
      positions[i] = reader.position();
      reader.skip();
    }
    return positions;
  }
}
