package dev.stator.storage.health;

import dev.stator.runtime.clock.RetentionClock;

/** A node's clock classes, with clocks and peers that the test sets. */
final class TestClocks {
  static final long MINUTE = 60_000;
  static final long DAY = 86_400_000;
  static final long YEAR = 365 * DAY;
  static final long START = 1_795_000_000_000L;

  long wallMillis = START;
  PeerClocks.Verdict peers = PeerClocks.Verdict.AGREE;
  private long nanos;
  final ClockGuard guard =
      new ClockGuard(() -> wallMillis, () -> nanos, RetentionClock.inMemory(() -> nanos));
  private final ClockConfirmer confirmer = new ClockConfirmer(guard, () -> peers);

  void pass(long millis) {
    nanos += millis * 1_000_000;
    jump(millis);
  }

  void jump(long millis) {
    wallMillis += millis;
    check();
  }

  void check() {
    confirmer.check();
    guard.update();
  }
}
