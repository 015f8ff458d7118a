package dev.stator.runtime.log;

import java.io.Writer;

/** Collects text for the log up to a limit, because it can quote a request. Not thread-safe. */
final class BoundedWriter extends Writer {
  /** Limits a message, and each piece of a stack trace. */
  static final int PIECE_CHARS_MAX = 16 << 10;

  static final int CHARS_MAX = 64 << 10;

  private static final String OMITTED = "...";

  private final StringBuilder text = new StringBuilder();

  static String shorten(String piece) {
    return piece.length() <= PIECE_CHARS_MAX
        ? piece
        : piece.substring(0, PIECE_CHARS_MAX - OMITTED.length()) + OMITTED;
  }

  @Override
  public void write(String piece, int offset, int length) {
    if (text.length() < CHARS_MAX) {
      text.append(shorten(piece.substring(offset, offset + length)));
      text.append(text.length() < CHARS_MAX ? "" : OMITTED);
    }
  }

  @Override
  public void write(char[] piece, int offset, int length) {
    write(new String(piece, offset, length), 0, length);
  }

  @Override
  public void flush() {}

  @Override
  public void close() {}

  @Override
  public String toString() {
    return text.toString();
  }
}
