package dev.stator.control.data.clusterbackup;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.stator.archive.file.ArchiveKey;
import dev.stator.archive.file.ArchiveKeys;
import dev.stator.archive.store.DirectoryStore;
import dev.stator.archive.store.MissingObjectException;
import dev.stator.archive.store.ObjectStore;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.clusterbackup.ClusterBackup;
import dev.stator.model.tablebackup.BackupArn;
import dev.stator.model.tablebackup.BackupRecord;
import dev.stator.runtime.security.Security;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SavedStatesTest {
  private final ArchiveKeys keys = new ArchiveKeys(Security.NONE, () -> ClusterImage.EMPTY);
  private ObjectStore store;

  @BeforeEach
  void open(@TempDir Path directory) {
    store = new DirectoryStore(directory);
  }

  @Test
  void theNewestIntactStateOfTheSameClusterIsRead() throws IOException {
    byte[] large = new byte[2 * StatePages.PAGE_BYTES];
    new Random(1).nextBytes(large);
    var older = backUp("own", 1, new byte[] {1});
    var newer = backUp("own", 2, large);
    backUp("other", 3, new byte[] {3});
    assertArrayEquals(large, newest());

    store.delete(newer.prefix() + "000002.json");
    assertArrayEquals(new byte[] {1}, newest());

    store.deleteAll(older.prefix());
    assertThrows(MissingObjectException.class, this::newest);
  }

  @Test
  void theStateIsDeletedWithItsBackup() throws IOException {
    var pages = backUp("own", 1, new byte[] {1});
    new ClusterObjects(store).delete("own", BackupArn.id(1, 0));
    assertEquals(List.of(), store.list(pages.prefix()));
    assertEquals(0, newest().length);
  }

  @Test
  void aBackupOfAnEarlierReleaseHasNoState() throws IOException {
    commit("own", 1, null);
    assertEquals(0, newest().length);
  }

  private byte[] newest() throws IOException {
    var out = new ByteArrayOutputStream();
    new SavedStates(store, keys).writeNewest("own", out);
    return out.toByteArray();
  }

  private StatePages backUp(String clusterId, long millis, byte[] state) throws IOException {
    var pages =
        new StatePages(
            ClusterObjects.dataPrefix(clusterId, BackupArn.id(millis, 0)) + "state/",
            ArchiveKey.NONE);
    pages.write(store, keys, out -> out.write(state));
    commit(clusterId, millis, pages);
    return pages;
  }

  private void commit(String clusterId, long millis, StatePages pages) throws IOException {
    String id = BackupArn.id(millis, 0);
    String tables = ClusterObjects.dataPrefix(clusterId, id) + "tables.json";
    store.put(tables, new byte[1]);
    var backup =
        new ClusterBackup(
            id, clusterId, "", millis, 0, 0, 0, 0, "", List.of(), false, BackupRecord.Check.NONE);
    new ClusterObjects(store)
        .commit(
            new ClusterObjects.Manifest(
                backup, MetadataPages.empty("", ArchiveKey.NONE), tables, pages));
  }
}
