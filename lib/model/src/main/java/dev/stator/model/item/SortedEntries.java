package dev.stator.model.item;

import dev.stator.model.Bytes;

/**
 * Sorts attributes and map entries by name. Two values whose maps are sorted are equal if and only
 * if their bytes are equal.
 */
public final class SortedEntries {
  private final ItemReader reader;
  private final Marks marks = new Marks();
  private final byte[] sorted;
  private int written;

  private SortedEntries(Bytes encoded) {
    this.reader = new ItemReader(encoded);
    this.sorted = new byte[encoded.length()];
  }

  /** Returns a copy of an item, in which the attributes and all maps are sorted. */
  public static Bytes ofItem(Bytes item) {
    var copy = new SortedEntries(item);
    copy.copyEntries(item.arrayOffset(), copy.reader.enterItem());
    return Bytes.wrap(copy.sorted);
  }

  /** Returns a value in which all maps are sorted. */
  public static Bytes ofValue(Bytes value) {
    if (value.get(0) != ValueType.MAP && value.get(0) != ValueType.LIST) {
      return value;
    }
    var copy = new SortedEntries(value);
    copy.copyValue();
    return Bytes.wrap(copy.sorted);
  }

  /** Skips {@code count} entries, and returns their positions in the order of their names. */
  public static int[] positions(ItemReader reader, int count) {
    return positions(reader, count, new Marks());
  }

  private static int[] positions(ItemReader reader, int count, Marks marks) {
    marks.clear();
    for (int i = 0; i < count; i++) {
      marks.add(reader.position());
      reader.readName();
      reader.skip();
    }
    marks.sort(reader.array(), 0);
    return marks.copy(0);
  }

  private void copyValue() {
    int start = reader.position();
    switch (reader.type()) {
      case M -> copyEntries(start, reader.enter());
      case L -> {
        int count = reader.enter();
        copyFrom(start);
        for (int i = 0; i < count; i++) {
          copyValue();
        }
      }
      case S, N, B, BOOL, NULL, SS, NS, BS -> {
        reader.skip();
        copyFrom(start);
      }
    }
  }

  private void copyEntries(int headerStart, int count) {
    copyFrom(headerStart);
    int[] entries = positions(reader, count, marks);
    int end = reader.position();
    for (int entry : entries) {
      reader.seek(entry);
      reader.readName();
      copyFrom(entry);
      copyValue();
    }
    reader.seek(end);
  }

  /** Copies the bytes from {@code start} up to the reader's position. */
  private void copyFrom(int start) {
    int length = reader.position() - start;
    System.arraycopy(reader.array(), start, sorted, written, length);
    written += length;
  }
}
