package dev.stator.router.request.http.socket;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;

/**
 * Pools the buffers of client connections on the heap. The connection limit follows the size of the
 * heap, so slow clients could otherwise exhaust the much smaller direct memory.
 */
final class HeapAllocator extends PooledByteBufAllocator {
  private static final int PAGE_BYTES = 8 << 10;

  /** A chunk has 2^6 pages, or 512 KiB. */
  private static final int CHUNK_ORDER = 6;

  /** The number of free buffers of each size that an event loop keeps. */
  private static final int CACHED_BUFFERS = 16;

  HeapAllocator(int eventLoops) {
    super(
        /* preferDirect= */ false,
        /* nHeapArena= */ eventLoops,
        /* nDirectArena= */ 0,
        PAGE_BYTES,
        CHUNK_ORDER,
        CACHED_BUFFERS,
        CACHED_BUFFERS,
        /* useCacheForAllThreads= */ false);
  }

  @Override
  public ByteBuf ioBuffer(int initialCapacity) {
    return heapBuffer(initialCapacity);
  }
}
