package dev.stator.proto.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.stator.model.version.VersionRange;
import dev.stator.proto.upgrade.UpgradeStatus.State;
import dev.stator.proto.wire.UpgradeRequest;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class UpgradeStatusTest {
  private static final MemberVersion OLD = member("old", new VersionRange(1, 2));
  private static final MemberVersion NEW = member("new", new VersionRange(1, 3));
  private static final MemberVersion DOWN = member("down", null);

  @Test
  void olderAndUnreachableMembersBlockAnUpgrade() {
    var status = status(2, Map.of(1L, 2), NEW, OLD, DOWN);
    assertEquals(State.BLOCKED, status.state());
    assertEquals(3, status.targetVersion());
    assertEquals(List.of(OLD, DOWN), status.blockers());
    assertEquals(status, UpgradeStatus.decode(status.encode()));
  }

  @Test
  void anUnreachableMemberBlocksNothingWithoutAnUpgrade() {
    var status = status(2, Map.of(1L, 2), OLD, DOWN);
    assertEquals(State.CURRENT, status.state());
    assertEquals(List.of(), status.blockers());
  }

  @Test
  void anUpgradeEndsWhenEveryPartitionHasFollowed() {
    assertEquals(State.READY, status(2, Map.of(1L, 2), NEW).state());
    var finalizing = status(3, Map.of(1L, 3, 2L, 2, 3L, UpgradeStatus.UNKNOWN), NEW);
    assertEquals(State.FINALIZING, finalizing.state());
    assertEquals(List.of(2L, 3L), finalizing.pendingPartitions());
    assertEquals(State.CURRENT, status(3, Map.of(1L, 3), NEW).state());
  }

  private static UpgradeStatus status(
      int version, Map<Long, Integer> partitions, MemberVersion... members) {
    return new UpgradeStatus(version, List.of(members), new TreeMap<>(partitions));
  }

  private static MemberVersion member(String name, @Nullable VersionRange supported) {
    return new MemberVersion(name, MemberVersion.STORAGE_NODE, "h:1", supported);
  }

  @Test
  void manyPartitionsAreSentInPages() {
    var versions = new TreeMap<Long, Integer>();
    for (long id = 1; id <= UpgradeStatus.PAGE_PARTITIONS + 1; id++) {
      versions.put(id, 3);
    }
    var status = new UpgradeStatus(3, List.of(), versions);
    var first = status.encode(UpgradeRequest.newBuilder().setPaged(true).build());
    assertEquals(UpgradeStatus.PAGE_PARTITIONS, first.getPartitionsCount());
    assertEquals(status, UpgradeStatus.decodePages(first, status::encode));
    assertEquals(versions.size(), status.encode().getPartitionsCount(), "for earlier releases");
  }
}
