package dev.stator.control.data.clusterbackup;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.stator.control.data.pitr.chain.Cuts;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ClusterBackupJobTest {
  /**
   * Otherwise, a write to a busy partition could be left out and a later one to an idle partition
   * included.
   */
  @Test
  void theCutDoesNotDivideAMillisecond() {
    long first = Cuts.versionAt(1_000) + 1;
    assertEquals(
        Cuts.versionAt(1_001), ClusterBackupJob.cutVersion(LongStream.of(first + 3, first - 7)));
    assertEquals(Cuts.versionAt(1_001), ClusterBackupJob.cutVersion(LongStream.of(first)));
  }
}
