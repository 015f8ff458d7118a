package dev.stator.replication.ratis.monitor;

import dev.stator.replication.transport.Connection;
import dev.stator.runtime.diagnostics.SystemError;
import dev.stator.runtime.net.HostResolver;
import dev.stator.runtime.net.Hosts;
import dev.stator.runtime.security.Security;
import java.io.IOException;
import java.net.ConnectException;
import java.net.Proxy;
import java.net.Socket;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a connection to each peer to detect its exit immediately: its machine closes the connection
 * and refuses the next one. Pauses, network partitions and dead machines are left to the election
 * timeout.
 */
public final class PeerWatch implements AutoCloseable {
  private static final int CONNECT_TIMEOUT_MILLIS = 1_000;
  private static final long RETRY_MILLIS = 100;
  private static final long TLS_RETRY_MILLIS = 1_000;

  /** Longer than a DNS server is expected to return an old address. */
  private static final long NAME_CHECK_NANOS = TimeUnit.MINUTES.toNanos(2);

  private final Security security;
  private final Consumer<String> died;
  private final Map<String, Watched> peers = new ConcurrentHashMap<>();
  private volatile boolean closed;

  /**
   * @param died called once each time a peer's process is found gone, on a thread that may block
   */
  public PeerWatch(Security security, Consumer<String> died) {
    this.security = security;
    this.died = died;
  }

  public void watch(String peerId, String address) {
    if (!closed) {
      peers.compute(
          peerId,
          (id, known) -> {
            if (known != null && known.address.equals(address)) {
              known.reconnectIfMoved();
              return known;
            }
            if (known != null) {
              known.stop();
            }
            return new Watched(id, address).start();
          });
    }
  }

  /** Stops connecting to unreachable peers that are no longer needed, such as removed nodes. */
  public void forgetUnreachable(Predicate<String> needed) {
    for (var peer : List.copyOf(peers.values())) {
      if (peer.unreachable && !needed.test(peer.id) && peers.remove(peer.id, peer)) {
        peer.stop();
      }
    }
  }

  /** Whether connections to this peer's process are refused. */
  public boolean gone(String peerId) {
    var peer = peers.get(peerId);
    return peer != null && peer.refused;
  }

  /** Like {@link #gone}, but false for a peer that has not started yet. */
  public boolean exited(String peerId) {
    var peer = peers.get(peerId);
    return peer != null && peer.everConnected && peer.refused;
  }

  private final class Watched {
    private final String id;
    private final String address;
    private volatile boolean refused;
    private volatile boolean everConnected;
    private volatile boolean unreachable;
    private volatile boolean stopped;
    private volatile long connectedNanos;
    private volatile @Nullable Socket socket;

    Watched(String id, String address) {
      this.id = id;
      this.address = address;
    }

    Watched start() {
      Thread.ofVirtual().name("watch-" + id).start(this::run);
      return this;
    }

    private void run() {
      boolean wasThere = false;
      while (!closed && !stopped) {
        try (var connection = new Socket(Proxy.NO_PROXY)) {
          socket = connection;
          connection.connect(HostResolver.SYSTEM.resolve(address), CONNECT_TIMEOUT_MILLIS);
          connectedNanos = System.nanoTime();
          refused = false;
          unreachable = false;
          everConnected = true;
          wasThere = true;
          readUntilClosed(connection);
        } catch (ConnectException refusal) {
          // A timeout of the kernel is a ConnectException too.
          refused = SystemError.CONNECTION_REFUSED.isCauseOf(refusal);
          if (refused && wasThere && !closed && !stopped) {
            wasThere = false;
            Thread.ofVirtual().name("lost-" + id).start(() -> died.accept(id));
          }
          pause(RETRY_MILLIS);
        } catch (IOException silence) {
          pause(RETRY_MILLIS);
        }
      }
    }

    /**
     * Returns when the peer closes or resets the connection. The next connection attempt shows
     * whether it has exited.
     */
    private void readUntilClosed(Socket connected) {
      try (var connection = Connection.client(connected, address, security)) {
        connection.open(security);
        connection.awaitEnd();
      } catch (SSLException mismatch) {
        pause(TLS_RETRY_MILLIS); // PeerClient reports it
      } catch (IOException reset) {
        // The same as an orderly end.
      }
    }

    private void pause(long millis) {
      unreachable = true;
      try {
        Thread.sleep(millis);
      } catch (InterruptedException stop) {
        Thread.currentThread().interrupt();
      }
    }

    /**
     * A stale DNS answer can have led to another process, which would keep the connection open. TCP
     * keepalive ends a connection to an address that nobody has.
     */
    void reconnectIfMoved() {
      var open = socket;
      if (open != null
          && open.isConnected()
          && System.nanoTime() - connectedNanos < NAME_CHECK_NANOS
          && HostResolver.SYSTEM.hasMoved(Hosts.hostOf(address), open.getInetAddress())) {
        disconnect();
      }
    }

    void stop() {
      stopped = true;
      disconnect();
    }

    private void disconnect() {
      var open = socket;
      try {
        if (open != null) {
          open.close();
        }
      } catch (IOException ignored) {
        // The socket is closed anyway.
      }
    }
  }

  @Override
  public void close() {
    closed = true;
    peers.values().forEach(Watched::stop);
  }
}
