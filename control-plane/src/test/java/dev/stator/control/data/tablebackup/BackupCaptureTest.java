package dev.stator.control.data.tablebackup;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.stator.archive.file.ArchiveKey;
import dev.stator.control.data.datajob.FakeLeader;
import dev.stator.model.feed.FeedSubscription;
import dev.stator.model.key.KeyRange;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackupCaptureTest {
  @Test
  void aDrainWithoutChangesDoesNotUnwrapTheKey(@TempDir Path store) throws Exception {
    var unavailable = new ArchiveKey(ArchiveKey.Wrapper.CUSTOMER, "gone", "ciphertext");
    var subscription = new FeedSubscription(1, "backup", List.of(KeyRange.ALL), 1);
    var capture =
        new BackupCapture(
            new FakeLeader().services(store), null, subscription, unavailable, "backup/", _ -> {});
    assertFalse(capture.drain());
    assertThrows(IOException.class, capture::key);
  }
}
