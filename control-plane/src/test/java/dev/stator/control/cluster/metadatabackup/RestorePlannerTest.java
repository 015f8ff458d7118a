package dev.stator.control.cluster.metadatabackup;

import static dev.stator.control.cluster.metadatabackup.Samples.partition;
import static dev.stator.control.cluster.metadatabackup.Samples.replica;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.control.core.metadata.Metadata;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.JobRecord;
import dev.stator.model.cluster.JobSpec;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.cluster.RestorePoint;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.membership.RemovedNodes;
import dev.stator.proto.node.NodeReport;
import dev.stator.proto.node.NodeSurvey;
import dev.stator.proto.node.ReplicaReport;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class RestorePlannerTest {
  private final PartitionRecord left = partition(1, "", "80", 1);
  private final PartitionRecord right = partition(2, "80", "", 1);
  private final ClusterImage backupMap =
      Samples.map(40, List.of(left, right), Samples.table("Orders", 0x10000001));

  // What the nodes answer.
  private ClusterImage map = backupMap;
  private List<String> answering = List.of("n1", "n2", "n3", "n4");
  private List<ReplicaReport> replicas = List.of(replica(left, true), replica(right, true));
  private Set<NodeSurvey.Table> tables = Set.of();
  private Set<Integer> dropped = Set.of();
  private List<NodeSurvey.Job> jobs = List.of();
  private boolean hasLeader;
  private long cachedVersion = backupMap.version();

  private MetadataBackup backup = Samples.backup(backupMap);

  private RestorePlan plan() {
    return RestorePlanner.plan(backup, survey(), 1_000);
  }

  private ClusterSurvey survey() {
    var nodes = new TreeMap<String, NodeSurvey>();
    for (String id : answering) {
      nodes.put(
          id,
          new NodeSurvey(
              "cluster",
              Samples.node(id),
              cachedVersion,
              new NodeReport(id, 0, replicas),
              hasLeader,
              5_000_000,
              tables,
              dropped,
              jobs));
    }
    return new ClusterSurvey(map, nodes, Map.of());
  }

  private Metadata restored() {
    return plan().state().metadata();
  }

  private List<PartitionRecord> partitions() {
    return List.copyOf(restored().image().partitions().values());
  }

  private void assertRefused(String expected) {
    String message = assertThrows(RestoreRefusedException.class, this::plan).getMessage();
    assertTrue(message.contains(expected), message);
  }

  private void assertRisks(String... expected) {
    var risks = plan().risks();
    assertEquals(expected.length, risks.size(), risks::toString);
    for (int i = 0; i < expected.length; i++) {
      assertTrue(risks.get(i).contains(expected[i]), risks::toString);
    }
  }

  @Test
  void anUnchangedClusterKeepsItsMapAndDropsTheBackupsJobs() {
    assertEquals(List.of(left, right), partitions());
    assertEquals(List.of(), plan().recovered());
    assertEquals(Map.of(), restored().jobs());
    assertRisks();
  }

  @Test
  void aSplitThatNoMapShowsIsTakenFromTheReplicas() {
    var parent = partition(2, "80", "c0", 2);
    var child = partition(50_000, "c0", "", 2);
    replicas =
        List.of(
            replica(left, true),
            replica(right, false),
            replica(parent, true),
            replica(child, true));
    assertEquals(List.of(left, parent, child), partitions());
    assertTrue(restored().nextPartition() > 60_000);
  }

  @Test
  void aSplitWhoseChildDoesNotAnswerIsRefused() {
    replicas = List.of(replica(left, true), replica(partition(2, "80", "c0", 2), true));
    assertRefused("at key 'c0'");
  }

  @Test
  void aMergeThatNoMapShowsRecordsTheSurvivor() {
    var survivor = partition(1, "", "", 2);
    replicas = List.of(replica(survivor, true), replica(right, true));
    assertEquals(List.of(survivor.withAdopted(right)), partitions());
  }

  @Test
  void anObsoleteRangeDoesNotFillAGap() {
    // Partition 2 was merged into 1. A lagging replica shows that, and the later child at 80 does
    // not answer.
    replicas =
        List.of(replica(partition(1, "", "", 2), false), replica(partition(1, "", "80", 3), true));
    assertRefused("at key '80'");
  }

  @Test
  void onlyALeadersCompletedMoveChangesTheReplicas() {
    var moved = right.withReplicas(List.of("n4", "n2", "n3"));
    replicas =
        List.of(
            replica(left.withReplicas(List.of("n1", "n2", "n3", "n4")), true),
            replica(moved, true));
    assertEquals(List.of(left, moved.withFirstLeader("n4")), partitions());

    replicas = List.of(replica(left, true), replica(moved, false));
    assertEquals(List.of(left, right), partitions());
    assertRisks("Partition 2 has no leader");
  }

  @Test
  void noLeaderIsAwaitedForAPartitionWithConflictingHistories() {
    var stopped = Samples.replicaInRole(right, ReplicaReport.CONFLICT);
    replicas = List.of(replica(left, false), stopped);
    assertFalse(plan().settled());

    replicas = List.of(replica(left, true), stopped);
    assertTrue(plan().settled());
    assertRisks("Partition 2 has no leader");
  }

  @Test
  void onlyJobsAtTheCurrentRangeEpochContinue() {
    var merge = new JobSpec.Merge(1, 2);
    jobs =
        List.of(
            new NodeSurvey.Job(20, merge, 1),
            new NodeSurvey.Job(19, new JobSpec.Split(1, null, 9), 0));
    assertEquals(List.of(JobRecord.of(20, merge, "restore", 1_000)), restored().runningJobs());
  }

  @Test
  void tablesThatDifferFromThePartitionsAreReported() {
    tables =
        Set.of(
            new NodeSurvey.Table(0x10000001, "Orders", 4),
            new NodeSurvey.Table(0x20000001, "New", 1));
    assertRisks("Table Orders was changed", "Table New (ID 20000001)");

    dropped = Set.of(0x10000001, 0x20000001);
    assertRisks();
    assertEquals(
        TableRecord.Status.DELETING,
        restored().image().table("000000000000", "r", "Orders").status());
  }

  @Test
  void aSecondRestoreFromTheSameBackupReusesNoId() {
    var first = restored();
    map = first.image();
    var second = restored();
    assertTrue(second.image().version() > first.image().version());
    assertTrue(
        second.nextNode() > first.nextNode() && second.nextPartition() > first.nextPartition());
    assertTrue(second.nextJob() > first.nextJob() && second.nextTrigger() > first.nextTrigger());
    var before = RestorePoint.of(first.image());
    var after = RestorePoint.of(second.image());
    assertTrue(before.termBase() > 5_000_000);
    assertTrue(after.generation() > before.generation() && after.termBase() > before.termBase());
  }

  @Test
  void aRemovedNodeStaysRemovedEvenIfItAnswers() {
    map = map.withProperties(map.propertySet().with(RemovedNodes.key("n350"), "1"));
    answering = List.of("n1", "n2", "n3", "n4", "n350");
    assertEquals(Set.of("n1", "n2", "n3", "n4"), restored().image().nodes().keySet());
    assertTrue(RemovedNodes.contains(restored().image(), "n350"));
    assertTrue(restored().nextNode() > 350);
    assertRisks();
  }

  @Test
  void theClusterVersionComesFromTheNewestMap() throws IOException {
    var beforeFinalize = backupMap.withClusterVersion(1);
    backup = Samples.backup(beforeFinalize);
    assertEquals(2, restored().image().clusterVersion());

    map = beforeFinalize;
    var stored = MetadataBackup.ofState(0, false, plan().encodeState()).metadata().image();
    assertEquals(1, stored.clusterVersion());
    assertEquals(1_000, RestorePoint.of(stored).generation());
  }

  @Test
  void theReturnOfRevokedCredentialsIsReported() {
    assertTrue(plan().lost().toString().contains("revoked after that version are valid again"));
    cachedVersion = 0;
    assertRisks("revoked since are valid again");
  }

  @Test
  void anOfflineBackupThatIsAheadOfTheNodesIsReported() {
    backup = new MetadataBackup(0, true, backup.state());
    assertFalse(plan().lost().toString().contains("uncommitted"));
    cachedVersion = backupMap.version() - 1;
    assertTrue(plan().lost().toString().contains("uncommitted"));
  }

  @Test
  void aPlanExpiresWhenANewerMapOrALeaderAppears() {
    var confirmed = survey();
    confirmed.requireStillCurrent(survey());

    hasLeader = true;
    assertThrows(RestoreRefusedException.class, () -> confirmed.requireStillCurrent(survey()));

    hasLeader = false;
    map = Samples.map(backupMap.version() + 1, List.of(left, right));
    assertThrows(RestoreRefusedException.class, () -> confirmed.requireStillCurrent(survey()));
  }

  @Test
  void silentNodesAreARiskAndALiveControlPlaneIsRefused() {
    answering = List.of("n1", "n2", "n3");
    assertRisks("Node n4");
    hasLeader = true;
    assertRefused("still reaches a control plane leader");
    answering = List.of();
    assertRefused("right backup");
  }
}
