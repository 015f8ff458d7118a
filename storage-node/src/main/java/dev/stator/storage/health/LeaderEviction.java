package dev.stator.storage.health;

import dev.stator.replication.ReplicatedLog;
import dev.stator.runtime.lifecycle.BackgroundLoop;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Transfers every leadership of this node while it is slow, including those that it wins meanwhile.
 * This needs no job in the control plane's log, so hundreds of partitions move within seconds.
 *
 * <p>A stalled read does not wait for the control plane's verdict, because Raft does not notice it.
 * The node is unfit to lead before it transfers, so a stall that all nodes share moves nothing.
 */
public final class LeaderEviction implements BackgroundLoop.Task {
  private static final Duration INTERVAL = Duration.ofMillis(500);

  /** Limits the elections that the other nodes hold at once. */
  private static final int TRANSFERS_PER_ROUND = 50;

  /** A failed attempt interrupts its partition for an election timeout. */
  private static final int RETRY_ELECTION_TIMEOUTS = 4;

  private static final Duration DISK_UNFIT = Duration.ofMillis(750);
  private static final Duration READ_STALLED = Duration.ofSeconds(2);

  private final BooleanSupplier slow;
  private final Supplier<Duration> readLatency;
  private final Supplier<Duration> writeLatency;
  private final Supplier<List<? extends ReplicatedLog<?>>> logs;
  private final LongSupplier nanoTime;
  private final Map<UUID, Long> retryNanos = new HashMap<>();

  public LeaderEviction(
      BooleanSupplier slow,
      Supplier<Duration> readLatency,
      Supplier<Duration> writeLatency,
      Supplier<List<? extends ReplicatedLog<?>>> logs,
      LongSupplier nanoTime) {
    this.slow = slow;
    this.readLatency = readLatency;
    this.writeLatency = writeLatency;
    this.logs = logs;
    this.nanoTime = nanoTime;
  }

  /** Whether other nodes should transfer no leadership to this one. Thread-safe. */
  public boolean isUnfitToLead() {
    return slow.getAsBoolean()
        || readLatency.get().compareTo(DISK_UNFIT) >= 0
        || writeLatency.get().compareTo(DISK_UNFIT) >= 0;
  }

  @Override
  public Duration run() {
    long now = nanoTime.getAsLong();
    retryNanos.values().removeIf(due -> now - due >= 0);
    if (slow.getAsBoolean() || readLatency.get().compareTo(READ_STALLED) >= 0) {
      var led =
          logs.get().stream()
              .filter(log -> log.servingTerm() != 0 && !retryNanos.containsKey(log.groupId()))
              .limit(TRANSFERS_PER_ROUND)
              .toList();
      for (var log : led) {
        retryNanos.put(
            log.groupId(), now + RETRY_ELECTION_TIMEOUTS * log.contactLimitMillis() * 1_000_000);
        log.handOver();
      }
    }
    return INTERVAL;
  }
}
