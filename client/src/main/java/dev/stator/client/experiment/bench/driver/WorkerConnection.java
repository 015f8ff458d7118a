package dev.stator.client.experiment.bench.driver;

import dev.stator.client.HostPort;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.net.StandardSocketOptions;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.channels.ByteChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import tlschannel.ClientTlsChannel;
import tlschannel.NeedsReadException;
import tlschannel.NeedsWriteException;

/** A worker's non-blocking connection, with or without TLS. Used only by its driver's thread. */
final class WorkerConnection implements AutoCloseable {
  private final SocketChannel socket;
  private final ByteChannel channel;
  private SelectionKey key;
  private final boolean tls;
  private @Nullable ByteBuffer unsent;

  /**
   * Starts to connect.
   *
   * @param context null for a connection without TLS
   */
  WorkerConnection(
      HostPort endpoint, @Nullable SSLContext context, Selector selector, @Nullable Worker worker)
      throws IOException {
    var address = endpoint.socketAddress();
    if (address.isUnresolved()) {
      throw new UnknownHostException(endpoint.host() + " does not resolve");
    }
    socket = SocketChannel.open();
    try {
      socket.configureBlocking(false);
      socket.setOption(StandardSocketOptions.TCP_NODELAY, true);
      boolean connected = socket.connect(address);
      key =
          socket.register(
              selector, connected ? SelectionKey.OP_READ : SelectionKey.OP_CONNECT, worker);
    } catch (IOException e) {
      socket.close();
      throw e;
    }
    tls = context != null;
    channel = context == null ? socket : encrypted(socket, endpoint, context);
  }

  private static ByteChannel encrypted(
      SocketChannel socket, HostPort endpoint, SSLContext context) {
    var engine = context.createSSLEngine(endpoint.host(), endpoint.port());
    engine.setUseClientMode(true);
    var parameters = engine.getSSLParameters();
    parameters.setEndpointIdentificationAlgorithm("HTTPS");
    engine.setSSLParameters(parameters);
    return ClientTlsChannel.newBuilder(socket, engine).withReleaseBuffers(false).build();
  }

  /**
   * Blocks until the handshake is complete, or closes the connection. Then call {@link #assign}.
   */
  void establish(Duration timeout) throws IOException {
    try {
      while (!socket.finishConnect() || !tryHandshake()) {
        if (key.selector().select(_ -> {}, timeout.toMillis()) == 0) {
          throw new SocketTimeoutException("the TLS handshake timed out");
        }
      }
      key.cancel();
    } catch (IOException e) {
      close();
      throw e;
    }
  }

  private boolean tryHandshake() throws IOException {
    try {
      ((ClientTlsChannel) channel).handshake();
      return true;
    } catch (NeedsReadException e) {
      key.interestOps(SelectionKey.OP_READ);
    } catch (NeedsWriteException e) {
      key.interestOps(SelectionKey.OP_WRITE);
    }
    return false;
  }

  void assign(Selector selector, Worker worker) throws IOException {
    key = socket.register(selector, SelectionKey.OP_READ, worker);
  }

  void unassign() {
    key.attach(this);
  }

  boolean isConnected() {
    return socket.isConnected();
  }

  /** Returns whether the connection is established now. */
  boolean finishConnect() throws IOException {
    return socket.finishConnect();
  }

  /** Sends a request, and copies what cannot be sent yet. */
  void send(ByteBuffer request) throws IOException {
    unsent = write(request) ? null : ByteBuffer.allocate(request.remaining()).put(request).flip();
  }

  /** Continues to send. Returns whether the response may be read. */
  boolean flush() throws IOException {
    if (unsent != null && write(unsent)) {
      unsent = null;
    }
    // With TLS, a read could finish the handshake and leave the request unsent.
    return unsent == null || !tls;
  }

  private boolean write(ByteBuffer bytes) throws IOException {
    try {
      channel.write(bytes);
    } catch (NeedsReadException e) {
      key.interestOps(SelectionKey.OP_READ);
      return false;
    } catch (NeedsWriteException e) {
      key.interestOps(SelectionKey.OP_WRITE);
      return false;
    }
    boolean done = !bytes.hasRemaining();
    key.interestOps(done ? SelectionKey.OP_READ : SelectionKey.OP_READ | SelectionKey.OP_WRITE);
    return done;
  }

  /** Returns the number of bytes read, which is 0 if none are available and -1 at the end. */
  int read(ByteBuffer bytes) throws IOException {
    try {
      return channel.read(bytes);
    } catch (NeedsReadException | NeedsWriteException e) {
      return 0;
    }
  }

  /** Whether bytes can be available without the selector reporting them. */
  boolean isBuffered() {
    return tls;
  }

  @Override
  public void close() {
    try {
      socket.close();
    } catch (IOException e) {
      // The connection is not used again.
    }
  }
}
