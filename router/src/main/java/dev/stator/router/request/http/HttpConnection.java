package dev.stator.router.request.http;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.stator.model.error.ErrorCode;
import dev.stator.router.request.http.HttpResponse.Head;
import dev.stator.router.request.http.socket.BufferPool;
import dev.stator.router.request.http.socket.ClientSocket;
import dev.stator.runtime.security.connection.PlaintextPeerException;
import dev.stator.runtime.security.tls.ProcessTls;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import org.jspecify.annotations.Nullable;

/**
 * Serves the requests of one connection in order, on the connection's thread. It reports its
 * progress to a {@link ClientConnection}, whose deadlines close the socket.
 */
final class HttpConnection {
  /** The limit on reading input that has been refused. */
  private static final int DISCARDED_BYTES_MAX = 32 << 20;

  private final ClientConnection client;
  private final ClientSocket socket;
  private final @Nullable TlsSocket tls;
  private final BufferPool buffers;
  private final RequestReader reader = new RequestReader(this::read);

  /**
   * @param certificates null for plain HTTP
   */
  HttpConnection(
      SocketChannel channel,
      ClientConnection client,
      @Nullable ProcessTls certificates,
      BufferPool buffers)
      throws IOException {
    this.client = client;
    this.buffers = buffers;
    this.socket = new ClientSocket(channel, client::progress);
    client.setCloseCheck(socket::hasEnded, /* blocks= */ false);
    this.tls =
        certificates == null
            ? null
            : new TlsSocket(socket, certificates.apiEngine(), client, buffers);
  }

  /** Returns when the connection should be closed. */
  void serve(RequestHandler handler) throws IOException {
    if (tls != null) {
      try {
        tls.handshake();
      } catch (PlaintextPeerException e) {
        refusePlainHttp();
        return;
      }
    }
    boolean unread;
    try {
      while (serveRequest(handler)) {
        // The connection stays open.
      }
      unread = reader.isInBody();
    } catch (MalformedRequestException e) {
      // This is the client's fault, so it is neither counted as a server error nor logged.
      lastResponse(this::write).send(new Head(e.status(), null, 0, HttpResponse.NO_CRC));
      unread = true;
    } finally {
      if (tls != null) {
        tls.finish();
      }
    }
    if (unread) {
      discardInput();
    }
  }

  private boolean serveRequest(RequestHandler handler) throws IOException {
    var head = reader.readHead();
    return head != null && handler.handle(this, head) && !reader.isInBody();
  }

  /** Answers in the API's error format, so that the SDKs show the message. */
  private void refusePlainHttp() throws IOException {
    byte[] body =
        "{\"__type\":\"%s\",\"message\":\"This port serves HTTPS. Use an https:// endpoint.\"}\n"
            .formatted(ErrorCode.VALIDATION.type())
            .getBytes(US_ASCII);
    lastResponse(socket::write)
        .send(new Head(400, ResponseWriter.TYPE_JSON_1_0, body.length, HttpResponse.NO_CRC), body);
    discardInput();
  }

  private HttpResponse lastResponse(HttpResponse.Output output) {
    client.enter(ClientConnection.Phase.RESPONSE);
    var response = new HttpResponse(output, ResponseIds.next());
    response.closeConnection();
    return response;
  }

  /** Waits until the client closes. Closing with unread input could discard the response. */
  private void discardInput() throws IOException {
    socket.shutdownOutput();
    client.endRequest(); // It now counts as idle, so a drain or a new connection may close it.
    byte[] buffer = new byte[4 << 10];
    for (int total = 0; total < DISCARDED_BYTES_MAX; ) {
      int count = socket.read(buffer, 0, buffer.length);
      if (count < 0) {
        return;
      }
      client.pace(count);
      total += count;
    }
  }

  private int read(byte[] bytes, int offset, int length) throws IOException {
    client.awaitingClient();
    int count = tls == null ? socket.read(bytes, offset, length) : tls.read(bytes, offset, length);
    if (count > 0) {
      if (!client.received(count)) {
        throw new IOException("There is no memory for large headers");
      }
      client.pace(count);
    }
    return count;
  }

  /** See {@link HttpResponse.Output}. */
  void write(ByteBuffer... parts) throws IOException {
    if (tls == null) {
      socket.write(parts);
    } else {
      tls.write(parts);
    }
  }

  /** See {@link RequestReader#readBody}. */
  int readBody(byte[] bytes, int offset, int length) throws IOException {
    return reader.readBody(bytes, offset, length);
  }

  ClientConnection client() {
    return client;
  }

  BufferPool buffers() {
    return buffers;
  }

  InetAddress peer() {
    return socket.peer();
  }

  boolean usesTls() {
    return tls != null;
  }
}
