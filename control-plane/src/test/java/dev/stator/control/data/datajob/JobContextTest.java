package dev.stator.control.data.datajob;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.stator.archive.file.ArchiveKey;
import dev.stator.archive.tablebackup.VerifyFiles;
import dev.stator.model.datajob.JobProgress;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JobContextTest {
  @Test
  void batchesFindTheirStoredResultsAndAddUpTheirProgress(@TempDir Path store) throws Exception {
    var leader = new FakeLeader();
    var context = new JobContext(leader.services(store), leader.put(FakeLeader.job(0)));
    for (int i = 0; i < 5; i++) {
      var finished = new JobContext.FinishedTask(1L << i, 10, "0");
      context.remember("verify/" + i, JobContext.FinishedTask.class, () -> finished);
    }
    var task = new VerifyFiles(ArchiveKey.NONE, List.of(), List.of());
    var sizes = List.of(2, 2, 1).iterator();
    context.runBatches(
        "verify", VerifyFiles.TASK, 3, () -> Collections.nCopies(sizes.next(), task));
    assertEquals(new JobProgress("verify", 5, 5, 31, 50, ""), context.progress());
  }
}
