package dev.stator.router.request.http.socket;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;

import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class BufferPoolTest {
  @Test
  void thePoolIsBoundedAndReusesEmptiedBuffers() {
    var pool = new BufferPool(2 * BufferPool.BUFFER_BYTES);
    var first = pool.tryTake();
    assertNotSame(first, pool.tryTake());
    assertNull(pool.tryTake());

    pool.release(first.putInt(1).flip());

    assertSame(first, pool.tryTake());
    assertEquals(BufferPool.BUFFER_BYTES, first.remaining());
    assertNull(pool.tryTake());
  }

  @Test
  void withoutDirectMemoryThePoolStopsGrowing() {
    var attempts = new AtomicInteger();
    var pool =
        new BufferPool(
            4 * BufferPool.BUFFER_BYTES,
            _ -> {
              attempts.incrementAndGet();
              throw new OutOfMemoryError("test");
            });

    assertNull(pool.tryTake());
    assertNull(pool.tryTake());
    assertEquals(1, attempts.get());
  }
}
