package dev.stator.control.cluster.recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.control.core.metadata.MetadataCommand;
import dev.stator.control.core.metadata.MetadataCommand.ChangeReplicas;
import dev.stator.control.core.metadata.MetadataCommand.SubmitJob;
import dev.stator.control.core.metadata.MetadataResult;
import dev.stator.control.core.reconcile.ControlPlaneFixture;
import dev.stator.control.core.reconcile.Placement;
import dev.stator.model.cluster.JobSpec;
import dev.stator.model.cluster.PropertyChange;
import dev.stator.model.cluster.RestorePoint;
import dev.stator.model.global.link.DataHistory;
import dev.stator.model.global.link.MembershipRules;
import dev.stator.model.global.link.ReplicationState;
import dev.stator.model.global.link.Watermarks;
import dev.stator.model.load.LoadTarget;
import dev.stator.model.recovery.PartitionRecovery;
import dev.stator.model.recovery.PartitionRecovery.Phase;
import dev.stator.model.recovery.ResumeOrder;
import dev.stator.model.table.Derived;
import dev.stator.model.table.KeyAttribute;
import dev.stator.model.table.KeyType;
import dev.stator.model.table.ReplicaIdentity;
import dev.stator.model.table.TableSchema;
import dev.stator.proto.global.LinkCodec;
import dev.stator.proto.node.OrderResult;
import dev.stator.proto.recovery.CopyBack;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that no last copy of a partition is deleted, and what precedes its first new write. */
class RecoveryReconcilerTest extends ControlPlaneFixture {
  private static final Set<String> ALL = Set.of("n1", "n2", "n3");

  @BeforeEach
  void threeNodes() throws InterruptedException {
    cluster(3);
  }

  @Test
  void returningNodesGetNewReplicas() throws InterruptedException {
    recoverFromN1();
    reconcile(12);
    assertWell(1, ALL, "after the recovery");
    assertEquals(Phase.DONE, recovery().phase());
    assertEquals(List.of(), recovery().abandoned());
    assertEquals(List.of(), nodes.broken());
    assertEquals(0, nodes.deletions, "the abandoned replicas may have the only copy of a write");
  }

  @Test
  void abandonedReplicasAreKeptIfTheSurvivorHasJustFailed() throws InterruptedException {
    recoverFromN1();
    nodes.stop("n1", true);
    reconcile(12);
    assertEquals(ALL, nodes.holders(1));
    assertEquals(List.of("n2", "n3"), recovery().abandoned());
  }

  @Test
  void oneAbandonedReplicaIsKeptUntilThereIsASecondVoter() throws InterruptedException {
    recoverFromN1();
    nodes.answerChange(new OrderResult.Refused("n2 has not caught up"));
    reconcile(3);
    assertEquals(List.of("n1", "n2"), partition(1).replicas());
    assertEquals(List.of("n3"), recovery().abandoned());
  }

  @Test
  void aDrainDoesNotChooseANodeWithAnAbandonedReplica() {
    recoverFromN1();
    assertNull(Placement.target(control.metadata(), partition(1), "n1", control.reports()));
  }

  @Test
  void aPartitionThatLacksReplicasIsNotMerged() throws InterruptedException {
    recoverFromN1();
    var merge = new SubmitJob(new JobSpec.Merge(1, 2), "");
    assertInstanceOf(MetadataResult.Refused.class, control.commit(merge));
    reconcile(12);
    assertInstanceOf(MetadataResult.Job.class, control.commit(merge));
  }

  @Test
  void aRangeThatWaitsForOtherRegionsIsNotMergedUntilItsTableIsGone() throws InterruptedException {
    var gone = new LoadTarget("1", "a", "Gone", "uuid");
    var copy = new CopyBack(gone, 7, 2, 1, partition(2).range(), null, 0, Map.of(), false);
    var _ = control.commit(new MetadataCommand.ChangeProperties(List.of(copy.put())));
    var merge = new SubmitJob(new JobSpec.Merge(1, 2), "");
    assertInstanceOf(MetadataResult.Refused.class, control.commit(merge));

    reconcile(1);

    assertInstanceOf(MetadataResult.Job.class, control.commit(merge));
  }

  @Test
  void aMergedReplicaIsKeptWhileItsRowsHaveNoLeader() throws InterruptedException {
    group(1).leader = "n1";
    group(2).leader = "n1";
    nodes.stop("n3", true);
    control.pass(Duration.ofMinutes(1));
    submit(new JobSpec.Merge(1, 2));
    var _ = control.rounds(20);
    assertNull(image().partition(2));

    nodes.stop("n1", true);
    nodes.stop("n2", true);
    control.pass(Duration.ofMinutes(1));
    nodes.stop("n3", false);
    var _ = control.rounds(5);
    assertTrue(nodes.holders(2).contains("n3"));

    nodes.stop("n1", false);
    nodes.stop("n2", false);
    group(1).leader = "n1";
    var _ = control.rounds(20);
    assertEquals(Set.of(), nodes.holders(2));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aSurvivorWritesNoVersionThatOtherRegionsWouldDiscard(boolean restored)
      throws InterruptedException {
    var schema =
        new TableSchema(0x02000000, 1, "Orders", new KeyAttribute("pk", KeyType.S), null)
            .with(Derived.NOTHING.withReplica(new ReplicaIdentity("r", 1, true)));
    var _ =
        control.commit(
            new MetadataCommand.CreateTable("000000000000", "r", schema, "uuid", "{}", 1));
    control.settle();
    var state =
        MembershipRules.initial("r", 1, new DataHistory(0, 0), 1)
            .with(new Watermarks(900, 800, 700));
    var _ =
        control.commit(
            new MetadataCommand.ChangeProperties(
                List.of(
                    PropertyChange.put(
                        ReplicationState.PROPERTY_PREFIX + "id/1/" + schema.tableId(),
                        LinkCodec.toText(state)),
                    PropertyChange.put(
                        RestorePoint.KEY,
                        new RestorePoint(restored ? 1 : 0, 0, 0, 0, 0, 0).format()))));
    recoverFromN1(1, Phase.RECONCILING);

    reconcile(1);

    assertEquals(Phase.REPLICATING, recovery().phase());
    assertEquals(901, group(1).clock);
    var hold = CopyBack.ofFloors(table("Orders"), recovery(), partition(1).range());
    assertEquals(restored ? List.of(hold) : List.of(), CopyBack.all(image().propertySet()));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aSurvivorIsUnfrozenOnlyIfItsLeftNeighbourLacksItsRange(boolean merged)
      throws InterruptedException {
    group(1).rangeEpoch += merged ? 1 : 0;
    recoverFromN1(2, Phase.RECONCILING);
    reconcile(1);
    assertEquals(
        new ResumeOrder(2, recovery().term(), control.metadata().nextJob(), !merged),
        group(2).lastResume);
  }

  @Test
  void aRunningMergeIsNeitherCancelledNorUnfrozen() throws InterruptedException {
    long jobId = submit(new JobSpec.Merge(1, 2));
    recoverFromN1(1, Phase.RECONCILING);
    recoverFromN1(2, Phase.RECONCILING);
    reconcile(2);
    assertEquals(new ResumeOrder(1, recovery().term(), jobId, false), group(1).lastResume);
    assertNull(group(2).lastResume);
  }

  /** Leaves partition 1 serving from n1 alone. */
  private void recoverFromN1() {
    recoverFromN1(1, Phase.REPLICATING);
  }

  private void recoverFromN1(long id, Phase phase) {
    group(id).voters.retainAll(Set.of("n1"));
    group(id).leader = "n1";
    var recovery =
        new PartitionRecovery(id, phase, PartitionRecovery.TERM_GAP, "n1", 3, List.of("n2", "n3"));
    var change = new ChangeReplicas.Change(id, partition(id).replicas(), List.of("n1"));
    assertInstanceOf(
        MetadataResult.Done.class,
        control.commit(new ChangeReplicas(List.of(change), List.of(recovery.replacing(null)))));
    sendHeartbeats();
  }

  private void reconcile(int rounds) throws InterruptedException {
    var reconciler = new RecoveryReconciler(control.reports());
    for (int round = 0; round < rounds; round++) {
      sendHeartbeats();
      for (var work : reconciler.due(control.metadata())) {
        var _ = work.step().run(control);
      }
    }
  }

  private void sendHeartbeats() {
    for (var node : image().nodes().values()) {
      var report = nodes.status(node);
      if (report != null) {
        control.reports().reported(report);
      }
    }
  }

  private PartitionRecovery recovery() {
    return PartitionRecovery.all(image().propertySet()).getFirst();
  }
}
