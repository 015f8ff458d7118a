package dev.stator.rpc.diagnostics;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class KnownRoutersTest {
  private long nanos;
  private final KnownRouters routers = new KnownRouters(() -> nanos);

  @Test
  void aRouterHasTimeToWarmUpOnlyIfMostOthersAreReady() {
    heartbeat("a", false);
    assertFalse(routers.areMostOthersReady("a"));
    heartbeat("b", true);
    assertTrue(routers.areMostOthersReady("a"));
    heartbeat("c", false);
    assertFalse(routers.areMostOthersReady("a"));
    routers.record("c", 1, /* stopping= */ true, /* ready= */ false);
    assertTrue(routers.areMostOthersReady("a"));
  }

  @Test
  void aSilentRouterCountsAsUnreadyUntilItIsNoLongerExpected() {
    heartbeat("c", true);
    nanos += Duration.ofSeconds(6).toNanos();
    heartbeat("b", true);
    assertFalse(routers.areMostOthersReady("a"));
    nanos += Duration.ofMinutes(5).toNanos();
    heartbeat("b", true);
    assertTrue(routers.areMostOthersReady("a"));
  }

  private void heartbeat(String address, boolean ready) {
    routers.record(address, 1, /* stopping= */ false, ready);
  }
}
