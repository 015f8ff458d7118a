package dev.stator.client.experiment.application;

import dev.stator.client.HostPort;
import dev.stator.client.support.http.ResponseParser;
import dev.stator.runtime.net.Acceptor;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A load balancer on loopback for the routers of one region, which measures the requests. It
 * forwards the bytes unchanged and never retries, so a client sees every error and every closed
 * connection.
 */
final class MeasuringProxy implements AutoCloseable {
  private static final String HOST = "127.0.0.1";
  private static final int CONNECTIONS_MAX = 4_096;
  private static final int BUFFER_BYTES = 16 << 10;
  private static final int CONNECT_TIMEOUT_MILLIS = 1_000;

  private final ServerSocket listener =
      new ServerSocket(0, CONNECTIONS_MAX, InetAddress.ofLiteral(HOST));
  private final Set<Connection> connections = ConcurrentHashMap.newKeySet();
  private final Supplier<List<HostPort>> routers;
  private final RequestMeter meter;
  private final AtomicInteger nextRouter = new AtomicInteger();
  private final Thread acceptor = Thread.ofVirtual().name("proxy").unstarted(this::acceptAll);

  /**
   * @param routers returns the routers that take new connections
   */
  MeasuringProxy(Supplier<List<HostPort>> routers, RequestMeter meter) throws IOException {
    this.routers = routers;
    this.meter = meter;
    acceptor.start();
  }

  HostPort address() {
    return new HostPort(HOST, listener.getLocalPort());
  }

  private void acceptAll() {
    Acceptor.acceptAll(
        listener,
        socket -> {
          var connection = new Connection(socket);
          if (connections.size() < CONNECTIONS_MAX) {
            connections.add(connection);
            Thread.startVirtualThread(connection::forwardRequests);
          } else {
            connection.close("");
          }
        });
  }

  private Socket connect() throws IOException {
    var candidates = new ArrayList<>(routers.get());
    Collections.rotate(candidates, nextRouter.getAndIncrement());
    for (var router : candidates) {
      var socket = new Socket();
      try {
        socket.connect(router.socketAddress(), CONNECT_TIMEOUT_MILLIS);
        socket.setTcpNoDelay(true);
        return socket;
      } catch (IOException e) {
        closeQuietly(socket);
      }
    }
    throw new IOException("no router accepts connections");
  }

  /** Closes all connections. Their requests count as failed. */
  @Override
  public void close() {
    closeQuietly(listener);
    connections.forEach(connection -> connection.close("no response before the command ended"));
  }

  private static void closeQuietly(Closeable socket) {
    try {
      socket.close();
    } catch (IOException e) {
      // Nothing else can be done with this socket.
    }
  }

  /**
   * HTTP clients send one request at a time, so the first byte after a response starts the next.
   */
  private final class Connection {
    private final Socket client;

    /** The request in flight until it is classified. */
    private @Nullable RequestCapture capture;

    /** The request in flight after that. */
    private RequestMeter.@Nullable Attempt attempt;

    private boolean closed;

    Connection(Socket client) {
      this.client = client;
    }

    void forwardRequests() {
      byte[] buffer = new byte[BUFFER_BYTES];
      try {
        client.setTcpNoDelay(true);
        int length = receive(buffer);
        if (length > 0) {
          try (var router = connectOrDrain(buffer)) {
            Thread.startVirtualThread(() -> forwardResponses(router));
            for (; length > 0; length = receive(buffer)) {
              router.getOutputStream().write(buffer, 0, length);
            }
            close("the client closed the connection");
          }
        }
        close("");
      } catch (IOException e) {
        close(String.valueOf(e.getMessage()));
      }
    }

    /** Without a router, still reads the request, so that its failure is counted for its table. */
    private Socket connectOrDrain(byte[] buffer) throws IOException {
      try {
        return connect();
      } catch (IOException e) {
        client.setSoTimeout(CONNECT_TIMEOUT_MILLIS);
        boolean open = true;
        while (open && isCapturing()) {
          open = receive(buffer) > 0;
        }
        throw e;
      }
    }

    private synchronized boolean isCapturing() {
      return capture != null;
    }

    private int receive(byte[] buffer) throws IOException {
      int length = client.getInputStream().read(buffer);
      synchronized (this) {
        if (length <= 0 || closed) {
          return -1;
        }
        if (attempt == null) {
          capture = capture == null ? new RequestCapture() : capture;
          if (capture.feed(buffer, length)) {
            classify();
          }
        }
        return length;
      }
    }

    private void forwardResponses(Socket router) {
      byte[] buffer = new byte[BUFFER_BYTES];
      var response = new ResponseParser();
      try {
        for (int length; (length = router.getInputStream().read(buffer)) > 0; ) {
          // Recorded before the last bytes are sent, because the next request can follow at once.
          if (response.feed(ByteBuffer.wrap(buffer, 0, length))) {
            answered(response);
            response = new ResponseParser();
          }
          client.getOutputStream().write(buffer, 0, length);
        }
        close("the server closed the connection");
      } catch (IOException | ResponseParser.MalformedResponseException e) {
        close(String.valueOf(e.getMessage()));
      }
    }

    private synchronized void answered(ResponseParser response) {
      classify();
      if (attempt != null) {
        meter.answered(
            attempt, System.nanoTime(), response.status(), () -> HttpBodies.text(response.body()));
        attempt = null;
      }
    }

    private void classify() {
      if (capture != null) {
        attempt = capture.attempt();
        capture = null;
        meter.began(attempt);
      }
    }

    /** Ends {@link #forwardRequests}, which closes the connection to the router. */
    synchronized void close(String reason) {
      closed = true;
      classify();
      if (attempt != null) {
        meter.dropped(attempt, System.nanoTime(), reason);
        attempt = null;
      }
      closeQuietly(client);
      connections.remove(this);
    }
  }
}
