package dev.stator.rpc.health;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.NodeRecord;
import dev.stator.rpc.membership.MemberReport;
import dev.stator.runtime.health.Finding;
import dev.stator.runtime.health.FindingLimits;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;

/** Reports the partitions and the control plane if the loss of one zone would stop them. */
public final class ZoneToleranceRules {
  /** Fewer zones or voters cannot tolerate the loss of one. */
  public static final int ZONES_NEEDED = 3;

  private ZoneToleranceRules() {}

  static List<Finding> check(Survey survey) {
    var findings = new ArrayList<>(partitions(survey.snapshot().image()));
    findings.addAll(members(survey.members()));
    return FindingLimits.apply(findings);
  }

  /**
   * A drained or dead node counts for its zone until it is removed. A cluster in a single zone has
   * chosen to depend on it, so only the doctor mentions that.
   */
  private static List<Finding> partitions(ClusterImage image) {
    long zones = image.nodes().values().stream().map(NodeRecord::az).distinct().count();
    if (zones <= 1) {
      return List.of();
    }
    var exposed = new TreeMap<String, List<Long>>();
    for (var partition : image.partitions().values()) {
      if (partition.replicas().size() >= ZONES_NEEDED) {
        for (String zone : ZoneTolerance.ofReplicas(image, partition.replicas()).criticalZones()) {
          exposed.computeIfAbsent(zone, _ -> new ArrayList<>()).add(partition.partitionId());
        }
      }
    }
    var findings = new ArrayList<Finding>();
    exposed.forEach((zone, partitionIds) ->
        findings.add(
            new Finding(
                Finding.Check.ZONES,
                zones >= ZONES_NEEDED ? Finding.Level.FAILURE : Finding.Level.WARNING,
                List.of("zone " + zone),
                "The loss of this zone stops " + ZoneTolerance.listPartitions(partitionIds) + ".",
                "Start a node in a third zone, or undo its drain. The balancer then spreads the replicas; see 'stator cluster balancer status'.")));
    return List.copyOf(findings);
  }

  /**
   * Reports nothing while a member is joining, leaving or down. Only a running one tells its zone.
   */
  public static List<Finding> members(MemberReport report) {
    var voters = report.members().stream().filter(MemberReport.Member::votes).toList();
    var zones =
        voters.stream()
            .map(member -> ZoneTolerance.zoneOfMember(member.recorded().id(), member.az()))
            .toList();
    var critical = new ZoneTolerance(zones).criticalZones();
    if (critical.isEmpty() || Set.copyOf(zones).size() == 1 || !report.healthy()) {
      return List.of();
    }
    return List.of(
        Finding.Check.ZONES.warning(
            List.of(),
            "The loss of " + String.join(" or ", critical) + " stops the control plane.",
            "Run members in three zones, with fewer than half of them in each; see 'stator cluster members --help'."));
  }
}
