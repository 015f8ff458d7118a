package dev.stator.router.request.json;

import dev.stator.model.Bytes;
import dev.stator.model.error.ErrorMessage;
import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.nio.BufferOverflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * Writes JSON into one growing buffer. Commas are inserted automatically. Used by one thread.
 *
 * <pre>
 * new JsonOutput().beginObject().name("Item").item(item).endObject()
 * </pre>
 */
public final class JsonOutput {
  /** A response renders an item at once if it is this small, and if the text so far is short. */
  private static final int INLINE_ITEM_BYTES_MAX = 4 << 10;

  private static final int INLINE_TEXT_BYTES_MAX = 32 << 10;
  private static final int PIECE_BYTES_MIN = 16 << 10;
  private static final int PIECE_BYTES_MAX = 64 << 10;
  private static final int DEFERRED_OVERHEAD_BYTES = 64;

  /** An item whose JSON belongs before the byte at {@code position}. */
  private record Deferred(int position, Bytes item) {}

  /** Which items stay encoded until {@link #writeTo}. */
  private enum Deferral {
    NONE,
    BEYOND_INLINE_LIMITS,
    ALL
  }

  private final JsonBuffer out;
  private final Deferral deferral;
  private final List<Deferred> deferred = new ArrayList<>(0);

  public JsonOutput() {
    this(512);
  }

  public JsonOutput(int bytesExpected) {
    this(bytesExpected, Deferral.NONE);
  }

  private JsonOutput(int bytesExpected, Deferral deferral) {
    this.out = new JsonBuffer(Math.max(64, bytesExpected), null);
    this.deferral = deferral;
  }

  /**
   * Returns an output that keeps large items encoded until {@link #writeTo}. An item's JSON can be
   * 45 times as large as the item, so 16 MB of items could not be held as text.
   *
   * @param itemBytes the size of the items that the response will contain
   */
  public static JsonOutput forItems(long itemBytes) {
    if (itemBytes > INLINE_TEXT_BYTES_MAX) {
      return new JsonOutput(512, Deferral.ALL);
    }
    return new JsonOutput(
        256 + (int) Math.min(2 * itemBytes, 2 * INLINE_ITEM_BYTES_MAX),
        Deferral.BEYOND_INLINE_LIMITS);
  }

  /** Whether {@link #buffer} holds the whole text. Otherwise only {@link #writeTo} produces it. */
  public boolean isRendered() {
    return deferred.isEmpty();
  }

  /** The bytes written; only the first {@link #length} count. */
  public byte[] buffer() {
    if (!isRendered()) {
      throw new IllegalStateException("The items of this output are not rendered; use writeTo");
    }
    return out.array();
  }

  public int length() {
    return out.length();
  }

  /** Returns the memory that this output holds, including that for {@link #writeTo}. */
  public long heapBytes() {
    return out.array().length + (isRendered() ? 0 : deferredBytes() + pieceBytes());
  }

  private long deferredBytes() {
    long bytes = 0;
    for (var each : deferred) {
      bytes += DEFERRED_OVERHEAD_BYTES + each.item.length();
    }
    return bytes;
  }

  /** Sending a piece takes a system call, so a larger response has larger pieces. */
  private int pieceBytes() {
    return Math.clamp(deferredBytes(), PIECE_BYTES_MIN, PIECE_BYTES_MAX);
  }

  /** Writes the text in small pieces. Every call produces the same pieces. */
  public void writeTo(OutputStream sink) {
    var pieces = new JsonBuffer(pieceBytes(), sink);
    var plain = new PlainItemWriter();
    int from = 0;
    for (var each : deferred) {
      pieces.raw(out.array(), from, each.position - from);
      if (!pieces.plainItem(each.item, plain)) {
        ItemJsonWriter.item(each.item, pieces);
      }
      from = each.position;
    }
    pieces.raw(out.array(), from, out.length() - from);
    pieces.flush();
  }

  /** Returns the first bytes of the text, and stops rendering after them. */
  Bytes prefix(int bytesMax) {
    var prefix = ByteBuffer.allocate(bytesMax);
    try {
      writeTo(
          new OutputStream() {
            @Override
            public void write(int value) {
              prefix.put((byte) value);
            }
          });
    } catch (BufferOverflowException _) {
      // The prefix is complete.
    }
    return Bytes.wrap(prefix.array(), 0, prefix.position());
  }

  public JsonOutput beginObject() {
    return opening('{');
  }

  public JsonOutput endObject() {
    return raw('}');
  }

  public JsonOutput beginArray() {
    return opening('[');
  }

  public JsonOutput endArray() {
    return raw(']');
  }

  /** The name of the member whose value comes next. */
  public JsonOutput name(String name) {
    text(name);
    return raw(':');
  }

  public JsonOutput text(String text) {
    separate();
    byte[] utf8 = text.getBytes(StandardCharsets.UTF_8);
    out.quoted(utf8, 0, utf8.length);
    return this;
  }

  /** A member with an error message, whose length is bounded. */
  public JsonOutput message(String name, String message) {
    return name(name).text(ErrorMessage.of(message));
  }

  public JsonOutput number(long value) {
    separate();
    out.ascii(Long.toString(value));
    return this;
  }

  /** A number with as many decimals as it needs: 0.5 and 1.0. */
  public JsonOutput number(double value) {
    separate();
    out.ascii(Double.toString(value));
    return this;
  }

  public JsonOutput bool(boolean value) {
    separate();
    out.ascii(value ? "true" : "false");
    return this;
  }

  /** A value that is JSON already. */
  public JsonOutput json(String json) {
    separate();
    byte[] utf8 = json.getBytes(StandardCharsets.UTF_8);
    out.raw(utf8, 0, utf8.length);
    return this;
  }

  /** An encoded item as a map of attribute values. */
  public JsonOutput item(Bytes item) {
    separate();
    boolean fits = item.length() <= INLINE_ITEM_BYTES_MAX && out.length() <= INLINE_TEXT_BYTES_MAX;
    if (deferral == Deferral.ALL || (deferral == Deferral.BEYOND_INLINE_LIMITS && !fits)) {
      deferred.add(new Deferred(out.length(), item));
    } else {
      ItemJsonWriter.item(item, out);
    }
    return this;
  }

  /** An encoded attribute value. */
  public JsonOutput value(Bytes value) {
    separate();
    ItemJsonWriter.value(value, out);
    return this;
  }

  private JsonOutput opening(char bracket) {
    separate();
    return raw(bracket);
  }

  /** Writes a comma if a value precedes. */
  private void separate() {
    int length = out.length();
    byte before = length == 0 ? (byte) '[' : out.array()[length - 1];
    if ((before != '{' && before != '[' && before != ':')
        || (!deferred.isEmpty() && deferred.getLast().position == length)) {
      raw(',');
    }
  }

  private JsonOutput raw(char c) {
    out.raw(c);
    return this;
  }

  @Override
  public String toString() {
    if (isRendered()) {
      return new String(out.array(), 0, out.length(), StandardCharsets.UTF_8);
    }
    var text = new ByteArrayOutputStream();
    writeTo(text);
    return text.toString(StandardCharsets.UTF_8);
  }
}
