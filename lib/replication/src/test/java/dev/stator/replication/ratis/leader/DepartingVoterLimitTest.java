package dev.stator.replication.ratis.leader;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.impl.ServerImplUtils;
import org.apache.ratis.server.raftlog.LogProtoUtils;
import org.junit.jupiter.api.Test;

/** The leader is a. The entry at index 10 removes d. */
class DepartingVoterLimitTest {
  private static final RaftConfiguration BEFORE =
      configuration(1, peers("a", "b", "c", "d"), peers());
  private static final RaftConfiguration CHANGING =
      configuration(10, peers("a", "b", "c"), peers("a", "b", "c", "d"));
  private static final List<LogEntryProto> CHANGE =
      List.of(
          LogEntryProto.newBuilder().setIndex(9).build(),
          LogProtoUtils.toLogEntryProto(CHANGING, 1L, 10));

  @Test
  void aDepartingVoterGetsOnlyEntriesThatMostRemainingVotersHold() {
    var limit = limit("d", Map.of("b", 9L, "c", 11L, "d", 12L));
    assertFalse(limit.blocks(CHANGING, 11));
    assertTrue(limit.blocks(CHANGING, 12));
    assertFalse(limit.blocks(CHANGING, CHANGE));
    assertTrue(limit("d", Map.of("b", 9L, "c", 9L, "d", 8L)).blocks(CHANGING, CHANGE));
  }

  @Test
  void theChangeIsHeldBackBeforeItsConfigurationIsCurrent() {
    var limit = limit("d", Map.of("b", 8L, "c", 8L, "d", 8L));
    assertFalse(limit.blocks(BEFORE, CHANGE.subList(0, 1)));
    assertTrue(limit.blocks(BEFORE, CHANGE));
  }

  @Test
  void aRemainingVoterIsNotLimited() {
    var limit = limit("b", Map.of("b", 8L, "c", 8L, "d", 8L));
    assertFalse(limit.blocks(BEFORE, CHANGE));
    assertFalse(limit.blocks(CHANGING, CHANGE));
  }

  @Test
  void aMemberThatReturnsGetsTheEntryOfItsEarlierRemoval() {
    var after = configuration(11, peers("a", "b", "c"), peers());
    assertFalse(limit("d", true, Map.of("b", 9L, "c", 9L, "d", 8L)).blocks(after, CHANGE));
  }

  @Test
  void aLeaderElectedDuringTheRemovalKeepsTheLimit() {
    var after = configuration(11, peers("a", "b", "c"), peers());
    var first = List.of(LogProtoUtils.toLogEntryProto(after, 2L, 11));
    assertTrue(limit("d", Map.of("b", 10L, "c", 10L, "d", 10L)).blocks(after, first));
    assertFalse(limit("d", Map.of("b", 11L, "c", 10L, "d", 10L)).blocks(after, first));
  }

  @Test
  void threeOfFiveRemainingVotersMustHoldTheEntry() {
    var changing =
        configuration(10, peers("a", "b", "c", "e", "f"), peers("a", "b", "c", "d", "e", "f"));
    var limit = limit("d", Map.of("b", 11L, "c", 10L, "e", 9L, "f", 9L));
    assertFalse(limit.blocks(changing, 10));
    assertTrue(limit.blocks(changing, 11));
  }

  @Test
  void theOnlyFollowerWaitsForTheLeadersFsync() {
    var changing = configuration(10, peers("a"), peers("a", "d"));
    assertTrue(limit("d", Map.of("a", 9L, "d", 9L)).blocks(changing, 10));
    assertFalse(limit("d", Map.of("a", 10L, "d", 9L)).blocks(changing, 10));
  }

  private static DepartingVoterLimit limit(String follower, Map<String, Long> fsynced) {
    return limit(follower, false, fsynced);
  }

  /** The leader has fsynced every entry unless the map names it. */
  private static DepartingVoterLimit limit(
      String follower, boolean learner, Map<String, Long> fsynced) {
    var byId = new HashMap<>(Map.of(RaftPeerId.valueOf("a"), Long.MAX_VALUE));
    fsynced.forEach((id, index) -> byId.put(RaftPeerId.valueOf(id), index));
    return new DepartingVoterLimit(RaftPeerId.valueOf(follower), () -> learner, () -> byId);
  }

  private static RaftConfiguration configuration(
      long index, List<RaftPeer> current, List<RaftPeer> previous) {
    return ServerImplUtils.newRaftConfiguration(current, List.of(), index, previous, List.of());
  }

  private static List<RaftPeer> peers(String... ids) {
    return Stream.of(ids).map(id -> RaftPeer.newBuilder().setId(id).build()).toList();
  }
}
