package dev.stator.chaos.fuzz.cost;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** A TLS connection to a loopback port. It is kept between requests, and reopened when needed. */
final class Connection implements AutoCloseable {
  static final Duration TIMEOUT = Duration.ofSeconds(40);

  /** Reads one response. */
  interface Reader {
    Response read(DataInputStream in) throws IOException;
  }

  /** Closing the TCP socket also ends a write that the server does not read. */
  private record Open(Socket tcp, Socket tls, DataInputStream in) {}

  private final SSLContext tls;
  private final int port;
  private @Nullable Open open;

  Connection(SSLContext tls, int port) {
    this.tls = tls;
    this.port = port;
  }

  boolean isOpen() {
    return open != null;
  }

  Response exchange(byte[] request, Reader reader) {
    var deadline = new CompletableFuture<Boolean>();
    try {
      var current = open == null ? connect() : open;
      open = current;
      var _ =
          deadline
              .completeOnTimeout(true, TIMEOUT.toSeconds(), TimeUnit.SECONDS)
              .thenAccept(expired -> closeIf(expired, current));
      write(current, request);
      return reader.read(current.in());
    } catch (IOException e) {
      close();
      return deadline.isDone() ? Response.TIMEOUT : Response.CLOSED;
    } finally {
      deadline.complete(false);
    }
  }

  private Open connect() throws IOException {
    var tcp = new Socket(InetAddress.getLoopbackAddress(), port);
    tcp.setTcpNoDelay(true);
    var socket = tls.getSocketFactory().createSocket(tcp, "127.0.0.1", port, true);
    return new Open(
        tcp, socket, new DataInputStream(new BufferedInputStream(socket.getInputStream())));
  }

  private static void write(Open current, byte[] request) {
    try {
      current.tls().getOutputStream().write(request);
    } catch (IOException _) {
      // The server may have refused the request before its end. The read finds out.
    }
  }

  private static void closeIf(boolean condition, Open current) {
    try {
      if (condition) {
        current.tcp().close();
      }
    } catch (IOException _) {
      // The socket is unusable either way.
    }
  }

  @Override
  public void close() {
    if (open != null) {
      closeIf(true, open);
      open = null;
    }
  }
}
