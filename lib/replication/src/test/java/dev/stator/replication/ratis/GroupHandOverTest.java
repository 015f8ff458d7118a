package dev.stator.replication.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.replication.Futures;
import dev.stator.replication.LoopbackCluster;
import dev.stator.testing.Await;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** A shutdown, and the leadership transfer that precedes it. */
@Execution(ExecutionMode.CONCURRENT)
class GroupHandOverTest {
  @TempDir Path dir;

  @Test
  void leadershipMovesOnlyIfAMajorityRemains() throws Exception {
    try (var cluster = new LoopbackCluster(dir, 3, false).startWithStableLeader()) {
      cluster.put("before");
      var leader = (RatisGroup<String>) cluster.log("n1");
      var withoutMajority = leader.handOver("n3"::equals, Await.TIMEOUT.toMillis());
      assertFalse(withoutMajority.getNow(true), "refused without waiting");

      assertTrue(Futures.get(leader.handOver(_ -> false, Await.TIMEOUT.toMillis())));
      var successor = cluster.awaitServing();
      assertNotEquals("n1", successor);
      cluster.put("after");
      assertEquals(List.of("before", "after"), cluster.state(successor).entries());
    }
  }

  @Test
  void leadershipMovesToAnUnfitFollowerOnlyIfThereIsNoOther() throws Exception {
    try (var cluster = new LoopbackCluster(dir, 3, false).startWithStableLeader()) {
      var leader = (RatisGroup<String>) cluster.log("n1");
      for (var order : List.of(List.of("n2", "n3"), List.of("n3", "n2"))) {
        cluster.state(order.get(0)).fitToLead = false;
        cluster.state(order.get(1)).fitToLead = true;
        long index = cluster.put("without " + order.get(0)).position().index();
        cluster.await(
            "the logs are equal and the leader has both reports",
            () ->
                order.stream().allMatch(id -> cluster.log(id).status().committedIndex() >= index)
                    && !leader.isFitToLead(order.get(0))
                    && leader.isFitToLead(order.get(1)));
        assertEquals(order.get(1), leader.successors(_ -> false).best());
      }

      cluster.state("n2").fitToLead = false;
      cluster.put("without both");
      cluster.await("n2 reports", () -> !leader.isFitToLead("n2"));
      assertTrue(Futures.get(leader.handOver(_ -> false, Await.TIMEOUT.toMillis())));
    }
  }

  @Test
  void aCheckThatOverlapsAShutdownOrRemovalReportsNoFailure() throws Exception {
    try (var cluster = new LoopbackCluster(dir, 3, false).startWithStableLeader()) {
      var stopped = (RatisGroup<String>) cluster.log("n2");
      var removed = (RatisGroup<String>) cluster.log("n3");
      cluster.stop("n2");
      cluster.server("n3").remove(cluster.groupId());

      stopped.check();
      removed.check();

      assertNull(stopped.failure());
      assertNull(removed.failure());
    }
  }
}
