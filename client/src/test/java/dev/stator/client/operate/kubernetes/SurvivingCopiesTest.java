package dev.stator.client.operate.kubernetes;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.Bytes;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.NodeRecord;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.membership.ControlPlaneMember;
import dev.stator.proto.membership.MemberClock;
import dev.stator.proto.node.NodeReport;
import dev.stator.proto.node.ReplicaReport;
import dev.stator.rpc.health.ClusterSnapshot;
import dev.stator.rpc.membership.MemberReport;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SurvivingCopiesTest {
  private static final long COMMITTED = 100_000;

  private final Map<String, NodeRecord> nodes = new HashMap<>();
  private final Map<String, NodeReport> reports = new HashMap<>();
  private List<String> replicas = List.of("n1", "n2", "n3");

  @BeforeEach
  void registerNodes() {
    Map.of("n1", "a-1", "n2", "b-1", "n3", "c-1", "n4", "a-10").forEach(this::register);
  }

  @Test
  void aNodeNeedsALeaderAndACurrentMajorityElsewhere() {
    assertFalse(isSafe("a-1"));
    report("n2", true, COMMITTED);
    assertFalse(isSafe("a-1"), "only the leader runs");
    report("n1", false, COMMITTED);
    assertFalse(isSafe("a-1"), "its own replica does not count");
    report("n3", false, 1);
    assertFalse(isSafe("a-1"), "the follower lags");
    report("n3", false, COMMITTED);
    assertTrue(isSafe("a-1"));
    report("n2", false, COMMITTED);
    assertFalse(isSafe("a-1"), "there is no leader");
    report("n1", true, COMMITTED);
    assertFalse(isSafe("a-1"), "it still leads");
  }

  @Test
  void keepsTheOnlyReplica() {
    replicas = List.of("n1");
    assertFalse(isSafe("a-1"));
  }

  @Test
  void countsOnlyThePartitionsOfThePodsNodes() {
    assertTrue(isSafe("a-10"));
    assertFalse(isSafe("unknown-0"));
    register("n5", "a-1");
    nodes.put("n1", nodes.get("n1").withReplacedBy("n5"));
    assertFalse(isSafe("a-1"), "the replaced node has a replica");
  }

  @Test
  void aMemberNeedsALeaderAndAMajorityElsewhere() {
    assertTrue(isMemberSafe("m1", List.of("m0", "m1", "m2"), "m1", "m2"));
    assertFalse(isMemberSafe(null, List.of("m0", "m1", "m2"), "m1", "m2"));
    assertFalse(isMemberSafe("m0", List.of("m0", "m1", "m2"), "m0", "m1", "m2"));
    assertFalse(isMemberSafe("m1", List.of("m0", "m1", "m2"), "m0", "m1"));
    assertFalse(isMemberSafe("m1", List.of("m0", "m1"), "m1", "m2"), "m2 is a learner");
  }

  @Test
  void aNodeAlsoNeedsTheControlPlanesLeader() {
    var leaderless = members(null, List.of("m0"), "m0");
    assertTrue(
        SurvivingCopies.missing(Workloads.STORAGE_NODE, "a-10", leaderless, this::snapshot)
            .isPresent());
  }

  private boolean isMemberSafe(String leader, List<String> voters, String... inTouch) {
    var members = members(leader, voters, inTouch);
    return SurvivingCopies.missing(Workloads.CONTROL_PLANE, "m0", members, this::snapshot)
        .isEmpty();
  }

  private static MemberReport members(String leader, List<String> voters, String... inTouch) {
    var members =
        Stream.of("m0", "m1", "m2")
            .map(id ->
                new MemberReport.Member(
                    new ControlPlaneMember(
                        id, id + ":2", id + ":1", ControlPlaneMember.State.VOTER),
                    voters.contains(id),
                    true,
                    List.of(inTouch).contains(id),
                    1,
                    MemberClock.UNKNOWN,
                    ""))
            .toList();
    return new MemberReport(leader, members);
  }

  private void register(String id, String pod) {
    String host = pod + ".storage";
    nodes.put(id, new NodeRecord(id, "r", "z", host, host + ":2", host + ":1", "", null, false));
  }

  private void report(String id, boolean serving, long applied) {
    var replica =
        new ReplicaReport(
            1,
            serving ? "LEADER" : "FOLLOWER",
            "n2",
            serving,
            1,
            applied,
            applied,
            replicas,
            0,
            true,
            1,
            Bytes.EMPTY,
            null,
            0,
            0,
            0,
            "");
    reports.put(id, new NodeReport(id, 0, List.of(replica)));
  }

  private boolean isSafe(String pod) {
    var members = members("m0", List.of("m0"), "m0");
    return SurvivingCopies.missing(Workloads.STORAGE_NODE, pod, members, this::snapshot).isEmpty();
  }

  private ClusterSnapshot snapshot() {
    var partitions = new TreeMap<Bytes, PartitionRecord>();
    partitions.put(Bytes.EMPTY, new PartitionRecord(1, Bytes.EMPTY, null, 1, replicas, "n1", true));
    var image = new ClusterImage("c", 1, nodes, partitions, Map.of());
    return new ClusterSnapshot(image, reports);
  }
}
