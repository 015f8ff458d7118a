package dev.stator.model.history;

import java.util.Map;

/** The throttle events of the most throttled tables and indexes in the last few seconds. */
public record RecentThrottles(long periodMillis, Map<UsageKey, Throttles> byKey) {
  public RecentThrottles {
    byKey = Map.copyOf(byKey);
  }
}
