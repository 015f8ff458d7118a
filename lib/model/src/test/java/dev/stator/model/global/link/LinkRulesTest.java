package dev.stator.model.global.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The rules that {@link ReplicationModelTest} reaches rarely or never. */
class LinkRulesTest {
  private static final DataHistory HISTORY = new DataHistory(0, 0);
  private static final Member A = new Member("a", 1, 0);
  private static final Member B = new Member("b", 1, 0);
  private static final Member C = new Member("c", 1, 0);

  private static ReplicationState following(Member self, Member peer, Watermarks watermarks) {
    var links = List.of(new Link(peer, 10, Link.ALL_SEGMENTS));
    return new ReplicationState(self, 5, HISTORY, links, List.of(), 10, true, watermarks);
  }

  @Test
  void theFloorWaitsUntilThePeerKnowsThatEverythingIsDelivered() {
    var a = following(A, B, Watermarks.NONE);
    var b = following(B, A, new Watermarks(80, 30, 0));

    var next = FloorRules.advance(a, Map.of("b", 100L), Map.of("b", b));

    assertEquals(new Watermarks(100, 80, 30), next.watermarks());
  }

  @Test
  void watermarksOfAnotherMembershipDoNotCount() {
    var a = following(A, B, Watermarks.NONE);
    var b = following(B, A.withGeneration(9), new Watermarks(80, 30, 0));

    var next = FloorRules.advance(a, Map.of("b", 100L), Map.of("b", b));

    assertEquals(new Watermarks(100, 0, 0), next.watermarks());
  }

  @Test
  void aNewReplicaWritesAboveTheVersionAtWhichItsPeerAdoptedIt() {
    var initial = MembershipRules.initial("b", 1, HISTORY, 1);
    var b = MembershipRules.adopt(initial, Map.of("a", 1L, "b", 1L), Map.of(), 1);
    b = b.with(Link.starting(A).registered(3));
    var a = following(A, B, Watermarks.NONE);
    assertFalse(MembershipRules.join(b, Map.of("a", a.with(Link.starting(B)))).admits(A, B));

    b = MembershipRules.join(b, Map.of("a", a));

    assertEquals(10, b.minimumStamp());
    assertTrue(b.admits(A, B));
    assertFalse(b.ready());
    assertTrue(MembershipRules.join(b, Map.of("a", a)).ready());
  }

  @Test
  void aJoiningMemberCausesNoCopyBetweenTheOthers() {
    var a = following(A, B, new Watermarks(100, 80, 30));

    var next = MembershipRules.adopt(a, Map.of("a", 1L, "b", 1L, "c", 1L), Map.of(), 1_000);

    assertEquals(List.of(a.link("b"), Link.starting(C)), next.links());
    assertEquals(a.fence(), next.fence());
    assertEquals(new Watermarks(0, 0, 30), next.watermarks());
  }

  @Test
  void aMetadataRestoreStartsAGenerationAboveAnyThatWasForgotten() {
    var restored = following(A, B, new Watermarks(100, 80, 30));
    var b = following(B, A.withGeneration(2_000), Watermarks.NONE);

    var next = MembershipRules.checkHistory(restored, new DataHistory(1, 0), Map.of(), 1_000);
    assertEquals(1_000, next.self().generation());
    assertEquals(1_000, next.fence());
    assertEquals(Watermarks.NONE, next.watermarks());
    assertEquals(List.of(Link.starting(B)), next.links());

    next = MembershipRules.checkHistory(next, next.history(), Map.of("b", b), 1_001);
    assertEquals(2_001, next.self().generation());
  }

  @Test
  void aResetOfTheWatermarksKeepsTheVersionThatPeersMayIgnore() {
    var a = following(A, B, new Watermarks(100, 80, 30));

    var adopted = MembershipRules.adopt(a, Map.of("a", 1L, "b", 1L, "c", 1L), Map.of(), 1_000);
    var recovered = MembershipRules.startGeneration(a, HISTORY, 0, 1_000);
    var recoveredAgain = MembershipRules.startGeneration(recovered, HISTORY, 1_000, 2_000);

    assertEquals(100, adopted.usedVersionMax());
    assertEquals(100, recovered.usedVersionMax());
    assertEquals(100, recoveredAgain.usedVersionMax());
  }

  @Test
  void writesAfterAMetadataRestoreGetStampsAboveThePeersFloor() {
    var members = Map.of("a", 1L, "b", 1L);
    var restored = following(A, B, new Watermarks(100, 80, 30));
    var normal = following(B, A, new Watermarks(900, 100, 80));
    assertEquals(restored, MembershipRules.adopt(restored, members, Map.of("b", normal), 1_000));
    assertFalse(restored.knowsPeerFloors(1));

    var peers = Map.of("b", following(B, A, new Watermarks(900, 800, 700)));
    var next = MembershipRules.checkHistory(restored, new DataHistory(1, 0), peers, 1_000);
    next = MembershipRules.adopt(next, members, peers, 1_000);

    assertEquals(700, next.minimumStamp());
    assertFalse(next.knowsPeerFloors(1), "the peer's floor can still rise to 800");
    assertTrue(next.with(new Link(B, 10, Link.ALL_SEGMENTS)).knowsPeerFloors(1));
  }

  @Test
  void aSplitOfARecoveredPartitionStartsNoGeneration() {
    var a = following(A, B, Watermarks.NONE);

    assertEquals(a, MembershipRules.checkHistory(a, new DataHistory(0, 7), Map.of(), 1_000));
  }

  @Test
  void relaysStartAfterTheTimeoutAndRepeatAtGrowingIntervals() {
    var schedule = new RelaySchedule();
    schedule.observe(Set.of(B, C), Set.of(B), 1_000);
    assertFalse(schedule.isDue(B, 30, 1_029));
    assertTrue(schedule.isDue(B, 30, 1_030));
    assertFalse(schedule.isDue(C, 30, 1_030));

    schedule.relayed(B, 1_030);
    assertFalse(schedule.isDue(B, 30, 1_119));
    assertTrue(schedule.isDue(B, 30, 1_120));

    schedule.observe(Set.of(B, C), Set.of(B, C), 1_121);
    assertFalse(schedule.isDue(B, 30, 5_000));
  }

  @Test
  void aPeerThatReturnsGetsTheRelayThatItMissed() {
    var schedule = new RelaySchedule();
    schedule.observe(Set.of(B, C), Set.of(), 0);
    schedule.observe(Set.of(B, C), Set.of(B), 100);

    assertEquals(Set.of(C), schedule.silent(30, 100));
    assertTrue(schedule.isDue(B, 30, 100));
  }
}
