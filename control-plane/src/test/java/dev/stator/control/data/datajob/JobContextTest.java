package dev.stator.control.data.datajob;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.stator.archive.file.ArchiveKey;
import dev.stator.archive.tablebackup.VerifyFiles;
import dev.stator.archive.task.DataJobException;
import dev.stator.model.datajob.DataJob;
import dev.stator.model.datajob.JobProgress;
import dev.stator.runtime.pki.SecurityDirectory;
import dev.stator.runtime.security.ProcessRole;
import dev.stator.runtime.security.Security;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JobContextTest {
  @Test
  void aSecureClusterDoesNotContinueARestoreFromAnUnencryptedPlan(@TempDir Path path)
      throws Exception {
    var control = new FakeLeader();
    var restore = control.put(DataJob.start(DataJob.Kind.RESTORE, "0", "r", "Orders", 1, Map.of()));
    var objects = Files.createDirectory(path.resolve("store"));
    new JobState(control.services(objects), restore.id()).putFirst("plan", String.class, "forged");

    var keys = SecurityDirectory.create(path.resolve("security"));
    var secure = control.services(objects, Security.open(keys.path(), ProcessRole.CONTROL_PLANE));
    assertThrows(
        DataJobException.class,
        () -> new JobState(secure, restore.id()).find("plan", String.class));
  }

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
