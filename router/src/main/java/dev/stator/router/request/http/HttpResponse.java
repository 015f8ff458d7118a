package dev.stator.router.request.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpHeadersFactory;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.EmptyHttpHeaders;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpHeadersFactory;
import io.netty.handler.codec.http.HttpMessage;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.util.AsciiString;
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
 * Builds and sends one HTTP/1.1 response, whose length is known in advance. A failed write is an
 * {@link UncheckedIOException}. Not thread-safe.
 */
final class HttpResponse {
  /** A body of up to this size is copied, so that the handler need not wait until it is sent. */
  private static final int COPIED_BYTES_MAX = 8 << 10;

  /** {@link Header} has validated the names and values. */
  private static final HttpHeadersFactory HEADERS =
      DefaultHttpHeadersFactory.headersFactory().withValidation(false);

  // Netty's own constants are in lower case.
  private static final AsciiString SERVER = AsciiString.cached("Server");
  private static final AsciiString DATE = AsciiString.cached("Date");
  private static final AsciiString CONNECTION = AsciiString.cached("Connection");
  private static final AsciiString REQUEST_ID = AsciiString.cached("x-amzn-RequestId");
  private static final AsciiString CRC = AsciiString.cached("x-amz-crc32");
  private static final AsciiString CONTENT_LENGTH = AsciiString.cached("Content-Length");

  /** The CRC of a response that has no such header. */
  static final long NO_CRC = -1;

  private record Date(long seconds, String text) {}

  private static volatile Date lastDate = new Date(0, "");

  private final Output output;
  private final String requestId;
  private final List<Header> headers = new ArrayList<>(0);
  private boolean closesConnection;
  private boolean started;

  /** The connection of a response. */
  interface Output {
    /** Sends a small response without waiting. */
    void send(FullHttpResponse response);

    /**
     * Sends a part of a body without copying it, and blocks until it is sent.
     *
     * @param head null except for the first part
     */
    void write(@Nullable HttpMessage head, ByteBuf content, boolean last) throws IOException;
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
    sendSmall(head, Unpooled.EMPTY_BUFFER);
  }

  /** Sends a response whose body is at the start of {@code body}. */
  void send(Head head, byte[] body) {
    int length = Math.toIntExact(head.length);
    if (length > COPIED_BYTES_MAX) {
      sendLarge(head, Unpooled.wrappedBuffer(body, 0, length));
    } else {
      sendSmall(head, Unpooled.wrappedBuffer(Arrays.copyOf(body, length)));
    }
  }

  /** Sends a response with gathering writes. */
  void send(Head head, List<ByteBuffer> body) {
    sendLarge(head, Unpooled.wrappedBuffer(body.toArray(ByteBuffer[]::new)));
  }

  private void sendSmall(Head head, ByteBuf body) {
    started = true;
    output.send(
        new DefaultFullHttpResponse(
            HttpVersion.HTTP_1_1,
            HttpResponseStatus.valueOf(head.status),
            body,
            allHeaders(head),
            EmptyHttpHeaders.INSTANCE));
  }

  private void sendLarge(Head head, ByteBuf body) {
    started = true;
    try {
      output.write(message(head), body, /* last= */ true);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the stream for a body that is not empty. The caller must write all of it and flush. */
  OutputStream open(Head head) {
    started = true;
    return new BufferedOutputStream(new BodyOutput(head));
  }

  private HttpMessage message(Head head) {
    return new DefaultHttpResponse(
        HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(head.status), allHeaders(head));
  }

  private HttpHeaders allHeaders(Head head) {
    var all = HEADERS.newHeaders().add(SERVER, "Stator").add(DATE, date());
    // HTTP/1.0 clients need keep-alive to reuse a connection.
    all.add(CONNECTION, closesConnection ? HttpHeaderValues.CLOSE : HttpHeaderValues.KEEP_ALIVE);
    if (head.type != null) {
      all.add(head.type.name(), head.type.value());
    }
    for (var header : headers) {
      all.add(header.name(), header.value());
    }
    all.add(REQUEST_ID, requestId);
    if (head.crc != NO_CRC) {
      all.add(CRC, Long.toString(head.crc));
    }
    return all.add(CONTENT_LENGTH, Long.toString(head.length));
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

  private final class BodyOutput extends OutputStream {
    private @Nullable HttpMessage unsentHead;
    private long remaining;

    BodyOutput(Head head) {
      this.unsentHead = message(head);
      this.remaining = head.length;
    }

    @Override
    public void write(int oneByte) throws IOException {
      write(new byte[] {(byte) oneByte}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int count) throws IOException {
      var head = unsentHead;
      unsentHead = null;
      remaining -= count;
      output.write(head, Unpooled.wrappedBuffer(bytes, offset, count), remaining == 0);
    }
  }
}
