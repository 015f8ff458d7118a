package dev.stator.router.request.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.stator.router.request.http.socket.BufferPool;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Writes one HTTP/1.1 response, whose length is known in advance. A failed write is an {@link
 * UncheckedIOException}. Not thread-safe.
 */
final class HttpResponse {
  private static final int HEAD_BYTES_EXPECTED = 288;

  /** Copying a body of this size behind its headers costs less than a gathering write. */
  private static final int COPIED_BYTES_MAX = 8 << 10;

  /** The CRC of a response that has no such header. */
  static final long NO_CRC = -1;

  private record Date(long seconds, String text) {}

  private static volatile Date lastDate = new Date(0, "");

  private final Output output;
  private final String requestId;
  private final List<Header> headers = new ArrayList<>(0);
  private boolean closesConnection;
  private boolean started;

  /** Blocks until all parts are sent. None is much larger than {@link BufferPool#BUFFER_BYTES}. */
  interface Output {
    void write(ByteBuffer... parts) throws IOException;
  }

  /**
   * The status, and the headers that describe the body.
   *
   * @param type a Content-Type header, or null for none
   */
  record Head(int status, @Nullable Header type, long length, long crc) {}

  HttpResponse(Output output, String requestId) {
    this.output = output;
    this.requestId = requestId;
  }

  /** Adds a header, or replaces the one with its name. */
  void header(Header header) {
    headers.removeIf(earlier -> earlier.name().equalsIgnoreCase(header.name()));
    headers.add(header);
  }

  void header(String name, String value) {
    header(new Header(name, value));
  }

  /** Makes this response the last one on its connection. */
  void closeConnection() {
    closesConnection = true;
  }

  boolean closesConnection() {
    return closesConnection;
  }

  /** Whether the client may have received a part of a response, so that no other can follow. */
  boolean isStarted() {
    return started;
  }

  /** Sends a response without its body. */
  void send(Head head) {
    write(ByteBuffer.wrap(encode(head)));
  }

  /** Sends a response whose body is at the start of {@code body}. */
  void send(Head head, byte[] body) {
    int length = Math.toIntExact(head.length);
    if (length > COPIED_BYTES_MAX) {
      send(head, slices(body, 0, length));
      return;
    }
    byte[] encoded = encode(head);
    byte[] whole = Arrays.copyOf(encoded, encoded.length + length);
    System.arraycopy(body, 0, whole, encoded.length, length);
    write(ByteBuffer.wrap(whole));
  }

  /** Sends a response with a gathering write. */
  void send(Head head, List<ByteBuffer> body) {
    var parts = new ByteBuffer[1 + body.size()];
    parts[0] = ByteBuffer.wrap(encode(head));
    for (int i = 0; i < body.size(); i++) {
      parts[1 + i] = body.get(i);
    }
    write(parts);
  }

  private static List<ByteBuffer> slices(byte[] bytes, int offset, int count) {
    var slices = new ArrayList<ByteBuffer>();
    for (int done = 0; done < count; done += BufferPool.BUFFER_BYTES) {
      slices.add(
          ByteBuffer.wrap(bytes, offset + done, Math.min(count - done, BufferPool.BUFFER_BYTES)));
    }
    return slices;
  }

  /** Returns the stream for the body of a response. The caller must write all of it and flush. */
  OutputStream open(Head head) throws IOException {
    var out = new BufferedOutputStream(new BodyOutput());
    out.write(encode(head));
    started = true;
    return out;
  }

  private byte[] encode(Head head) {
    var text = new StringBuilder(HEAD_BYTES_EXPECTED).append("HTTP/1.1 ").append(head.status);
    text.append(' ').append(HttpResponseStatus.valueOf(head.status).reasonPhrase());
    text.append("\r\nServer: Stator\r\nDate: ").append(date());
    // HTTP/1.0 clients need keep-alive to reuse a connection.
    text.append(closesConnection ? "\r\nConnection: close" : "\r\nConnection: keep-alive");
    if (head.type != null) {
      append(head.type, text);
    }
    for (var header : headers) {
      append(header, text);
    }
    text.append("\r\nx-amzn-RequestId: ").append(requestId);
    if (head.crc != NO_CRC) {
      text.append("\r\nx-amz-crc32: ").append(head.crc);
    }
    text.append("\r\nContent-Length: ").append(head.length).append("\r\n\r\n");
    return text.toString().getBytes(ISO_8859_1);
  }

  private static void append(Header header, StringBuilder text) {
    text.append("\r\n").append(header.name()).append(": ").append(header.value());
  }

  private static String date() {
    long seconds = System.currentTimeMillis() / 1_000;
    var date = lastDate;
    if (date.seconds != seconds) {
      date = new Date(seconds, formatDate(seconds));
      lastDate = date;
    }
    return date.text;
  }

  /** HTTP requires two digits for the day. A pattern would load locale data at the start. */
  static String formatDate(long seconds) {
    var time = Instant.ofEpochSecond(seconds).atOffset(ZoneOffset.UTC);
    var text = DateTimeFormatter.RFC_1123_DATE_TIME.format(time);
    return time.getDayOfMonth() < 10 ? text.replace(", ", ", 0") : text;
  }

  private void write(ByteBuffer... parts) {
    started = true;
    try {
      output.write(parts);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private final class BodyOutput extends OutputStream {
    @Override
    public void write(int oneByte) throws IOException {
      write(new byte[] {(byte) oneByte}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int count) throws IOException {
      output.write(slices(bytes, offset, count).toArray(ByteBuffer[]::new));
    }
  }
}
