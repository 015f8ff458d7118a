package dev.stator.model.item;

import dev.stator.model.Bytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Creates modified copies of encoded items and values. Unchanged parts are copied as bytes. */
public final class ItemEdits {
  private ItemEdits() {}

  /**
   * Returns the item with an attribute set. An existing attribute keeps its position, and a new one
   * is appended.
   */
  public static Bytes with(Bytes item, Bytes name, Bytes value) {
    var writer = new ItemWriter().beginItem();
    copyEntries(item, writer, name, value);
    return writer.endItem().take();
  }

  /** The item without an attribute. */
  public static Bytes without(Bytes item, Bytes name) {
    var writer = new ItemWriter().beginItem();
    copyEntries(item, writer, name, null);
    return writer.endItem().take();
  }

  /**
   * Copies an item's attributes into the item or map that is open, one of them replaced, added or
   * left out.
   */
  private static void copyEntries(
      Bytes item, ItemWriter writer, Bytes changed, @Nullable Bytes value) {
    var reader = new ItemReader(item);
    boolean found = false;
    for (int rest = reader.enterItem(); rest > 0; rest--) {
      reader.readName();
      if (!reader.contentEquals(changed)) {
        writer.name(reader.content()).value(reader.readValue());
        continue;
      }
      found = true;
      reader.skip();
      if (value != null) {
        writer.name(changed).value(value);
      }
    }
    if (!found && value != null) {
      writer.name(changed).value(value);
    }
  }

  /** Returns one list with the elements of several encoded lists. */
  public static Bytes concatenate(List<Bytes> lists) {
    int count = 0;
    int elementBytes = 0;
    var reader = new ItemReader();
    for (var list : lists) {
      count += reader.over(list).enter();
      elementBytes += list.arrayOffset() + list.length() - reader.position();
    }
    int contentBytes = Varint.size(count) + elementBytes;
    var joined = new byte[1 + Integer.BYTES + contentBytes];
    joined[0] = ValueType.LIST;
    Varint.putFixed32(contentBytes, joined, 1);
    int end = Varint.write(count, joined, 1 + Integer.BYTES);
    for (var list : lists) {
      reader.over(list).enter();
      int length = list.arrayOffset() + list.length() - reader.position();
      System.arraycopy(list.array(), reader.position(), joined, end, length);
      end += length;
    }
    return Bytes.wrap(joined);
  }

  /** The union of two sets of one type. */
  public static Bytes union(Bytes left, Bytes right) {
    var merged = merge(left, right, true);
    return merged == null ? left : merged;
  }

  /**
   * Returns the elements of {@code set} that are not in {@code removed}, or null if none is left.
   * Both sets have the same type.
   */
  public static @Nullable Bytes minus(Bytes set, Bytes removed) {
    return merge(set, removed, false);
  }

  /** Merges two sorted sets into their union, or into the elements that only the left set has. */
  private static @Nullable Bytes merge(Bytes left, Bytes right, boolean keepAll) {
    if (Items.type(left) != Items.type(right)) {
      throw new IllegalArgumentException("Sets of different types");
    }
    var writer = new ItemWriter().beginSet(Items.type(left));
    var leftCursor = new SetCursor(left);
    var rightCursor = new SetCursor(right);
    boolean any = false;
    while (leftCursor.element != null || (keepAll && rightCursor.element != null)) {
      int order = leftCursor.compareTo(rightCursor);
      if (order < 0 || keepAll) {
        writer.element(order <= 0 ? leftCursor.required() : rightCursor.required());
        any = true;
      }
      if (order <= 0) {
        leftCursor.next();
      }
      if (order >= 0) {
        rightCursor.next();
      }
    }
    return any ? writer.endSet().take() : null;
  }

  /** Iterates over the elements of a set. Null marks the end, and sorts after every element. */
  private static final class SetCursor {
    private final ItemReader reader;
    private int rest;
    private @Nullable Bytes element;

    SetCursor(Bytes set) {
      reader = new ItemReader(set);
      rest = reader.enter();
      next();
    }

    void next() {
      if (rest-- > 0) {
        reader.readElement();
        element = reader.content();
      } else {
        element = null;
      }
    }

    Bytes required() {
      if (element == null) {
        throw new IllegalStateException("The set has no more elements");
      }
      return element;
    }

    int compareTo(SetCursor that) {
      if (element == null) {
        return that.element == null ? 0 : 1;
      }
      return that.element == null ? -1 : element.compareTo(that.element);
    }
  }
}
