package dev.stator.rpc.map;

import static dev.stator.runtime.health.Finding.Check.QUOTAS;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.PropertyFamily;
import dev.stator.runtime.health.Finding;
import dev.stator.runtime.health.FindingSources;
import dev.stator.runtime.memory.MemoryBudget;
import dev.stator.runtime.text.Figures;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** The health findings about the size of the cluster map. */
public final class MapFindings {
  private static final int WARNING_PERCENT = 80;

  /** The heap of a router or storage node that is outside its memory accounts. */
  private static final int HEAP_PERCENT = 25;

  /** A control plane member holds little else. */
  public static final int CONTROL_PLANE_HEAP_PERCENT = 50;

  private MapFindings() {}

  /** Whether a limit is close enough for a warning. */
  public static boolean isNearlyFull(long used, long limit) {
    return 100 * used >= WARNING_PERCENT * limit;
  }

  /** Adds the heap check of a router or storage node. */
  public static void addTo(FindingSources findings, Supplier<ClusterImage> map) {
    findings.add(
        QUOTAS, () -> ofHeap(map.get(), MemoryBudget.heapBytes(), HEAP_PERCENT, List.of()));
  }

  /**
   * Returns a warning for each family that is nearly full. The cluster keeps serving when it is.
   */
  public static List<Finding> ofQuotas(ClusterImage image) {
    var findings = new ArrayList<Finding>();
    for (var family : PropertyFamily.values()) {
      long bytes = image.propertySet().heapBytes(family);
      long quota = family.quotaBytes(image);
      if (isNearlyFull(bytes, quota)) {
        findings.add(
            QUOTAS.warning(
                List.of("metadata family " + family.id()),
                "It uses %d%% of its quota of %s. Additions beyond the quota are refused."
                    .formatted(100 * bytes / quota, Figures.size(quota)),
                family.remedy()));
      }
    }
    return findings;
  }

  /**
   * Returns a warning if the map takes more than a share of this process's heap.
   *
   * @param subjects empty for a router or storage node, whose findings get its name
   */
  public static List<Finding> ofHeap(
      ClusterImage image, long heapBytes, int percentMax, List<String> subjects) {
    long bytes = image.tables().heapBytes() + image.propertySet().heapBytes();
    if (100 * bytes <= percentMax * heapBytes) {
      return List.of();
    }
    return List.of(
        QUOTAS.warning(
            subjects,
            "The cluster map takes %s, over %d%% of the heap. The process may run out of memory."
                .formatted(Figures.size(bytes), percentMax),
            "Restart it with a larger --memory."));
  }
}
