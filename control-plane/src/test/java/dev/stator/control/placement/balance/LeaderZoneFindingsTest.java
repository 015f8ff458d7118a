package dev.stator.control.placement.balance;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.ClusterProperties;
import dev.stator.model.settings.BalancerSettings;
import dev.stator.runtime.health.Finding;
import java.util.List;
import org.junit.jupiter.api.Test;

class LeaderZoneFindingsTest {
  @Test
  void aZoneWithoutNodesIsReported() {
    assertEquals(List.of(), messages("none"));
    assertEquals(
        List.of("No storage node is in x, the preferred zone for leaders."), messages("x"));
  }

  private static List<String> messages(String zone) {
    var change = BalancerSettings.LEADER_ZONE.set(zone);
    var image =
        ClusterImage.EMPTY.withProperties(
            ClusterProperties.EMPTY.with(change.key(), change.value()));
    return LeaderZoneFindings.of(image).stream().map(Finding::message).toList();
  }
}
