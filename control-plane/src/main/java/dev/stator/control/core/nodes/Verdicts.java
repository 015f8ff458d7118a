package dev.stator.control.core.nodes;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/** Adds hysteresis to observations of slowness. Not thread-safe. */
final class Verdicts<K> {
  /** Longer than the reports of a delay that all processes share can be apart. */
  private static final long CONFIRM_NANOS = Duration.ofSeconds(4).toNanos();

  private static final long HOLD_NANOS_MIN = Duration.ofSeconds(30).toNanos();
  private static final long HOLD_NANOS_MAX = Duration.ofMinutes(8).toNanos();

  /** A subject that is slow again within this time is held for twice as long. */
  private static final long MEMORY_NANOS = Duration.ofMinutes(15).toNanos();

  private record Verdict(Slowness evidence, long seenNanos, long holdNanos) {}

  private final Map<K, Long> suspectedNanos = new HashMap<>();
  private final Map<K, Verdict> verdicts = new HashMap<>();
  private Map<K, Slowness> current = Map.of();

  void update(Map<K, Slowness> outliers, long nowNanos) {
    suspectedNanos.keySet().retainAll(outliers.keySet());
    verdicts.values().removeIf(verdict -> nowNanos - verdict.seenNanos > MEMORY_NANOS);
    outliers.forEach((subject, evidence) -> {
      long since = suspectedNanos.computeIfAbsent(subject, _ -> nowNanos);
      var last = verdicts.get(subject);
      if (last != null && current.containsKey(subject)) {
        verdicts.put(subject, new Verdict(evidence, nowNanos, last.holdNanos));
      } else if (nowNanos - since >= CONFIRM_NANOS) {
        long hold = last == null ? HOLD_NANOS_MIN : Math.min(2 * last.holdNanos, HOLD_NANOS_MAX);
        verdicts.put(subject, new Verdict(evidence, nowNanos, hold));
      }
    });
    var held = new HashMap<K, Slowness>();
    verdicts.forEach((subject, verdict) -> {
      long age = nowNanos - verdict.seenNanos;
      var seen = verdict.evidence;
      if (age < verdict.holdNanos) {
        held.put(
            subject,
            new Slowness(
                seen.cause(), seen.delayMicros(), seen.peerDelayMicros(), age > CONFIRM_NANOS));
      }
    });
    current = held;
  }

  Map<K, Slowness> current() {
    return current;
  }

  boolean isSuspectedOrSlow(K subject) {
    return suspectedNanos.containsKey(subject) || current.containsKey(subject);
  }
}
