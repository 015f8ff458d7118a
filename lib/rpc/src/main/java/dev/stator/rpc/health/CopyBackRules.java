package dev.stator.rpc.health;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.proto.recovery.CopyBack;
import dev.stator.runtime.health.Finding;
import dev.stator.runtime.health.FindingLimits;
import java.util.List;

/**
 * Reports the global tables that wait for other regions after a recovery. It needs only the cluster
 * map.
 */
final class CopyBackRules {
  private CopyBackRules() {}

  static List<Finding> check(ClusterImage image) {
    return FindingLimits.apply(
        CopyBack.all(image.propertySet()).stream()
            .map(copy ->
                Finding.Check.REGIONS.failure(
                    List.of("table " + copy.table().name()),
                    copy.describe(),
                    "Use another region meanwhile. If the copy does not advance, check 'stator region list'. Remove the replica of a region that will not return."))
            .toList());
  }
}
