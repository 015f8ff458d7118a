package dev.stator.router.request.http;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.stator.router.request.http.socket.ChannelWriter;
import io.helidon.common.buffers.BufferData;
import io.helidon.common.buffers.DataWriter;
import io.helidon.common.socket.SocketWriterException;
import io.helidon.http.DateTime;
import io.helidon.http.Header;
import io.helidon.http.HeaderName;
import io.helidon.http.HeaderValues;
import io.helidon.http.Status;
import io.helidon.webserver.ServerConnectionException;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Writes one HTTP/1.1 response, whose length is known in advance. Not thread-safe.
 *
 * <p>Helidon's own response validates, encodes and searches every header each time. This class
 * encodes the constant headers once, and validates only those that a caller adds.
 */
final class HttpResponse {
  private static final byte[] OK = ascii("HTTP/1.1 200 OK\r\n");
  private static final byte[] SERVER_AND_DATE = ascii("Server: Stator\r\nDate: ");
  private static final byte[] CLOSE = ascii("Connection: close\r\n");

  /** HTTP/1.0 clients need this header to reuse a connection. */
  private static final byte[] KEEP_ALIVE = ascii("Connection: keep-alive\r\n");

  private static final byte[] REQUEST_ID = ascii("x-amzn-RequestId: ");
  private static final byte[] CRC = ascii("\r\nx-amz-crc32: ");
  private static final byte[] LENGTH = ascii("\r\nContent-Length: ");
  private static final byte[] END = ascii("\r\n\r\n");
  private static final int HEAD_BYTES_EXPECTED = 288;
  private static final int HELIDON_BUFFER_BYTES = 8 << 10;

  /** The CRC of a response that has no such header. */
  static final long NO_CRC = -1;

  private final DataWriter writer;
  private final String requestId;
  private final List<Header> headers = new ArrayList<>(0);
  private boolean closesConnection;
  private boolean started;

  /**
   * The status, and the headers that describe the body.
   *
   * @param type a valid Content-Type header, or null for none
   */
  record Head(int status, @Nullable Header type, long length, long crc) {}

  HttpResponse(DataWriter writer, String requestId) {
    this.writer = writer;
    this.requestId = requestId;
  }

  /**
   * Adds a header, or replaces the one with its name.
   *
   * @throws IllegalArgumentException if it has an illegal character, such as a line break
   */
  void header(Header header) {
    header.validate();
    headers.removeIf(earlier -> earlier.headerName().equals(header.headerName()));
    headers.add(header);
  }

  void header(HeaderName name, String value) {
    header(HeaderValues.create(name, value));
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
    write(encode(head, 0));
  }

  /** Sends a response whose body is at the start of {@code body}, in one write. */
  void send(Head head, byte[] body) {
    int length = Math.toIntExact(head.length);
    var buffer = encode(head, length);
    buffer.write(body, 0, length);
    if (length > HELIDON_BUFFER_BYTES && writer instanceof ChannelWriter channel) {
      started = true;
      byte[] bytes = buffer.readBytes();
      try {
        channel.writeArray(bytes, 0, bytes.length);
      } catch (IOException e) {
        throw new ServerConnectionException("Cannot write to the client", e);
      }
    } else {
      write(buffer);
    }
  }

  /** Returns the stream for the body of a response. The caller must write all of it and flush. */
  OutputStream open(Head head) throws IOException {
    var out = new BufferedOutputStream(new SocketOutput());
    out.write(encode(head, 0).readBytes());
    started = true;
    return out;
  }

  private BufferData encode(Head head, int bodyBytes) {
    var buffer = BufferData.growing(HEAD_BYTES_EXPECTED + bodyBytes);
    buffer.write(head.status == 200 ? OK : statusLine(Status.create(head.status)));
    buffer.write(SERVER_AND_DATE);
    buffer.write(DateTime.http1Bytes()); // ends with a line break
    buffer.write(closesConnection ? CLOSE : KEEP_ALIVE);
    if (head.type != null) {
      head.type.writeHttp1Header(buffer);
    }
    for (var header : headers) {
      header.writeHttp1Header(buffer);
    }
    buffer.write(REQUEST_ID);
    buffer.write(ascii(requestId));
    if (head.crc != NO_CRC) {
      buffer.write(CRC);
      buffer.write(ascii(Long.toString(head.crc)));
    }
    buffer.write(LENGTH);
    buffer.write(ascii(Long.toString(head.length)));
    buffer.write(END);
    return buffer;
  }

  private static byte[] statusLine(Status status) {
    return ascii("HTTP/1.1 " + status.code() + " " + status.reasonPhrase() + "\r\n");
  }

  private static byte[] ascii(String text) {
    return text.getBytes(US_ASCII);
  }

  private void write(BufferData buffer) {
    started = true;
    try {
      writer.writeNow(buffer);
    } catch (UncheckedIOException | SocketWriterException e) {
      throw new ServerConnectionException("Cannot write to the client", e);
    }
  }

  private final class SocketOutput extends OutputStream {
    @Override
    public void write(int oneByte) throws IOException {
      write(new byte[] {(byte) oneByte}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int count) throws IOException {
      if (writer instanceof ChannelWriter channel) {
        channel.writeArray(bytes, offset, count);
      } else {
        HttpResponse.this.write(BufferData.createReadOnly(bytes, offset, count));
      }
    }
  }
}
