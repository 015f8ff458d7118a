package dev.stator.control.placement.job;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.stator.control.core.metadata.MetadataCommand;
import dev.stator.control.core.nodes.NodeReports;
import dev.stator.control.core.reconcile.ControlPlaneFixture;
import dev.stator.model.cluster.JobRecord.State;
import dev.stator.model.cluster.JobSpec;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.cluster.VoterTransition;
import dev.stator.proto.node.OrderResult;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Jobs release their partition, with the right voters, when a node is lost at an awkward moment.
 */
class NodeLossTest extends ControlPlaneFixture {

  @Test
  void aTargetThatDiesAsAVoterIsRemovedAndTheSourceStays() throws InterruptedException {
    cluster(4);
    addVoter("n4");
    kill("n4");
    var move = submit(new JobSpec.Move(1, "n3", "n4"));

    control.rounds(3);
    assertEquals(Set.of("n1", "n2", "n3"), group(1).voters);
    control.pass(Duration.ofMinutes(2));
    control.settle();

    assertEquals(State.FAILED, job(move).state());
    nodes.stop("n4", false);
    control.settle();
    assertWell(1, Set.of("n1", "n2", "n3"), "n4 is back");
    assertEquals(List.of(), nodes.broken());
  }

  @Test
  void aTargetThatStopsAfterTheDeadSourceHasLeftIsRebuilt() throws InterruptedException {
    cluster(4);
    kill("n3");
    addVoter("n4");
    group(1).voters.remove("n3");
    nodes.damage("n4", 1);
    var move = submit(new JobSpec.Move(1, "n3", "n4"));

    control.settle();

    assertEquals(State.DONE, job(move).state());
    assertEquals(Set.of("n1", "n2", "n4"), group(1).voters);
    assertFalse(nodes.isStopped("n4", 1));
    assertEquals(List.of(), nodes.broken());
  }

  /** A new leader of the partition ends a joint configuration by itself. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void nothingIsOrderedDuringAJointConfiguration(boolean jobRuns) throws InterruptedException {
    cluster(4);
    addVoter("n4");
    group(1).voters.removeAll(Set.of("n3", "n4"));
    group(1).transition = VoterTransition.of(List.of("n4"), List.of("n3"));
    if (jobRuns) {
      submit(new JobSpec.Move(1, "n3", "n4"));
    }

    for (int round = 0; round < 4; round++) {
      control.rounds(1);
      control.pass(Duration.ofSeconds(10));
    }
    assertEquals(List.of(), nodes.broken());
    assertEquals(List.of(), nodes.removals());

    group(1).transition = VoterTransition.NONE;
    group(1).voters.add("n4");
    control.settle();
    assertWell(1, Set.of("n1", "n2", jobRuns ? "n4" : "n3"), "the change has ended");
  }

  @Test
  void aVoterLeftByAFailedMoveIsRemoved() throws InterruptedException {
    cluster(4);
    addVoter("n4");

    control.settle();

    assertWell(1, Set.of("n1", "n2", "n3"), "n4 has left");
    assertEquals(List.of(), nodes.broken());
  }

  @Test
  void aMoveFirstRemovesAVoterLeftByAnEarlierMove() throws InterruptedException {
    cluster(5);
    addVoter("n4");
    submit(new JobSpec.Move(1, "n3", "n5"));

    control.settle();

    assertWell(1, Set.of("n1", "n2", "n5"), "n3 and n4 have left");
    assertEquals(List.of(), nodes.broken());
  }

  @Test
  void aVoterLeftByAnEarlierMoveStaysWhileTheMajorityNeedsIt() throws InterruptedException {
    cluster(6);
    kill("n2");
    kill("n3");
    addVoter("n4");
    group(1).voters.remove("n3");

    var first = submit(new JobSpec.Move(1, "n2", "n5"));
    var second = submit(new JobSpec.Move(1, "n3", "n6"));
    control.settle();

    assertEquals(State.DONE, job(first).state());
    assertEquals(State.DONE, job(second).state());
    assertEquals(Set.of("n1", "n5", "n6"), group(1).voters);
    assertEquals(List.of(), nodes.broken());
  }

  @Test
  void aMoveDoesNotWaitForANodeThatDiedDuringARebuild() throws InterruptedException {
    cluster(5);
    group(1).voters.remove("n3");
    kill("n3");
    var move = submit(new JobSpec.Move(1, "n2", "n4"));
    var rebuild = submit(new JobSpec.Move(1, "n3", "n5"));

    control.settle();

    assertEquals(State.DONE, job(move).state());
    assertEquals(State.DONE, job(rebuild).state());
    assertEquals(Set.of("n1", "n4", "n5"), group(1).voters);
    assertEquals(List.of(), nodes.broken());
  }

  @Test
  void aLeaderWithoutAnotherSuccessorHandsOverToTheTargetAndKeepsTheOtherVoters()
      throws InterruptedException {
    cluster(4);
    nodes.damage("n2", 1);
    nodes.damage("n3", 1);
    var move = submit(new JobSpec.Move(1, "n1", "n4"));

    control.rounds(3);

    assertEquals(State.DONE, job(move).state());
    assertEquals(Set.of("n2", "n3", "n4"), group(1).voters);
    assertEquals(List.of(), nodes.broken());
  }

  @Test
  void aReplicaOfAMergedPartitionIsRemovedAfterItsJobIsForgotten() throws InterruptedException {
    cluster(3);
    kill("n3");
    var merge = submit(new JobSpec.Merge(1, 2));
    control.settle();
    while (control.metadata().jobs().containsKey(merge)) {
      submit(new JobSpec.Undrain("n1"));
    }

    nodes.stop("n3", false);
    control.settle();

    assertEquals(Set.of(), nodes.holders(2));
  }

  @Test
  void anAutomaticMergeIsCancelledWhenANodeFallsSilent() throws InterruptedException {
    cluster(3);
    submitAutomatic(new JobSpec.Split(1, null, 0));
    control.settle();
    var merge = submitAutomatic(new JobSpec.Merge(1, 4));
    kill("n3");

    control.settle();

    assertEquals("The merge was cancelled.", job(merge).why());
    assertEquals(4, image().partitions().size());
  }

  @Test
  void aDrainWaitsForAReplicaThatIsOnItsWayToTheNode() throws InterruptedException {
    cluster(4);
    nodes.answerChange(new OrderResult.Refused("not yet"));
    submit(new JobSpec.Move(1, "n3", "n4"));
    var drain = submit(new JobSpec.Drain("n4"));

    control.settle();

    assertEquals(State.DONE, job(drain).state());
    assertWell(1, Set.of("n1", "n2", "n3"), "n4 is empty");
  }

  @Test
  void tablesAreCreatedPreSplitAndDeletedWithoutADeadNode() throws InterruptedException {
    cluster(3);
    kill("n1");

    create("Music", 0x10000000, 2);
    control.settle();
    assertEquals(TableRecord.Status.ACTIVE, table("Music").status());
    assertEquals(6, image().partitions().size());

    control.commit(new MetadataCommand.DeleteTable(key("Music"), table("Music").revision()));
    control.settle();
    assertEquals(Map.of(), image().tables());
  }

  private void kill(String nodeId) {
    nodes.stop(nodeId, true);
    control.pass(NodeReports.SILENCE_MAX.plusSeconds(1));
  }

  /** Makes the node a voter of partition 1 without telling the map, as a move does midway. */
  private void addVoter(String nodeId) {
    var node = Objects.requireNonNull(image().nodes().get(nodeId));
    nodes.createReplica(node, partition(1), List.of(), false);
    group(1).voters.add(nodeId);
  }
}
