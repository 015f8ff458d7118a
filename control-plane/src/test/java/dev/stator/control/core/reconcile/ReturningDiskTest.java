package dev.stator.control.core.reconcile;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.control.core.metadata.MetadataCommand.ReadmitNode;
import dev.stator.control.core.metadata.MetadataResult.Admitted;
import dev.stator.proto.node.OrderResult;
import dev.stator.proto.node.Registration;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** n4 replaces n1 at its address, and then n1's disk is mounted again. */
class ReturningDiskTest extends ControlPlaneFixture {
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theDiskCanReturnAfterAnyStepOfTheReplacement(boolean leftoversStop)
      throws InterruptedException {
    boolean finished = false;
    for (int steps = 0; !finished; steps++) {
      replaceFirstNode();
      control.crashAt(control.effects() + steps, /* after= */ true);
      finished = control.rounds(1) || lacksFirstNode();
      readmitFirstNode();
      for (long id = 1; id <= 3; id++) {
        if (leftoversStop && !group(id).voters.contains("n1")) {
          nodes.damage("n1", id);
        }
      }
      control.settle();

      for (long id = 1; id <= 3; id++) {
        String when = "partition " + id + " after " + steps + " steps";
        assertEquals(Set.of("n1", "n2", "n3"), Set.copyOf(partition(id).replicas()), when);
        assertEquals(Set.of("n1", "n2", "n3"), group(id).voters, when);
        assertFalse(nodes.isStopped("n1", id), when);
      }
      assertEquals(List.of(), nodes.broken());
    }
  }

  @Test
  void aStoppedLeftoverIsKeptWhileThePartitionHasNoMajority() throws InterruptedException {
    replaceFirstNode();
    control.settle();
    readmitFirstNode();
    nodes.damage("n1", 1);
    nodes.stop("n2", true);

    assertFalse(control.rounds(20));
    assertTrue(nodes.isStopped("n1", 1));
  }

  @Test
  void aRunningLeftoverIsRemovedOnceBeforeTheNodeJoins() throws InterruptedException {
    replaceFirstNode();
    control.settle();
    readmitFirstNode();
    nodes.loseLeader("n1");
    nodes.damage("n1", 2);

    control.settle();
    assertEquals(List.of("n1/1", "n1/2", "n1/3"), nodes.removals().stream().sorted().toList());
    assertEquals(Set.of("n1", "n2", "n3"), group(1).voters);
  }

  @Test
  void aLearnerIsKeptWhileItCatchesUp() throws InterruptedException {
    replaceFirstNode();
    nodes.loseLeader("n4");
    nodes.answerChange(new OrderResult.Refused("not caught up"));

    control.settle();
    assertEquals(List.of(), nodes.removals());
  }

  /** An empty replica could not catch up, and a recovery would have to wait until it is open. */
  @Test
  void theSuccessorGetsNoReplicaOfAPartitionWithoutAMajority() throws InterruptedException {
    replaceFirstNode();
    nodes.stop("n2", true);
    nodes.stop("n3", true);
    assertFalse(control.rounds(20));
    assertEquals(List.of(), nodes.status(image().nodes().get("n4")).replicas());
  }

  private boolean lacksFirstNode() {
    return control.metadata().replicas().on("n1").partitions().isEmpty();
  }

  private void replaceFirstNode() throws InterruptedException {
    cluster(3);
    nodes.stop("n1", true);
    control.pass(Duration.ofMinutes(1));
    register("n4", "h1", "az1");
  }

  private void readmitFirstNode() {
    nodes.stop("n4", true);
    control.pass(Duration.ofMinutes(1));
    nodes.stop("n1", false);
    var node =
        new Registration(image().clusterId(), "n1", "r", "az1", "h1", "h1:1", "h1:2", "", "");
    assertEquals(new Admitted("n1"), control.commit(new ReadmitNode(node)));
  }
}
