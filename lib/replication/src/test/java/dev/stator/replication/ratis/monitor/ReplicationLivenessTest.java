package dev.stator.replication.ratis.monitor;

import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.stator.replication.GroupStatus;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.LongUnaryOperator;
import org.junit.jupiter.api.Test;

class ReplicationLivenessTest {
  private static final UUID GROUP = new UUID(0, 1);

  private long nanos;
  private final ReplicationLiveness liveness = new ReplicationLiveness(() -> nanos);

  @Test
  void committedEntriesThatAreNeverAppliedFailLiveness() {
    observePastTheLimit(1_000, _ -> 5, true);
    assertNotNull(liveness.notAliveBecause());
  }

  @Test
  void slowIdleAndStoppedReplicasDoNot() {
    observePastTheLimit(1_000, second -> second / 200, true);
    assertNull(liveness.notAliveBecause());
    observePastTheLimit(5, _ -> 5, true);
    assertNull(liveness.notAliveBecause());
    observePastTheLimit(1_000, _ -> 5, false);
    assertNull(liveness.notAliveBecause());
  }

  @Test
  void aPauseDoesNotFailLiveness() {
    nanos += Duration.ofDays(7).toNanos();
    assertNull(liveness.notAliveBecause());
  }

  @Test
  void aSilentTimerFailsLivenessUntilItRunsAgain() {
    for (int second = 0; second <= ReplicationLiveness.OBSERVATIONS_MAX; second++) {
      assertNull(liveness.notAliveBecause());
      nanos += Duration.ofSeconds(1).toNanos();
    }
    assertNotNull(liveness.notAliveBecause());
    liveness.observe(Map.of());
    assertNull(liveness.notAliveBecause());
  }

  private void observePastTheLimit(long committed, LongUnaryOperator appliedAt, boolean alive) {
    for (int second = 0; second <= ReplicationLiveness.OBSERVATIONS_MAX; second++) {
      long applied = appliedAt.applyAsLong(second);
      liveness.observe(
          Map.of(
              GROUP,
              new GroupStatus(
                  "FOLLOWER", "n2", false, 1, committed, applied, List.of(), 0, alive, "")));
    }
  }
}
