package dev.stator.control.placement.balance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.control.core.metadata.MetadataResult;
import dev.stator.control.placement.job.JobSubmitter;
import dev.stator.model.Bytes;
import dev.stator.model.cluster.JobRecord;
import dev.stator.model.cluster.JobSpec;
import dev.stator.rpc.control.RefusedException.ZoneRiskException;
import dev.stator.rpc.health.ZoneTolerance;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** No drain or move lets one zone stop a partition unless the operator has accepted that. */
class ZoneRiskTest extends BalancerFixture {
  @Test
  void aDrainNeedsConfirmationAndIsRepairedWhenTheZoneHasANodeAgain() throws InterruptedException {
    startIn("A", "B", "C");
    addNodes("A");
    var drain = new JobSpec.Drain("n3");
    assertEquals(
        "Without n3, the loss of zone A would stop partitions 1, 2, 3."
            + " To avoid that, start another storage node in zone C first.",
        assertThrows(ZoneRiskException.class, () -> request(drain, false)).getMessage());
    assertEquals(List.of(), List.copyOf(metadata().runningJobs()));

    long jobId = request(drain, true);
    control.settle();
    assertEquals(JobRecord.State.DONE, job(jobId).state());
    assertEquals(Set.of("A"), criticalZones());

    startBalancer();
    addNodes("C");
    runUntil("the replicas are spread", () -> criticalZones().isEmpty());
  }

  @Test
  void aDrainStopsIfTheNodeThatMadeItSafeFails() throws InterruptedException {
    startIn("A", "B", "C");
    addNodes("A", "C");
    nodes.stop("n5", true);
    long jobId = request(new JobSpec.Drain("n3"), false);
    for (int i = 0; i < 5; i++) {
      control.pass(Duration.ofMinutes(2));
      control.rounds(5);
    }
    assertTrue(job(jobId).why().startsWith("Without n3, the loss of zone A"), job(jobId).why());
    assertEquals(Set.of(), criticalZones());
  }

  @Test
  void aMoveFromADeadNodeNeedsConfirmation() throws InterruptedException {
    startIn("A", "B", "C");
    addNodes("A");
    nodes.stop("n3", true);
    control.pass(Duration.ofMinutes(1));
    control.rounds(1);
    var move = new JobSpec.Move(1, "n3", "n4");
    assertThrows(ZoneRiskException.class, () -> request(move, false));

    // As if another move had changed the partition since this one was checked.
    long unconfirmed = submit(move);
    control.settle();
    assertTrue(job(unconfirmed).why().startsWith("Without n3"), job(unconfirmed).why());

    request(move, true);
    control.settle();
    assertEquals(Set.of("A"), criticalZones());
  }

  @Test
  void aRebuildWaitsForANodeInTheThirdZone() throws InterruptedException {
    startIn("A", "B", "C");
    startBalancer();
    nodes.stop("n3", true);
    addNodes("A");
    run(100);
    assertEquals(3, replicasOn("n3"));
    addNodes("C");
    runUntil("n3 is replaced", () -> replicasOn("n3") == 0);
    assertEquals(Set.of(), criticalZones());
  }

  @Test
  void onlyAChangeForTheWorseNeedsConfirmation() {
    assertTrue(isWorse("ABC", "AAB"));
    assertTrue(isWorse("AAB", "AAA"));
    assertTrue(isWorse("ABC", "AB"));
    assertTrue(isWorse("AABBC", "AABB"));
    assertTrue(isWorse("ABCC", "BCC"));
    assertFalse(isWorse("AAA", "AAA"));
    assertFalse(isWorse("AAB", "ABB"));
    assertFalse(isWorse("A", "B"));
    assertFalse(isWorse("ABCDE", "AABCD"));
  }

  private static boolean isWorse(String before, String after) {
    return new ZoneTolerance(List.of(after.split("")))
        .isWorseThan(new ZoneTolerance(List.of(before.split(""))));
  }

  private long request(JobSpec spec, boolean acceptZoneRisk) throws InterruptedException {
    var result =
        new JobSubmitter(control::metadata, control.reports())
            .submitForOperator(Bytes.EMPTY, spec, acceptZoneRisk, control::propose);
    return assertInstanceOf(MetadataResult.Job.class, result).job().jobId();
  }

  private Set<String> criticalZones() {
    return image().partitions().values().stream()
        .flatMap(
            each -> ZoneTolerance.ofReplicas(image(), each.replicas()).criticalZones().stream())
        .collect(Collectors.toSet());
  }

  private void startIn(String... zones) throws InterruptedException {
    cluster(0);
    addNodes(zones);
    control.settle();
  }

  private void addNodes(String... zones) throws InterruptedException {
    for (var zone : zones) {
      int number = image().nodes().size() + 1;
      register("n" + number, "h" + number, zone);
    }
    control.rounds(1);
  }
}
