package dev.stator.control.placement.job;

import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import dev.stator.control.core.reconcile.LargeCluster;
import dev.stator.control.core.reconcile.Placement;
import dev.stator.model.cluster.JobSpec;
import dev.stator.proto.node.NodeReport;
import java.lang.management.ManagementFactory;
import org.junit.jupiter.api.Test;

class JobCostTest {
  @Test
  void checkingAJobAndChoosingATargetDoNotRecountThePartitions() {
    allocatedBytesOfChecks(100); // Loads the classes.
    long few = allocatedBytesOfChecks(100);
    long many = allocatedBytesOfChecks(10_000);
    assertTrue(many < 10 * few, few + " and " + many + " bytes");
  }

  /** A recount allocates for each replica. */
  private static long allocatedBytesOfChecks(int partitions) {
    var cluster = new LargeCluster(6, partitions);
    cluster
        .reports
        .latest()
        .forEach(report -> cluster.reports.reported(withoutReplicaLimit(report)));
    var metadata = cluster.metadata;
    var submitter = new JobSubmitter(() -> metadata, cluster.reports);
    var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();
    for (int i = 0; i < 20; i++) {
      assertNull(submitter.refusal(metadata, new JobSpec.Move(1, "n0", "n3")));
      assertNotNull(
          Placement.target(metadata, metadata.image().partition(1), "n0", cluster.reports));
    }
    return threads.getCurrentThreadAllocatedBytes() - before;
  }

  private static NodeReport withoutReplicaLimit(NodeReport report) {
    return new NodeReport(
        report.nodeId(),
        0,
        report.replicas(),
        report.supportedVersions(),
        report.plantedBugs(),
        report.clock(),
        Integer.MAX_VALUE);
  }
}
