package dev.stator.admin.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.stator.admin.AdminException;
import dev.stator.proto.upgrade.UpgradeStatus;
import dev.stator.testing.Await;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class FinalizationTest {
  private final AdminException noLeader =
      AdminException.unavailable("There is no leader.", "Start a member.");

  @Test
  void anAutomaticFinalizationWaitsForAControlPlaneThatIsStarting() throws InterruptedException {
    assertEquals(
        List.of(
            "Waiting for the control plane, to finalize the upgrade.",
            "The cluster is at version 3, and so are 1 of 1 partitions."),
        progressAfter(noLeader, Await.TIMEOUT));
  }

  @Test
  void itReportsAControlPlaneThatIsStillUnavailableAtTheTimeout() throws InterruptedException {
    assertEquals(
        List.of("The upgrade is not finalized. There is no leader. Start a member."),
        progressAfter(noLeader, Duration.ZERO));
  }

  @Test
  void itDoesNotRepeatARefusedRequest() throws InterruptedException {
    assertEquals(
        List.of("The upgrade is not finalized. Refused. Nothing was changed."),
        progressAfter(new AdminException("Refused.", "Nothing was changed."), Await.TIMEOUT));
  }

  @Test
  void theAdviceWarnsOnlyBelowVersionThree() {
    for (int version = 1; version <= 4; version++) {
      var advice = UpgradeAdvice.of(new UpgradeStatus(version, List.of(), new TreeMap<>()));
      assertEquals(version < 3, advice.contains("splits and merges are unsafe"), advice);
    }
  }

  /** Finalizes a cluster whose control plane fails the first request. */
  private static List<String> progressAfter(AdminException failure, Duration timeout)
      throws InterruptedException {
    var failures = new ArrayDeque<>(List.of(failure));
    Supplier<UpgradeStatus> controlPlane =
        () -> {
          if (!failures.isEmpty()) {
            throw failures.remove();
          }
          return new UpgradeStatus(3, List.of(), new TreeMap<>(Map.of(1L, 3)));
        };
    var progress = new ArrayList<String>();
    new Finalization(controlPlane, controlPlane, timeout, progress::add)
        .runWhileStarting(_ -> true);
    return progress;
  }
}
