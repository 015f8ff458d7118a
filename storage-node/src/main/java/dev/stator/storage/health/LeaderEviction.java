package dev.stator.storage.health;

import dev.stator.replication.ReplicatedLog;
import dev.stator.runtime.lifecycle.BackgroundLoop;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Transfers every leadership of this node while it is slow, including those that it wins meanwhile.
 * This needs no job in the control plane's log.
 *
 * <p>A stalled read does not wait for the control plane's verdict, because Raft does not notice it.
 * The node is unfit to lead before it transfers, so a stall that all nodes share moves nothing.
 */
public final class LeaderEviction implements BackgroundLoop.Task {
  private static final Duration INTERVAL = Duration.ofMillis(500);
  private static final Duration BACKLOG_INTERVAL = Duration.ofMillis(50);

  /**
   * Dozens of elections at once can make a healthy node miss the heartbeats of its other groups.
   */
  private static final int TRANSFERS_MAX = 8;

  /** A failed attempt interrupts its partition for an election timeout. */
  private static final int RETRY_ELECTION_TIMEOUTS = 4;

  private static final Duration DISK_UNFIT = Duration.ofMillis(750);
  private static final Duration READ_STALLED = Duration.ofSeconds(2);

  private final BooleanSupplier slow;
  private final Supplier<Duration> readLatency;
  private final Supplier<Duration> writeLatency;
  private final Supplier<List<? extends ReplicatedLog<?>>> logs;
  private final LongSupplier nanoTime;
  private final Map<UUID, Attempt> attempts = new HashMap<>();

  private record Attempt(CompletableFuture<Boolean> result, long retryNanos) {
    boolean hasExpired(long nowNanos) {
      return nowNanos - retryNanos >= 0;
    }
  }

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
    if (!slow.getAsBoolean() && readLatency.get().compareTo(READ_STALLED) < 0) {
      attempts.values().removeIf(attempt -> attempt.hasExpired(now));
      return INTERVAL;
    }
    long running =
        attempts.values().stream()
            .filter(attempt -> !attempt.result.isDone() && !attempt.hasExpired(now))
            .count();
    var due =
        logs.get().stream()
            .filter(log -> log.servingTerm() != 0 && nanosUntilDue(log, now) <= 0)
            .sorted(Comparator.comparingLong(log -> nanosUntilDue(log, now)))
            .toList();
    for (var log : due.subList(0, Math.clamp(TRANSFERS_MAX - running, 0, due.size()))) {
      long retryNanos = now + RETRY_ELECTION_TIMEOUTS * log.contactLimitMillis() * 1_000_000;
      attempts.put(log.groupId(), new Attempt(log.handOver(), retryNanos));
    }
    return due.isEmpty() ? INTERVAL : BACKLOG_INTERVAL;
  }

  private long nanosUntilDue(ReplicatedLog<?> log, long nowNanos) {
    var last = attempts.get(log.groupId());
    return last == null ? Long.MIN_VALUE : last.retryNanos - nowNanos;
  }
}
