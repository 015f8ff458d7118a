package dev.stator.router.dax;

import dev.stator.model.Bytes;
import dev.stator.router.request.http.ClientConnection;
import dev.stator.runtime.security.connection.TlsStream;
import dev.stator.runtime.security.tls.HandshakeCounts;
import dev.stator.runtime.security.tls.ProcessTls;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The byte stream of one client, with or without TLS. It reports its progress to the {@link
 * ClientConnection}, whose deadlines close the socket. Belongs to the connection's thread.
 */
final class DaxSocket implements CallReader.Source, ReplyBuffer.Sink {
  private static final int READ_BYTES = 4 << 10;

  private final Socket socket;
  private final ClientConnection client;
  private final InputStream in;
  private final OutputStream out;
  private final @Nullable TlsStream tls;
  private final byte[] buffer;

  private DaxSocket(Socket socket, ClientConnection client, InputStream in, @Nullable TlsStream tls)
      throws IOException {
    this.socket = socket;
    this.client = client;
    this.in = in;
    this.out = socket.getOutputStream();
    this.tls = tls;
    this.buffer = new byte[tls == null ? READ_BYTES : 0];
  }

  /**
   * Waits for the client's first byte, and runs the handshake if it starts one. A plain client of a
   * secure router is read too, so that it can be told to use TLS.
   *
   * @param processTls null on an open cluster
   */
  static DaxSocket open(Socket socket, ClientConnection client, @Nullable ProcessTls processTls)
      throws IOException {
    socket.setTcpNoDelay(true);
    var in = new LookaheadInput(socket);
    client.setBlockingCloseCheck(in::hasEnded);
    int first = in.peek();
    boolean startsTls = TlsStream.startsRecord(first);
    if (first < 0 || (startsTls && processTls == null)) {
      throw new EOFException("The client sent nothing, or uses TLS on a plain port");
    }
    if (!startsTls || processTls == null) {
      return new DaxSocket(socket, client, in, null);
    }
    client.handshakeStarted();
    try (var counted = processTls.handshakes().begin(HandshakeCounts.Port.DAX)) {
      client.awaitHandshake();
      var tls = new TlsStream(processTls.apiEngine(), in, socket.getOutputStream());
      counted.completed(tls.handshake());
      client.handshakeEnded();
      return new DaxSocket(socket, client, in, tls);
    }
  }

  boolean isTls() {
    return tls != null;
  }

  @Override
  public @Nullable Bytes read() throws IOException {
    client.awaitingClient();
    Bytes received;
    if (tls == null) {
      int count = in.read(buffer);
      received = count < 0 ? null : Bytes.wrap(buffer, 0, count);
    } else {
      var content = tls.read();
      received = content == null ? null : Bytes.wrap(content);
    }
    if (received != null) {
      var _ = client.received(received.length()); // A call is charged when it is kept.
      client.pace(received.length());
    }
    return received;
  }

  @Override
  public void write(byte[] bytes, int offset, int count) throws IOException {
    if (tls == null) {
      out.write(bytes, offset, count);
    } else {
      tls.write(ByteBuffer.wrap(bytes, offset, count));
    }
    client.progress(count);
    client.pace(count);
  }

  /** Ends the output and waits for the client to close, under the deadline of a response. */
  void finish() throws IOException {
    client.enter(ClientConnection.Phase.RESPONSE);
    if (tls != null) {
      tls.finish();
    }
    socket.shutdownOutput();
    in.transferTo(OutputStream.nullOutputStream()); // Unread input could discard the last reply.
  }
}
