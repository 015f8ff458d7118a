package dev.stator.rpc.relay;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.rpc.relay.RelayService.Ping;
import io.grpc.Status;
import org.junit.jupiter.api.Test;

class PingHistoryTest {
  private static final Ping FAST = new Ping(Status.Code.OK, 1_000_000);
  private static final Ping SLOW = new Ping(Status.Code.OK, 210_000_000);
  private static final Ping LOST = new Ping(Status.Code.DEADLINE_EXCEEDED, 1_000_000_000);

  private final PingHistory history = new PingHistory();

  private void add(int rounds, Ping direct, Ping relayed) {
    for (int i = 0; i < rounds; i++) {
      history.add(direct, relayed);
    }
  }

  @Test
  void occasionalRetransmissionsOnTheDirectLinkFavourTheRelay() {
    for (int i = 0; i < 4; i++) {
      assertFalse(history.isRelayFaster());
      add(9, FAST, FAST);
      add(1, SLOW, FAST);
    }
    assertTrue(history.isRelayFaster());
    add(63, FAST, FAST);
    assertFalse(history.hasRecovered());
    add(1, FAST, FAST);
    assertTrue(history.hasRecovered());
  }

  @Test
  void aBusyServerIsAvoidedButItsLinkIsNotBlamed() {
    for (int i = 0; i < 20; i++) {
      add(1, SLOW, SLOW);
      add(1, FAST, SLOW);
      add(1, SLOW, FAST);
    }
    assertTrue(history.isDegraded());
    assertFalse(history.isRelayFaster());
  }

  @Test
  void aDistantServerIsHealthy() {
    add(64, SLOW, null);
    assertFalse(history.isSuspect());
  }

  @Test
  void anOutageEndsWithTheFirstAnswer() {
    add(100, LOST, FAST);
    assertTrue(history.isUnreachable());
    add(1, FAST, FAST);
    assertFalse(history.isUnreachable() || history.isDegraded() || history.isRelayFaster());
  }
}
