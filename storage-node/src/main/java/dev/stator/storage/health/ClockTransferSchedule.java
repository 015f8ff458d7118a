package dev.stator.storage.health;

/** Decides when a node whose clock is not trusted transfers its leaderships. Not thread-safe. */
final class ClockTransferSchedule {
  /** A correct clock is usually confirmed before the second check. */
  private static final int CHECKS_IF_DISPUTED = 2;

  /**
   * When a slow cluster starts, no node has its confirmation yet. Frequent transfers would then
   * delay the confirmations further, and interrupt consistent reads.
   */
  private static final int CHECKS_IF_UNCONFIRMED = 16;

  private final ClockGuard clock;
  private long checks;

  ClockTransferSchedule(ClockGuard clock) {
    this.clock = clock;
  }

  /** Call it on each of {@link NodeMonitor}'s checks. */
  boolean isDue(boolean leadsUntrusted) {
    checks = leadsUntrusted ? checks + 1 : 0;
    return checks >= CHECKS_IF_DISPUTED
        && (clock.disputed() || checks % CHECKS_IF_UNCONFIRMED == 0);
  }
}
