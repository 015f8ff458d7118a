package dev.stator.storage.serving;

import dev.stator.runtime.memory.MemoryAccount;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * Bounds the memory of a partition's unapplied commands, in its own and in the node's budget. A
 * table's small commands are one holder of each {@link MemoryAccount}, and its large ones another.
 * So a long queue cannot take the share that is kept for small holders. Thread-safe.
 */
public final class WriteAdmission {
  private static final long BYTES_MAX = 32L << 20;

  /** About the size of the objects that track one command. */
  private static final long COMMAND_BYTES_MIN = 1 << 10;

  private static final long SMALL_COMMAND_BYTES_MAX = 8 << 10;

  private record Holder(int tableId, boolean small) {
    static Holder of(int tableId, long commandBytes) {
      return new Holder(tableId, commandBytes <= SMALL_COMMAND_BYTES_MAX);
    }
  }

  private final MemoryAccount partition = new MemoryAccount(BYTES_MAX);
  private final MemoryAccount node;
  private final Map<Holder, Long> bytesByHolder = new HashMap<>();
  private long commands;

  WriteAdmission(MemoryAccount node) {
    this.node = node;
  }

  /** Returns the bytes to reserve for a command. An idle partition admits any weight. */
  long bytesOf(long weight) {
    return Math.max(
        COMMAND_BYTES_MIN, Math.min(weight, Math.min(BYTES_MAX, node.largeLimitBytes()) / 2));
  }

  /**
   * Admits a command, which must {@link #leave}. Returns false if there is no room.
   *
   * @param always whether to admit it even beyond the limits
   */
  synchronized boolean enter(int tableId, long bytes, boolean always) {
    var holder = Holder.of(tableId, bytes);
    long holderBytes = bytesByHolder.getOrDefault(holder, 0L) + bytes;
    if (always) {
      partition.charge(bytes);
      node.charge(bytes);
    } else if (!partition.tryReserve(bytes, holderBytes)) {
      return false;
    } else if (!node.reserve(bytes, holderBytes, Duration.ZERO)) {
      partition.release(bytes);
      return false;
    }
    bytesByHolder.put(holder, holderBytes);
    commands++;
    return true;
  }

  synchronized void leave(int tableId, long bytes) {
    commands--;
    bytesByHolder.computeIfPresent(
        Holder.of(tableId, bytes), (_, held) -> held == bytes ? null : held - bytes);
    partition.release(bytes);
    node.release(bytes);
  }

  public synchronized long commandsWaiting() {
    return commands;
  }

  public long bytesWaiting() {
    return partition.usedBytes();
  }
}
