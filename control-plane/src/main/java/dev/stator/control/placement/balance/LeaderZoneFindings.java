package dev.stator.control.placement.balance;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.settings.BalancerSettings;
import dev.stator.runtime.health.Finding;
import java.util.List;

/** Reports a preferred zone for leaders that has no effect, such as a misspelt one. */
public final class LeaderZoneFindings {
  private LeaderZoneFindings() {}

  public static List<Finding> of(ClusterImage image) {
    String zone = BalancerSettings.LEADER_ZONE.get(image);
    return zone.isEmpty()
            || image.nodes().values().stream().anyMatch(node -> node.az().equals(zone))
        ? List.of()
        : List.of(
            Finding.Check.ZONES.warning(
                List.of(),
                "No storage node is in " + zone + ", the preferred zone for leaders.",
                "Set balancer.leader-zone to the --az of a node, or to none."));
  }
}
