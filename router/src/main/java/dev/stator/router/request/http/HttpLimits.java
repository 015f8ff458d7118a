package dev.stator.router.request.http;

import java.time.Duration;

/**
 * The limits on client connections.
 *
 * @param connectionsMax open connections
 * @param idleTimeout how long a connection may stay open without a request
 * @param stallTimeout how long a client may take for its headers, and how long it may pause while
 *     it sends a body or reads a response
 * @param bytesPerSecondMin the slowest average rate of a body or response, after a grace period of
 *     {@code stallTimeout}
 * @param memoryWait how long a request waits for memory
 */
public record HttpLimits(
    int connectionsMax,
    Duration idleTimeout,
    Duration stallTimeout,
    long bytesPerSecondMin,
    Duration memoryWait) {
  /** A connection's buffers take about 24 KB, so connections can fill a quarter of the heap. */
  private static final long HEAP_BYTES_PER_CONNECTION = 96 << 10;

  /** Returns the limits for a process with this heap. */
  public static HttpLimits forHeap(long heapBytes) {

    return new HttpLimits(
        Math.clamp(heapBytes / HEAP_BYTES_PER_CONNECTION, 64, 100_000),
        Duration.ofMinutes(5),
        Duration.ofSeconds(20),
        16 << 10,
        Duration.ofSeconds(2));
  }

  HttpLimits withConnectionsMax(int connections) {
    return new HttpLimits(connections, idleTimeout, stallTimeout, bytesPerSecondMin, memoryWait);
  }
}
