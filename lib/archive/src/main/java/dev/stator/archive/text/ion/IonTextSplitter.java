package dev.stator.archive.text.ion;

import dev.stator.archive.text.ItemBuilder;
import dev.stator.archive.text.MalformedFileException;
import dev.stator.archive.text.TextInput;
import dev.stator.model.item.ItemWriter;
import java.io.IOException;
import java.io.Reader;
import org.jspecify.annotations.Nullable;

/**
 * Splits Ion text into top-level values. ion-java cannot continue after a syntax error, does not
 * limit the size of a value, and takes quadratic time for a long number, so it receives one checked
 * value at a time.
 */
final class IonTextSplitter {
  /** Text takes at most six characters for each byte of an item, plus indentation. */
  private static final int VALUE_CHARS_MAX = 4 << 20;

  private static final int DIGITS_MAX = 1000;
  private static final int DEPTH_MAX = 200;
  private static final String VERSION_MARKER = "$ion_1_0";
  private static final String INCOMPLETE = "Invalid Ion: the value is incomplete";

  private final Reader in;
  private final char[] buffer = new char[16 * 1024];
  private int position;
  private int end;
  private long line = 1;
  private char previous = '\n';
  private StringBuilder text = new StringBuilder();
  private @Nullable String problem;
  private long startLine = 1;

  /** The text of a value, or the reason why it cannot be parsed. */
  record Value(String text, @Nullable String problem) {}

  IonTextSplitter(Reader in) {
    this.in = in;
  }

  /** The line on which the latest value starts. */
  long line() {
    return startLine;
  }

  @Nullable Value next() throws IOException {
    if (problem != null) {
      skipToNextValue();
    }
    problem = null;
    text = new StringBuilder(256);
    if (!skipBlanks()) {
      return null;
    }
    startLine = line;
    scanValue();
    String value = text.toString();
    return new Value(
        value,
        problem == null && !ItemBuilder.isUnicode(value) ? ItemBuilder.NOT_UNICODE : problem);
  }

  private boolean skipBlanks() throws IOException {
    while (peek(0) >= 0
        && (Character.isWhitespace(peek(0)) || peek(0) == TextInput.BYTE_ORDER_MARK)) {
      advance();
    }
    return peek(0) >= 0;
  }

  /** Nested values are indented, so a brace in the first column starts a new value. */
  private void skipToNextValue() throws IOException {
    while (peek(0) >= 0 && !(atLineStart() && (peek(0) == '{' || at(VERSION_MARKER)))) {
      advance();
    }
  }

  private void scanValue() throws IOException {
    int depth = 0;
    int digits = 0;
    while (problem == null) {
      int c = peek(0);
      if (c < 0 || (atLineStart() && depth > 0 && at(VERSION_MARKER))) {
        problem = depth > 0 ? INCOMPLETE : null;
        return;
      }
      if (depth == 0 && (c == '\n' || c == '\r')) {
        return;
      }
      boolean inNumber =
          digits > 0 ? isIdentifier((char) c) : Character.isDigit(c) && !isIdentifier(previous);
      digits = inNumber ? digits + 1 : 0;
      if (!scanQuotedOrComment(c)) {
        take(1);
        depth += c == '{' || c == '[' || c == '(' ? 1 : 0;
        if ((c == '}' || c == ']' || c == ')') && --depth <= 0) {
          return;
        }
      } else if (depth == 0 && c == '{') {
        return;
      }
      if (digits > DIGITS_MAX) {
        problem = "Attempting to store more than 38 significant digits in a Number";
      } else if (depth > DEPTH_MAX) {
        problem = ItemWriter.TOO_DEEP;
      }
    }
  }

  private static boolean isIdentifier(char c) {
    return Character.isLetterOrDigit(c) || c == '_' || c == '$';
  }

  /** Takes a string, symbol, blob or comment, in which brackets do not count. */
  private boolean scanQuotedOrComment(int c) throws IOException {
    if (c == '\'' && at("'''")) {
      scanUntil(3, "'''", true);
    } else if (c == '"' || c == '\'') {
      scanUntil(1, c == '"' ? "\"" : "'", false);
    } else if (c == '{' && at("{{")) {
      scanLob();
    } else if (c == '/' && at("/*")) {
      scanUntil(2, "*/", true);
    } else if (c == '/' && at("//")) {
      while (problem == null && peek(0) >= 0 && peek(0) != '\n' && peek(0) != '\r') {
        take(1);
      }
    } else {
      return false;
    }
    return true;
  }

  /** Base64 can contain two slashes, and the text of a clob can contain braces. */
  private void scanLob() throws IOException {
    take(2);
    while (problem == null && !at("}}")) {
      int c = peek(0);
      if (c < 0 || (atLineStart() && at(VERSION_MARKER))) {
        problem = INCOMPLETE;
      } else if ((c != '"' && c != '\'') || !scanQuotedOrComment(c)) {
        take(1);
      }
    }
    if (problem == null) {
      take(2);
    }
  }

  private void scanUntil(int openingLength, String closing, boolean multiline) throws IOException {
    take(openingLength);
    boolean escapes = !closing.equals("*/");
    while (problem == null) {
      int c = peek(0);
      if (c == closing.charAt(0) && at(closing)) {
        take(closing.length());
        return;
      }
      if (c < 0 && multiline) {
        throw new MalformedFileException("Invalid Ion: a long string or comment is never closed");
      }
      if (c < 0 || (!multiline && (c == '\n' || c == '\r'))) {
        problem = INCOMPLETE;
      } else {
        take(c == '\\' && escapes ? (at("\\\r\n") ? 3 : 2) : 1);
      }
    }
  }

  private void take(int count) throws IOException {
    for (int i = 0; i < count && peek(0) >= 0; i++) {
      text.append(advance());
    }
    if (text.length() > VALUE_CHARS_MAX) {
      problem = ItemWriter.TOO_LARGE;
    }
  }

  private char advance() {
    char c = buffer[position++];
    line += c == '\r' || (c == '\n' && previous != '\r') ? 1 : 0;
    previous = c;
    return c;
  }

  private boolean atLineStart() {
    return previous == '\n' || previous == '\r';
  }

  private boolean at(String expected) throws IOException {
    for (int i = 0; i < expected.length(); i++) {
      if (peek(i) != expected.charAt(i)) {
        return false;
      }
    }
    return true;
  }

  private int peek(int ahead) throws IOException {
    while (position + ahead >= end) {
      System.arraycopy(buffer, position, buffer, 0, end - position);
      end -= position;
      position = 0;
      int count = in.read(buffer, end, buffer.length - end);
      if (count < 0) {
        return -1;
      }
      end += count;
    }
    return buffer[position + ahead];
  }
}
