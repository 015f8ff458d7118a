package dev.stator.model.item;

import dev.stator.model.Bytes;
import dev.stator.model.capacity.Limits;
import dev.stator.model.error.ErrorCode;
import dev.stator.model.error.RequestException;
import java.util.Arrays;

/**
 * Builds an encoded item, or one encoded value, in one pass over one growing buffer; {@link
 * ItemReader} shows the layout. Lengths and counts are filled in when a map, list or set ends. One
 * thread can reuse a writer.
 *
 * <pre>
 * writer.beginItem().name("id").string("a").name("tags").beginSet(ValueType.SS).string("x").endSet();
 * Bytes item = writer.endItem().take();
 * </pre>
 *
 * In a set, {@code string}, {@code number} and {@code binary} add elements. Invalid numbers,
 * duplicates and excessive nesting are rejected with DynamoDB's messages. Calls in the wrong order
 * are a programming error.
 */
public final class ItemWriter {
  /** DynamoDB's message for an item that is nested too deeply. */
  public static final String TOO_DEEP =
      "Nesting Levels have exceeded supported limits: "
          + "Attributes in the item have nested levels beyond supported limit";

  /** DynamoDB's message for an item that is too large. */
  public static final String TOO_LARGE = "Item size has exceeded the maximum allowed size";

  private static final int FRAMES_MAX = Limits.NESTING_LEVELS_MAX + 1;

  /** Enough for most items, and much less to allocate for each request. */
  private static final int FEW_FRAMES = 6;

  private static final byte ITEM = 0;
  private static final int KEPT_BYTES_MAX = 64 * 1024;

  private byte[] buffer;
  private int end;

  /** The open items, maps, lists and sets. Frame 0 is the outermost value. */
  private byte[] frameTypes = new byte[FEW_FRAMES];

  private int[] frameStarts = new int[FEW_FRAMES];
  private int[] frameCounts = new int[FEW_FRAMES];
  private int[] frameMarks = new int[FEW_FRAMES];
  private int frame;

  /** The number of open maps and lists, plus one inside an item. */
  private int levels;

  /** Where names (of open maps) and elements (of open sets) begin. */
  private final Marks marks = new Marks();

  /** A lower bound of DynamoDB's size of the contents. */
  private long size;

  private long sizeMax = Long.MAX_VALUE;
  private boolean tooLarge;

  public ItemWriter() {
    this(512);
  }

  /**
   * @param bytesExpected the initial capacity; the buffer grows as needed
   */
  public ItemWriter(int bytesExpected) {
    buffer = new byte[Math.clamp(bytesExpected, 64, KEPT_BYTES_MAX)];
  }

  /** Discards the contents, and releases the buffer if it has grown large. */
  public ItemWriter reset() {
    if (buffer.length > KEPT_BYTES_MAX) {
      buffer = new byte[512];
    }
    end = 0;
    frame = 0;
    levels = 0;
    size = 0;
    tooLarge = false;
    marks.clear();
    return this;
  }

  /**
   * Makes the writer throw {@link #TOO_LARGE} as soon as DynamoDB's size of the contents is certain
   * to exceed {@code bytes}. This bounds the memory for callers' input, but does not replace the
   * exact check with {@link Items#size}. Values that are already encoded do not count.
   */
  public ItemWriter limitSize(int bytes) {
    sizeMax = bytes;
    return this;
  }

  /** Whether the writer has thrown {@link #TOO_LARGE} since it was reset. */
  public boolean isTooLarge() {
    return tooLarge;
  }

  /** Returns a copy of the contents, and resets the writer. */
  public Bytes take() {
    if (frame != 0) {
      throw new IllegalStateException("An item, map, list or set is still open");
    }
    var taken = Bytes.wrap(Arrays.copyOf(buffer, end));
    reset();
    return taken;
  }

  public ItemWriter beginItem() {
    if (frame != 0 || end != 0) {
      throw new IllegalStateException("An item cannot be nested in another value");
    }
    levels = 1;
    push(ITEM);
    return this;
  }

  /**
   * @throws RequestException when two attributes have the same name
   */
  public ItemWriter endItem() {
    refuseSameNames();
    pop(ITEM);
    return this;
  }

  public ItemWriter beginMap() {
    nest(ValueType.MAP);
    return this;
  }

  /**
   * @throws RequestException when two entries have the same name
   */
  public ItemWriter endMap() {
    refuseSameNames();
    unnest(ValueType.MAP);
    return this;
  }

  public ItemWriter beginList() {
    nest(ValueType.LIST);
    return this;
  }

  public ItemWriter endList() {
    unnest(ValueType.LIST);
    return this;
  }

  /** Begins a set of type SS, NS or BS. */
  public ItemWriter beginSet(ValueType type) {
    if (!type.isSet()) {
      throw new IllegalArgumentException(type + " is not a set type");
    }
    size--; // Each element counts at least one byte, but one of them may be empty.
    begin(type.code(), 0);
    end += 4;
    push(type.code());
    return this;
  }

  /**
   * @throws RequestException when the set is empty or two elements are equal
   */
  public ItemWriter endSet() {
    byte type = frameTypes[frame];
    int from = frameMarks[frame];
    if (type < ValueType.STRING_SET) {
      throw new IllegalStateException("No set is open");
    }
    if (marks.size() == from) {
      throw SetErrors.empty(ValueType.ofCode(type));
    }
    if (!marks.ascending(buffer, from)) {
      sortSet();
      marks.rearrange(buffer, from, frameStarts[frame] + 1, end);
    }
    pop(type);
    fillLength();
    return this;
  }

  /** Sorts the marks of the open set, and rejects duplicates. */
  private void sortSet() {
    int from = frameMarks[frame];
    if (marks.sort(buffer, from)) {
      throw SetErrors.duplicates(
          ValueType.ofCode(frameTypes[frame]), Bytes.wrap(buffer, 0, end), marks.copy(from));
    }
  }

  /** The name of the attribute or map entry whose value comes next. */
  public ItemWriter name(String name) {
    beginName(name.length());
    text(name);
    marks.hashed(buffer, end);
    return this;
  }

  /** The name, in UTF-8, of the attribute or map entry whose value comes next. */
  public ItemWriter name(Bytes utf8) {
    beginName(utf8.length());
    content(utf8.array(), utf8.arrayOffset(), utf8.length());
    marks.hashed(buffer, end);
    return this;
  }

  public ItemWriter string(String value) {
    begin(ValueType.STRING, value.length());
    text(value);
    return this;
  }

  public ItemWriter binary(byte[] array, int offset, int length) {
    begin(ValueType.BINARY, length);
    content(array, offset, length);
    return this;
  }

  public ItemWriter binary(Bytes value) {
    return binary(value.array(), value.arrayOffset(), value.length());
  }

  /**
   * @throws RequestException if the text is not a number that DynamoDB can store
   */
  public ItemWriter number(CharSequence text) {
    begin(ValueType.NUMBER, 1);
    reserve(1 + NumberCodec.ENCODED_BYTES_MAX);
    int behind = NumberCodec.encode(text, buffer, end + 1);
    buffer[end] = (byte) (behind - end - 1);
    size += NumberCodec.size(buffer[end + 1], behind - end - 1) - 1;
    end = behind;
    return this;
  }

  public ItemWriter number(DecimalNumber value) {
    begin(ValueType.NUMBER, 1);
    content(value.encoded().array(), value.encoded().arrayOffset(), value.encoded().length());
    return this;
  }

  public ItemWriter bool(boolean value) {
    begin(value ? ValueType.TRUE : ValueType.FALSE, 1);
    return this;
  }

  public ItemWriter nothing() {
    begin(ValueType.NOTHING, 1);
    return this;
  }

  /** An element of the open set, of the set's type, as {@link ItemReader#readElement} reads it. */
  public ItemWriter element(Bytes content) {
    begin((byte) (frameTypes[frame] - ValueType.STRING_SET + ValueType.STRING), 0);
    content(content.array(), content.arrayOffset(), content.length());
    return this;
  }

  /** A value that is already encoded. Its nesting is not checked. */
  public ItemWriter value(Bytes encoded) {
    return value(encoded.array(), encoded.arrayOffset(), encoded.length());
  }

  /** A value that is already encoded. Its nesting is not checked. */
  public ItemWriter value(byte[] array, int offset, int length) {
    begin(array[offset], 0);
    reserve(length);
    System.arraycopy(array, offset + 1, buffer, end, length - 1);
    end += length - 1;
    return this;
  }

  private void beginName(int bytes) {
    byte type = frameTypes[frame];
    if (frame == 0 || (type != ITEM && type != ValueType.MAP)) {
      throw new IllegalStateException("Only items and maps have names");
    }
    count(type == ValueType.MAP ? bytes + 1L : bytes);
    frameCounts[frame]++;
    marks.add(end);
  }

  /**
   * Starts every value: writes its type, or records the offset of a set element.
   *
   * @param bytes at most DynamoDB's size of the value without its elements
   */
  private void begin(byte type, int bytes) {
    byte around = frameTypes[frame];
    if (around >= ValueType.STRING_SET) {
      if (around - ValueType.STRING_SET != type - ValueType.STRING) {
        throw new IllegalStateException("A set has elements of one type");
      }
      count(Math.max(bytes, 1));
      frameCounts[frame]++;
      marks.add(end);
      return;
    }
    if (around == ValueType.LIST) {
      size++;
      frameCounts[frame]++;
    }
    count(bytes);
    reserve(5);
    buffer[end++] = type;
  }

  private void count(long bytes) {
    size += bytes;
    if (size > sizeMax) {
      throw refuseSize();
    }
  }

  /** DynamoDB reports the duplicates of a set before its size. */
  private RequestException refuseSize() {
    if (frameTypes[frame] >= ValueType.STRING_SET) {
      sortSet();
    }
    tooLarge = true;
    return RequestException.validation(TOO_LARGE);
  }

  private void nest(byte type) {
    if (++levels > Limits.NESTING_LEVELS_MAX) {
      throw RequestException.validation(TOO_DEEP);
    }
    begin(type, 3);
    end += 4;
    push(type);
  }

  private void unnest(byte type) {
    pop(type);
    fillLength();
    levels--;
  }

  /** Opens a frame, and reserves one byte for its count. */
  private void push(byte type) {
    reserve(1);
    if (++frame == FEW_FRAMES && frameTypes.length == FEW_FRAMES) {
      frameTypes = Arrays.copyOf(frameTypes, FRAMES_MAX + 1);
      frameStarts = Arrays.copyOf(frameStarts, FRAMES_MAX + 1);
      frameCounts = Arrays.copyOf(frameCounts, FRAMES_MAX + 1);
      frameMarks = Arrays.copyOf(frameMarks, FRAMES_MAX + 1);
    }
    frameTypes[frame] = type;
    frameStarts[frame] = end++;
    frameCounts[frame] = 0;
    frameMarks[frame] = marks.size();
  }

  /** Closes a frame and writes its count. A count of several bytes shifts the content. */
  private void pop(byte type) {
    if (frame == 0 || frameTypes[frame] != type) {
      throw new IllegalStateException("The container to end is not the innermost open one");
    }
    int start = frameStarts[frame];
    int count = frameCounts[frame];
    int more = Varint.size(count) - 1;
    if (more > 0) {
      reserve(more);
      System.arraycopy(buffer, start + 1, buffer, start + 1 + more, end - start - 1);
      end += more;
    }
    Varint.write(count, buffer, start);
    marks.truncate(frameMarks[frame]);
    frame--;
  }

  /** Writes the byte length of the frame that was just closed. */
  private void fillLength() {
    int start = frameStarts[frame + 1];
    Varint.putFixed32(end - start, buffer, start - 4);
  }

  private void refuseSameNames() {
    if (marks.duplicate(buffer, frameMarks[frame]) >= 0) {
      throw new RequestException(ErrorCode.SERIALIZATION, "Duplicate key found in payload");
    }
  }

  private void content(byte[] array, int offset, int length) {
    reserve(5 + length);
    end = Varint.write(length, buffer, end);
    System.arraycopy(array, offset, buffer, end, length);
    end += length;
  }

  /**
   * Writes a text's length and UTF-8 bytes. It assumes ASCII, and shifts the bytes if the text
   * turns out to be longer.
   */
  private void text(String text) {
    int chars = text.length();
    reserve(5 + 3 * chars);
    int start = end;
    int content = start + Varint.size(chars);
    int behind = Utf8.write(text, buffer, content);
    int length = behind - content;
    int shift = Varint.size(length) - (content - start);
    if (shift > 0) {
      System.arraycopy(buffer, content, buffer, content + shift, length);
    }
    Varint.write(length, buffer, start);
    end = behind + shift;
  }

  private void reserve(int more) {
    if (buffer.length - end < more) {
      buffer = Arrays.copyOf(buffer, Math.max(buffer.length * 2, Math.addExact(end, more)));
    }
  }
}
