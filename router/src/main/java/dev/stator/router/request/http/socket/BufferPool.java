package dev.stator.router.request.http.socket;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * A bounded number of direct buffers for large responses. A socket sends them without the copy that
 * a heap buffer needs. Thread-safe.
 */
public final class BufferPool {
  public static final int BUFFER_BYTES = 64 << 10;

  /** Last in, first out, because the most recent buffer is still in the CPU's cache. */
  private final Deque<ByteBuffer> free = new ArrayDeque<>();

  private final IntFunction<ByteBuffer> allocator;
  private int unallocated;

  /** Creates a pool that allocates its buffers when they are first needed. */
  public BufferPool(int bytesMax) {
    this(bytesMax, ByteBuffer::allocateDirect);
  }

  BufferPool(int bytesMax, IntFunction<ByteBuffer> allocator) {
    this.allocator = allocator;
    this.unallocated = bytesMax / BUFFER_BYTES;
  }

  /** Returns an empty buffer, or null if all are in use. */
  public @Nullable ByteBuffer tryTake() {
    synchronized (this) {
      if (!free.isEmpty() || unallocated == 0) {
        return free.pollFirst();
      }
      unallocated--;
    }
    try {
      return allocator.apply(BUFFER_BYTES);
    } catch (OutOfMemoryError e) {
      synchronized (this) {
        unallocated = 0; // Each attempt would wait for a collection.
      }
      return null;
    }
  }

  /** Returns a buffer from {@link #tryTake}. The caller must not use it afterwards. */
  public synchronized void release(ByteBuffer buffer) {
    free.addFirst(buffer.clear());
  }
}
