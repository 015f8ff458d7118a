package dev.stator.router.delivery.trigger.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.stream.ShardId;
import dev.stator.model.trigger.TriggerHealth;
import dev.stator.model.trigger.TriggerStop;
import dev.stator.runtime.health.Finding;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class TriggerFindingsTest {
  private static final long NOW = 1_800_000_000_000L;

  private static List<Finding.Level> levels(long lagSeconds, long errorAgeSeconds) {
    var health =
        new TriggerHealth(
            0,
            0,
            Map.of(new ShardId(1, 1), lagSeconds * 1_000),
            "error",
            NOW - errorAgeSeconds * 1_000,
            "",
            null);
    return TriggerFindings.of("t1", health, NOW).stream().map(Finding::level).toList();
  }

  @Test
  void discardedRecordsFailForFifteenMinutes() {
    assertEquals(
        Finding.Level.FAILURE,
        TriggerFindings.ofLoss("t1", Duration.ofMinutes(15)).getFirst().level());
    assertEquals(List.of(), TriggerFindings.ofLoss("t1", Duration.ofMinutes(16)));
  }

  @Test
  void aTriggerFailsWhileItsOldestRecordIsRetried() {
    assertEquals(List.of(), levels(20, 1));
    assertEquals(List.of(Finding.Level.FAILURE), levels(21, 1));
    assertEquals(List.of(), levels(0, 1));
  }

  @Test
  void aStoppedTriggerFailsWithoutNamingItsCreator() {
    var stop = new TriggerStop(TriggerStop.Cause.CREATOR_DELETED, "arn:aws:iam::1:user/ann");
    var finding =
        TriggerFindings.of("t1", new TriggerHealth(0, 0, Map.of(), "", 0, "", stop), NOW)
            .getFirst();
    assertEquals(Finding.Level.FAILURE, finding.level());
    assertTrue(finding.toString().contains("has been deleted"));
    assertFalse(finding.toString().contains("user/ann"));
  }

  @Test
  void lagWithoutARecentErrorOnlyWarns() {
    assertEquals(List.of(), levels(30, 40));
    assertEquals(List.of(), levels(600, 91));
    assertEquals(List.of(Finding.Level.WARNING), levels(601, 91));
  }
}
