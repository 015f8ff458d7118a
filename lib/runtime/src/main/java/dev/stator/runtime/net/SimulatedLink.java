package dev.stator.runtime.net;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** A TCP proxy on loopback that simulates a wide area link: it can add delay and be cut. */
public final class SimulatedLink implements AutoCloseable {
  private static final int CHUNK_BYTES = 64 << 10;
  private static final int BUFFER_BYTES_MAX = 8 << 20;
  private static final int CONNECT_TIMEOUT_MILLIS = 1_000;

  /** Received bytes. An empty chunk marks the end of the stream. */
  @SuppressWarnings("ArrayRecordComponent") // Chunks are never compared.
  private record Chunk(byte[] bytes, long dueNanos) {}

  private final InetSocketAddress target;
  private final ServerSocket listener;
  private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
  private volatile long delayNanos;
  private volatile boolean cut;
  private volatile CountDownLatch flowing = new CountDownLatch(0);

  private SimulatedLink(int port, InetSocketAddress target) throws IOException {
    this.target = target;
    this.listener = new ServerSocket(port, 0, InetAddress.ofLiteral("127.0.0.1"));
  }

  /** Starts a link from a free port to HOST:PORT. */
  public static SimulatedLink to(String address) throws IOException {
    return from(0, address);
  }

  /** Starts a link from a given port to HOST:PORT. */
  public static SimulatedLink from(int port, String address) throws IOException {
    var link =
        new SimulatedLink(
            port, new InetSocketAddress(Hosts.hostOf(address), Hosts.portOf(address)));
    Thread.ofVirtual().name("simulated-link").start(link::acceptAll);
    return link;
  }

  /** Returns the HOST:PORT that clients connect to. */
  public String address() {
    return "127.0.0.1:" + listener.getLocalPort();
  }

  /** Delays each direction by half of {@code roundTrip}. */
  public void delay(Duration roundTrip) {
    delayNanos = roundTrip.toNanos() / 2;
  }

  /** Closes all connections, also new ones, until {@link #heal}. */
  public void cut() {
    cut = true;
    sockets.forEach(this::close);
  }

  /** Keeps connections open but delivers nothing until {@link #heal}, as if packets were lost. */
  public synchronized void stall() {
    if (flowing.getCount() == 0) {
      flowing = new CountDownLatch(1);
    }
  }

  public synchronized void heal() {
    cut = false;
    flowing.countDown();
  }

  private void acceptAll() {
    Acceptor.acceptAll(listener, client -> Thread.startVirtualThread(() -> connect(client)));
  }

  private void connect(Socket client) {
    var server = new Socket();
    sockets.add(client);
    sockets.add(server);
    try {
      if (!cut) {
        client.setTcpNoDelay(true);
        server.setTcpNoDelay(true);
        server.connect(target, CONNECT_TIMEOUT_MILLIS);
        Thread.startVirtualThread(() -> forward(server, client));
        forward(client, server);
      }
    } catch (IOException e) {
      // The client sees a closed connection.
    }
    close(client);
    close(server);
  }

  private void forward(Socket from, Socket to) {
    var chunks = new LinkedBlockingQueue<Chunk>();
    var space = new Semaphore(BUFFER_BYTES_MAX);
    var reader = Thread.startVirtualThread(() -> read(from, chunks, space));
    try {
      while (true) {
        var chunk = chunks.take();
        TimeUnit.NANOSECONDS.sleep(chunk.dueNanos() - System.nanoTime());
        flowing.await();
        if (chunk.bytes().length == 0) {
          break;
        }
        to.getOutputStream().write(chunk.bytes());
        space.release(chunk.bytes().length);
      }
    } catch (IOException | InterruptedException e) {
      // The connection has ended.
    }
    reader.interrupt();
    close(to);
  }

  private void read(Socket from, BlockingQueue<Chunk> chunks, Semaphore space) {
    byte[] buffer = new byte[CHUNK_BYTES];
    try {
      for (int count; (count = from.getInputStream().read(buffer)) > 0; ) {
        space.acquire(count);
        chunks.add(new Chunk(Arrays.copyOf(buffer, count), System.nanoTime() + delayNanos));
      }
    } catch (IOException | InterruptedException e) {
      // The connection has ended.
    }
    chunks.add(new Chunk(new byte[0], System.nanoTime() + delayNanos));
  }

  private void close(Socket socket) {
    sockets.remove(socket);
    try {
      socket.close();
    } catch (IOException e) {
      // Nothing else can be done with this socket.
    }
  }

  @Override
  public void close() throws IOException {
    cut();
    flowing.countDown();
    listener.close();
  }
}
