package dev.stator.control.placement.balance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.stator.control.placement.job.JobAdmission;
import dev.stator.model.cluster.JobSpec;
import java.util.HashMap;
import java.util.List;
import org.junit.jupiter.api.Test;

/** With five replicas in three zones, no zone may hold a majority. */
class FiveReplicasTest extends BalancerFixture {
  private static final List<List<Integer>> EVEN = List.of(List.of(1, 2, 2));

  @Test
  void aMajorityInOneZoneIsSpreadOnceAnotherZoneHasANode() throws InterruptedException {
    startIn("A", "A", "A", "B", "C");
    run(100);
    assertEquals(List.of(List.of(1, 1, 3)), layouts());

    addNodes("B", "A", "C");
    run(600);

    assertEquals(EVEN, layouts());
    assertEquals(3, jobs("ZONE_SPREAD").size());
    assertEquals(0, metric("stator_balancer_jobs_total", "refused"));
  }

  @Test
  void aDrainKeepsTheZonesEven() throws InterruptedException {
    startIn("A", "A", "B", "B", "C");
    addNodes("A", "A", "C");

    submit(new JobSpec.Drain("n3"));
    control.settle();

    assertEquals(0, replicasOn("n3"));
    assertEquals(EVEN, layouts());
  }

  @Test
  void aRebuildWaitsForANodeOutsideTheFullestZone() throws InterruptedException {
    startIn("A", "A", "B", "B", "C");
    nodes.stop("n3", true);
    addNodes("A");
    run(100);
    assertEquals(3, replicasOn("n3"));
    assertEquals(1, metric("stator_balancer_findings", "NO_TARGET"));

    addNodes("C");
    runUntil("n3 is replaced", () -> replicasOn("n3") == 0);

    assertEquals(EVEN, layouts());
  }

  @Test
  void aReplicaIsRebuiltInTheFullestZoneIfItWasThereAndNoOtherHasANode()
      throws InterruptedException {
    startIn("A", "A", "A", "B", "C");
    nodes.stop("n3", true);
    addNodes("A");

    runUntil("n3 is replaced", () -> replicasOn("n3") == 0);

    assertEquals(3, replicasOn("n6"));
  }

  @Test
  void aMoveThatMakesAMajorityIsRefused() throws InterruptedException {
    startIn("A", "A", "B", "B", "C");
    addNodes("A", "C");
    var admission = new JobAdmission(control.reports());

    assertEquals(
        "Partition 1 has 2 replicas in A already, on n1, n2: 3 in one zone would be lost together."
            + " C has room, on n7.",
        admission.refusal(metadata(), new JobSpec.Move(1, "n3", "n6")));
    assertNull(admission.refusal(metadata(), new JobSpec.Move(1, "n3", "n7")));
    assertNull(admission.refusal(metadata(), new JobSpec.Move(1, "n1", "n6")));
  }

  private void startIn(String... zones) throws InterruptedException {
    replicationFactor = 5;
    cluster(0);
    addNodes(zones);
    control.settle();
    startBalancer();
  }

  private void addNodes(String... zones) throws InterruptedException {
    for (var zone : zones) {
      int number = image().nodes().size() + 1;
      register("n" + number, "h" + number, zone);
    }
    control.rounds(1);
  }

  /** Returns the distinct distributions of a partition's replicas over the zones. */
  private List<List<Integer>> layouts() {
    return image().partitions().values().stream()
        .map(partition -> {
          var perZone = new HashMap<String, Integer>();
          partition
              .replicas()
              .forEach(id -> perZone.merge(image().nodes().get(id).az(), 1, Integer::sum));
          return perZone.values().stream().sorted().toList();
        })
        .distinct()
        .toList();
  }
}
