package dev.stator.replication.transport;

import dev.stator.runtime.security.Security;
import dev.stator.runtime.security.connection.TlsStream;
import dev.stator.runtime.security.tls.ProcessTls;
import dev.stator.runtime.security.tls.TlsPeer;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ProtocolException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateException;
import java.util.Objects;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLHandshakeException;
import jdk.net.ExtendedSocketOptions;
import org.jspecify.annotations.Nullable;

/**
 * One end of a connection that carries one request and its reply at a time. Each is a frame: the
 * length of its body (4 bytes, big-endian), its kind (1 byte), its body. A reply is of its
 * request's kind, or a {@link #REFUSAL}. A {@link Lane} adds call IDs, and carries many at a time.
 */
public final class Connection implements AutoCloseable {
  /** The kind of an error reply, whose body is the reason in UTF-8. */
  static final int REFUSAL = 0;

  /** Room for the largest entry several times over. */
  static final int BODY_BYTES_MAX = 4 << 20;

  /**
   * Also the limit of one read or write, because the JDK keeps a direct buffer of that size for
   * each thread.
   */
  private static final int BUFFER_BYTES = 16 << 10;

  private static final int BODY_TIMEOUT_MILLIS = 5_000;
  static final int HEADER_BYTES = 5;

  /** A peer has started a TLS handshake with a process that does not use TLS. */
  static final class UnexpectedTlsException extends IOException {}

  record Header(int kind, int length) {}

  static final class Frame {
    final int kind;
    final byte[] body;

    Frame(int kind, byte[] body) {
      this.kind = kind;
      this.body = body;
    }
  }

  private final Socket socket;
  private final DataInputStream in;
  private final FrameWriter out;
  private final @Nullable TlsStream tls;
  private volatile ProcessTls.@Nullable Admission admission;

  private interface FrameWriter {
    void write(byte[] header, byte[] body) throws IOException;
  }

  /**
   * @param engine null for plaintext; otherwise call {@link #handshake} first
   */
  Connection(Socket socket, @Nullable SSLEngine engine) throws IOException {
    this.socket = socket;
    socket.setTcpNoDelay(true);
    keepAlive(socket);
    if (engine == null) {
      var buffered = new BufferedOutputStream(socket.getOutputStream(), BUFFER_BYTES);
      tls = null;
      in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
      out = (header, body) -> writePlain(buffered, header, body);
    } else {
      var stream = new TlsStream(engine, socket.getInputStream(), socket.getOutputStream());
      tls = stream;
      in = new DataInputStream(stream.input());
      out = (header, body) -> stream.write(ByteBuffer.wrap(header), ByteBuffer.wrap(body));
    }
  }

  /** Returns the client's end of a connection to host:port. Call {@link #open} next. */
  public static Connection client(Socket socket, String address, Security security)
      throws IOException {
    return new Connection(socket, security.enabled() ? security.tls().clientEngine(address) : null);
  }

  /** Authenticates the server, which must have the role of this process. Does so only once. */
  public void open(Security security) throws IOException {
    if (tls != null && admission == null) {
      var peer = handshake(security.tls(), Runnable::run).peer();
      if (peer.role() != security.role()) {
        throw new SSLHandshakeException(
            "wrong role", new CertificateException(wrongRole(peer, security)));
      }
    }
  }

  /** Verifies the peer. The connection is closed if its certificate becomes invalid later. */
  ProcessTls.Admission handshake(ProcessTls certificates, TlsStream.TaskRunner tasks)
      throws IOException {
    var admitted = certificates.admit(Objects.requireNonNull(tls).handshake(tasks), this::close);
    admission = admitted;
    if (socket.isClosed()) {
      admitted.close();
    }
    return admitted;
  }

  static String wrongRole(TlsPeer peer, Security security) {
    return "it has the role %s, but Raft peers of this process need the role %s."
        .formatted(peer.role().id(), security.role().id());
  }

  /** Whether the peer of a TLS connection has sent anything. */
  boolean hasReceived() {
    return Objects.requireNonNull(tls).hasReceived();
  }

  InetAddress remoteAddress() {
    return socket.getInetAddress();
  }

  /** Blocks until the other end closes the connection. */
  public void awaitEnd() throws IOException {
    while (in.read() >= 0) {
      // A server sends nothing without a request.
    }
  }

  /** Without keepalive, a connection to a dead machine would stay open forever. */
  private static void keepAlive(Socket socket) throws IOException {
    socket.setKeepAlive(true);
    socket.setOption(ExtendedSocketOptions.TCP_KEEPIDLE, 5);
    socket.setOption(ExtendedSocketOptions.TCP_KEEPINTERVAL, 2);
    socket.setOption(ExtendedSocketOptions.TCP_KEEPCOUNT, 3);
  }

  void write(int kind, byte[] body) throws IOException {
    out.write(ByteBuffer.allocate(HEADER_BYTES).putInt(body.length).put((byte) kind).array(), body);
  }

  /** Writes frames that are already encoded. */
  void write(byte[] frames) throws IOException {
    out.write(new byte[0], frames);
  }

  /** Returns the size that the kernel has granted, at most {@code bytes}. */
  int resizeSendBuffer(int bytes) throws IOException {
    socket.setSendBufferSize(bytes);
    return Math.min(bytes, socket.getSendBufferSize());
  }

  private static void writePlain(OutputStream out, byte[] header, byte[] body) throws IOException {
    out.write(header);
    for (int from = 0; from < body.length; from += BUFFER_BYTES) {
      out.write(body, from, Math.min(BUFFER_BYTES, body.length - from));
    }
    out.flush();
  }

  Frame read() throws IOException {
    var header = readHeader();
    return new Frame(header.kind, readBody(header));
  }

  Header readHeader() throws IOException {
    int length = in.readInt();
    if (tls == null && TlsStream.startsRecord(length >>> 24)) {
      throw new UnexpectedTlsException();
    }
    if (length < 0 || length > BODY_BYTES_MAX) {
      throw new ProtocolException("invalid frame length: " + length + " bytes");
    }
    return new Header(in.readUnsignedByte(), length);
  }

  /** Reads the ID that follows a header on a lane. */
  int readCallId() throws IOException {
    return in.readInt();
  }

  /** A sender that stalls within a large body times out, so that it cannot keep the memory. */
  byte[] readBody(Header header) throws IOException {
    var body = new byte[header.length];
    socket.setSoTimeout(body.length > BUFFER_BYTES ? BODY_TIMEOUT_MILLIS : 0);
    for (int from = 0; from < body.length; from += BUFFER_BYTES) {
      in.readFully(body, from, Math.min(BUFFER_BYTES, body.length - from));
    }
    socket.setSoTimeout(0);
    return body;
  }

  void skipBody(Header header) throws IOException {
    in.skipNBytes(header.length);
  }

  /** Sends a refusal as the last frame. */
  void refuse(String reason) throws IOException {
    write(REFUSAL, reason.getBytes(StandardCharsets.UTF_8));
    drain(socket);
  }

  /** Waits for the peer to close. Closing with unread input could discard what was just sent. */
  static void drain(Socket socket) throws IOException {
    socket.shutdownOutput();
    socket.setSoTimeout(BODY_TIMEOUT_MILLIS);
    socket.getInputStream().skipNBytes(BODY_BYTES_MAX);
  }

  /** Never blocks, because it closes the plain socket. A concurrent read or write fails. */
  @Override
  public void close() {
    closeQuietly(socket);
    var admitted = admission;
    if (admitted != null) {
      admitted.close();
    }
  }

  static void closeQuietly(Socket socket) {
    try {
      socket.close();
    } catch (IOException ignored) {
      // The socket is closed anyway.
    }
  }
}
