package dev.stator.model.item;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * Encodes lengths and counts as minimal varints (seven bits per byte, lowest first), or in four
 * fixed bytes.
 */
public final class Varint {
  private static final VarHandle INT =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);

  private Varint() {}

  /** Returns the length of a value's encoding. */
  public static int size(int value) {
    if ((value & ~0x7f) == 0) {
      return 1;
    }
    return value < 0 ? 5 : (38 - Integer.numberOfLeadingZeros(value)) / 7;
  }

  /** Writes {@code value} and returns the position after it. */
  static int write(int value, byte[] array, int at) {
    int position = at;
    int rest = value;
    while ((rest & ~0x7f) != 0) {
      array[position++] = (byte) (rest | 0x80);
      rest >>>= 7;
    }
    array[position++] = (byte) rest;
    return position;
  }

  /** Reads a length or count. The result is never negative. */
  public static int readLength(byte[] array, int at) {
    int first = array[at];
    return first >= 0 ? first : readLongLength(array, at);
  }

  private static int readLongLength(byte[] array, int at) {
    int length = read(array, at);
    if (length < 0 || length > array.length - at) {
      throw new IllegalStateException("The encoded item is broken at byte " + at);
    }
    return length;
  }

  static int read(byte[] array, int at) {
    int value = 0;
    int position = at;
    for (int shift = 0; shift < 35; shift += 7) {
      byte b = array[position++];
      value |= (b & 0x7f) << shift;
      if (b >= 0) {
        return value;
      }
    }
    throw new IllegalStateException("The encoded item is broken at byte " + at);
  }

  static void putFixed32(int value, byte[] array, int at) {
    INT.set(array, at, value);
  }

  static int fixed32(byte[] array, int at) {
    return (int) INT.get(array, at);
  }
}
