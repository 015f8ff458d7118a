package dev.stator.storage.ttl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.runtime.admission.BackgroundPacer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Sweeps a backlog on a simulated, saturated node. */
class ExpiryPacerTest {
  private static final long MILLI = 1_000_000;
  private static final long SECOND = 1_000 * MILLI;

  private long now;
  private final BackgroundPacer node = new BackgroundPacer(2, () -> true, () -> now, this::advance);

  private void advance(long nanos) {
    now += nanos;
    node.countRequests(3);
  }

  private long deletionsPerSecond(long writesPerSecond, long stepMillis, int itemsThatFit) {
    advance(0);
    var pacer = new ExpiryPacer(node.start(), () -> now * writesPerSecond / SECOND);
    long deleted = 0;
    while (now < 10 * SECOND) {
      int items = Math.min(pacer.nextStepItems(), itemsThatFit);
      advance(stepMillis * MILLI);
      deleted += items;
      pacer.pauseAfter(items);
    }
    return deleted / 10;
  }

  @ParameterizedTest
  @CsvSource({
    "500, 20, 9999",
    "5000, 20, 9999",
    "5000, 200, 9999",
    "50000, 5, 9999",
    "200, 20, 11"
  })
  void deletionsOutpaceWrites(long writesPerSecond, long stepMillis, int itemsThatFit) {
    long deletions = deletionsPerSecond(writesPerSecond, stepMillis, itemsThatFit);
    assertTrue(2 * deletions > 3 * writesPerSecond, deletions + " deletions per second");
  }

  @Test
  void aBacklogWithoutWritesYieldsToRequests() {
    assertEquals(640, deletionsPerSecond(0, 10, 9999));
  }
}
