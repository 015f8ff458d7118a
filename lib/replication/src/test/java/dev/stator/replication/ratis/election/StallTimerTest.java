package dev.stator.replication.ratis.election;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.replication.ratis.message.ProgressReport;
import org.junit.jupiter.api.Test;

class StallTimerTest {
  @Test
  void aLeaderResignsAfterTwoElectionTimeouts() {
    assertEquals(8, ticksUntilResignation(Stall.Stage.LOG, 0));
  }

  @Test
  void slowFollowersGiveTheLeaderMoreTime() {
    assertEquals(60, ticksUntilResignation(Stall.Stage.APPLY, 20));
    assertEquals(1_040, ticksUntilResignation(Stall.Stage.APPLY, 1_000));
  }

  @Test
  void aLargeEntryHasTimeToCrossASlowLink() {
    assertEquals(120, ticksUntilResignation(Stall.Stage.REPLICATION, 0));
  }

  @Test
  void aFollowerThatWaitsForTheSameEntryIsNoBetter() {
    var stall = new Stall(Stall.Stage.APPLY, 5);
    assertFalse(stall.isAbsentOn(new ProgressReport(6, 5, true, true)));
    assertTrue(stall.isAbsentOn(new ProgressReport(6, 6, true, true)));
  }

  private static int ticksUntilResignation(Stall.Stage stage, int followersBetterFrom) {
    var timer = new StallTimer(new Stall(stage, 0));
    while (!(timer.isComparisonDue()
        && timer.ticks() >= followersBetterFrom
        && timer.followersAreBetter())) {
      timer.tick();
    }
    return timer.ticks();
  }
}
