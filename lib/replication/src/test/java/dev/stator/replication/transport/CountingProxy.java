package dev.stator.replication.transport;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/** Forwards connections to a server and counts them. It can pause, or drop a connection's bytes. */
final class CountingProxy implements AutoCloseable {
  private final ServerSocket listener = new ServerSocket(0, 512, InetAddress.getLoopbackAddress());
  private final List<Socket> callers = new CopyOnWriteArrayList<>();
  private final AtomicInteger ended = new AtomicInteger();
  private volatile CompletableFuture<Boolean> running = CompletableFuture.completedFuture(true);
  private volatile int firstAlive;

  CountingProxy(InetSocketAddress server) throws IOException {
    Thread.startVirtualThread(() -> accept(server));
  }

  String address() {
    return "127.0.0.1:" + listener.getLocalPort();
  }

  int accepted() {
    return callers.size();
  }

  int ended() {
    return ended.get();
  }

  /** Like a paused process: accepts connections, and forwards nothing until {@link #resume}. */
  void pause() {
    running = new CompletableFuture<>();
  }

  void resume() {
    running.complete(true);
  }

  /** Like a firewall that has lost its state: only later connections work. */
  void dropOpenConnections() {
    firstAlive = callers.size();
  }

  void refuseNewConnections() throws IOException {
    listener.close();
  }

  private void accept(InetSocketAddress server) {
    try {
      for (int count = 0; ; count++) {
        int number = count;
        var caller = listener.accept();
        var target = new Socket(server.getAddress(), server.getPort());
        callers.add(caller);
        Thread.startVirtualThread(() -> copy(target, caller, number));
        Thread.startVirtualThread(() -> {
          copy(caller, target, number);
          ended.incrementAndGet();
        });
      }
    } catch (IOException closed) {
      // The proxy accepts no more connections.
    }
  }

  private void copy(Socket from, Socket to, int number) {
    try (from;
        to) {
      to.setTcpNoDelay(true);
      var buffer = new byte[16 << 10];
      for (int count; (count = from.getInputStream().read(buffer)) >= 0; ) {
        running.join();
        if (number >= firstAlive) {
          to.getOutputStream().write(buffer, 0, count);
        }
      }
    } catch (IOException closed) {
      // One side has closed the connection.
    }
  }

  @Override
  public void close() throws IOException {
    resume();
    listener.close();
    callers.forEach(Connection::closeQuietly);
  }
}
