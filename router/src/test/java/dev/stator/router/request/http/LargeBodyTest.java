package dev.stator.router.request.http;

import static dev.stator.router.request.http.socket.BufferPool.BUFFER_BYTES;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.stator.router.request.http.socket.BufferPool;
import dev.stator.router.support.admission.RouterAdmission;
import dev.stator.runtime.memory.MemoryAccount;
import java.io.PrintStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LargeBodyTest {
  /** The account keeps a body of up to 16 buffers, and the pool has two. */
  @ParameterizedTest
  @CsvSource({"5, 16", "64, 64", "150, 192", "1280, 0"})
  void keptBuffersAreChargedAndReturnToThePoolOnce(int bodyKib, int keptKib) {
    var account = new MemoryAccount(32L * BUFFER_BYTES);
    var pool = new BufferPool(2 * BUFFER_BYTES);
    var connection =
        new ClientConnections(
                HttpLimits.forHeap(384 << 20), account, RouterAdmission.ofProcess(), () -> 0)
            .opened(() -> {});
    byte[] bytes = new byte[bodyKib << 10];

    try (var body =
        new LargeBody(
            out -> new PrintStream(out).write(bytes, 0, bytes.length),
            null,
            connection.beginRequest(),
            connection,
            pool)) {
      body.measure();
      assertEquals(bytes.length, body.length());
      assertEquals((long) keptKib << 10, account.usedBytes());
    }

    var first = pool.tryTake();
    var second = pool.tryTake();
    assertNotNull(second);
    assertNotSame(first, second);
    assertNull(pool.tryTake());
  }
}
