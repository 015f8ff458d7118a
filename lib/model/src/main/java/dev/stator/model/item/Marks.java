package dev.stator.model.item;

import java.util.Arrays;

/**
 * The offsets of names and set elements in a writer's buffer. Each mark points to a length (varint)
 * followed by the content.
 */
final class Marks {
  /** Up to this many names or elements, pairwise comparison is faster than a merge sort. */
  private static final int PAIRWISE_MAX = 32;

  private int[] positions = new int[16];
  private int[] hashes = new int[16];
  private int size;

  void clear() {
    size = 0;
  }

  int size() {
    return size;
  }

  void truncate(int size) {
    this.size = size;
  }

  void add(int position) {
    if (size == positions.length) {
      positions = Arrays.copyOf(positions, size * 2);
    }
    positions[size++] = position;
  }

  /** Hashes the content of the last mark, which ends at {@code end}, for {@link #duplicate}. */
  void hashed(byte[] buffer, int end) {
    if (hashes.length < size) {
      hashes = Arrays.copyOf(hashes, positions.length);
    }
    int start = positions[size - 1];
    int length = end - start;
    int first = length > 1 ? start + 1 : start;
    hashes[size - 1] =
        (length * 0x1000193)
            ^ (buffer[end - 1] * 31)
            ^ (buffer[start + length / 2] << 8)
            ^ (buffer[first] << 16);
  }

  /** Insertion sort. */
  private boolean sortFew(byte[] buffer, int from, int until) {
    boolean duplicates = false;
    for (int i = from + 1; i < until; i++) {
      int moving = positions[i];
      int to = i;
      for (; to > from; to--) {
        int order = compare(buffer, positions[to - 1], moving);
        duplicates |= order == 0;
        if (order <= 0) {
          break;
        }
        positions[to] = positions[to - 1];
      }
      positions[to] = moving;
    }
    return duplicates;
  }

  /** Merge sort. The library would need an object for each mark. */
  private boolean sortMany(byte[] buffer, int from, int until, int[] scratch) {
    if (until - from <= PAIRWISE_MAX) {
      return sortFew(buffer, from, until);
    }
    int middle = (from + until) >>> 1;
    boolean duplicates = sortMany(buffer, from, middle, scratch);
    duplicates |= sortMany(buffer, middle, until, scratch);
    if (compare(buffer, positions[middle - 1], positions[middle]) < 0) {
      return duplicates;
    }
    System.arraycopy(positions, from, scratch, 0, middle - from);
    int left = 0;
    int right = middle;
    for (int to = from; left < middle - from; to++) {
      int order = right == until ? -1 : compare(buffer, scratch[left], positions[right]);
      duplicates |= order == 0;
      positions[to] = order <= 0 ? scratch[left++] : positions[right++];
    }
    return duplicates;
  }

  int[] copy(int from) {
    return Arrays.copyOfRange(positions, from, size);
  }

  /** Whether the contents from mark {@code from} on are strictly ascending. */
  boolean ascending(byte[] buffer, int from) {
    for (int i = from + 1; i < size; i++) {
      if (compare(buffer, positions[i - 1], positions[i]) >= 0) {
        return false;
      }
    }
    return true;
  }

  /**
   * Sorts the marks from {@code from} on by their contents; returns whether two are equal. Equal
   * ones keep their order.
   */
  boolean sort(byte[] buffer, int from) {
    return size - from <= PAIRWISE_MAX
        ? sortFew(buffer, from, size)
        : sortMany(buffer, from, size, new int[(size - from) / 2]);
  }

  /**
   * Reorders the contents between {@code start} and {@code end} to match the order of their marks.
   */
  void rearrange(byte[] buffer, int from, int start, int end) {
    byte[] old = Arrays.copyOfRange(buffer, start, end);
    int to = start;
    for (int i = from; i < size; i++) {
      int length = Varint.read(old, positions[i] - start);
      int whole = Varint.size(length) + length;
      System.arraycopy(old, positions[i] - start, buffer, to, whole);
      to += whole;
    }
  }

  /** The position of a content that occurs twice from mark {@code from} on, or -1. */
  int duplicate(byte[] buffer, int from) {
    if (size - from > PAIRWISE_MAX) {
      return ofLargeMap(buffer, from);
    }
    for (int i = from + 1; i < size; i++) {
      for (int j = from; j < i; j++) {
        if (hashes[i] == hashes[j] && compare(buffer, positions[i], positions[j]) == 0) {
          return positions[i];
        }
      }
    }
    return -1;
  }

  private int ofLargeMap(byte[] buffer, int from) {
    if (sort(buffer, from)) {
      for (int i = from + 1; i < size; i++) {
        if (compare(buffer, positions[i - 1], positions[i]) == 0) {
          return positions[i];
        }
      }
    }
    return -1;
  }

  /** Compares two contents as unsigned bytes. */
  private static int compare(byte[] buffer, int left, int right) {
    int leftLength = Varint.read(buffer, left);
    int rightLength = Varint.read(buffer, right);
    int leftStart = left + Varint.size(leftLength);
    int rightStart = right + Varint.size(rightLength);
    return Arrays.compareUnsigned(
        buffer, leftStart, leftStart + leftLength, buffer, rightStart, rightStart + rightLength);
  }
}
