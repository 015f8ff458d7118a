package dev.stator.replication.transport;

import dev.stator.replication.memory.BufferPool;
import dev.stator.runtime.lifecycle.EssentialTask;
import dev.stator.runtime.net.Acceptor;
import dev.stator.runtime.net.ListenException;
import dev.stator.runtime.security.Security;
import dev.stator.runtime.security.connection.PendingHandshakes;
import dev.stator.runtime.security.connection.ThrottledWarning;
import dev.stator.runtime.security.connection.TlsFailures;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers the calls of {@link PeerClient}s. Each connection has a thread, which reads a request and
 * hands it to the service; whichever thread has the reply writes it. A request holds memory from
 * before it is read until it is answered. A caller can turn its connection into a {@link Lane}.
 */
public final class PeerServer implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(PeerServer.class);

  /**
   * Four for each of the most replicas that a node can have, which they need if no two share a
   * peer. Further connections wait in the backlog.
   */
  private static final int CONNECTIONS_MAX = 4_096;

  /** Beyond this many blocked requests, the readers of the lanes answer further ones themselves. */
  private static final int CALL_THREADS_MAX = 1_024;

  private static final long CALL_THREAD_IDLE_SECONDS = 10;

  static final long ANSWER_SECONDS_MAX = 60;

  /** Shorter than the caller's timeout, so that it gets a refusal and keeps its connections. */
  private static final Duration MEMORY_WAIT = Duration.ofSeconds(2);

  /** Handles requests. */
  public interface Service {
    /** May block. A failure, at once or later, reaches the caller as a refusal. */
    CompletableFuture<byte[]> answer(int kind, byte[] request) throws IOException;
  }

  private final ServerSocket listener;
  private final Service service;
  private final BufferPool memory;
  private final @Nullable PeerAuthenticator authenticator;
  private final ThrottledWarning warning = new ThrottledWarning(LOG);
  private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
  private final Semaphore places = new Semaphore(CONNECTIONS_MAX);
  private final BlockedThreadReplacer threadReplacer = new BlockedThreadReplacer();
  private final ExecutorService callThreads =
      new ThreadPoolExecutor(
          0,
          CALL_THREADS_MAX,
          CALL_THREAD_IDLE_SECONDS,
          TimeUnit.SECONDS,
          new SynchronousQueue<>(),
          Thread.ofPlatform().daemon().name("peer-call-", 0).factory(),
          (request, _) -> request.run());
  private final Thread acceptor =
      Thread.ofPlatform().daemon().name("peer-accept").unstarted(new EssentialTask(this::accept));

  private PeerServer(ServerSocket listener, Service service, BufferPool memory, Security security) {
    this.authenticator = security.enabled() ? new PeerAuthenticator(security) : null;
    this.listener = listener;
    this.service = service;
    this.memory = memory;
  }

  /** Listens without TLS. */
  public static PeerServer start(String address, Service service, BufferPool memory)
      throws IOException {
    return start(address, service, memory, Security.NONE);
  }

  /**
   * Listens until it is closed.
   *
   * @param address host:port
   * @param memory limits the requests that are being read or answered
   * @throws IOException when the port is in use
   */
  public static PeerServer start(
      String address, Service service, BufferPool memory, Security security) throws IOException {
    var listener = new ServerSocket();
    try {
      listener.setReuseAddress(true);
      listener.bind(PeerClient.resolve(address), CONNECTIONS_MAX);
    } catch (IOException failed) {
      listener.close();
      throw new ListenException(String.valueOf(address), failed.getMessage(), failed);
    }
    var server = new PeerServer(listener, service, memory, security);
    server.acceptor.start();
    return server;
  }

  public InetSocketAddress address() {
    return (InetSocketAddress) listener.getLocalSocketAddress();
  }

  private void accept() {
    var retrying = new Acceptor(listener.getLocalPort(), listener::isClosed);
    while (!listener.isClosed()) {
      places.acquireUninterruptibly();
      try {
        var socket = retrying.accept(listener::accept);
        sockets.add(socket);
        var pending = authenticator == null ? null : authenticator.begin(socket);
        Thread.ofPlatform()
            .daemon()
            .name("peer-" + socket.getPort())
            .start(() -> serve(socket, pending));
      } catch (IOException closed) {
        places.release();
      }
    }
  }

  private void serve(Socket socket, PendingHandshakes.@Nullable Pending pending) {
    try (socket;
        var connection = open(socket, pending)) {
      try {
        answerAll(connection);
      } catch (Connection.UnexpectedTlsException e) {
        warning.warn(
            "Refused a raft connection from %s: %s"
                .formatted(
                    socket.getInetAddress().getHostAddress(), TlsFailures.PEER_REQUIRES_TLS));
        connection.refuse("this port does not use TLS");
      }
    } catch (IOException ended) {
      LOG.debug("the connection from {} ended", socket.getRemoteSocketAddress(), ended);
    } finally {
      sockets.remove(socket);
      places.release();
    }
  }

  private Connection open(Socket socket, PendingHandshakes.@Nullable Pending pending)
      throws IOException {
    try (pending) {
      return authenticator == null
          ? new Connection(socket, null)
          : authenticator.authenticate(socket);
    }
  }

  private void answerAll(Connection connection) throws IOException {
    var turn = new Semaphore(1);
    var pending = CompletableFuture.completedFuture(new byte[0]);
    while (true) {
      Connection.Header header;
      try {
        header = connection.readHeader();
      } finally {
        // Ratis never completes a write that is queued when its log closes, which would leak the
        // request's memory. The caller then times out and closes the connection.
        pending.orTimeout(ANSWER_SECONDS_MAX, TimeUnit.SECONDS);
      }
      turn.acquireUninterruptibly();
      if (header.kind() == Lane.KIND) {
        connection.skipBody(header);
        connection.write(Lane.KIND, new byte[0]);
        var lane = new LaneServer(connection, service, memory);
        switch (Lane.Type.of(header)) {
          case APPENDS -> lane.serve(threadReplacer);
          case CALLS -> lane.serve(callThreads);
        }
        return;
      }
      pending = answer(connection, header);
      pending.whenComplete((reply, failure) -> {
        reply(connection, header.kind(), reply, failure);
        turn.release();
      });
    }
  }

  private CompletableFuture<byte[]> answer(Connection connection, Connection.Header header)
      throws IOException {
    int bytes = header.length();
    if (!memory.reserve(bytes, MEMORY_WAIT)) {
      connection.skipBody(header);
      return CompletableFuture.failedFuture(
          new IOException("no memory for a request of " + bytes + " bytes"));
    }
    byte[] request;
    try {
      request = connection.readBody(header);
    } catch (IOException failed) {
      memory.release(bytes);
      throw failed;
    }
    var reply = answer(service, header.kind(), request);
    reply.whenComplete((_, _) -> memory.release(bytes));
    return reply;
  }

  static CompletableFuture<byte[]> answer(Service service, int kind, byte[] request) {
    try {
      return service.answer(kind, request);
    } catch (IOException | RuntimeException refusal) {
      return CompletableFuture.failedFuture(refusal);
    }
  }

  private static void reply(
      Connection connection, int kind, byte[] reply, @Nullable Throwable failure) {
    try {
      if (failure == null) {
        connection.write(kind, reply);
      } else {
        connection.write(Connection.REFUSAL, failure.toString().getBytes(StandardCharsets.UTF_8));
      }
    } catch (IOException callerGone) {
      connection.close();
    }
  }

  /** Closes the port before the connections, so that an immediate reconnect is refused. */
  @Override
  public void close() throws IOException {
    listener.close();
    places.release();
    try {
      acceptor.join();
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
    }
    for (var socket : sockets) {
      socket.close();
    }
    threadReplacer.close();
    callThreads.shutdown();
  }
}
