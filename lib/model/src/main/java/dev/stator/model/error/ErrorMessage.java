package dev.stator.model.error;

import dev.stator.model.Bytes;

/**
 * Writes error messages of bounded length. Not thread-safe.
 *
 * <p>An instance writes one value that a message quotes. It ignores everything after {@link
 * #VALUE_CHARS_MAX} characters, and a loop can stop once it {@link #isFull}. The text around the
 * value is kept, because DynamoDB's messages state the problem after the value.
 *
 * <p>Every exception and reply that carries a message to a caller passes it through {@link #of}.
 */
public final class ErrorMessage {
  public static final int CHARS_MAX = 8_192;
  public static final int VALUE_CHARS_MAX = 4_096;

  private static final int END_CHARS = 1_024;
  private static final int ESCAPE_CHARS = 6;
  private static final String OMITTED = "...";
  private static final int UTF8_BYTES_PER_CHAR_MAX = 3;

  private final StringBuilder text = new StringBuilder();
  private boolean full;

  /**
   * Returns a complete message. One that is too long loses its middle. A control character counts
   * with the length of its escape in JSON.
   */
  public static String of(String message) {
    if (fitting(message, 0, 1, CHARS_MAX) == message.length()) {
      return message;
    }
    int headChars = fitting(message, 0, 1, CHARS_MAX - END_CHARS - OMITTED.length() - 1);
    int tailChars = fitting(message, message.length() - 1, -1, END_CHARS);
    return message.substring(0, boundary(message, headChars))
        + OMITTED
        + message.substring(boundary(message, message.length() - tailChars));
  }

  /** Returns how many characters, from a position in a direction, fit in a length. */
  private static int fitting(String text, int from, int direction, int length) {
    int count = 0;
    for (int free = length; count < text.length(); count++) {
      free -= text.charAt(from + direction * count) < ' ' ? ESCAPE_CHARS : 1;
      if (free < 0) {
        break;
      }
    }
    return count;
  }

  /** Returns a caller's text for use in a message. One that is too long loses its end. */
  public static String quote(CharSequence value) {
    return value.length() <= VALUE_CHARS_MAX
        ? value.toString()
        : new ErrorMessage().append(value).toString();
  }

  /** Like {@link String#join}, but reads only as many values as are shown. */
  public static String join(String separator, Iterable<? extends CharSequence> values) {
    var out = new ErrorMessage();
    var before = "";
    for (var each = values.iterator(); !out.full && each.hasNext(); before = separator) {
      out.append(before).append(each.next());
    }
    return out.toString();
  }

  public ErrorMessage append(CharSequence part) {
    if (full) {
      return this;
    }
    int free = VALUE_CHARS_MAX - text.length();
    full = part.length() > free;
    if (full) {
      text.append(part, 0, boundary(part, free)).append(OMITTED);
    } else {
      text.append(part);
    }
    return this;
  }

  /** Appends UTF-8, and decodes only as much as can be shown. */
  public ErrorMessage append(Bytes utf8) {
    return append(shownPart(utf8).utf8());
  }

  /** Returns a prefix that fills a writer in any text encoding, or else all the bytes. */
  public static Bytes shownPart(Bytes bytes) {
    return bytes.slice(
        0, Math.min(bytes.length(), UTF8_BYTES_PER_CHAR_MAX * (VALUE_CHARS_MAX + 2)));
  }

  /** Whether text has been omitted. Further text is then ignored. */
  public boolean isFull() {
    return full;
  }

  @Override
  public String toString() {
    return text.toString();
  }

  /** Moves a position back if it is inside a surrogate pair. */
  private static int boundary(CharSequence text, int position) {
    return position > 0 && Character.isLowSurrogate(text.charAt(position))
        ? position - 1
        : position;
  }
}
