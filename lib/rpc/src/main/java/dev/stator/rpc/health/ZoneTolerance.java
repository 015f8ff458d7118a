package dev.stator.rpc.health;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.NodeRecord;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Calculates whether a Raft group survives the loss of any one zone. The control plane uses it to
 * decide which changes need confirmation, and {@link ZoneToleranceRules} to report the result.
 *
 * @param zones the zone of each voter
 */
public record ZoneTolerance(List<String> zones) {
  private static final int PARTITIONS_LISTED_MAX = 10;

  public ZoneTolerance {
    zones = List.copyOf(zones);
  }

  /** Returns the tolerance of a partition with replicas on these nodes. */
  public static ZoneTolerance ofReplicas(ClusterImage image, List<String> nodeIds) {
    return new ZoneTolerance(
        nodeIds.stream()
            .map(image.nodes()::get)
            .filter(Objects::nonNull)
            .map(NodeRecord::az)
            .toList());
  }

  /** Returns the zone of a member in messages. One without {@code --az} counts as its own zone. */
  public static String zoneOfMember(String memberId, String az) {
    return az.isEmpty() ? "member " + memberId : "zone " + az;
  }

  /** Returns the zones whose loss leaves no majority. */
  public SortedSet<String> criticalZones() {
    return zones.stream()
        .filter(zone -> 2 * Collections.frequency(zones, zone) >= zones.size())
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /**
   * Whether one zone can stop the group, and the fullest zone outweighs the others by more than
   * before. A group that has always depended on one zone can therefore change within that zone.
   */
  public boolean isWorseThan(ZoneTolerance before) {
    return !criticalZones().isEmpty() && excess() > before.excess();
  }

  /** Returns the voters in the fullest zone minus those in all other zones. */
  private int excess() {
    int most = zones.stream().mapToInt(zone -> Collections.frequency(zones, zone)).max().orElse(0);
    return 2 * most - zones.size();
  }

  /** Returns a phrase such as "partitions 1, 2 and 8 more". */
  public static String listPartitions(List<Long> partitionIds) {
    int more = partitionIds.size() - PARTITIONS_LISTED_MAX;
    return (partitionIds.size() == 1 ? "partition " : "partitions ")
        + partitionIds.stream()
            .limit(PARTITIONS_LISTED_MAX)
            .map(String::valueOf)
            .collect(Collectors.joining(", "))
        + (more > 0 ? " and " + more + " more" : "");
  }
}
