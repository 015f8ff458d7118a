package dev.stator.router.request.http.socket;

import dev.stator.runtime.lifecycle.EssentialTask;
import dev.stator.runtime.net.Acceptor;
import dev.stator.runtime.net.Hosts;
import dev.stator.runtime.net.ListenException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Accepts connections through an {@link AcceptQueue}, and serves each on a virtual thread.
 * Thread-safe.
 */
public final class Listener implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Listener.class);
  private static final int BACKLOG = 4096;
  private static final long POLL_NANOS = 2_000_000;

  private final ServerSocketChannel channel;
  private final int port;
  private final Consumer<SocketChannel> handler;
  private final AcceptQueue queue;
  private final Acceptor acceptor;
  private final Thread thread;
  private final Set<Thread> served = ConcurrentHashMap.newKeySet();

  private Listener(
      ServerSocketChannel channel,
      IntSupplier socketsMax,
      AcceptQueue.Observer observer,
      Consumer<SocketChannel> handler) {
    this.channel = channel;
    this.port = channel.socket().getLocalPort();
    this.handler = handler;
    this.queue =
        new AcceptQueue(
            channel,
            () -> socketsMax.getAsInt() - served.size(),
            Thread::startVirtualThread,
            System::nanoTime,
            observer);
    this.acceptor = new Acceptor(port, () -> !channel.isOpen());
    this.thread =
        Thread.ofPlatform()
            .name("http-listener")
            .daemon(false)
            .unstarted(new EssentialTask(this::acceptAll));
  }

  /**
   * Starts to listen.
   *
   * @param socketsMax how many sockets may be open; further clients wait in the backlog
   * @param handler serves a connection, which is closed when it returns
   */
  public static Listener start(
      String host,
      int port,
      IntSupplier socketsMax,
      AcceptQueue.Observer observer,
      Consumer<SocketChannel> handler)
      throws IOException {
    var channel = ServerSocketChannel.open();
    try {
      channel.bind(new InetSocketAddress(InetAddress.getByName(host), port), BACKLOG);
    } catch (IOException e) {
      channel.close();
      throw new ListenException(Hosts.authority(host, port), e.getMessage(), e);
    }
    var listener = new Listener(channel, socketsMax, observer, handler);
    listener.thread.start();
    return listener;
  }

  private void acceptAll() {
    try {
      while (true) {
        var socket = acceptor.accept(this::next);
        var server = Thread.ofVirtual().name("http").unstarted(() -> serve(socket));
        served.add(server);
        server.start();
      }
    } catch (IOException e) {
      LOG.debug("Port {} is closed", port);
    }
  }

  private SocketChannel next() throws IOException {
    while (channel.isOpen()) {
      var socket = queue.next();
      if (socket != null) {
        return socket;
      }
      LockSupport.parkNanos(POLL_NANOS);
    }
    throw new ClosedChannelException();
  }

  private void serve(SocketChannel socket) {
    try (socket) {
      handler.accept(socket);
    } catch (IOException e) {
      LOG.debug("Cannot close a socket: {}", e.toString());
    } finally {
      served.remove(Thread.currentThread());
    }
  }

  public int port() {
    return port;
  }

  public boolean isAccepting() {
    return thread.isAlive();
  }

  /** See {@link Acceptor#failingFor}. */
  public Duration failingFor() {
    return acceptor.failingFor();
  }

  /** Whether the port is closed, and all of its connections have ended. */
  public boolean isDrained() {
    return !thread.isAlive() && served.isEmpty();
  }

  /** Interrupts the threads that still serve a connection. */
  public void interruptAll() {
    served.forEach(Thread::interrupt);
  }

  /** Closes the port. Connections that are being served continue. */
  @Override
  public void close() {
    try {
      channel.close();
      queue.closeWaiting();
    } catch (IOException e) {
      LOG.debug("Cannot close port {}: {}", port, e.toString());
    }
  }
}
