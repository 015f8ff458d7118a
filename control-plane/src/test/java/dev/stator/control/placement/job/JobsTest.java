package dev.stator.control.placement.job;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.control.core.metadata.MetadataCommand.FormCluster;
import dev.stator.control.core.metadata.MetadataCommand.NoteProgress;
import dev.stator.control.core.reconcile.ControlPlaneFixture;
import dev.stator.model.cluster.JobRecord.State;
import dev.stator.model.cluster.JobSpec;
import dev.stator.proto.node.OrderResult;
import dev.stator.testing.Soak;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests operators' jobs with nodes that fail or refuse, and without a possible target. */
class JobsTest extends ControlPlaneFixture {
  /** The node was down while its partition was merged into another. */
  @Test
  void aReplicaOfAnAdoptedPartitionIsRemovedWhenItsNodeIsBack() throws InterruptedException {
    cluster(3);
    nodes.stop("n3", true);
    control.pass(Duration.ofMinutes(1));
    var merge = submit(new JobSpec.Merge(1, 2));
    control.settle();
    assertEquals(State.DONE, job(merge).state());
    assertEquals(Set.of("n3"), nodes.holders(2));
    nodes.stop("n3", false);
    control.settle();
    assertEquals(Set.of(), nodes.holders(2));
  }

  @Test
  void aLeaderThatRefusesToSplitForAWhileFailsTheJobWithItsSentence() throws InterruptedException {
    cluster(3);
    nodes.answerSplits(1, new OrderResult.Refused("The partition is overloaded"));
    var split = submit(new JobSpec.Split(1, null, 0));
    control.rounds(3);
    assertTrue(job(split).runs(), "it may pass");
    control.pass(Duration.ofSeconds(6));
    control.settle();
    assertEquals("The partition is overloaded", job(split).why());
    assertEquals(3, image().partitions().size());
  }

  @Test
  void whatCannotBeIsToldAtOnce() throws InterruptedException {
    cluster(3);
    var why = "The partition holds too little to be split in the middle.";
    nodes.answerSplits(1, new OrderResult.Impossible(why));
    var split = submit(new JobSpec.Split(1, null, 0));
    control.rounds(1);
    assertEquals(why, job(split).why());
    assertEquals(State.FAILED, job(split).state());
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  void aSplitIsCancelledInThePartitionBeforeItsJobFails(int version) throws InterruptedException {
    begin(Integer.MAX_VALUE, false);
    control.commit(new FormCluster("cluster", version));
    grow(3);
    nodes.answerSplits(1, new OrderResult.Impossible("too small"));
    var split = submit(new JobSpec.Split(1, null, 0));
    control.settle();
    assertEquals("too small", job(split).why());
    long childId = ((JobSpec.Split) job(split).spec()).childId();
    assertEquals(version < 3 ? Set.of() : Set.of(childId), group(1).cancelledSplits);
  }

  @Test
  void aSplitThatALateOrderCompletesReachesTheMap() throws InterruptedException {
    cluster(3);
    nodes.answerSplits(1, new OrderResult.Impossible("too small"));
    nodes.lateOrderSplits = true;
    var split = submit(new JobSpec.Split(1, null, 0));
    control.settle();
    assertEquals(State.DONE, job(split).state());
    assertEquals(4, image().partitions().size());
  }

  /** A voter that got the split from a snapshot of the parent does not bootstrap the child. */
  @Test
  void aVoterThatNeverMadeItsChildIsGivenOne() throws InterruptedException {
    cluster(4);
    nodes.stop("n3", true);
    control.pass(Duration.ofMinutes(1));
    submit(new JobSpec.Split(1, null, 0));
    control.settle();
    submit(new JobSpec.Move(1, "n3", "n4"));
    control.settle();
    nodes.stop("n3", false);
    assertEquals(Set.of("n1", "n2"), nodes.holders(4));
    control.settle();
    assertWell(4, Set.of("n1", "n2", "n3"), "the child");
    assertFalse(nodes.hasNothing("n3", 4), "it has a copy");
    assertFalse(nodes.hasLeft("n3", 4), "the child never had only two voters");
    assertWell(1, Set.of("n1", "n2", "n4"), "the parent");
    assertEquals(List.of(), nodes.broken());
  }

  /** The voter applies the split late and bootstraps the child itself. No rebuild interferes. */
  @Test
  void aVoterThatLagsMakesItsChildItself() throws InterruptedException {
    cluster(4);
    nodes.stop("n3", true);
    control.pass(Duration.ofMinutes(1));
    var split = submit(new JobSpec.Split(1, null, 0));
    control.settle();
    assertEquals(State.DONE, job(split).state());
    nodes.stop("n3", false);
    control.settle();
    assertWell(4, Set.of("n1", "n2", "n3"), "the child");
  }

  /** Its leader was away for most of the time. */
  @Test
  void aMergeThatDoesNotGetOnIsGivenUp() throws InterruptedException {
    cluster(3);
    var leader = group(1).leader;
    group(1).leader = null;
    var merge = submit(new JobSpec.Merge(1, 2));
    control.rounds(1);
    control.pass(Duration.ofMinutes(9));
    control.rounds(1);
    assertTrue(job(merge).runs(), "it may still get on");
    control.pass(Duration.ofMinutes(1));
    group(1).leader = leader;
    control.settle();
    assertEquals(State.FAILED, job(merge).state());
    assertEquals("The merge was cancelled.", job(merge).why());
    assertEquals(3, image().partitions().size());
  }

  @Test
  void aMergeOutlastsANodeThatRejectsItsToken() throws InterruptedException {
    cluster(3);
    var merge = submit(new JobSpec.Merge(1, 2));
    nodes.refuseMerges("The order is for n1, this is n9");
    control.rounds(1);
    control.pass(Duration.ofSeconds(6));
    control.rounds(2);
    assertTrue(job(merge).runs());
    nodes.refuseMerges(null);
    control.settle();
    assertEquals(State.DONE, job(merge).state());
    assertEquals(2, image().partitions().size());
  }

  @Test
  void ofTwoJobsOnAPartitionTheSecondWaits() throws InterruptedException {
    cluster(5);
    nodes.stop("n5", true);
    var first = submit(new JobSpec.Move(1, "n3", "n5"));
    var second = submit(new JobSpec.Move(1, "n2", "n4"));
    var elsewhere = submit(new JobSpec.Move(2, "n2", "n4"));
    control.rounds(3);
    assertEquals(job(first), JobQueue.before(control.metadata(), job(second)));
    assertTrue(job(second).runs());
    assertEquals(State.DONE, job(elsewhere).state());
    nodes.stop("n5", false);
    control.settle();
    assertNull(JobQueue.before(control.metadata(), job(second)));
    assertWell(1, Set.of("n1", "n4", "n5"), "both are done");
  }

  @Test
  void aMoveWaitsUntilTheRemainingReplicasCanSearch() throws InterruptedException {
    cluster(5);
    nodes.verifyingVectors.add("n4");
    var first = submit(new JobSpec.Move(1, "n3", "n4"));
    var second = submit(new JobSpec.Move(1, "n2", "n5"));
    control.rounds(10);
    assertEquals(State.DONE, job(first).state());
    assertEquals("waits for the vector indexes on n4", job(second).progress());
    assertEquals(Set.of("n1", "n2", "n4"), nodes.holders(1));

    control.pass(Duration.ofMinutes(30));
    control.settle();
    assertTrue(job(second).why().startsWith("Node n4 is still building a vector index"));

    submit(new JobSpec.Move(1, "n2", "n5"));
    control.rounds(3);
    nodes.verifyingVectors.clear();
    control.settle();
    assertWell(1, Set.of("n1", "n4", "n5"), "the index is complete");
  }

  @Test
  void aMoveThatHasNotBegunWaitsWhateverItsProgressSays() throws InterruptedException {
    cluster(4);
    nodes.verifyingVectors.add("n1");
    var move = submit(new JobSpec.Move(1, "n3", "n4"));
    control.commit(new NoteProgress(move, "waiting for a leader"));
    control.rounds(3);
    assertEquals("waits for the vector indexes on n1", job(move).progress());
    assertEquals(Set.of("n1", "n2", "n3"), nodes.holders(1));
  }

  @Test
  void anEarlierReplicaOnTheTargetDoesNotEndTheWait() throws InterruptedException {
    cluster(4);
    nodes.verifyingVectors.add("n1");
    nodes.createReplica(image().nodes().get("n4"), partition(1), List.of(), false);
    var move = submit(new JobSpec.Move(1, "n3", "n4"));
    control.rounds(3);
    assertEquals("waits for the vector indexes on n1", job(move).progress());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aMoveThatCopiesContinuesAfterItHasWaitedForALeader(boolean failover)
      throws InterruptedException {
    cluster(4);
    nodes.answerChange(new OrderResult.Refused("busy"));
    var move = submit(new JobSpec.Move(1, "n3", "n4"));
    control.rounds(1);
    var leader = group(1).leader;
    group(1).leader = null;
    if (failover) {
      control.crashAt(control.effects(), true);
    }
    control.rounds(2);
    assertEquals("waits for a leader of the partition", job(move).progress());
    group(1).leader = leader;
    nodes.verifyingVectors.add("n1");
    control.rounds(10);
    assertEquals(State.DONE, job(move).state());
  }

  @Test
  void aSourceThatCannotSearchIsReplacedAtOnce() throws InterruptedException {
    cluster(5);
    nodes.verifyingVectors.addAll(List.of("n1", "n2"));
    var verifying = submit(new JobSpec.Move(1, "n2", "n4"));
    control.settle();
    assertEquals(State.DONE, job(verifying).state());
    nodes.stop("n3", true);
    control.pass(Duration.ofMinutes(1));
    var down = submit(new JobSpec.Move(1, "n3", "n5"));
    control.settle();
    assertEquals(State.DONE, job(down).state());
  }

  @Test
  void aSoleReplicaStaysUntilTheTargetCanSearch() throws InterruptedException {
    replicationFactor = 1;
    cluster(4);
    String source = partition(1).replicas().getFirst();
    nodes.verifyingVectors.add("n4");
    var move = submit(new JobSpec.Move(1, source, "n4"));
    control.rounds(3);
    control.pass(Duration.ofHours(1));
    control.rounds(3);
    assertEquals("builds the vector indexes on n4", job(move).progress());
    assertEquals(Set.of(source, "n4"), group(1).voters);
    nodes.verifyingVectors.clear();
    control.settle();
    assertWell(1, Set.of("n4"), "the index is complete");
  }

  @Test
  void aTargetThatDiesForGoodLeavesThePartitionAsItWas() throws InterruptedException {
    cluster(4);
    var move = submit(new JobSpec.Move(1, "n3", "n4"));
    nodes.stop("n4", true);
    control.rounds(3);
    assertTrue(job(move).runs());
    control.pass(Duration.ofSeconds(30));
    control.rounds(3);
    assertEquals("waits for n4, which does not answer", job(move).progress());
    control.pass(Duration.ofSeconds(90));
    control.settle();
    assertEquals(State.FAILED, job(move).state());
    assertEquals("Node n4 does not answer; nothing was changed.", job(move).why());
    assertEquals(Set.of("n1", "n2", "n3"), group(1).voters);
    nodes.stop("n4", false);
    control.settle();
    assertWell(1, Set.of("n1", "n2", "n3"), "the beginnings are removed");
  }

  /** Ratis shuts down a replica that finds that it is not a voter. Only the move recreates it. */
  @Test
  void aTargetThatStoppedOnTheWayIsMadeAgain() throws InterruptedException {
    cluster(4);
    joins("n4", 1);
    nodes.damage("n4", 1);
    var move = submit(new JobSpec.Move(1, "n3", "n4"));
    control.settle();
    assertEquals(State.DONE, job(move).state(), job(move).progress());
    assertWell(1, Set.of("n1", "n2", "n4"), "it was made again");
    assertEquals(List.of(), nodes.broken());
  }

  /** Its votes count until it has left the group. */
  @Test
  void aTargetThatStoppedWithAVoteLeavesTheGroupBeforeItIsMadeAgain() throws InterruptedException {
    cluster(4);
    joins("n4", 1);
    group(1).voters.add("n4");
    nodes.damage("n4", 1);
    var move = submit(new JobSpec.Move(1, "n3", "n4"));
    control.settle();
    assertEquals(State.DONE, job(move).state(), job(move).progress());
    assertWell(1, Set.of("n1", "n2", "n4"), "it was made again");
    assertEquals(List.of(), nodes.broken());
  }

  /** The entries that it acknowledged would count as soon as it becomes a voter. */
  @Test
  void aTargetThatStoppedIsKeptWhileItMayBeGivenAVote() throws InterruptedException {
    cluster(4);
    joins("n4", 1);
    nodes.damage("n4", 1);
    nodes.answerChange(new OrderResult.Refused("The voters are being changed otherwise"));
    var move = submit(new JobSpec.Move(1, "n3", "n4"));
    control.rounds(1);
    assertTrue(nodes.isStopped("n4", 1), "not removed yet");
    control.settle();
    assertEquals(State.DONE, job(move).state(), job(move).progress());
    assertWell(1, Set.of("n1", "n2", "n4"), "it was made again");
  }

  /** Its replica is repaired after the move. */
  @Test
  void theLeadershipIsNotHandedToAReplicaThatStopped() throws InterruptedException {
    cluster(4);
    nodes.damage("n2", 1);
    assertEquals("n1", group(1).leader);
    var move = submit(new JobSpec.Move(1, "n1", "n4"));
    control.rounds(6);
    assertEquals(State.DONE, job(move).state(), job(move).progress());
    control.settle();
    assertWell(1, Set.of("n2", "n3", "n4"), "the stopped one is mended");
  }

  /** The transfer waits for a replica that cannot lead until it is repaired. */
  @Test
  void aWaitingJobDoesNotBlockReplicaRepair() throws InterruptedException {
    cluster(3);
    nodes.damage("n2", 1);
    var transfer = submit(new JobSpec.Transfer(1, "n2"));
    control.settle();
    assertEquals(State.DONE, job(transfer).state(), job(transfer).progress());
    assertWell(1, Set.of("n1", "n2", "n3"), "the stopped one is mended");
  }

  @Test
  void aTransferWaitsForATrustedClock() throws InterruptedException {
    cluster(3);
    nodes.distrustClock("n2");
    var transfer = submit(new JobSpec.Transfer(1, "n2"));
    control.rounds(3);
    assertEquals("waits: n2 has an untrusted clock", job(transfer).progress());
  }

  @Test
  void aMoveTransfersLeadershipToANodeWithATrustedClock() throws InterruptedException {
    cluster(4);
    nodes.distrustClock("n1");
    group(1).leader = "n3";
    control.rounds(1);
    submit(new JobSpec.Move(1, "n3", "n4"));
    control.settle();
    assertEquals("n2", group(1).leader);
  }

  @Test
  void aTransferSaysWhatItWaitsFor() throws InterruptedException {
    cluster(3);
    nodes.stop("n2", true);
    control.pass(Duration.ofMinutes(1));
    var transfer = submit(new JobSpec.Transfer(1, "n2"));
    control.rounds(3);
    assertEquals("waits: n2 does not answer", job(transfer).progress());
    control.pass(Duration.ofMinutes(1));
    control.settle();
    assertEquals("The leadership was not handed over: n2 does not answer.", job(transfer).why());
  }

  @Test
  void aMoveSaysHowMuchIsCopied() throws InterruptedException {
    cluster(4);
    nodes.answerChange(new OrderResult.Working("copies to n4: 12 of 300 MB"));
    var move = submit(new JobSpec.Move(1, "n3", "n4"));
    control.settle();
    assertEquals(State.DONE, job(move).state());
    assertEquals("copies to n4: 12 of 300 MB", job(move).progress());
  }

  /** In the soak tier because each step polls the leader for five seconds. */
  @Test
  @Soak
  void aMoveFailsWhenTheLeaderWorksButTheTargetMakesNoProgress() throws InterruptedException {
    cluster(4);
    nodes.stallChanges();
    var move = submit(new JobSpec.Move(1, "n3", "n4"));
    for (int step = 0; step < 4 && job(move).runs(); step++) {
      control.rounds(1);
      control.pass(Duration.ofMinutes(31));
    }
    assertEquals(State.FAILED, job(move).state());
    assertTrue(job(move).why().startsWith("Node n4 has made no progress"), job(move).why());
  }

  /**
   * The target is already a voter, but not in the map. No reconciler may restore the map's voters
   * meanwhile.
   */
  @Test
  void whatAMoveHasReachedIsNotUndoneWhileItPauses() throws InterruptedException {
    cluster(4);
    nodes.answerLate(10);
    var move = submit(new JobSpec.Move(1, "n3", "n4"));
    control.settle();
    assertEquals(State.DONE, job(move).state(), job(move).progress());
    assertWell(1, Set.of("n1", "n2", "n4"), "the move is done");
    assertFalse(nodes.hasLeft("n4", 1), "it was never dropped");
  }

  private void joins(String nodeId, long partitionId) {
    var node = Objects.requireNonNull(image().nodes().get(nodeId));
    var partition = Objects.requireNonNull(image().partition(partitionId));
    nodes.createReplica(node, partition, List.of(), false);
  }

  @Test
  void aMoveCopiesNoReplicaWhoseRowsDiffer() throws InterruptedException {
    cluster(4);
    String leader = String.valueOf(group(1).leader);
    nodes.changeRows(leader, 1, 77);
    var move = submit(new JobSpec.Move(1, leader.equals("n2") ? "n3" : "n2", "n4"));
    control.settle();
    assertTrue(job(move).why().contains("the replica on " + leader + " has been"), job(move).why());
    assertWell(1, Set.of("n1", "n2", "n3"), "the leader was rebuilt");
  }

  @Test
  void aDrainKeepsTheOnlyReplicaThatDiffersFromAnotherAndItsCopy() throws InterruptedException {
    cluster(4);
    nodes.changeRows("n1", 1, 77);
    nodes.changeRows("n2", 1, 77);
    nodes.markCopy("n2", 1);
    nodes.delayDigest("n3", 3);
    var drain = submit(new JobSpec.Drain("n3"));
    control.settle();
    assertEquals(State.FAILED, job(drain).state());
    assertTrue(job(drain).why().contains("No majority agrees"), job(drain).why());
    assertWell(1, Set.of("n1", "n2", "n3"), "it has not moved");
    assertWell(2, Set.of("n1", "n2", "n4"), "it has moved");
  }

  @Test
  void aMergeCopiesNoReplicaWhoseRowsDiffer() throws InterruptedException {
    cluster(3);
    nodes.refuseVerifications(1);
    nodes.changeRows(String.valueOf(group(2).leader), 2, 77);
    var merge = submit(new JobSpec.Merge(1, 2));
    control.settle();
    assertTrue(job(merge).why().contains("partition 2 have different rows"), job(merge).why());

    var again = submit(new JobSpec.Merge(1, 2));
    control.settle();
    assertEquals(State.DONE, job(again).state());
  }

  @Test
  void aDeadNodesReplicasAreRebuiltByADrain() throws InterruptedException {
    cluster(4);
    nodes.stop("n2", true);
    control.pass(Duration.ofMinutes(1));
    var drain = submit(new JobSpec.Drain("n2"));
    control.settle();
    assertEquals(State.DONE, job(drain).state());
    for (long partitionId = 1; partitionId <= 3; partitionId++) {
      assertEquals(Set.of("n1", "n3", "n4"), group(partitionId).voters);
      assertTrue(nodes.holders(partitionId).contains("n2"), "it is on a disk that is away");
    }
    nodes.stop("n2", false);
    control.settle();
    for (long partitionId = 1; partitionId <= 3; partitionId++) {
      assertWell(partitionId, Set.of("n1", "n3", "n4"), "n2 is back");
    }
    assertEquals(List.of(), nodes.broken());
  }

  @Test
  void aDrainWithNowhereToGoIsRefusedOrFailsWithASentence() throws InterruptedException {
    cluster(3);
    var nowhere =
        "There is no node that the replica of partition 1 on n1 could go to: every living node"
            + " that takes replicas has one of that partition, or has reached its replica"
            + " limit. Start another storage node first.";
    var admission = new JobAdmission(control.reports());
    assertEquals(nowhere, admission.refusal(control.metadata(), new JobSpec.Drain("n1")));
    var drain = submit(new JobSpec.Drain("n1"));
    control.rounds(3);
    assertTrue(job(drain).runs(), "a node may still come");
    control.pass(Duration.ofMinutes(2));
    control.settle();
    assertEquals(nowhere, job(drain).why());
  }

  /** Each move would be valid alone. */
  @Test
  void ofTwoMovesIntoOneZoneTheSecondFails() throws InterruptedException {
    cluster(5);
    register("n6", "h6", "az4");
    control.rounds(1);
    var admission = new JobAdmission(control.reports());
    var into = new JobSpec.Move(1, "n3", "n4");
    var beside = new JobSpec.Move(1, "n2", "n6");
    assertNull(admission.refusal(control.metadata(), into));
    assertNull(admission.refusal(control.metadata(), beside));
    var first = submit(into);
    var second = submit(beside);
    control.settle();
    assertEquals(State.DONE, job(first).state());
    assertEquals(State.FAILED, job(second).state());
    assertEquals(
        "Partition 1 has a replica in az4 already, on n4: two in one zone would be lost together."
            + " az5 has room, on n5.",
        job(second).why());
    assertWell(1, Set.of("n1", "n2", "n4"), "the second changed nothing");
  }

  @Test
  void aDrainFindsAnotherZoneWhenOneWasTakenMeanwhile() throws InterruptedException {
    cluster(5);
    register("n6", "h6", "az4");
    control.rounds(1);
    nodes.stop("n6", true);
    submit(new JobSpec.Move(1, "n3", "n6"));
    var drain = submit(new JobSpec.Drain("n2"));
    control.rounds(3);
    assertTrue(
        control.metadata().runningJobs().stream()
            .anyMatch(job -> job.spec().equals(new JobSpec.Move(1, "n2", "n4"))),
        "it waits for the first");
    nodes.stop("n6", false);
    control.settle();
    assertEquals(State.DONE, job(drain).state());
    assertWell(1, Set.of("n1", "n5", "n6"), "n4 is in the zone of n6");
  }

  @Test
  void aMoveDoesNotPutTwoReplicasInOneZoneWhileAnotherHasRoom() throws InterruptedException {
    cluster(3);
    register("n4", "h4", "az1");
    control.rounds(1);
    var admission = new JobAdmission(control.reports());
    assertEquals(
        "Partition 1 has a replica in az1 already, on n1: two in one zone would be lost together."
            + " Only that one can go to n4.",
        admission.refusal(control.metadata(), new JobSpec.Move(1, "n2", "n4")));
    assertNull(admission.refusal(control.metadata(), new JobSpec.Move(1, "n1", "n4")));
    register("n5", "h5", "az2");
    control.rounds(1);
    var refusal = admission.refusal(control.metadata(), new JobSpec.Move(1, "n2", "n4"));
    assertTrue(String.valueOf(refusal).endsWith("az2 has room, on n5."), refusal);
    var drain = submit(new JobSpec.Drain("n2"));
    control.settle();
    assertEquals(State.DONE, job(drain).state());
    for (var partition : image().partitions().values()) {
      assertEquals(new TreeSet<>(Set.of("n1", "n3", "n5")), new TreeSet<>(partition.replicas()));
    }
  }
}
