package dev.stator.router.request.http.socket;

import io.helidon.common.socket.HelidonSocket;
import io.helidon.common.socket.NioSocket;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import org.jspecify.annotations.Nullable;

/** Reads one of Helidon's sockets, and can read ahead to see whether the client has closed it. */
public final class SocketInput {
  /** Enough for TLS closure alerts. A client that has sent more is pipelining requests. */
  private static final int AHEAD_BYTES_MAX = 512;

  /** Without this, every write of a client with a skewed clock would cost a system call. */
  private static final long CHECK_INTERVAL_NANOS = 100_000_000;

  /** Helidon has only blocking reads, and does not expose the channel. */
  private static final Field CHANNEL = channelField();

  private final HelidonSocket socket;
  private volatile @Nullable ByteBuffer ahead;
  private long nextCheckNanos = System.nanoTime();

  public SocketInput(HelidonSocket socket) {
    this.socket = socket;
  }

  /** Blocks for the next bytes. Returns null at the end. */
  public byte @Nullable [] next() {
    var buffer = ahead;
    if (buffer == null || buffer.position() == 0) {
      return socket.get();
    }
    ahead = null;
    var bytes = new byte[buffer.position()];
    buffer.get(0, bytes);
    return bytes;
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
      var channel = channelOf(socket);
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

  static SocketChannel channelOf(HelidonSocket socket) {
    try {
      return (SocketChannel) CHANNEL.get(socket);
    } catch (IllegalAccessException e) {
      throw new LinkageError("Cannot access Helidon's channel", e);
    }
  }

  private static Field channelField() {
    try {
      var field = NioSocket.class.getDeclaredField("delegate");
      field.setAccessible(true);
      return field;
    } catch (NoSuchFieldException e) {
      throw new LinkageError("Adapt SocketInput to this version of Helidon", e);
    }
  }
}
