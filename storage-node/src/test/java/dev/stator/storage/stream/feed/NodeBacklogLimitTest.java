package dev.stator.storage.stream.feed;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.settings.FeedSettings;
import java.util.Map;
import org.junit.jupiter.api.Test;

class NodeBacklogLimitTest {
  private static final long MIB = 1 << 20;
  private static final Map<Long, Long> BACKLOGS =
      Map.of(1L, 10 * MIB, 2L, 900 * MIB, 3L, 500 * MIB);

  @Test
  void backlogsOfAnySizeStayUntilTheDiskIsNearlyFull() {
    var large = Map.of(1L, 500_000 * MIB);
    assertEquals(Map.of(), NodeBacklogLimit.limits(large, 1_000 * MIB, 1_000 * MIB));
    assertEquals(Map.of(1L, 999 * MIB), NodeBacklogLimit.limits(large, 999 * MIB, 1_000 * MIB));
    assertEquals(Map.of(1L, 64 * MIB), NodeBacklogLimit.limits(large, 63 * MIB, 0));
  }

  @Test
  void theWarningComesWhenHalfOfTheRoomIsUsed() {
    assertFalse(NodeBacklogLimit.isNear(BACKLOGS, 2_410 * MIB, 1_000 * MIB));
    assertTrue(NodeBacklogLimit.isNear(BACKLOGS, 2_409 * MIB, 1_000 * MIB));
    assertFalse(NodeBacklogLimit.isNear(Map.of(1L, MIB), 0, 1_000 * MIB));
  }

  @Test
  void theSettingHasNoLimitUnlessAnOperatorGivesOne() {
    var setting = FeedSettings.BACKLOG_LIMIT;
    assertEquals(Long.MAX_VALUE, setting.get(ClusterImage.EMPTY));
    assertEquals("none", setting.text(ClusterImage.EMPTY));
    assertEquals("none", setting.normalize("none"));
    assertEquals("1GiB", setting.normalize("1024MiB"));
  }

  @Test
  void theLargestBacklogsAreLimitedUntilTheRestFitsTheSpareDiskSpace() {
    assertEquals(Map.of(), NodeBacklogLimit.limits(BACKLOGS, 1_410 * MIB, 2_000 * MIB));
    assertEquals(
        Map.of(2L, 400 * MIB), NodeBacklogLimit.limits(BACKLOGS, 1_200 * MIB, 2_000 * MIB));
    assertEquals(
        Map.of(2L, 100 * MIB, 3L, 150 * MIB),
        NodeBacklogLimit.limits(BACKLOGS, 300 * MIB, 2_000 * MIB));
  }

  @Test
  void smallBacklogsSurviveAFullDisk() {
    assertEquals(Map.of(), NodeBacklogLimit.limits(Map.of(1L, 30 * MIB, 2L, 30 * MIB), 0, MIB));
  }
}
