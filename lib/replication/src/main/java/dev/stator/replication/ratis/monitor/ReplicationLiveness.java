package dev.stator.replication.ratis.monitor;

import dev.stator.replication.GroupStatus;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Detects a stuck apply thread or timer thread. Neither waits for a peer, and the limit is far
 * above any delay that load causes. Thread-safe.
 */
public final class ReplicationLiveness {
  /** Counted in observations, one a second, so that a suspended machine is not a stall. */
  static final int OBSERVATIONS_MAX = 300;

  private static final Duration TIMER_SILENCE_MAX = Duration.ofMinutes(5);

  /** Liveness is checked every second, so a longer gap means that the whole process was paused. */
  private static final Duration CHECK_GAP_MAX = Duration.ofSeconds(2);

  private record Stall(long appliedIndex, int observations) {}

  private final LongSupplier nanoClock;
  private Map<UUID, Stall> stalls = Map.of();
  private long checkedNanos;
  private long silentNanos;
  private @Nullable UUID stuckGroup;

  public ReplicationLiveness(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
    this.checkedNanos = nanoClock.getAsLong();
  }

  public synchronized void observe(Map<UUID, GroupStatus> groups) {
    var current = new HashMap<UUID, Stall>();
    groups.forEach((id, status) -> {
      if (status.alive() && status.committedIndex() > status.appliedIndex()) {
        var before = stalls.get(id);
        int observations =
            before != null && before.appliedIndex() == status.appliedIndex()
                ? before.observations() + 1
                : 1;
        current.put(id, new Stall(status.appliedIndex(), observations));
      }
    });
    stalls = current;
    stuckGroup =
        current.entrySet().stream()
            .filter(stall -> stall.getValue().observations() > OBSERVATIONS_MAX)
            .map(Map.Entry::getKey)
            .findFirst()
            .orElse(null);
    silentNanos = 0;
  }

  public synchronized @Nullable String notAliveBecause() {
    long now = nanoClock.getAsLong();
    silentNanos += Math.min(now - checkedNanos, CHECK_GAP_MAX.toNanos());
    checkedNanos = now;
    if (silentNanos > TIMER_SILENCE_MAX.toNanos()) {
      return "the replication timer has not run for 5 minutes";
    }
    var stuck = stuckGroup;
    return stuck == null
        ? null
        : "group " + stuck + " has not applied its committed entries for 5 minutes";
  }
}
