package dev.stator.rpc.relay;

import dev.stator.rpc.relay.RelayService.Ping;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The last 64 rounds of pings on one link, with one bit for each. Not thread-safe.
 *
 * <p>A slow ping alone does not show a faulty link, because either process may be busy or paused.
 * Those causes also delay a ping that is sent through a relay at the same moment.
 */
final class PingHistory {
  /** Half of TCP's shortest retransmission timeout. */
  private static final long MARGIN_NANOS = Duration.ofMillis(100).toNanos();

  private static final int REPEATED = 4;

  private long bestNanos = Duration.ofMillis(500).toNanos();
  private long late;
  private long failed;
  private long directSlower;
  private long relaySlower;

  /**
   * @param relayed null if no ping was sent through a relay
   */
  void add(Ping direct, @Nullable Ping relayed) {
    boolean sameOutage = failuresInARow() > 0;
    late = push(late, !sameOutage && direct.nanos() > bestNanos + MARGIN_NANOS);
    directSlower = push(directSlower, !sameOutage && relayed != null && isFaster(relayed, direct));
    relaySlower = push(relaySlower, relayed != null && isFaster(direct, relayed));
    failed = push(failed, !direct.answered());
    if (direct.answered()) {
      bestNanos = Math.min(bestNanos, direct.nanos());
    }
  }

  private static boolean isFaster(Ping ping, Ping other) {
    return ping.answered() && ping.nanos() + MARGIN_NANOS < other.nanos();
  }

  private static long push(long rounds, boolean latest) {
    return (rounds << 1) | (latest ? 1 : 0);
  }

  Duration bestRoundTrip() {
    return Duration.ofNanos(bestNanos);
  }

  int failuresInARow() {
    return Long.numberOfTrailingZeros(~failed);
  }

  boolean isUnreachable() {
    return failuresInARow() >= REPEATED;
  }

  /** Whether the direct link should be compared with a relay. */
  boolean isSuspect() {
    return failuresInARow() > 0 || Long.bitCount(late) >= 2;
  }

  /** Whether the last ping was answered in time, and the earlier ones raise no suspicion. */
  boolean isPrompt() {
    return (late & 1) == 0 && !isSuspect();
  }

  /** Whether the server is silent or often late, whatever the cause. */
  boolean isDegraded() {
    return failuresInARow() > 0 || isOftenLate();
  }

  boolean isOftenLate() {
    return Long.bitCount(late) >= REPEATED;
  }

  boolean isRelayFaster() {
    return Long.bitCount(directSlower) >= REPEATED + 2 * Long.bitCount(relaySlower);
  }

  boolean hasRecovered() {
    return failed == 0 && directSlower == 0;
  }
}
