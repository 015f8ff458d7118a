package dev.stator.control.core.metadata.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import dev.stator.control.core.metadata.MetadataCommand;
import dev.stator.control.core.metadata.MetadataResult;
import dev.stator.control.core.reconcile.LargeCluster;
import dev.stator.model.Bytes;
import dev.stator.model.cluster.JobSpec;
import java.lang.management.ManagementFactory;
import org.junit.jupiter.api.Test;

class SplitCostTest {
  @Test
  void recordingASplitDoesNotVisitThePartitionsOfOtherNodes() {
    allocatedBytes(30); // Loads the classes.
    long small = allocatedBytes(30);
    long large = allocatedBytes(300);
    assertTrue(large < 3 * small, small + " and " + large + " bytes");
  }

  private static long allocatedBytes(int nodes) {
    var draft = new MetadataDraft(new LargeCluster(nodes, 100 * nodes).metadata, 2, 0);
    var at = Bytes.ofHex("ff000000");
    for (int i = 0; i < 100 * nodes; i++) {
      draft.drawPartitionId();
    }
    var submitted =
        MetadataRules.apply(
            draft,
            Bytes.EMPTY,
            new MetadataCommand.SubmitJob(new JobSpec.Split(100L * nodes, at, 0), ""));
    long jobId = assertInstanceOf(MetadataResult.Job.class, submitted).job().jobId();
    var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();
    PartitionRules.split(draft, new MetadataCommand.SplitPartition(jobId, at));
    assertEquals(100 * nodes + 1, draft.finish().image().partitions().size());
    return threads.getCurrentThreadAllocatedBytes() - before;
  }
}
