package dev.stator.router.request.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;

/**
 * Passes the body of one request from the event loop to the handler's thread.
 *
 * <p>A small body is buffered before the handler starts. Otherwise the handler provides an array,
 * whose memory it has reserved, and waits until the event loop has filled it.
 */
final class RequestBody {
  /** Decoding stops when this much is buffered. It is part of the fixed cost of a connection. */
  static final int AHEAD_BYTES = 8 << 10;

  private static final int CHUNKED_BYTES_EXPECTED = 1 << 10;

  private final ByteBuf ahead;
  private boolean complete;
  private @Nullable IOException failure;

  /** Not null while the handler waits. */
  private @Nullable CountDownLatch filled;

  private byte @Nullable [] target;
  private int targetOffset;
  private int missing;

  /**
   * @param length as announced, or -1
   */
  RequestBody(long length) {
    int capacity = length < 0 ? CHUNKED_BYTES_EXPECTED : (int) Math.min(length, AHEAD_BYTES);
    this.complete = length == 0;
    this.ahead = complete ? Unpooled.EMPTY_BUFFER : Unpooled.buffer(capacity);
  }

  synchronized boolean wantsInput() {
    return !complete && failure == null && ahead.readableBytes() < AHEAD_BYTES;
  }

  /** Whether all of the body has arrived. */
  synchronized boolean isComplete() {
    return complete;
  }

  synchronized void add(ByteBuf content, boolean last) {
    int count = transfer(content, target, targetOffset, missing);
    targetOffset += count;
    missing -= count;
    ahead.discardReadBytes().writeBytes(content);
    complete = last;
    if (last || missing == 0) {
      wakeHandler();
    }
  }

  /** Makes reading fail after the bytes that have arrived, unless the body is complete. */
  synchronized void fail(IOException cause) {
    if (!complete && failure == null) {
      failure = cause;
      wakeHandler();
    }
  }

  private void wakeHandler() {
    if (filled != null) {
      filled.countDown();
    }
  }

  /**
   * Reads at least one byte. If none is buffered, it blocks until all are read or the body ends.
   *
   * @param bytes null to discard the bytes
   * @param beforeWait must make the event loop continue to decode
   * @return the number of bytes, or -1 at the end
   */
  int read(byte @Nullable [] bytes, int offset, int length, Runnable beforeWait)
      throws IOException {
    CountDownLatch latch;
    synchronized (this) {
      if (ahead.isReadable() || complete || failure != null) {
        return result(transfer(ahead, bytes, offset, length));
      }
      latch = new CountDownLatch(1);
      filled = latch;
      target = bytes;
      targetOffset = offset;
      missing = length;
    }
    beforeWait.run();
    try {
      latch.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      fail(new InterruptedIOException("The request was aborted"));
    }
    synchronized (this) {
      int count = length - missing;
      filled = null;
      target = null;
      missing = 0;
      return result(count);
    }
  }

  private int result(int count) throws IOException {
    if (count == 0 && failure != null) {
      throw failure;
    }
    return count == 0 ? -1 : count;
  }

  private static int transfer(ByteBuf source, byte @Nullable [] bytes, int offset, int length) {
    int count = Math.min(length, source.readableBytes());
    if (bytes == null) {
      source.skipBytes(count);
    } else if (count > 0) {
      source.readBytes(bytes, offset, count);
    }
    return count;
  }
}
