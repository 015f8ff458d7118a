package dev.stator.storage.verify;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.stator.storage.store.file.ReplicaFolder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CopyStatusTest {
  @Test
  void aConfirmationSurvivesARestartButNotAnotherSnapshot(@TempDir Path root) throws IOException {
    var folder = new ReplicaFolder(root);
    folder.markCopied();
    open(folder, true, true).confirmDigest();
    var _ = open(folder, true, false);
    folder.markCopied();
    var copy = open(folder, true, true);
    copy.confirmRows();
    copy.confirmDigest();
    var _ = open(folder, false, false);
  }

  private static CopyStatus open(
      ReplicaFolder folder, boolean rowsUnconfirmed, boolean digestUnconfirmed) {
    var status = new CopyStatus(folder);
    status.reset();
    assertEquals(
        List.of(rowsUnconfirmed, digestUnconfirmed),
        List.of(status.rowsUnconfirmed(), status.digestUnconfirmed()));
    return status;
  }
}
