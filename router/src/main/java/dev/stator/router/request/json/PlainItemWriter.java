package dev.stator.router.request.json;

import static dev.stator.router.request.json.JsonBuffer.WORD;

import dev.stator.model.Bytes;
import dev.stator.model.item.NumberCodec;
import dev.stator.model.item.ValueType;
import dev.stator.model.item.Varint;
import dev.stator.router.request.json.JsonBuffer.Literal;

/**
 * The fast path of {@link ItemJsonWriter}, for the many small items of a page. It declines an item
 * with a set, a binary value, a very long number or a character that needs an escape. Used by one
 * thread.
 *
 * <p>The caller reserves the space for the whole item, so both positions stay in local variables.
 * Text is copied in whole words, and the escape test is evaluated once, at the end.
 */
final class PlainItemWriter {
  static final int ITEM_BYTES_MAX = 3 << 10;

  /** A boolean in a list grows most, from 1 byte to 15. */
  private static final int GROWTH_MAX = 15;

  /** Longer numbers could grow more, because their zeros are not stored. */
  private static final int NUMBER_CHARS_MAX = 48;

  private static final int DECLINED = -1;

  // Each starts with the two characters that end a name. A value in a list omits them.
  private static final long STRING = Literal.of("\":{\"S\":\"").word();
  private static final long NUMBER = Literal.of("\":{\"N\":\"").word();
  private static final long MAP = Literal.of("\":{\"M\":{").word();
  private static final long LIST = Literal.of("\":{\"L\":[").word();
  private static final long BOOL = Literal.of("\":{\"BOOL").word();
  private static final long NULL = Literal.of("\":{\"NULL").word();

  private static final long TRUE = Literal.of("\":true},").word();
  private static final long FALSE = Literal.of("\":false}").word();
  private static final long SCALAR_END = Literal.of("\"},").word();
  private static final long MAP_END = Literal.of("}},").word();
  private static final long LIST_END = Literal.of("]},").word();

  /** A copy of the item, with a spare word after it. */
  private byte[] in = new byte[0];

  private int inputPosition;

  /** The high bit of a byte is set if any text needs an escape. */
  private long special;

  /** Returns the space that {@link #write} may use for an item. */
  static int spaceFor(Bytes item) {
    return GROWTH_MAX * item.length() + NumberCodec.TEXT_CHARS_MAX + 4 * Long.BYTES;
  }

  /** Returns the position after the item's JSON, or a negative number to decline. */
  int write(Bytes item, byte[] out, int start) {
    if (in.length < item.length() + Long.BYTES) {
      in = new byte[2 * item.length() + Long.BYTES];
    }
    System.arraycopy(item.array(), item.arrayOffset(), in, 0, item.length());
    inputPosition = 0;
    special = 0;
    out[start] = '{';
    int end = values(true, out, start + 1);
    if (end < 0 || JsonBuffer.hasSpecialByte(special) || inputPosition > item.length()) {
      return DECLINED;
    }
    out[end] = '}';
    return end + 1;
  }

  /** Writes the count and values at the input position, each with a comma but the last. */
  private int values(boolean named, byte[] out, int start) {
    byte[] item = in;
    int count = Varint.readLength(item, inputPosition);
    int at = inputPosition + Varint.size(count);
    int omitted = named ? 0 : 2;
    int to = start;
    long found = 0;
    for (int left = count; left > 0; left--) {
      if (named) {
        int length = Varint.readLength(item, at);
        at += Varint.size(length);
        out[to++] = '"';
        found |= copy(item, at, length, out, to);
        at += length;
        to += length;
      }
      byte type = item[at++];
      if (type == ValueType.STRING) {
        to = open(STRING, omitted, out, to);
        int length = Varint.readLength(item, at);
        at += Varint.size(length);
        found |= copy(item, at, length, out, to);
        at += length;
        to = close(SCALAR_END, out, to + length);
      } else if (type == ValueType.NUMBER) {
        to = open(NUMBER, omitted, out, to);
        int length = item[at++];
        int end = NumberCodec.writeText(item, at, length, out, to);
        if (end - to > NUMBER_CHARS_MAX) {
          return DECLINED;
        }
        at += length;
        to = close(SCALAR_END, out, end);
      } else if (type >= ValueType.FALSE && type <= ValueType.NOTHING) {
        to = open(type == ValueType.NOTHING ? NULL : BOOL, omitted, out, to);
        WORD.set(out, to, type == ValueType.FALSE ? FALSE : TRUE);
        to += type == ValueType.FALSE ? Long.BYTES + 1 : Long.BYTES;
        out[to - 1] = ',';
      } else if (type == ValueType.MAP || type == ValueType.LIST) {
        boolean map = type == ValueType.MAP;
        inputPosition = at + Integer.BYTES;
        to = values(map, out, open(map ? MAP : LIST, omitted, out, to));
        if (to < 0) {
          return DECLINED;
        }
        at = inputPosition;
        to = close(map ? MAP_END : LIST_END, out, to);
      } else {
        return DECLINED;
      }
    }
    inputPosition = at;
    special |= found;
    return count == 0 ? to : to - 1;
  }

  private static int open(long prefix, int omitted, byte[] out, int to) {
    WORD.set(out, to, prefix >>> (Byte.SIZE * omitted));
    return to + Long.BYTES - omitted;
  }

  private static int close(long threeCharacters, byte[] out, int to) {
    WORD.set(out, to, threeCharacters);
    return to + 3;
  }

  /** Copies text, and returns its {@link JsonBuffer#specialBytes}. */
  private static long copy(byte[] item, int at, int length, byte[] out, int to) {
    long found = 0;
    int done = 0;
    while (true) {
      long word = (long) WORD.get(item, at + done);
      WORD.set(out, to + done, word);
      int left = length - done;
      // As a counted loop, this would be unrolled, which costs more than it saves for short text.
      if (left >>> 3 == 0) {
        return found | (JsonBuffer.specialBytes(word) & ~(-1L << (Byte.SIZE * left)));
      }
      found |= JsonBuffer.specialBytes(word);
      done += Long.BYTES;
    }
  }
}
