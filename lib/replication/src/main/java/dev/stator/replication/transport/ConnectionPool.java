package dev.stator.replication.transport;

import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * The connections to one peer for requests that do not fit on a {@link Lane}. A call has exclusive
 * use of one, and waits in order of arrival while all are in use. One connection at a time is in
 * setup. A timeout closes only the connection of its call. Thread-safe.
 */
final class ConnectionPool {
  static final int CONNECTIONS_MAX = 8;

  private record Idle(Connection connection, long sinceNanos) {}

  private final PeerSockets sockets;
  private final Semaphore calls = new Semaphore(CONNECTIONS_MAX, /* fair= */ true);
  private final Semaphore setup = new Semaphore(1, /* fair= */ true);
  private final Deque<Idle> idle = new ConcurrentLinkedDeque<>();

  ConnectionPool(PeerSockets sockets) {
    this.sockets = sockets;
  }

  /** The timeout begins again after the wait, so that the transfer is not cut short. */
  byte[] call(PeerCall call, int kind, byte[] request) throws IOException {
    call.await(nanos -> calls.tryAcquire(nanos, TimeUnit.NANOSECONDS));
    try {
      return send(call.restarted(), kind, request);
    } finally {
      calls.release();
    }
  }

  private byte[] send(PeerCall call, int kind, byte[] request) throws IOException {
    var kept = idle.pollFirst();
    if (kept != null) {
      try {
        return exchange(kept.connection, call, kind, request);
      } catch (IOException failed) {
        if (failed instanceof PeerSockets.RefusedException || !call.mayRetry()) {
          throw failed;
        }
        closeIdle(); // the peer may have restarted since they were opened
      }
    }
    return exchange(open(call), call, kind, request);
  }

  private Connection open(PeerCall call) throws IOException {
    call.await(nanos -> setup.tryAcquire(nanos, TimeUnit.NANOSECONDS));
    try {
      var freed = idle.pollFirst();
      // A plain socket would ignore interrupts.
      return freed != null ? freed.connection : sockets.open(call, SocketChannel.open().socket());
    } finally {
      setup.release();
    }
  }

  private byte[] exchange(Connection connection, PeerCall call, int kind, byte[] request)
      throws IOException {
    try {
      byte[] reply = sockets.exchange(connection, call, kind, request);
      keep(connection, call);
      return reply;
    } catch (PeerSockets.RefusedException refusal) {
      keep(connection, call);
      if (sockets.hasMoved(connection, call.address())) {
        closeIdle();
      }
      throw refusal;
    }
  }

  private void keep(Connection connection, PeerCall call) {
    idle.addFirst(new Idle(connection, call.clock().getAsLong()));
    if (sockets.isClosed()) {
      closeIdle();
    }
  }

  /** Closes the least recently used connection if it has been idle for long. */
  void sweep(long nowNanos) {
    var oldest = idle.peekLast();
    if (oldest != null
        && nowNanos - oldest.sinceNanos > PeerClient.IDLE_NANOS_MAX
        && idle.removeLastOccurrence(oldest)) {
      oldest.connection.close();
    }
  }

  void closeIdle() {
    for (var kept = idle.poll(); kept != null; kept = idle.poll()) {
      kept.connection.close();
    }
  }
}
