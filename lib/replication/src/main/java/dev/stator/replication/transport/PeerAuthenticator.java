package dev.stator.replication.transport;

import dev.stator.runtime.security.Security;
import dev.stator.runtime.security.connection.PendingHandshakes;
import dev.stator.runtime.security.connection.PlaintextPeerException;
import dev.stator.runtime.security.connection.RefusalLog;
import dev.stator.runtime.security.connection.TlsFailures;
import dev.stator.runtime.security.tls.HandshakeCounts;
import dev.stator.runtime.security.tls.TlsPeer;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.util.concurrent.Semaphore;
import javax.net.ssl.SSLException;

/**
 * Authenticates the connections that a secure {@link PeerServer} accepts. A peer must have the role
 * of this process, so that a storage node cannot join the control plane's group.
 *
 * <p>Only a few handshakes compute at a time, so that many connections in setup leave CPU for the
 * established ones. A handshake holds no permit while it waits for its peer.
 */
final class PeerAuthenticator {
  private final Security security;
  private final PendingHandshakes handshakes = new PendingHandshakes();
  private final RefusalLog refusals;
  private final Semaphore computing;

  PeerAuthenticator(Security security) {
    this(
        security,
        new Semaphore(
            Math.max(2, Runtime.getRuntime().availableProcessors() / 4), /* fair= */ true));
  }

  PeerAuthenticator(Security security, Semaphore computing) {
    this.computing = computing;
    this.security = security;
    this.refusals = new RefusalLog(security, "raft");
  }

  /** Counts an accepted socket as unauthenticated. It is closed if that lasts too long. */
  PendingHandshakes.Pending begin(Socket socket) {
    return handshakes.begin(sourceIp(socket), () -> Connection.closeQuietly(socket));
  }

  /**
   * Returns the connection of an authenticated peer.
   *
   * @throws IOException if the peer was refused or has disconnected
   */
  Connection authenticate(Socket socket) throws IOException {
    var connection = new Connection(socket, security.tls().serverEngine());
    try {
      var peer = handshake(socket, connection);
      if (peer.role() != security.role()) {
        String reason = Connection.wrongRole(peer, security);
        refusals.roleRefused(sourceIp(socket), peer, reason);
        connection.refuse("this Raft port accepts only the role " + security.role().id());
        throw new IOException(reason);
      }
      return connection;
    } catch (IOException | RuntimeException e) {
      connection.close();
      throw e;
    }
  }

  private TlsPeer handshake(Socket socket, Connection connection) throws IOException {
    var counted = security.tls().handshakes().begin(HandshakeCounts.Port.RAFT);
    try {
      var admitted = connection.handshake(security.tls(), task -> compute(socket, task));
      counted.completed(admitted.session());
      return admitted.peer();
    } catch (SSLException e) {
      refusals.handshakeFailed(sourceIp(socket), e);
      if (e instanceof PlaintextPeerException) {
        new Connection(socket, null).refuse(TlsFailures.PEER_REQUIRES_TLS);
      } else {
        Connection.drain(socket);
      }
      throw e;
    } finally {
      if (connection.hasReceived()) {
        counted.close();
      }
    }
  }

  private void compute(Socket socket, Runnable task) throws IOException {
    computing.acquireUninterruptibly();
    try {
      if (socket.isClosed()) {
        throw new SocketException("the connection was closed before its handshake could continue");
      }
      task.run();
    } finally {
      computing.release();
    }
  }

  private static String sourceIp(Socket socket) {
    return socket.getInetAddress().getHostAddress();
  }
}
