package dev.stator.model.history;

import java.time.Duration;

/** The time from a start to an exclusive end, in milliseconds since 1970. */
public record TimeSpan(long startMillis, long endMillis) {

  public static final TimeSpan NONE = new TimeSpan(0, 0);

  public TimeSpan {
    endMillis = Math.max(startMillis, endMillis);
  }

  public boolean isEmpty() {
    return startMillis == endMillis;
  }

  public Duration length() {
    return Duration.ofMillis(endMillis - startMillis);
  }

  /** Returns the shortest span that includes both. An empty one is ignored. */
  public TimeSpan union(TimeSpan other) {
    if (isEmpty() || other.isEmpty()) {
      return isEmpty() ? other : this;
    }
    return new TimeSpan(
        Math.min(startMillis, other.startMillis), Math.max(endMillis, other.endMillis));
  }

  public TimeSpan intersection(TimeSpan other) {
    return new TimeSpan(
        Math.max(startMillis, other.startMillis), Math.min(endMillis, other.endMillis));
  }

  /** Returns the share of this span that lies in another, from 0 to 1. */
  public double shareIn(TimeSpan other) {
    return isEmpty() ? 0 : (double) intersection(other).length().toMillis() / length().toMillis();
  }
}
