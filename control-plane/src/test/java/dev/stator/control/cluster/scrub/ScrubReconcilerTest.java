package dev.stator.control.cluster.scrub;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.control.core.reconcile.ControlPlaneFixture;
import dev.stator.control.core.reconcile.Reconciler;
import dev.stator.control.core.reconcile.replica.DigestTally;
import dev.stator.model.settings.ScrubSettings;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ScrubReconcilerTest extends ControlPlaneFixture {
  private static final Duration INTERVAL = ScrubSettings.INTERVAL.defaultValue();

  private long nanos;
  private long wallMillis;

  @BeforeEach
  void start() throws InterruptedException {
    cluster(3);
  }

  @Test
  void aReplicaAndItsUnconfirmedCopyOutvoteNoOther() throws InterruptedException {
    nodes.changeRows("n1", 1, 77);
    nodes.changeRows("n2", 1, 77);
    nodes.markCopy("n2", 1);
    runAll(newLeader());
    assertEquals(List.of(), stopped());
  }

  @Test
  void aPartitionWithAnUnconfirmedCopyIsScrubbedEarly() throws InterruptedException {
    var scrub = newLeader();
    runAll(scrub);
    nodes.markCopy("n2", 1);
    control.rounds(1);
    pass(Duration.ofMinutes(1));
    assertEquals(1, runAll(scrub));
  }

  @Test
  void aLeaderThatDiffersIsRebuiltAndScrubbedAgain() throws InterruptedException {
    String leader = String.valueOf(group(1).leader);
    nodes.changeRows(leader, 1, 77);
    var scrub = newLeader();
    assertEquals(3, runAll(scrub));
    assertEquals(List.of(leader), stopped());
    control.settle();
    assertEquals(List.of(), stopped());
    pass(Duration.ofMinutes(1));
    assertEquals(1, runAll(scrub));
    pass(Duration.ofMinutes(1));
    assertEquals(0, runAll(scrub));
  }

  @Test
  void withoutAMajorityNothingIsStoppedAndThePartitionBecomesOverdue() throws InterruptedException {
    nodes.changeRows("n1", 1, 77);
    nodes.changeRows("n2", 1, 78);
    var scrub = newLeader();
    runAll(scrub);
    assertEquals(List.of(), stopped());
    assertEquals(0, overdue(scrub));
    pass(INTERVAL);
    assertEquals(3, runAll(scrub));
    assertEquals(1, overdue(scrub));
  }

  @Test
  void aNewLeaderContinuesWithTheRemainingPartitions() throws InterruptedException {
    var due = partitionsDue(newLeader());
    assertEquals(1, due.size(), "the partitions share their nodes");
    assertTrue(due.getFirst().step().run(control));
    assertEquals(2, runAll(newLeader()));
    assertEquals(0, runAll(newLeader()));
  }

  @Test
  void aClockThatWasAheadDoesNotSuspendTheScrub() throws InterruptedException {
    var scrub = newLeader();
    wallMillis += Duration.ofDays(365).toMillis();
    runAll(scrub);
    wallMillis = 0;
    assertEquals(3, runAll(scrub));
  }

  @Test
  void aDisabledScrubStartsNothing() {
    set("scrub.enabled", "false");
    assertEquals(List.of(), newLeader().due(control.metadata()));
  }

  private ScrubReconciler newLeader() {
    var scrub =
        new ScrubReconciler(
            control.reports(),
            this::image,
            _ -> new DigestTally(1, Map.of("c1", 1L)),
            new ScrubSchedule(() -> nanos, () -> wallMillis));
    pass(Duration.ofMinutes(5));
    return scrub;
  }

  private void pass(Duration time) {
    nanos += time.toNanos();
    wallMillis += time.toMillis();
  }

  private List<Reconciler.Work> partitionsDue(ScrubReconciler scrub) {
    return scrub.due(control.metadata()).stream()
        .filter(work -> work.key().startsWith(ScrubSchedule.PARTITION_PREFIX))
        .toList();
  }

  /** Runs everything that is due. Returns the number of partitions. */
  private int runAll(ScrubReconciler scrub) throws InterruptedException {
    int count = 0;
    while (!scrub.due(control.metadata()).isEmpty()) {
      count += partitionsDue(scrub).size();
      for (var work : scrub.due(control.metadata())) {
        assertTrue(work.step().run(control));
      }
    }
    return count;
  }

  private List<String> stopped() {
    return partition(1).replicas().stream().filter(id -> nodes.isStopped(id, 1)).toList();
  }

  private static double overdue(ScrubReconciler scrub) {
    return scrub.metrics("c1").collect().getLast().samples.getFirst().value;
  }
}
