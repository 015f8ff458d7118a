package dev.stator.replication.ratis;

import static dev.stator.replication.ReplicatedLog.ANY_TERM;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.replication.DiskNotice;
import dev.stator.replication.LoopbackCluster;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Replication to a follower whose disk is almost completely full. */
class FullFollowerTest {
  private static final DiskNotice LOW = new DiskNotice(DiskNotice.Level.LOW, Set.of(7));
  private static final DiskNotice EXHAUSTED = new DiskNotice(DiskNotice.Level.EXHAUSTED, Set.of());

  @TempDir Path dir;

  @Test
  void itGetsNoEntriesUntilItIsNeededForAMajority() throws Exception {
    try (var cluster = new LoopbackCluster(dir, 3, false).startWithStableLeader()) {
      var leader = cluster.log("n1");
      // Heartbeats are rare here, so entries cause the replies.
      cluster.state("n3").reportDisk(LOW);
      cluster.put("low");
      cluster.await("the leader knows", () -> leader.followerDisks().containsKey("n3"));
      cluster.state("n3").reportDisk(EXHAUSTED);
      cluster.put("exhausted");
      cluster.await("n3 is paused", () -> leader.followerDisks().isEmpty());

      assertFalse(
          leader.transferLeadership(ANY_TERM, "n3").getNow(true), "refused without waiting");

      long last = 0;
      for (int i = 0; i < 20; i++) {
        last = cluster.put("paused " + i).position().index();
      }
      assertTrue(cluster.log("n3").lastIndex() <= last - 20);

      cluster.stop("n2");
      cluster.put("needed");
      assertEquals(Map.of("n3", EXHAUSTED), leader.followerDisks());
    }
  }

  @Test
  void itReportsWhileIdleAndCatchesUpWhenItHasRoom() throws Exception {
    try (var cluster = new LoopbackCluster(dir, 3, false).startAll()) {
      String first = cluster.awaitServing();
      var leader = cluster.log(first);
      var full = cluster.state(first.equals("n3") ? "n2" : "n3");
      full.reportDisk(LOW);
      cluster.await(
          "the leader knows",
          () -> !leader.followerDisks().isEmpty() || !leader.status().serving());
      full.reportDisk(EXHAUSTED);
      cluster.await("the follower is paused", () -> leader.followerDisks().isEmpty());
      cluster.put("paused");
      full.reportDisk(DiskNotice.NONE);
      cluster.await("the follower catches up", () -> full.entries().contains("paused"));
    }
  }
}
