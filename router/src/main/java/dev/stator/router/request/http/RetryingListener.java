package dev.stator.router.request.http;

import dev.stator.router.request.http.socket.AcceptQueue;
import dev.stator.runtime.net.Acceptor;
import io.helidon.webserver.WebServer;
import java.io.IOException;
import java.lang.reflect.Field;
import java.net.ServerSocket;
import java.net.SocketAddress;
import java.net.SocketOption;
import java.nio.channels.AsynchronousCloseException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Wraps Helidon's listening socket, so that a failed {@code accept} is retried, and connections
 * pass an {@link AcceptQueue}.
 *
 * <p>Helidon closes its port after any exception from {@code accept}, and its thread then waits for
 * itself forever. Starting another server would leak that thread and reset the waiting clients.
 * Helidon accepts no socket from outside, so this class replaces a private field. If a new version
 * renames it, every start fails.
 */
final class RetryingListener extends ServerSocketChannel {
  /** Helidon's own connection limit. It only counts the sockets, because the real limit changes. */
  static final int PERMITS = 1 << 20;

  private static final long POLL_NANOS = 2_000_000;

  private final ServerSocketChannel channel;
  private final AcceptQueue queue;
  private final Acceptor acceptor;

  private RetryingListener(
      ServerSocketChannel channel, IntSupplier room, AcceptQueue.Observer observer) {
    super(channel.provider());
    this.channel = channel;
    this.queue =
        new AcceptQueue(channel, room, Thread::startVirtualThread, System::nanoTime, observer);
    this.acceptor = new Acceptor(channel.socket().getLocalPort(), () -> !channel.isOpen());
  }

  /** Starts a server that was built with {@link #PERMITS}. Returns null if it cannot listen. */
  static @Nullable RetryingListener start(WebServer server, ClientConnections connections) {
    try {
      Object listener =
          ((Map<?, ?>) field(server, "listeners").get(server)).values().iterator().next();
      var permits = (Semaphore) field(listener, "connectionSemaphore").get(listener);
      var socket = field(listener, "serverSocket");
      permits.drainPermits(); // Helidon takes a permit before each accept.
      if (!server.start().isRunning()) {
        return null;
      }
      var retrying =
          new RetryingListener(
              (ServerSocketChannel) socket.get(listener),
              () -> connections.socketsMax() - (PERMITS - permits.availablePermits() - 1),
              connections);
      socket.set(listener, retrying);
      permits.release(PERMITS);
      return retrying;
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("Adapt RetryingListener to this version of Helidon", e);
    }
  }

  private static Field field(Object owner, String name) throws NoSuchFieldException {
    var field = owner.getClass().getDeclaredField(name);
    field.setAccessible(true);
    return field;
  }

  Duration failingFor() {
    return acceptor.failingFor();
  }

  @Override
  public SocketChannel accept() throws IOException {
    try {
      return acceptor.accept(this::next);
    } catch (ClosedChannelException e) {
      throw new AsynchronousCloseException(); // Helidon logs any other type as an error.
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

  @Override
  public ServerSocketChannel bind(SocketAddress local, int backlog) throws IOException {
    channel.bind(local, backlog);
    return this;
  }

  @Override
  public <T> ServerSocketChannel setOption(SocketOption<T> name, T value) throws IOException {
    channel.setOption(name, value);
    return this;
  }

  @Override
  public <T> T getOption(SocketOption<T> name) throws IOException {
    return channel.getOption(name);
  }

  @Override
  public Set<SocketOption<?>> supportedOptions() {
    return channel.supportedOptions();
  }

  @Override
  public ServerSocket socket() {
    return channel.socket();
  }

  @Override
  public SocketAddress getLocalAddress() throws IOException {
    return channel.getLocalAddress();
  }

  @Override
  protected void implCloseSelectableChannel() throws IOException {
    channel.close();
    queue.closeWaiting();
  }

  @Override
  protected void implConfigureBlocking(boolean block) throws IOException {
    channel.configureBlocking(block);
  }
}
