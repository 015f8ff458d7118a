package dev.stator.replication.memory;

import dev.stator.runtime.memory.MemoryAccount;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Limits the buffers of one use, and makes their threads wait in turn. A buffer larger than the
 * limit is admitted when it is the only large one. Thread-safe.
 */
public final class BufferPool {
  /** Heartbeats, votes and lease renewals never wait. The threads and lanes bound them. */
  private static final long EXEMPT_BYTES_MAX = 4 << 10;

  private final MemoryAccount limit;
  private final MemoryAccount account;
  private final @Nullable BufferPool parent;

  /** Creates a pool that reports its buffers in {@code account}. */
  BufferPool(long limitBytes, MemoryAccount account) {
    this(limitBytes, account, null);
  }

  private BufferPool(long limitBytes, MemoryAccount account, @Nullable BufferPool parent) {
    this.limit = new MemoryAccount(limitBytes);
    this.account = account;
    this.parent = parent;
  }

  /** Returns a pool that can take at most {@code 1 / parts} of this one. */
  BufferPool part(int parts) {
    return new BufferPool(limit.limitBytes() / parts, account, this);
  }

  /**
   * Reserves {@code bytes}, waiting at most {@code wait}. The caller must {@link #release} them.
   */
  public boolean reserve(long bytes, Duration wait) {
    if (bytes <= EXEMPT_BYTES_MAX) {
      account.charge(bytes);
      return true;
    }
    long start = System.nanoTime();
    if (!limit.reserve(counted(bytes), wait)) {
      return false;
    }
    if (parent == null) {
      account.charge(bytes);
    } else if (!parent.reserve(bytes, wait.minusNanos(System.nanoTime() - start))) {
      limit.release(counted(bytes));
      return false;
    }
    return true;
  }

  public void release(long bytes) {
    if (parent == null) {
      account.release(bytes);
    } else {
      parent.release(bytes);
    }
    if (bytes > EXEMPT_BYTES_MAX) {
      limit.release(counted(bytes));
    }
  }

  /** Returns the reserved bytes, without those of small buffers. */
  public long usedBytes() {
    return limit.usedBytes();
  }

  private long counted(long bytes) {
    return Math.min(bytes, limit.largeLimitBytes());
  }
}
