package dev.stator.router.request.http;

import dev.stator.router.request.http.socket.BufferPool;
import dev.stator.router.request.http.socket.ClientSocket;
import dev.stator.runtime.security.connection.PlaintextPeerException;
import dev.stator.runtime.security.connection.TlsStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;

/** TLS on top of a client's socket. Belongs to the connection's thread. */
final class TlsSocket {
  private static final int RECORD_CONTENT_BYTES_MAX = 16 << 10;

  private final ClientSocket socket;
  private final ClientConnection client;
  private final BufferPool buffers;
  private final TlsStream tls;
  private final InputStream input;

  /** Collects the records of a large write, so that several share a system call. */
  private @Nullable ByteBuffer records;

  TlsSocket(ClientSocket socket, SSLEngine engine, ClientConnection client, BufferPool buffers) {
    this.socket = socket;
    this.client = client;
    this.buffers = buffers;
    this.tls = new TlsStream(engine, new EncryptedInput(), new EncryptedOutput());
    this.input = tls.input();
  }

  /**
   * Runs the handshake. The connection counts as idle meanwhile, so a new one may replace it.
   *
   * @throws PlaintextPeerException if the client does not use TLS
   */
  void handshake() throws IOException {
    var _ = tls.handshake();
  }

  int read(byte[] bytes, int offset, int length) throws IOException {
    return input.read(bytes, offset, length);
  }

  void write(ByteBuffer... parts) throws IOException {
    boolean oneRecord = parts.length == 1 && parts[0].remaining() <= RECORD_CONTENT_BYTES_MAX;
    var batch = oneRecord ? null : buffers.tryTake();
    if (batch == null) {
      tls.write(parts);
      return;
    }
    records = batch;
    try {
      tls.write(parts);
      socket.write(batch.flip());
    } finally {
      records = null;
      buffers.release(batch);
    }
  }

  /** Sends the closure alert, under the deadline of a response. */
  void finish() {
    client.enter(ClientConnection.Phase.RESPONSE);
    tls.finish();
  }

  private final class EncryptedInput extends InputStream {
    private boolean admitted;

    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
      int count = socket.read(bytes, offset, length);
      if (!admitted && count > 0) {
        admitted = true;
        client.awaitHandshake();
      }
      return count;
    }
  }

  private final class EncryptedOutput extends OutputStream {
    @Override
    public void write(int oneByte) throws IOException {
      write(new byte[] {(byte) oneByte}, 0, 1);
    }

    @Override
    public void write(byte[] record, int offset, int length) throws IOException {
      var batch = records;
      if (batch == null) {
        socket.write(ByteBuffer.wrap(record, offset, length));
        return;
      }
      int fitting = Math.min(length, batch.remaining());
      batch.put(record, offset, fitting);
      if (fitting < length) {
        socket.write(batch.flip());
        batch.clear().put(record, offset + fitting, length - fitting);
      }
    }
  }
}
