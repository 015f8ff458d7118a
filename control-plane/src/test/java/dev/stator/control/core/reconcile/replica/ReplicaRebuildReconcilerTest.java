package dev.stator.control.core.reconcile.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.control.core.metadata.MetadataCommand;
import dev.stator.control.core.metadata.MetadataResult;
import dev.stator.control.core.reconcile.ControlPlaneFixture;
import dev.stator.control.core.reconcile.Keys;
import dev.stator.control.core.reconcile.PartitionLeaders;
import dev.stator.control.core.reconcile.Reconciler.Work;
import dev.stator.model.Bytes;
import dev.stator.model.cluster.JobSpec;
import dev.stator.model.cluster.NodeRecord;
import dev.stator.model.cluster.PropertyChange;
import dev.stator.model.encryption.CustomerKey;
import dev.stator.model.encryption.EncryptionState;
import dev.stator.model.encryption.KeyAccess;
import dev.stator.model.encryption.KeyRing;
import dev.stator.model.encryption.KeySource;
import dev.stator.model.encryption.KeyUnavailableException;
import dev.stator.model.encryption.TableKeys;
import dev.stator.model.encryption.WrappedKey;
import dev.stator.model.version.UnsupportedVersionException;
import dev.stator.model.version.VersionRange;
import dev.stator.proto.node.FaultCauseCodec;
import dev.stator.proto.node.NodeReport;
import dev.stator.proto.node.OrderResult;
import dev.stator.proto.node.ReplicaReport;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the period between an order and the report that confirms it. */
class ReplicaRebuildReconcilerTest extends ControlPlaneFixture {
  private long nowNanos;

  @Test
  void whatWasDoneIsNotOrderedAgainBeforeItCanBeReported() throws InterruptedException {
    cluster(3);
    var reconciler =
        new ReplicaRebuildReconciler(
            control.reports(), new PartitionLeaders(control.reports()), () -> nowNanos);
    lose("n3");
    report();
    assertEquals(List.of(), reconciler.due(control.metadata()), "it may come back by itself");
    pass(Duration.ofSeconds(2));

    var due = reconciler.due(control.metadata());
    assertEquals(1, due.size());
    assertTrue(due.getFirst().step().run(control));
    assertEquals(Set.of("n1", "n2", "n3"), group(1).voters);
    assertEquals(List.of(), reconciler.due(control.metadata()));
    pass(Duration.ofSeconds(3));
    assertEquals(1, reconciler.due(control.metadata()).size(), "it was lost again");

    report();
    assertEquals(List.of(), reconciler.due(control.metadata()));
  }

  /** The partition runs one work item at a time, so a waiting check would block the repair. */
  @Test
  @Timeout(60)
  void theCheckForAStoppedReplicaDoesNotWaitForAMissingOne() throws InterruptedException {
    cluster(3);
    var reconciler =
        new ReplicaRebuildReconciler(
            control.reports(), new PartitionLeaders(control.reports()), () -> nowNanos);
    lose("n3");
    nodes.damage("n2", 1);
    report();
    assertEquals(List.of(), reconciler.due(control.metadata()));
    pass(Duration.ofSeconds(2));

    var due = reconciler.due(control.metadata());
    assertEquals(List.of("rebuild/1/n2", "rebuild/1/n3"), due.stream().map(Work::name).toList());
    assertFalse(due.getFirst().step().run(control), "only the leader has the rows");
    assertTrue(nodes.holders(1).contains("n2"));
    assertTrue(due.getLast().step().run(control));
    assertTrue(due.getFirst().step().run(control));
    assertFalse(nodes.isStopped("n2", 1));
    assertEquals(Set.of("n1", "n2", "n3"), group(1).voters);
  }

  @Test
  void aReplicaThatReopensDuringTheCheckIsKept() throws InterruptedException {
    cluster(3);
    nodes.damage("n2", 1);
    nodes.onVerify(() -> nodes.reopen("n2", 1));
    control.rounds(10);
    assertFalse(nodes.isStopped("n2", 1));
    assertFalse(nodes.hasLeft("n2", 1));
  }

  @Test
  void aStoppedReplicaIsRebuiltWhenAnotherHasMissedASplit() throws InterruptedException {
    cluster(3);
    nodes.forget("n3", 1);
    nodes.damage("n2", 1);
    group(1).leader = null;
    control.settle();
    assertFalse(nodes.isStopped("n2", 1));
    assertFalse(nodes.hasLeft("n3", 1), "the majority needs its vote");
    assertWell(1, Set.of("n1", "n2", "n3"), "after the rebuild");
    assertEquals(List.of(), nodes.broken());
  }

  /** The group needs three of its four voters, so it would not survive the loss of a node. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aVoterThatMissedASplitIsCopiedDuringAMove(boolean hasLeader) throws InterruptedException {
    cluster(3);
    register("n4", "host4", node("n1").az());
    submit(new JobSpec.Move(1, "n1", "n4"));
    group(1).voters.add("n4");
    group(1).leader = hasLeader ? "n2" : null;
    nodes.forget("n3", 1);
    var reconciler =
        new ReplicaRebuildReconciler(
            control.reports(), new PartitionLeaders(control.reports()), () -> nowNanos);
    report();
    assertEquals(List.of(), reconciler.due(control.metadata()));
    pass(Duration.ofSeconds(15));

    var due = reconciler.due(control.metadata());

    assertEquals(List.of("rebuild/1/n3"), due.stream().map(Work::name).toList());
    assertTrue(due.getFirst().step().run(control));
    assertTrue(nodes.holders(1).contains("n3"));
    assertEquals(Set.of("n1", "n2", "n3", "n4"), group(1).voters);
  }

  @Test
  void aCopyIsNotRepeatedForANodeThatNoLongerVotes() throws InterruptedException {
    cluster(3);
    group(1).voters.remove("n3");
    group(1).leader = null;
    nodes.forget("n3", 1);
    var reconciler =
        new ReplicaRebuildReconciler(
            control.reports(), new PartitionLeaders(control.reports()), () -> nowNanos);
    report();
    assertEquals(List.of(), reconciler.due(control.metadata()));
    pass(Duration.ofSeconds(15));

    assertFalse(reconciler.due(control.metadata()).getFirst().step().run(control));

    pass(Duration.ofMinutes(1));
    assertEquals(List.of(), reconciler.due(control.metadata()));
    group(1).leader = "n1";
    report();
    assertTrue(reconciler.due(control.metadata()).getFirst().step().run(control));
    assertEquals(Set.of("n1", "n2", "n3"), group(1).voters);
  }

  @Test
  void aReplicaThatNeedsANewerReleaseIsNotRebuilt() throws InterruptedException {
    cluster(3);
    assertEquals(1, dueAfterStop("checksum mismatch"));
    var tooNew = new UnsupportedVersionException("Partition 1", 3, new VersionRange(1, 2));
    assertEquals(0, dueAfterStop(String.valueOf(tooNew.getMessage())));
  }

  @Test
  void aReplicaThatWaitsForADataKeyIsNotRebuilt() throws InterruptedException {
    cluster(3);
    assertEquals(0, dueAfterStop(String.valueOf(new KeyUnavailableException(7).getMessage())));
  }

  @Test
  void aReplicaThatNeedsARevokedDeletedOrDestroyedKeyIsRebuilt() throws InterruptedException {
    cluster(3);
    create("Orders", 0x01000000);
    control.settle();
    put(EncryptionState.CLUSTER_KEY, ring(2, WrappedKey.EXTERNAL).encode());
    put(EncryptionState.LAST_KEY_ID, "5");
    var live = new TableKeys(table("Orders").tableUuid(), 0x01000000, "mine", false, ring(4, 3));
    put(live.property(), live.encode());
    var deleted = new TableKeys("deleted", 0x02000000, "mine", false, ring(5, 3));
    put(deleted.property(), deleted.encode());

    for (var access : KeyAccess.values()) {
      var key =
          new CustomerKey(
              "mine", new KeySource.Local("/key"), access, 0, "", ring(3, WrappedKey.EXTERNAL));
      put(key.property(), key.encode());
      assertEquals(access == KeyAccess.REVOKED ? 1 : 0, dueWithoutKey(4), access.name());
      assertEquals(1, dueWithoutKey(5), "the key of a deleted table");
    }
    assertEquals(1, dueWithoutKey(1), "a destroyed version");
    assertEquals(0, dueWithoutKey(2), "the cluster key");
    assertEquals(0, dueWithoutKey(KeyUnavailableException.CLUSTER_KEY), "no cluster key yet");
    assertEquals(0, dueWithoutKey(6), "a key from a newer map");
  }

  private static KeyRing ring(int keyId, int wrapperId) {
    return KeyRing.of(new WrappedKey(keyId, wrapperId, 0, "x"));
  }

  private void put(String property, String value) {
    var change = new MetadataCommand.ChangeProperties(List.of(PropertyChange.put(property, value)));
    assertInstanceOf(MetadataResult.Done.class, control.commit(change));
  }

  private int dueWithoutKey(int keyId) {
    return dueAfterStop(String.valueOf(new KeyUnavailableException(keyId).getMessage()));
  }

  /** Returns the number of rebuilds that are due a minute after n3 has reported the fault. */
  private int dueAfterStop(String fault) {
    var reconciler =
        new ReplicaRebuildReconciler(
            control.reports(), new PartitionLeaders(control.reports()), () -> nowNanos);
    report();
    var stopped =
        new ReplicaReport(
                1,
                "FOLLOWER",
                null,
                false,
                1,
                1,
                1,
                List.of(),
                0,
                false,
                1,
                Bytes.EMPTY,
                null,
                0,
                0,
                0,
                fault)
            .withCause(FaultCauseCodec.decode(fault));
    control.reports().reported(new NodeReport("n3", 0, List.of(stopped)));
    assertEquals(List.of(), reconciler.due(control.metadata()));
    pass(Duration.ofMinutes(1));
    return (int)
        reconciler.due(control.metadata()).stream()
            .filter(work -> work.name().equals("rebuild/1/n3"))
            .count();
  }

  private void pass(Duration time) {
    nowNanos += time.toNanos();
  }

  private void report() {
    nodes.reports().forEach(control.reports()::reported);
  }

  /** Creates the state that a control plane crash leaves in the middle of a rebuild. */
  private void lose(String nodeId) {
    var image = image();
    var others =
        image.nodes().values().stream()
            .filter(node -> !node.nodeId().equals(nodeId))
            .map(Keys::peer)
            .toList();
    var leader = node(String.valueOf(group(1).leader));
    assertEquals(new OrderResult.Done(), nodes.changeVoters(leader, 1, others));
    assertEquals(new OrderResult.Done(), nodes.removeReplica(node(nodeId), 1));
  }

  private NodeRecord node(String nodeId) {
    var node = image().nodes().get(nodeId);
    assertNotNull(node);
    return node;
  }
}
