package dev.stator.router.request.http;

import dev.stator.model.error.ErrorCode;
import dev.stator.router.request.http.socket.SocketInput;
import dev.stator.runtime.security.connection.ChunkInputStream;
import dev.stator.runtime.security.connection.PlaintextPeerException;
import dev.stator.runtime.security.connection.TlsStream;
import io.helidon.common.buffers.BufferData;
import io.helidon.common.socket.HelidonSocket;
import io.helidon.common.socket.PeerInfo;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;

/**
 * TLS on top of one of Helidon's plain sockets. The handshake runs in the first read, so {@link
 * ClientConnections} treats it as an idle connection, which a new one may replace.
 *
 * <p>Helidon's own TLS is not used. It looks up each client in DNS, keeps 64 KB of buffers for each
 * connection, and can block in close, which would stop the thread that enforces all deadlines.
 */
final class HttpsSocket implements HelidonSocket {
  private static final int PIECE_BYTES = 64 << 10;

  private final HelidonSocket plain;
  private final ClientConnection client;
  private final TlsStream tls;
  private boolean admitted;
  private boolean established;

  HttpsSocket(HelidonSocket plain, SocketInput input, SSLEngine engine, ClientConnection client) {
    this.plain = plain;
    this.client = client;
    this.tls =
        new TlsStream(engine, new ChunkInputStream(() -> receive(input)), new PlainOutput(plain));
  }

  private byte @Nullable [] receive(SocketInput input) throws IOException {
    byte[] bytes = input.next();
    if (!admitted && bytes != null) {
      admitted = true;
      client.awaitHandshake();
    }
    return bytes;
  }

  @Override
  public byte @Nullable [] get() {
    try {
      if (!established) {
        var _ = tls.handshake();
        established = true;
      }
      return tls.read();
    } catch (PlaintextPeerException e) {
      answerPlainHttp();
      return null;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Answers in the API's error format, so that the SDKs show the message. */
  private void answerPlainHttp() {
    String body =
        "{\"__type\":\"%s\",\"message\":\"This port serves HTTPS. Use an https:// endpoint.\"}\n"
            .formatted(ErrorCode.VALIDATION.type());
    String response =
        "HTTP/1.1 400 Bad Request\r\nContent-Type: %s\r\nContent-Length: %d\r\nConnection: close\r\n\r\n%s"
            .formatted(HttpRequest.JSON_1_0, body.length(), body);
    client.enter(ClientConnection.Phase.HEADERS); // limits the time for the rest
    plain.write(BufferData.create(response.getBytes(StandardCharsets.US_ASCII)));
    while (plain.get() != null) {
      // Closing with unread input could discard the response.
    }
  }

  @Override
  public void write(BufferData buffer) {
    try {
      while (!buffer.consumed()) {
        var piece = new byte[Math.min(buffer.available(), PIECE_BYTES)];
        tls.write(ByteBuffer.wrap(piece, 0, buffer.read(piece, 0, piece.length)));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Sends the TLS closure alert. Called by the connection's thread, under the response deadline.
   */
  void finish() {
    if (established) {
      client.enter(ClientConnection.Phase.RESPONSE);
      tls.finish();
    }
  }

  @Override
  public void close() {
    plain.close();
  }

  @Override
  public boolean isSecure() {
    return true;
  }

  @Override
  @SuppressWarnings("removal")
  public int read(BufferData buffer) {
    throw new UnsupportedOperationException("Helidon's server reads with get()");
  }

  @Override
  public void idle() {
    plain.idle();
  }

  @Override
  public boolean isConnected() {
    return plain.isConnected();
  }

  @Override
  public PeerInfo remotePeer() {
    return plain.remotePeer();
  }

  @Override
  public PeerInfo localPeer() {
    return plain.localPeer();
  }

  @Override
  public String socketId() {
    return plain.socketId();
  }

  @Override
  public String childSocketId() {
    return plain.childSocketId();
  }

  private static final class PlainOutput extends OutputStream {
    private final HelidonSocket socket;

    PlainOutput(HelidonSocket socket) {
      this.socket = socket;
    }

    @Override
    public void write(int value) throws IOException {
      write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      try {
        socket.write(BufferData.createReadOnly(bytes, offset, length));
      } catch (UncheckedIOException e) {
        throw e.getCause();
      }
    }
  }
}
