package dev.stator.model.pitr;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * A period in which every instant can be restored, in milliseconds since 1970. It includes both
 * ends.
 */
public record Window(long fromMillis, long toMillis) {
  private static final long SECOND = 1_000;

  public boolean contains(long millis) {
    return fromMillis <= millis && millis <= toMillis;
  }

  public boolean overlaps(Window other) {
    return fromMillis <= other.toMillis && other.fromMillis <= toMillis;
  }

  public boolean isEmpty() {
    return toMillis < fromMillis;
  }

  /** Returns the largest window within this one whose ends are whole seconds. It can be empty. */
  public Window wholeSeconds() {
    return new Window(
        Math.ceilDiv(fromMillis, SECOND) * SECOND, Math.floorDiv(toMillis, SECOND) * SECOND);
  }

  @Override
  public String toString() {
    return Instant.ofEpochMilli(fromMillis) + " to " + Instant.ofEpochMilli(toMillis);
  }

  /** Returns the parts of this window before and after another. */
  public List<Window> minus(Window other) {
    if (!overlaps(other)) {
      return List.of(this);
    }
    var parts = new ArrayList<Window>();
    if (fromMillis < other.fromMillis) {
      parts.add(new Window(fromMillis, other.fromMillis - 1));
    }
    if (toMillis > other.toMillis) {
      parts.add(new Window(other.toMillis + 1, toMillis));
    }
    return List.copyOf(parts);
  }
}
