package dev.stator.router.request.json;

import dev.stator.model.Bytes;
import dev.stator.model.item.NumberCodec;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/**
 * The bytes of JSON text. With a sink, the buffer has a fixed size and passes its contents on when
 * it is full. Without one, it grows. Used by one thread.
 */
final class JsonBuffer {
  private static final byte[] HEX = "0123456789abcdef".getBytes(StandardCharsets.US_ASCII);

  /** A multiple of three, so that only the last slice is padded. */
  private static final int BASE64_SLICE_BYTES = 3 * 1024;

  static final VarHandle WORD =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
  private static final long EACH_BYTE = 0x0101010101010101L;

  /** Up to eight ASCII characters, which are written with one store. */
  record Literal(long word, int length) {
    static Literal of(String text) {
      var bytes = ByteBuffer.allocate(Long.BYTES).order(ByteOrder.LITTLE_ENDIAN);
      return new Literal(
          bytes.put(text.getBytes(StandardCharsets.US_ASCII)).getLong(0), text.length());
    }
  }

  private final @Nullable OutputStream sink;
  private byte[] buffer;
  private int length;

  JsonBuffer(int capacity, @Nullable OutputStream sink) {
    this.buffer = new byte[capacity];
    this.sink = sink;
  }

  byte[] array() {
    return buffer;
  }

  int length() {
    return length;
  }

  void raw(char c) {
    reserve(1);
    buffer[length++] = (byte) c;
  }

  void raw(byte[] source, int offset, int count) {
    int from = offset;
    int end = offset + count;
    while (from < end) {
      reserve(sink == null ? count : 1);
      int part = Math.min(end - from, buffer.length - length);
      System.arraycopy(source, from, buffer, length, part);
      length += part;
      from += part;
    }
  }

  @SuppressWarnings("deprecation") // the one way to copy ASCII without an array in between
  void ascii(String text) {
    int count = text.length();
    reserve(count);
    text.getBytes(0, count, buffer, length);
    length += count;
  }

  void literal(Literal text) {
    reserve(Long.BYTES);
    length = put(text, buffer, length);
  }

  private static int put(Literal text, byte[] out, int at) {
    WORD.set(out, at, text.word);
    return at + text.length;
  }

  /** Writes an item with the fast path, or returns false and writes nothing. */
  boolean plainItem(Bytes item, PlainItemWriter writer) {
    if (item.length() > PlainItemWriter.ITEM_BYTES_MAX
        || PlainItemWriter.spaceFor(item) > buffer.length) {
      return false;
    }
    reserve(PlainItemWriter.spaceFor(item));
    int end = writer.write(item, buffer, length);
    length = Math.max(length, end);
    return end >= 0;
  }

  /** Removes the byte that was written last. The sink never has it yet. */
  void removeLast() {
    length--;
  }

  /** Writes a JSON string. */
  void quoted(byte[] utf8, int offset, int count) {
    raw('"');
    escaped(utf8, offset, count);
    raw('"');
  }

  /**
   * Writes the escaped content of a string between two literals. Most strings are short and need no
   * escapes, so this copies whole words first, and starts again if it finds a special character.
   */
  void string(Literal before, byte[] utf8, int offset, int count, Literal after) {
    byte[] out = buffer;
    if (count <= out.length - length - 2 * Long.BYTES
        && count <= utf8.length - offset - Long.BYTES) {
      int at = put(before, out, length);
      if (copyPlain(utf8, offset, count, out, at)) {
        length = put(after, out, at + count);
        return;
      }
    }
    literal(before);
    escaped(utf8, offset, count);
    literal(after);
  }

  /** Returns false if a byte needs an escape. Both arrays need one more word after the text. */
  private static boolean copyPlain(byte[] utf8, int offset, int count, byte[] out, int at) {
    int done = 0;
    while (true) {
      long word = (long) WORD.get(utf8, offset + done);
      WORD.set(out, at + done, word);
      int plain = plainBytes(word);
      if (done + plain >= count) {
        return true;
      }
      if (plain < Long.BYTES) {
        return false;
      }
      done += Long.BYTES;
    }
  }

  /** Returns how many bytes at the start of a word need no escape. */
  private static int plainBytes(long word) {
    return Long.numberOfTrailingZeros(specialBytes(word) & (EACH_BYTE << 7)) >>> 3;
  }

  static boolean hasSpecialByte(long specialBytes) {
    return (specialBytes & (EACH_BYTE << 7)) != 0;
  }

  /** Sets the high bit of the first byte that needs an escape, and of no earlier byte. */
  static long specialBytes(long word) {
    // XOR with 2 turns a quote into 0x20, next to the control characters. Each subtraction sets the
    // high bit of a smaller byte. Its borrow affects only later bytes.
    long controlOrQuote = (word ^ (2 * EACH_BYTE)) - 0x21 * EACH_BYTE;
    long backslash = (word ^ ('\\' * EACH_BYTE)) - EACH_BYTE;
    return (controlOrQuote | backslash) & ~word;
  }

  private void escaped(byte[] utf8, int offset, int count) {
    int end = offset + count;
    int from = offset;
    while (from < end) {
      int special = nextSpecial(utf8, from, end);
      raw(utf8, from, special - from);
      if (special < end) {
        escape(utf8[special]);
      }
      from = special + 1;
    }
  }

  /** Returns the position of the first byte that needs an escape, or {@code end}. */
  private static int nextSpecial(byte[] utf8, int from, int end) {
    int at = from;
    for (; at <= end - Long.BYTES; at += Long.BYTES) {
      int plain = plainBytes((long) WORD.get(utf8, at));
      if (plain < Long.BYTES) {
        return at + plain;
      }
    }
    while (at < end && utf8[at] != '"' && utf8[at] != '\\' && (utf8[at] & 0xff) >= 0x20) {
      at++;
    }
    return at;
  }

  private void escape(byte c) {
    reserve(8);
    buffer[length++] = '\\';
    switch (c) {
      case '"', '\\' -> buffer[length++] = c;
      case '\n' -> buffer[length++] = 'n';
      case '\r' -> buffer[length++] = 'r';
      case '\t' -> buffer[length++] = 't';
      case '\b' -> buffer[length++] = 'b';
      case '\f' -> buffer[length++] = 'f';
      default -> {
        buffer[length++] = 'u';
        buffer[length++] = '0';
        buffer[length++] = '0';
        buffer[length++] = HEX[c >> 4];
        buffer[length++] = HEX[c & 15];
      }
    }
  }

  /** Writes the text of an encoded number between two literals. */
  void number(Literal before, byte[] encoded, int offset, int count, Literal after) {
    reserve(NumberCodec.TEXT_CHARS_MAX + 2 * Long.BYTES);
    byte[] out = buffer;
    length =
        put(
            after,
            out,
            NumberCodec.writeText(encoded, offset, count, out, put(before, out, length)));
  }

  /** Writes bytes as a JSON string in Base64. */
  void binary(byte[] bytes, int offset, int count) {
    raw('"');
    for (int done = 0; done < count; done += BASE64_SLICE_BYTES) {
      var slice = ByteBuffer.wrap(bytes, offset + done, Math.min(BASE64_SLICE_BYTES, count - done));
      var encoded = Base64.getEncoder().encode(slice);
      raw(encoded.array(), encoded.arrayOffset(), encoded.remaining());
    }
    raw('"');
  }

  private void reserve(int more) {
    if (buffer.length - length < more) {
      makeRoom(more);
    }
  }

  private void makeRoom(int more) {
    flush();
    if (buffer.length - length < more) {
      buffer = Arrays.copyOf(buffer, Math.max(buffer.length * 2, length + more + 64));
    }
  }

  /** Passes the contents to the sink, if there is one. */
  void flush() {
    if (sink != null && length > 0) {
      try {
        sink.write(buffer, 0, length);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      length = 0;
    }
  }
}
