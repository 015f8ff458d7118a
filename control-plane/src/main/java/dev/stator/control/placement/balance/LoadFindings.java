package dev.stator.control.placement.balance;

import static dev.stator.runtime.health.Finding.Check.LOAD;

import dev.stator.runtime.health.Finding;
import java.util.List;

/** The health findings that call for more storage nodes or larger machines. */
public final class LoadFindings {
  private LoadFindings() {}

  public static List<Finding> ofCpu(Balancer balancer) {
    var partitions = balancer.saturatedPartitions();
    return partitions.isEmpty()
        ? List.of()
        : List.of(
            LOAD.warning(
                partitions,
                "The load saturates a machine's CPU. A split would not help, because no other node has idle CPU.",
                "Add cores, or a storage node on another machine in each zone. See 'stator cluster balancer status'."));
  }
}
