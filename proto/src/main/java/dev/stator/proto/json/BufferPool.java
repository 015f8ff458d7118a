package dev.stator.proto.json;

import com.fasterxml.jackson.core.util.BufferRecycler;
import com.fasterxml.jackson.core.util.RecyclerPool;

/**
 * Keeps a few buffers of limited size for parsers and generators. By default Jackson keeps buffers
 * for each thread, and they grow with the longest name that the thread has read. Thread-safe.
 */
final class BufferPool extends RecyclerPool.BoundedPoolBase<BufferRecycler> {
  private static final long serialVersionUID = 1L;

  /** The size of the pieces in which Jackson reads a long string. */
  private static final int LENGTH_MAX = 64 << 10;

  BufferPool() {
    super(2 * Runtime.getRuntime().availableProcessors());
  }

  @Override
  public BufferRecycler createPooled() {
    return new BufferRecycler() {
      @Override
      public void releaseByteBuffer(int kind, byte[] buffer) {
        if (buffer.length <= LENGTH_MAX) {
          super.releaseByteBuffer(kind, buffer);
        }
      }

      @Override
      public void releaseCharBuffer(int kind, char[] buffer) {
        if (buffer.length <= LENGTH_MAX) {
          super.releaseCharBuffer(kind, buffer);
        }
      }
    };
  }
}
