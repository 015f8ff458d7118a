package dev.stator.control.cluster.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.ClusterProperties;
import dev.stator.model.membership.ControlPlaneMembers;
import dev.stator.model.settings.BalancerSettings;
import dev.stator.proto.membership.MemberClock;
import dev.stator.proto.node.LatencyReport;
import dev.stator.rpc.membership.MemberDescription;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** c1 leads. Each member is in a zone of its own. */
class LeaderPlacementTest {
  private final Map<String, Long> fsyncMillis = new HashMap<>(Map.of("c1", 1L, "c2", 1L, "c3", 1L));
  private final List<String> transfers = new ArrayList<>();
  private ClusterImage image = ClusterImage.EMPTY;
  private long nanos;
  private final LeaderPlacement placement =
      new LeaderPlacement("c1", this::members, () -> image, () -> nanos);

  @Test
  void aSlowLeaderLeavesThePreferredZone() {
    prefer("zone-c1");
    assertEquals(List.of(), transfersWithin(60));
    fsyncMillis.put("c1", 200L);
    fsyncMillis.remove("c2");
    assertEquals(List.of("c3"), transfersWithin(5));
  }

  @Test
  void theLeaderStaysIfAllAreSlow() {
    fsyncMillis.replaceAll((_, _) -> 500L);
    assertEquals(List.of(), transfersWithin(60));
  }

  @Test
  void thePreferredMemberLeadsOnlyAfterItHasRecoveredAndSettled() {
    prefer("zone-c2");
    fsyncMillis.remove("c2");
    assertEquals(List.of(), transfersWithin(60));
    fsyncMillis.put("c2", 200L);
    assertEquals(List.of(), transfersWithin(60));
    fsyncMillis.put("c2", 1L);
    assertEquals(List.of(), transfersWithin(55));
    assertEquals(List.of("c2"), transfersWithin(10));
  }

  private void prefer(String zone) {
    var change = BalancerSettings.LEADER_ZONE.set(zone);
    image = image.withProperties(ClusterProperties.EMPTY.with(change.key(), change.value()));
  }

  private List<String> transfersWithin(long seconds) {
    long end = nanos + seconds * 1_000_000_000;
    while (nanos < end) {
      nanos += placement.runRound(transfers::add).toNanos();
    }
    return transfers;
  }

  private Collection<MemberDescription> members() {
    return fsyncMillis.keySet().stream().map(this::describe).toList();
  }

  private MemberDescription describe(String id) {
    var latency =
        new LatencyReport(
            0, 0, 0, fsyncMillis.get(id) * 1_000, 0, 0, Map.of("c2", 0L, "c3", 0L), true);
    return new MemberDescription(
            id,
            "",
            "",
            new ControlPlaneMembers(0, List.of()),
            List.of("c1", "c2", "c3"),
            id.equals("c1"),
            true,
            0,
            MemberClock.UNKNOWN)
        .with(MemberClock.UNKNOWN, latency, "zone-" + id);
  }
}
