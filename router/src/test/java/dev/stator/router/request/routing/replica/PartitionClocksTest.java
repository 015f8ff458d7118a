package dev.stator.router.request.routing.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class PartitionClocksTest {
  private static final long DAY = 86_400_000;

  private long millis;
  private final PartitionClocks clocks =
      new PartitionClocks(() -> millis, () -> millis * 1_000_000);

  @Test
  void aLeadIsNewForThirtySecondsAfterEachJump() {
    clocks.learn(1, 100);
    assertFalse(clocks.hasNewLead(1));
    clocks.learn(1, DAY);
    millis = 29_999;
    assertTrue(clocks.hasNewLead(1));
    millis = 70_000;
    assertEquals(millis, clocks.millis(1));
    clocks.learn(1, DAY + millis / 2);
    assertFalse(clocks.hasNewLead(1));
    clocks.learn(1, 2 * DAY);
    assertTrue(clocks.hasNewLead(1));
  }
}
