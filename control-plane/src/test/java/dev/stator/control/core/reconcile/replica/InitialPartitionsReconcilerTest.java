package dev.stator.control.core.reconcile.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.control.core.metadata.MetadataCommand.AdmitNode;
import dev.stator.control.core.metadata.MetadataCommand.CutKeyspace;
import dev.stator.control.core.reconcile.ControlPlaneFixture;
import dev.stator.control.core.reconcile.Keys;
import dev.stator.control.core.reconcile.Placement;
import dev.stator.proto.node.Registration;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class InitialPartitionsReconcilerTest extends ControlPlaneFixture {
  @Test
  void aNodeThatNeverReceivedItsIdGetsNoPartition() throws Exception {
    registerThree();
    nodes.wipe("n3");
    control.reports().registered("n3");
    control.rounds(3);
    assertTrue(image().partitions().isEmpty());

    register("n4", "h3", "az3");
    control.settle();
    assertWell(1, Set.of("n1", "n2", "n4"), "after the second registration");
  }

  @Test
  void aPartitionThatNeverStartedMovesToTheSuccessorsOfItsNodes() throws Exception {
    for (int crash = 0; crash < 8; crash++) {
      assignPartition();
      List.of(1, 2, 3).forEach(this::replace);
      control.crashAt(control.effects() + crash, true);
      control.settle();
      assertTrue(partition(1).active());
      assertWell(1, Set.of("n4", "n5", "n6"), "crash " + crash);
      assertEquals(List.of(), nodes.broken());
    }
  }

  @Test
  void aVoterThatMayHaveALogPreventsASecondStart() throws Exception {
    assignPartition();
    var voters = List.copyOf(image().nodes().values());
    var third = voters.stream().filter(node -> node.nodeId().equals("n3")).findAny().orElseThrow();
    nodes.createReplica(third, partition(1), voters.stream().map(Keys::peer).toList(), false);
    nodes.term = 0; // no election yet, but n3 knows only the earlier voters
    List.of(1, 2).forEach(this::replace);
    for (boolean down : List.of(true, false)) {
      nodes.stop("n3", down);
      assertFalse(control.rounds(5));
      assertEquals(Set.of("n1", "n2", "n3"), Set.copyOf(partition(1).replicas()));
    }
  }

  @Test
  void zonesThatDifferOnlyInTheirRegionCountOnceTheNodesCouldHaveCorrectedIt() throws Exception {
    cluster(0);
    register("n1", "h1", "A");
    register("n2", "h2", "B");
    control.commit(
        new AdmitNode(new Registration("", "", "other", "A", "h3", "h3:1", "h3:2", "", "")));
    nodes.start("n3");
    control.rounds(3);
    assertTrue(image().partitions().isEmpty());

    for (int second = 0; second < 20; second++) {
      control.pass(Duration.ofSeconds(1));
      control.settle();
    }
    assertFalse(image().partitions().isEmpty());
  }

  private void registerThree() throws InterruptedException {
    cluster(0);
    List.of(1, 2, 3).forEach(i -> register("n" + i, "h" + i, "az" + i));
  }

  private void assignPartition() throws InterruptedException {
    registerThree();
    control.commit(
        new CutKeyspace(Placement.initial(List.copyOf(image().nodes().values()), 1, 3, _ -> 128)));
  }

  private void replace(int node) {
    nodes.wipe("n" + node);
    register("n" + (node + 3), "h" + node, "az" + node);
  }
}
