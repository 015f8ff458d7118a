package dev.stator.router.request.http;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.util.Arrays;

/**
 * Reads one connection and presents HTTP/1.0 request lines as HTTP/1.1, which is the only version
 * that Helidon parses. The version is tracked per request, because a proxy can send both versions
 * over one connection.
 *
 * <p>Helidon calls {@link #readBytes} for the request line, then for some header values, and never
 * for a body. Http10Test fails if a Helidon upgrade changes that.
 */
final class Http10Reader extends MeteredReader {
  private static final byte[] VERSION = " HTTP/1.0".getBytes(US_ASCII);

  private boolean readingHeaders;
  private boolean http10;

  Http10Reader(Source socket, ClientConnection connection) {
    super(socket, connection);
  }

  @Override
  public byte[] readBytes(int length) {
    byte[] line = super.readBytes(length);
    if (readingHeaders) {
      return line;
    }
    readingHeaders = true;
    http10 =
        length >= VERSION.length
            && Arrays.equals(line, length - VERSION.length, length, VERSION, 0, VERSION.length);
    if (http10) {
      line[length - 1] = '1';
    }
    return line;
  }

  /** Must be called after the headers of each request. */
  void endHeaders() {
    readingHeaders = false;
  }

  /** Whether the current request arrived as HTTP/1.0. */
  boolean isHttp10() {
    return http10;
  }
}
