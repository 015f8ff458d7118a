package dev.stator.replication.transport;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.stator.runtime.net.HostResolver;
import dev.stator.runtime.net.Hosts;
import dev.stator.runtime.net.SimulatedNetwork;
import dev.stator.runtime.security.Security;
import dev.stator.runtime.security.connection.TlsFailures;
import java.io.IOException;
import java.net.Socket;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.SSLException;

/**
 * Opens connections to peers, and exchanges a request and its reply on a connection that the caller
 * has to itself. {@link #sweep} ends overdue operations by closing their connection, also if they
 * are blocked in a write. Thread-safe.
 *
 * <p>A peer can restart under a new IP address. The old address then drops packets, or belongs to
 * another process that refuses the requests. So a slow or refused call checks the peer's name, and
 * closes its connection if the name now resolves to another address.
 */
final class PeerSockets {
  private static final int CONNECT_MILLIS_MAX = 1_000;

  /** The peer has answered a request with an error. */
  static final class RefusedException extends IOException {
    RefusedException(String address, byte[] reason) {
      super(address + " refused: " + new String(reason, UTF_8));
    }
  }

  private interface Operation<T> {
    T run() throws IOException;
  }

  private final Security security;
  private final ClusterCheck cluster;
  private final HostResolver resolver;
  private final TlsBackoff tlsBackoff = new TlsBackoff();
  private final Map<Connection, PeerCall> busy = new ConcurrentHashMap<>();
  private volatile boolean closed;

  PeerSockets(Security security, ClusterCheck cluster, HostResolver resolver) {
    this.security = security;
    this.cluster = cluster;
    this.resolver = resolver;
  }

  /** Connects the socket, and checks the peer's certificate and cluster. */
  Connection open(PeerCall call, Socket socket) throws IOException {
    Connection connection;
    try {
      tlsBackoff.check(call.address());
      connection = connect(call.address(), socket);
    } catch (IOException failed) {
      socket.close();
      throw failed;
    }
    return run(
        connection,
        call,
        () -> {
          connection.open(security);
          cluster.verify(connection, call.address(), tlsBackoff);
          return connection;
        });
  }

  private Connection connect(String address, Socket socket) throws IOException {
    try {
      SimulatedNetwork.PROCESS.connect(socket, resolver.resolve(address), CONNECT_MILLIS_MAX);
      return Connection.client(socket, address, security);
    } catch (IOException | RuntimeException failed) {
      throw new IOException("no connection to " + address + ": " + failed, failed);
    }
  }

  /**
   * Returns the reply. After any failure but a {@link RefusedException}, the connection is closed.
   */
  byte[] exchange(Connection connection, PeerCall call, int kind, byte[] request)
      throws IOException {
    var reply =
        run(
            connection,
            call,
            () -> {
              connection.write(kind, request);
              return connection.read();
            });
    if (reply.kind == kind) {
      return reply.body;
    }
    String reason = new String(reply.body, UTF_8);
    if (reason.equals(TlsFailures.PEER_REQUIRES_TLS)) {
      connection.close();
      throw tlsBackoff.failed(call.address(), reason);
    }
    throw new RefusedException(call.address(), reply.body);
  }

  private <T> T run(Connection connection, PeerCall call, Operation<T> operation)
      throws IOException {
    busy.put(connection, call);
    try {
      if (closed) {
        throw shuttingDown();
      }
      return operation.run();
    } catch (IOException failed) {
      connection.close(); // so that a late reply is not matched to another call
      if (call.isOverdue()) {
        throw PeerCall.timeout();
      }
      String reason = failed instanceof SSLException ? TlsFailures.explain(failed) : null;
      throw reason == null ? failed : tlsBackoff.failed(call.address(), reason);
    } finally {
      busy.remove(connection);
    }
  }

  static IOException shuttingDown() {
    return new IOException("this process is shutting down");
  }

  /** Whether the peer's name now resolves to another address. */
  boolean hasMoved(Connection connection, String address) {
    return resolver.hasMoved(Hosts.hostOf(address), connection.remoteAddress());
  }

  void sweep() {
    busy.forEach((connection, call) -> {
      if (call.isOverdue() || (call.isSlow() && hasMoved(connection, call.address()))) {
        connection.close();
      }
    });
  }

  boolean isClosed() {
    return closed;
  }

  void close() {
    closed = true;
    busy.keySet().forEach(Connection::close);
  }
}
