package dev.stator.control.placement.job;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.Bytes;
import dev.stator.proto.node.ReplicaProgress;
import dev.stator.proto.node.ReplicaReport;
import dev.stator.proto.node.SnapshotProgress;
import java.util.List;
import org.junit.jupiter.api.Test;

class MoveProgressTest {
  private final MoveProgress progress = new MoveProgress();

  @Test
  void onlyNewSnapshotBytesCount() {
    assertTrue(copied("a", 10, 100));
    assertFalse(copied("a", 10, 100));
    assertTrue(copied("a", 11, 100));
  }

  @Test
  void copyingAGrowingStoreAgainAndAgainStopsCounting() {
    for (int copy = 0; copy < 10; copy++) {
      long total = 100L + copy;
      boolean counts = copy < MoveProgress.FRESH_BASELINES_MAX;
      assertEquals(counts, copied("s" + copy, 1, total));
      assertEquals(counts, copied("s" + copy, total, total));
    }
  }

  @Test
  void aTransferThatResumesAcrossManyCheckpointsKeepsCounting() {
    for (int copy = 1; copy <= 10; copy++) {
      assertTrue(copied("s" + copy, 10L * copy, 100 + copy));
    }
  }

  @Test
  void replayingTheLogCountsOnlyWhileTheLagFalls() {
    assertTrue(progress.advanced(report(100, SnapshotProgress.NONE), 1_000));
    assertTrue(progress.advanced(report(300, SnapshotProgress.NONE), 1_100));
    assertFalse(progress.advanced(report(400, SnapshotProgress.NONE), 1_300));
  }

  @Test
  void waitingForATransferSlotIsNotAStall() {
    assertFalse(progress.advanced(report(-1, SnapshotProgress.NONE), 5));
    assertTrue(progress.advanced(report(-1, SnapshotProgress.NONE.withQueued(true)), 5));
  }

  private boolean copied(String snapshotId, long received, long total) {
    var snapshot = new SnapshotProgress(false, snapshotId, received, total, "");
    return progress.advanced(report(-1, snapshot), 5);
  }

  private static ReplicaReport report(long appliedIndex, SnapshotProgress snapshot) {
    return new ReplicaReport(
        1,
        "FOLLOWER",
        "n1",
        false,
        1,
        appliedIndex,
        appliedIndex,
        List.of(),
        0,
        true,
        1,
        Bytes.EMPTY,
        null,
        0,
        0,
        0,
        "",
        snapshot,
        1,
        false,
        ReplicaProgress.UNKNOWN);
  }
}
