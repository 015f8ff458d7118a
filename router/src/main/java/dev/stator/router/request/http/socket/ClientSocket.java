package dev.stator.router.request.http.socket;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/** A client's blocking socket, which can read ahead to see whether the client has closed it. */
public final class ClientSocket {
  /** Enough for TLS closure alerts. A client that has sent more is pipelining requests. */
  private static final int AHEAD_BYTES_MAX = 512;

  /** Without this, every write of a client with a skewed clock would cost a system call. */
  private static final long CHECK_INTERVAL_NANOS = 100_000_000;

  /** Bounds the native copies of heap buffers that the JDK keeps for each carrier thread. */
  private static final int PARTS_PER_WRITE_MAX = 5;

  private final SocketChannel channel;
  private final InetAddress peer;
  private final IntConsumer sent;
  private volatile @Nullable ByteBuffer ahead;
  private long nextCheckNanos = System.nanoTime();

  /**
   * @param sent receives the number of bytes after each system call that sends some
   */
  public ClientSocket(SocketChannel channel, IntConsumer sent) throws IOException {
    channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
    channel.setOption(StandardSocketOptions.SO_KEEPALIVE, true);
    this.channel = channel;
    this.peer = ((InetSocketAddress) channel.getRemoteAddress()).getAddress();
    this.sent = sent;
  }

  public InetAddress peer() {
    return peer;
  }

  /** Blocks for at least one byte. Returns their number, or -1 at the end. */
  public int read(byte[] bytes, int offset, int length) throws IOException {
    var buffer = ahead;
    if (buffer == null || buffer.position() == 0) {
      return channel.read(ByteBuffer.wrap(bytes, offset, length));
    }
    int count = Math.min(length, buffer.position());
    buffer.flip().get(bytes, offset, count).compact();
    return count;
  }

  /** Blocks until all parts are sent. None may be larger than {@link BufferPool#BUFFER_BYTES}. */
  public void write(ByteBuffer... parts) throws IOException {
    for (int first = 0; first < parts.length; first++) {
      int count = Math.min(parts.length - first, PARTS_PER_WRITE_MAX);
      while (parts[first].hasRemaining()) {
        sent.accept(
            count == 1 ? channel.write(parts[first]) : (int) channel.write(parts, first, count));
      }
    }
  }

  /** Tells the client that no more data follows. */
  public void shutdownOutput() throws IOException {
    channel.shutdownOutput();
  }

  /**
   * Whether the client has closed its side. Does not block. Any thread may call this between the
   * end of a request and the start of its response, when nothing else uses the socket. It may miss
   * a close in the last 100 ms.
   */
  public synchronized boolean hasEnded() {
    long now = System.nanoTime();
    if (now - nextCheckNanos < 0) {
      return false;
    }
    var buffer = ahead;
    if (buffer == null) {
      buffer = ByteBuffer.allocate(AHEAD_BYTES_MAX);
      ahead = buffer;
    }
    try {
      channel.configureBlocking(false);
      try {
        int count;
        do {
          count = channel.read(buffer);
        } while (count > 0);
        if (count == 0) {
          nextCheckNanos = now + CHECK_INTERVAL_NANOS;
        }
        return count < 0;
      } finally {
        channel.configureBlocking(true);
      }
    } catch (IOException e) {
      return true; // reset or closed
    }
  }
}
