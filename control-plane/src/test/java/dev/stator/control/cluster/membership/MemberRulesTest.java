package dev.stator.control.cluster.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.control.core.metadata.Metadata;
import dev.stator.control.core.nodes.NodeReports;
import dev.stator.control.service.Leadership;
import dev.stator.model.membership.ControlPlaneMember;
import dev.stator.model.membership.ControlPlaneMember.State;
import dev.stator.model.membership.ControlPlaneMembers;
import dev.stator.model.version.ClusterVersion;
import dev.stator.replication.Peer;
import dev.stator.rpc.control.RefusedException;
import dev.stator.rpc.membership.JoinRequest;
import dev.stator.rpc.membership.MemberProbe;
import dev.stator.runtime.grpc.GrpcChannels;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

class MemberRulesTest {
  private static final List<String> VOTERS = List.of("c1", "c2", "c3");
  private static final ControlPlaneMembers THREE =
      new ControlPlaneMembers(1, VOTERS.stream().map(id -> member(id, id, State.VOTER)).toList());

  @Test
  void aNewMemberNeedsAnUnusedIdAndAReachableAddressOfItsOwn() {
    assertNull(join(THREE, "c4", "c4"));
    assertRefused("already has a member c3", join(THREE, "c3", "c4"));
    assertRefused("c3 already uses that address", join(THREE, "c4", "c3"));
    assertRefused("cannot reach member c4 at 0.0.0.0", join(THREE, "c4", "0.0.0.0"));

    var removed = THREE.with(member("c3", "c3", State.REMOVED));
    assertRefused("c3 was removed", join(removed, "c3", "c3"));
    assertNull(join(removed, "c4", "c3"));
  }

  @Test
  void thereAreAtMostSevenMembers() {
    var members = THREE;
    for (String id : List.of("c4", "c5", "c6", "c7")) {
      assertNull(join(members, id, id));
      members = members.with(member(id, id, State.JOINING));
    }
    assertRefused("the limit", join(members, "c8", "c8"));
  }

  @Test
  void pendingRemovalsCountAgainstTheMajority() {
    var leaving = THREE.with(member("c2", "c2", State.LEAVING));
    assertNull(MemberRules.removalRefusal(leaving, VOTERS, "c3", Set.of("c1")));
    assertRefused(
        "without a majority", MemberRules.removalRefusal(leaving, VOTERS, "c3", Set.of("c2")));
    var twoLeaving = leaving.with(member("c3", "c3", State.LEAVING));
    assertRefused(
        "last voting member",
        MemberRules.removalRefusal(twoLeaving, VOTERS, "c1", Set.copyOf(VOTERS)));
  }

  @Test
  void removingARunningMemberOfThreeZonesNeedsConfirmation() {
    var zones = Map.of("c1", "A", "c2", "B", "c3", "C");
    assertRefused("the loss of zone A or zone B", MemberRules.zoneRisk(THREE, VOTERS, "c3", zones));
    assertRefused(
        "the loss of member c1 or member c2",
        MemberRules.zoneRisk(THREE, VOTERS, "c3", Map.of("c1", "", "c2", "", "c3", "")));
    assertNull(MemberRules.zoneRisk(THREE, VOTERS, "c3", Map.of("c1", "A", "c2", "B")), "down");
    assertNull(MemberRules.zoneRisk(THREE, VOTERS, "c3", Map.of("c1", "A", "c2", "A", "c3", "A")));

    var four = THREE.with(member("c4", "c4", State.VOTER));
    var voters = List.of("c1", "c2", "c3", "c4");
    var withSecondInC = Map.of("c1", "A", "c2", "B", "c3", "C", "c4", "C");
    assertNull(MemberRules.zoneRisk(four, voters, "c3", withSecondInC));
    assertRefused("the loss of zone C", MemberRules.zoneRisk(four, voters, "c1", withSecondInC));
  }

  @Test
  void aLearnerCanAlwaysBeRemoved() {
    var joining = THREE.with(member("c4", "c4", State.JOINING));
    assertNull(MemberRules.removalRefusal(joining, VOTERS, "c4", Set.of()));
  }

  @Test
  void aMemberIsUnsettledUntilItsRecordAgreesWithRaft() {
    var learner = member("c4", "c4", State.JOINING);
    assertEquals(List.of(), MemberRules.unsettled(THREE.with(learner), VOTERS));
    assertEquals(List.of(learner), MemberRules.unsettled(THREE.with(learner), List.of("c1", "c4")));

    var leaving = member("c3", "c3", State.LEAVING);
    assertEquals(List.of(leaving), MemberRules.unsettled(THREE.with(leaving), List.of("c1", "c2")));
    var removed = leaving.withState(State.REMOVED);
    assertEquals(List.of(removed), MemberRules.unsettled(THREE.with(removed), VOTERS));
    assertEquals(List.of(), MemberRules.unsettled(THREE.with(removed), List.of("c1", "c2")));
  }

  @Test
  void changesWaitForFinalization() {
    Supplier<Metadata> atVersion1 = () -> Metadata.EMPTY;
    var group = new Leadership(_ -> false, () -> Metadata.EMPTY);
    var directory = new MemberDirectory("c1", List.of(new Peer("c1", "h:1", "h:2")), _ -> {});
    try (var channels = new GrpcChannels()) {
      var changes =
          new MemberChanges(
              group, directory, atVersion1, new MemberProbe(channels::to, Duration.ZERO), "folder");
      var nodes = new NodeRemover(group, atVersion1, new NodeReports(() -> 0, () -> 0), () -> {});
      for (var change :
          List.<Executable>of(
              () -> changes.join(request("c2", "c2")),
              () -> changes.remove("c1", false),
              () -> nodes.remove("n1", false))) {
        assertRefused(
            "stator upgrade finalize", assertThrows(RefusedException.class, change).getMessage());
      }
    }
  }

  /** The text is stored in the metadata and in each member's directory. */
  @Test
  void theRecordKeepsItsFormat() {
    String text = "2 c1,c1:7101,c1:7100,VOTER c2,c2:7101,c2:7100,VOTER c3,c3:7101,c3:7100,REMOVED";
    var members = THREE.with(member("c3", "c3", State.REMOVED));
    assertEquals(text, members.format());
    assertEquals(members, ControlPlaneMembers.parse(text));
    assertEquals(
        List.of("alias:1", "c1:7100", "c2:7100"), members.addresses(List.of("c3:7100", "alias:1")));
  }

  private static ControlPlaneMember member(String id, String host, State state) {
    return new ControlPlaneMember(id, host + ":7101", host + ":7100", state);
  }

  private static JoinRequest request(String id, String host) {
    return new JoinRequest(member(id, host, State.JOINING), "folder", ClusterVersion.supported());
  }

  private static @Nullable String join(ControlPlaneMembers members, String id, String host) {
    return MemberRules.joinRefusal(members, request(id, host), "");
  }

  private static void assertRefused(String expected, @Nullable String refusal) {
    assertTrue(refusal != null && refusal.contains(expected), refusal);
  }
}
