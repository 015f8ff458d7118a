package dev.stator.replication.transport;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.stator.runtime.security.connection.TlsFailures;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Keeps the Raft traffic of two clusters apart when a stale DNS answer leads from one to the other.
 * Control planes need it, because their group ID and usually their member IDs are equal in all
 * clusters. A caller asks for the server's cluster once on each new connection.
 *
 * @param clusterId returns this process's cluster, or an empty string to skip the check
 */
public record ClusterCheck(Supplier<String> clusterId) {
  public static final ClusterCheck NONE = new ClusterCheck(() -> "");

  /** The kind of the request. Earlier releases refuse it, and keep the connection open. */
  private static final int KIND = 255;

  /** Returns a service that also answers the check. */
  public PeerServer.Service addTo(PeerServer.Service service) {
    return (kind, request) ->
        kind == KIND
            ? CompletableFuture.completedFuture(clusterId.get().getBytes(UTF_8))
            : service.answer(kind, request);
  }

  /** Fails if both ends know their cluster and the clusters differ, or if the peer requires TLS. */
  void verify(Connection connection, String address, TlsBackoff tlsBackoff) throws IOException {
    String own = clusterId.get();
    if (own.isEmpty()) {
      return;
    }
    connection.write(KIND, new byte[0]);
    var reply = connection.read();
    String text = new String(reply.body, UTF_8);
    if (reply.kind != KIND && text.equals(TlsFailures.PEER_REQUIRES_TLS)) {
      throw tlsBackoff.failed(address, text);
    }
    if (reply.kind == KIND && !text.isEmpty() && !text.equals(own)) {
      throw tlsBackoff.delay(address, address + " leads to a process of cluster " + text);
    }
  }
}
