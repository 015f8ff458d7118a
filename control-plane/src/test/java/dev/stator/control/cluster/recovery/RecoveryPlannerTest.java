package dev.stator.control.cluster.recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.control.core.metadata.TestMetadata;
import dev.stator.model.Bytes;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.ClusterProperties;
import dev.stator.model.cluster.NodeRecord;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.cluster.VoterTransition;
import dev.stator.model.encryption.KeyUnavailableException;
import dev.stator.model.recovery.FaultCause;
import dev.stator.model.recovery.PartitionRecovery;
import dev.stator.model.recovery.PartitionRecovery.Phase;
import dev.stator.model.recovery.RecoveryOptions;
import dev.stator.model.recovery.RecoveryPlan;
import dev.stator.model.recovery.RecoveryPlan.Verdict;
import dev.stator.model.recovery.ReplicaState;
import dev.stator.model.recovery.ReplicaState.Condition;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class RecoveryPlannerTest {
  private static final List<String> FIVE = List.of("n1", "n2", "n3", "n4", "n5");
  private static final Bytes MIDDLE = Bytes.wrap(new byte[] {5});

  private List<PartitionRecord> partitions = List.of(partition(1, Bytes.EMPTY, null, 1));
  private ClusterProperties properties = ClusterProperties.EMPTY;
  private List<NodeRecord> replaced = List.of();
  private List<String> uncertain = List.of();
  private RecoveryOptions.Fallback fallback = RecoveryOptions.Fallback.REFUSE;

  @Test
  void aLaterTermWinsOverALongerLogUnlessTheOperatorChooses() {
    var longer = running("n1", 2, 90);
    var later = running("n4", 3, 50);
    assertEquals("n4", plan("", longer, later).survivorNode());
    assertEquals(List.of("n1", "n2", "n3", "n5"), plan("", longer, later).abandoned());
    assertEquals("n1", plan("n1", longer, later).survivorNode());
    assertEquals(Verdict.REFUSED, plan("n2", longer, later).verdict());
  }

  @Test
  void aMajorityThatRunsOrWillResumeIsNotRecovered() {
    var first = running("n1", 1, 9);
    var second = running("n2", 1, 9);
    assertEquals(Verdict.HAS_MAJORITY, plan("n1", first, second, running("n3", 1, 9)).verdict());
    assertEquals(
        Verdict.HAS_MAJORITY, plan("", first, second, closed("n3", Condition.WAITING)).verdict());
    assertEquals(
        Verdict.RECOVERABLE, plan("", first, second, closed("n3", Condition.STOPPED)).verdict());
  }

  @Test
  void onlyTheOperatorChoosesBetweenConflictingHistories() {
    var intact =
        new ReplicaState("n1", 1, Condition.CONFLICT, "", FIVE, 2, 1, 90, 90, 0, 0, 1, null);
    var replicas = new ReplicaState[] {intact, running("n2", 2, 50), running("n3", 2, 50)};
    assertEquals(Verdict.REFUSED, plan("", replicas).verdict());
    assertTrue(plan("", replicas).reason().contains("n1 ends at entry 90 of term 1"));
    assertEquals("n1", plan("n1", replicas).survivorNode());
    assertEquals("n2", plan("n2", replicas).survivorNode());

    fallback = RecoveryOptions.Fallback.EMPTY;
    assertEquals(Verdict.REFUSED, plan("n4", replicas).verdict());
  }

  @Test
  void aJointConfigurationNeedsBothMajorities() {
    var transition = VoterTransition.of(List.of("n4"), List.of("n3"));
    var newest =
        new ReplicaState(
            "n1",
            1,
            Condition.RUNNING,
            "",
            List.of("n1", "n2"),
            1,
            1,
            9,
            9,
            0,
            0,
            1,
            null,
            FaultCause.OTHER,
            transition);
    var source = running("n3", 1, 8);
    var target = running("n4", 1, 8);
    assertEquals(Verdict.HAS_MAJORITY, plan("", newest, running("n2", 1, 8)).verdict());
    assertEquals(Verdict.HAS_MAJORITY, plan("", newest, source, target).verdict());
    assertEquals(Verdict.RECOVERABLE, plan("", newest, source).verdict());
    assertEquals(Verdict.RECOVERABLE, plan("", newest, target).verdict());
  }

  @Test
  void aLearnerIsNoVoterButCanBeTheSurvivor() {
    assertEquals(
        "n6",
        plan("", running("n1", 1, 8), running("n2", 1, 8), running("n6", 1, 9)).survivorNode());
  }

  @Test
  void aNodeThatStillSendsHeartbeatsIsNotAbandoned() {
    uncertain = List.of("n2");
    assertEquals(Verdict.REFUSED, plan("", running("n1", 1, 9)).verdict());
  }

  @Test
  void aReplacedNodeThatCanReturnIsAbandonedToo() {
    replaced = List.of(new NodeRecord("n0", "r", "a", "h", "h:1", "h:2", "h:3", "n2", false));
    assertEquals(List.of("n0", "n2", "n3", "n4", "n5"), plan("", running("n1", 1, 9)).abandoned());
  }

  @Test
  void aStoppedSurvivorMustBeNamed() {
    var stopped = closed("n1", Condition.STOPPED);
    assertTrue(plan("", stopped).reason().contains("--from n1"));
    assertEquals("n1", plan("n1", stopped).survivorNode());
  }

  @Test
  void anAbandonedReplicaCanReplaceTheSurvivorOfAnUnfinishedRecovery() {
    recordRecovery(Phase.RECONCILING);
    var abandoned = closed("n2", Condition.ABANDONED);
    var leader =
        new ReplicaState("n1", 1, Condition.SERVING, "", List.of("n1"), 2, 2, 9, 9, 0, 0, 1, null);
    assertEquals(Verdict.IN_PROGRESS, plan("", leader, abandoned).verdict());
    assertEquals("n2", plan("n2", abandoned).survivorNode());
    assertEquals("n2", plan("n2", leader, abandoned).survivorNode());
  }

  @Test
  void afterARecoveryAnAbandonedReplicaIsTheLastChoice() {
    recordRecovery(Phase.REPLICATING);
    var abandoned = closed("n2", Condition.ABANDONED);
    assertEquals(Verdict.REFUSED, plan("n2", running("n1", 2, 9), abandoned).verdict());
    assertEquals(Verdict.REFUSED, plan("", running("n2", 1, 9)).verdict());
    assertTrue(plan("", abandoned).reason().contains("--from n2"));
    assertEquals("n2", plan("n2", abandoned).survivorNode());
    assertTrue(plan("n2", abandoned).reason().contains("lacks all writes since"));
  }

  @Test
  void aMissedSplitThatShowsOnlyAfterTheSurvivorIsOpenedCanBeRecovered() {
    partitions = List.of(partition(1, Bytes.EMPTY, MIDDLE, 2), partition(2, MIDDLE, null, 2));
    var whileClosed = planner("n1", closed("n1", Condition.STOPPED)).plan(List.of());
    assertEquals(
        List.of(Verdict.RECOVERABLE, Verdict.REFUSED),
        whileClosed.stream().map(RecoveryPlan::verdict).toList());

    recordRecovery(Phase.RECONCILING);
    var child = planner("", running("n1", 1, 9)).plan(List.of(2L)).getFirst();
    assertEquals("n1", child.survivorNode());
    assertTrue(child.reason().contains("split from partition 1"), child.reason());
  }

  @Test
  void aChildOfAMissedSplitIsRecoveredWithItsParent() {
    partitions = List.of(partition(1, Bytes.EMPTY, MIDDLE, 2), partition(2, MIDDLE, null, 2));
    var planner = planner("", running("n1", 1, 9));
    assertEquals(
        List.of("n1", "n1"),
        planner.plan(List.of()).stream().map(RecoveryPlan::survivorNode).toList());
    assertTrue(planner.plan(List.of(1L)).getFirst().reason().contains("Recover both together"));
  }

  @Test
  void aSurvivorIsTriedIfItsUnappliedEntriesCanHoldTheSplitOfARunningChild() {
    partitions = List.of(partition(1, Bytes.EMPTY, MIDDLE, 2), partition(2, MIDDLE, null, 2));
    fallback = RecoveryOptions.Fallback.REFILL;
    var child = new ReplicaState("n2", 2, Condition.SERVING, "", FIVE, 1, 1, 9, 9, 0, 0, 2, null);
    var restarted =
        new ReplicaState("n1", 1, Condition.RUNNING, "", FIVE, 1, 1, 9, 5, 0, 0, 1, null);
    assertEquals(Verdict.RECOVERABLE, plan("", restarted, child).verdict());
    assertEquals(Verdict.REFILLABLE, plan("", running("n1", 1, 9), child).verdict());

    recordRecovery(Phase.RECONCILING);
    assertEquals(Verdict.IN_PROGRESS, plan("", restarted, child).verdict());
    var unsplit = new ReplicaState("n1", 1, Condition.SERVING, "", FIVE, 2, 2, 9, 9, 0, 0, 1, null);
    assertEquals(Verdict.REFILLABLE, plan("", unsplit, child).verdict());
  }

  @Test
  void aSurvivorThatMissedAMergeIsRefused() {
    partitions = List.of(partition(1, Bytes.EMPTY, null, 3));
    var narrow =
        new ReplicaState("n1", 1, Condition.RUNNING, "", FIVE, 1, 1, 9, 9, 0, 0, 2, MIDDLE);
    assertTrue(plan("", narrow).reason().contains("predates a merge"));
  }

  @Test
  void onlyAPartitionWithoutAUsableSurvivorIsRefilled() {
    var stopped = closed("n1", Condition.STOPPED);
    assertTrue(plan("", stopped).reason().contains("--refill"));

    fallback = RecoveryOptions.Fallback.REFILL;
    assertEquals(Verdict.RECOVERABLE, plan("", stopped, running("n2", 1, 9)).verdict());
    assertEquals(Verdict.REFUSED, plan("", closed("n1", Condition.WAITING)).verdict());
    var other = ReplicaState.closed("n4", 77, Condition.STOPPED, "a fault");
    var refill = plan("", stopped, other);
    assertEquals(Verdict.REFILLABLE, refill.verdict());
    assertEquals("n4", refill.survivorNode(), "a node without an old replica");
    assertEquals(List.of("n1", "n2", "n3", "n5"), refill.abandoned());
    uncertain = List.of("n2");
    assertEquals(Verdict.REFUSED, plan("", stopped, other).verdict());
  }

  @Test
  void replicasThatWaitForAKeyAreReplacedOnlyIfThePartitionIsNamed() {
    String fault = new KeyUnavailableException(7).getMessage();
    var waiting =
        Stream.of("n1", "n2", "n3")
            .map(node ->
                ReplicaState.closed(node, 1, Condition.WAITING, fault)
                    .withCause(FaultCause.missingKey(7)))
            .toArray(ReplicaState[]::new);
    var named = List.of(1L);
    assertEquals(Verdict.HAS_MAJORITY, planner("", waiting).plan(named).getFirst().verdict());
    fallback = RecoveryOptions.Fallback.REFILL;
    assertEquals(Verdict.HAS_MAJORITY, plan("", waiting).verdict());
    assertTrue(plan("", waiting).reason().contains("name the partition"));
    assertEquals(Verdict.REFILLABLE, planner("", waiting).plan(named).getFirst().verdict());
    var survivor = planner("", waiting[0], waiting[1], running("n3", 1, 9)).plan(named).getFirst();
    assertEquals(Verdict.RECOVERABLE, survivor.verdict());
    assertEquals("n3", survivor.survivorNode());

    recordRecovery(Phase.PROMOTING);
    assertEquals(Verdict.IN_PROGRESS, plan("", waiting).verdict());
    assertEquals(Verdict.REFILLABLE, planner("", waiting).plan(named).getFirst().verdict());
  }

  @Test
  void aSurvivorThatMissedAMergeGivesWayToARefill() {
    partitions = List.of(partition(1, Bytes.EMPTY, null, 3));
    fallback = RecoveryOptions.Fallback.EMPTY;
    var narrow =
        new ReplicaState("n1", 1, Condition.RUNNING, "", FIVE, 1, 1, 9, 9, 0, 0, 2, MIDDLE);
    assertEquals(Verdict.REFILLABLE, plan("", narrow).verdict());

    recordRecovery(Phase.RECONCILING);
    var promoted =
        new ReplicaState("n1", 1, Condition.SERVING, "", FIVE, 2, 2, 9, 9, 0, 0, 2, MIDDLE);
    assertEquals(Verdict.REFILLABLE, plan("", promoted).verdict());
  }

  @Test
  void aChildIsNotRefilledWhileItsParentsSurvivorHasItsKeys() {
    partitions = List.of(partition(1, Bytes.EMPTY, MIDDLE, 2), partition(2, MIDDLE, null, 2));
    fallback = RecoveryOptions.Fallback.EMPTY;
    var child = planner("", running("n1", 1, 9)).plan(List.of(2L)).getFirst();
    assertEquals(Verdict.REFUSED, child.verdict());
  }

  @Test
  void aPartlyRefilledReplicaIsNoSurvivor() {
    recordRecovery(Phase.REFILLING);
    assertEquals(Verdict.REFUSED, plan("", running("n1", 2, 9)).verdict());
    assertEquals(Verdict.REFUSED, plan("n1", running("n1", 2, 9)).verdict());
    assertEquals(
        "n2", plan("n2", running("n1", 2, 9), closed("n2", Condition.ABANDONED)).survivorNode());
  }

  private void recordRecovery(Phase phase) {
    var recovery = new PartitionRecovery(1, phase, 1_000_001, "n1", 5, List.of("n2"));
    properties = properties.with(PartitionRecovery.key(1), recovery.encode());
  }

  private RecoveryPlan plan(String from, ReplicaState... replicas) {
    return planner(from, replicas).plan(List.of()).getFirst();
  }

  private RecoveryPlanner planner(String from, ReplicaState... replicas) {
    var nodes = new HashMap<String, NodeRecord>();
    FIVE.forEach(
        id -> nodes.put(id, new NodeRecord(id, "r", "a", "h", "h:1", "h:2", "h:3", null, false)));
    replaced.forEach(node -> nodes.put(node.nodeId(), node));
    var byStart = new TreeMap<Bytes, PartitionRecord>();
    partitions.forEach(partition -> byStart.put(partition.start(), partition));
    var image = new ClusterImage("test", 1, nodes, byStart, Map.of()).withProperties(properties);
    var metadata = TestMetadata.of(image);
    var byNode = Stream.of(replicas).collect(Collectors.groupingBy(ReplicaState::nodeId));
    return new RecoveryPlanner(
        metadata,
        new ReplicaSurvey(byNode, uncertain),
        new RecoveryOptions(from, fallback, List.of()));
  }

  private static PartitionRecord partition(long id, Bytes start, @Nullable Bytes end, long epoch) {
    return new PartitionRecord(id, start, end, epoch, FIVE, "n1", true);
  }

  private static ReplicaState running(String nodeId, long term, long index) {
    return new ReplicaState(
        nodeId, 1, Condition.RUNNING, "", FIVE, term, term, index, index, 0, 0, 1, null);
  }

  private static ReplicaState closed(String nodeId, Condition condition) {
    return ReplicaState.closed(nodeId, 1, condition, "a fault");
  }
}
