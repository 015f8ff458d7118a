package dev.stator.model.expression;

import dev.stator.model.Bytes;
import dev.stator.model.item.ItemReader;
import dev.stator.model.item.Items;
import dev.stator.model.item.SortedEntries;
import dev.stator.model.item.ValueType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Compares the values of one item so that using a value again costs little.
 *
 * <ul>
 *   <li>The item is copied with sorted maps, which turns equality into a comparison of bytes.
 *   <li>All the parts that the conditions look for in a value are found in one pass over it.
 *   <li>Results for long values of the item are cached by the values' positions.
 * </ul>
 *
 * <p>A literal needs no cache, because a command repeats it for each use.
 */
final class IndexedComparisons extends Comparisons {
  private static final int CACHED_BYTES_MIN = 256;
  private static final int SORT_STEPS_PER_BYTE = 32;
  private static final int PATTERN_STEPS_PER_BYTE = 16;
  private static final int TREE_STEPS = 64;

  private final Bytes item;
  private final Map<Long, Integer> commonLengths = new HashMap<>();
  private final Map<Integer, Integer> utf16Lengths = new HashMap<>();
  private final Map<Integer, List<Bytes>> expectedParts = new HashMap<>();
  private final Map<Integer, Set<Bytes>> foundParts = new HashMap<>();

  IndexedComparisons(Bytes unsorted) {
    item = SortedEntries.ofItem(unsorted);
    spend((long) SORT_STEPS_PER_BYTE * item.length());
  }

  /** Returns the item from which all operands other than literals must be taken. */
  Bytes item() {
    return item;
  }

  /** Declares a later call of {@link #contains}. All are declared before the first is made. */
  void expect(Bytes whole, Bytes part) {
    if (isInItem(whole)) {
      expectedParts.computeIfAbsent(whole.arrayOffset(), _ -> new ArrayList<>()).add(part);
    }
  }

  @Override
  boolean equal(Bytes left, Bytes right) {
    return left.length() == right.length() && sameBytes(sorted(left), sorted(right));
  }

  @Override
  boolean contains(Bytes whole, Bytes part) {
    spend(TREE_STEPS);
    if (part.length() > whole.length()) {
      return false;
    }
    var found =
        isInItem(whole)
            ? foundParts.computeIfAbsent(
                whole.arrayOffset(), at -> find(whole, expectedParts.getOrDefault(at, List.of())))
            : find(sorted(whole), List.of(part));
    return found.contains(comparable(whole, part));
  }

  private Set<Bytes> find(Bytes whole, List<Bytes> parts) {
    var wanted = new TreeSet<Bytes>(this::order);
    for (var part : parts) {
      if (part.length() <= whole.length() && wanted.add(comparable(whole, part))) {
        spend(TREE_STEPS + (isText(whole) ? (long) PATTERN_STEPS_PER_BYTE * part.length() : 0));
      }
    }
    var found = new TreeSet<Bytes>(this::order);
    if (isText(whole)) {
      spend((long) ELEMENT_STEPS * whole.length());
      found.addAll(SubstringSearch.occurring(wanted, Items.scalar(whole)));
      return found;
    }
    var reader = new ItemReader(whole);
    for (int rest = reader.enter(); rest > 0; rest--) {
      spend(TREE_STEPS);
      var element = nextElement(whole, reader);
      if (wanted.remove(element)) {
        found.add(element);
      }
    }
    return found;
  }

  private Bytes comparable(Bytes whole, Bytes part) {
    return whole.get(0) == ValueType.LIST ? sorted(part) : part;
  }

  private Bytes sorted(Bytes value) {
    if (isInItem(value) || (value.get(0) != ValueType.MAP && value.get(0) != ValueType.LIST)) {
      return value;
    }
    spend((long) SORT_STEPS_PER_BYTE * value.length());
    return SortedEntries.ofValue(value);
  }

  @Override
  int commonLength(Bytes left, Bytes right) {
    if (!isCached(left) || !isCached(right)) {
      return super.commonLength(left, right);
    }
    long positions = (long) left.arrayOffset() * item.length() + right.arrayOffset();
    return commonLengths.computeIfAbsent(positions, _ -> super.commonLength(left, right));
  }

  @Override
  int utf16Length(Bytes utf8) {
    return isCached(utf8)
        ? utf16Lengths.computeIfAbsent(utf8.arrayOffset(), _ -> super.utf16Length(utf8))
        : super.utf16Length(utf8);
  }

  private boolean isCached(Bytes bytes) {
    return bytes.length() >= CACHED_BYTES_MIN && isInItem(bytes);
  }

  @SuppressWarnings("ReferenceEquality") // Views of the item share its array.
  private boolean isInItem(Bytes bytes) {
    return bytes.array() == item.array();
  }
}
