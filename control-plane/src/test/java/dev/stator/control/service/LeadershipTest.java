package dev.stator.control.service;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.control.core.metadata.Metadata;
import dev.stator.control.core.metadata.MetadataResult;
import dev.stator.replication.GroupStatus;
import dev.stator.replication.ReplicatedLog;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class LeadershipTest {
  @Test
  void aFollowerThatHearsHeartbeatsButAppliesNothingHasNoRecentMap() {
    assertTrue(follower(100, 600).hasRecentMap());

    var stalled = follower(100, 3_000);
    assertTrue(stalled.inTouch());
    assertFalse(stalled.hasRecentMap());
  }

  @Test
  void aShortSilenceOfTheLeaderDoesNotCountAsLag() {
    assertTrue(follower(3_000, 3_000).hasRecentMap());
    assertFalse(follower(6_000, 6_000).hasRecentMap());
  }

  @SuppressWarnings("unchecked")
  private static Leadership follower(long silenceMillis, long behindMillis) {
    var status =
        new GroupStatus("FOLLOWER", "c2", false, 1, 5, 5, List.of(), silenceMillis, true, "");
    var log =
        Proxy.newProxyInstance(
            ReplicatedLog.class.getClassLoader(),
            new Class<?>[] {ReplicatedLog.class},
            (_, method, _) ->
                switch (method.getName()) {
                  case "status" -> status;
                  case "contactLimitMillis" -> 1_000L;
                  case "timeBehind" -> Duration.ofMillis(behindMillis);
                  default -> throw new UnsupportedOperationException(method.getName());
                });
    var leadership = new Leadership(_ -> false, () -> Metadata.EMPTY);
    leadership.join((ReplicatedLog<MetadataResult>) log);
    return leadership;
  }
}
