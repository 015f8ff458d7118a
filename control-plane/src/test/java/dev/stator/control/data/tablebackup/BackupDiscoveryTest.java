package dev.stator.control.data.tablebackup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.archive.cut.Base;
import dev.stator.archive.cut.BaseBuilder;
import dev.stator.archive.cut.ChangeListBuilder;
import dev.stator.archive.cut.Snapshot;
import dev.stator.archive.file.ArchiveKey;
import dev.stator.archive.file.ArchiveKeys;
import dev.stator.archive.file.FileKey;
import dev.stator.archive.file.FileRef;
import dev.stator.archive.store.DirectoryStore;
import dev.stator.archive.tablebackup.BackupObjects;
import dev.stator.model.Bytes;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.RelativeKeys;
import dev.stator.model.tablebackup.BackupArn;
import dev.stator.model.tablebackup.BackupRecord;
import dev.stator.proto.tablebackup.BackupRecords;
import dev.stator.runtime.security.Security;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackupDiscoveryTest {
  private final FakeProperties source = new FakeProperties("source", "a");
  private final FakeProperties other = new FakeProperties("other", "a");
  private DirectoryStore store;
  private BackupObjects objects;
  private BackupDiscovery discovery;

  @BeforeEach
  void open(@TempDir Path directory) {
    store = new DirectoryStore(directory);
    objects = new BackupObjects(store);
    discovery = new BackupDiscovery(objects, other::image, other, () -> 9);
  }

  @Test
  void recordsFollowTheManifestsOfAnotherCluster() throws Exception {
    var first = store(source.request("a", "nightly", 1));
    var second = store(source.request("a", "", 2));
    var running = other.request("a", "", 3);

    assertEquals(0, discovery.run());
    assertEquals(List.of(first, second), other.available());

    objects.delete(first);
    assertEquals(0, discovery.run());
    assertEquals(List.of(second, running), BackupRecords.all(other.image()).toList());
    assertEquals(List.of(), store.list(BackupObjects.dataPrefix(first)));
  }

  @Test
  void aBackupThatHasLostOnlyItsManifestIsDamagedUntilItIsVerifiedAgain() throws Exception {
    var backup = store(source.request("a", "", 1));
    discovery.run();
    String name = "backups/manifests/" + backup.id() + ".json";
    byte[] manifest = store.read(name, 1 << 20);
    store.delete(name);

    discovery.run();

    var damaged = Objects.requireNonNull(BackupRecords.find(other.image(), backup.id()));
    assertEquals("DAMAGED", damaged.apiStatus());
    assertTrue(damaged.check().problem().contains(name));
    store.put(name, manifest);
    var verifier =
        new BackupVerifier(
            objects, new ArchiveKeys(Security.NONE, other::image), other::image, other, () -> 10);
    verifier.record(backup, null);
    assertEquals(
        List.of(), other.available(), "a pass that began before the damage clears nothing");
    verifier.record(damaged, null);
    assertEquals(
        List.of(backup.with(backup.status(), new BackupRecord.Check(10, "", 0))),
        other.available());
  }

  @Test
  void otherClustersSeeTheDamageThatTheOwnerFindsAndWriteNoMarker() throws Exception {
    var backup = store(source.request("a", "", 1));
    source.endJobs(null);
    var keys = new ArchiveKeys(Security.NONE, other::image);
    var owner = new BackupVerifier(objects, keys, source::image, source, () -> 100);
    var reader = new BackupVerifier(objects, keys, other::image, other, () -> 10);

    owner.record(backup, "X is missing.");
    discovery.run();
    assertEquals(List.of(), other.available());
    owner.record(BackupRecords.find(source.image(), backup.id()), null);
    discovery.run();
    assertEquals(List.of(backup), other.available());

    owner.record(backup, "Y is missing.");
    discovery.run();
    var damaged = BackupRecords.find(other.image(), backup.id());
    assertEquals("Y is missing.", damaged.check().problem());
    reader.record(damaged, null);
    discovery.run();
    assertEquals(1, other.available().size(), "its own verification counts, with a slow clock too");
    assertEquals(1, objects.markers().ids().size());

    objects.delete(backup);
    assertEquals(List.of(), store.list("backups/"));
  }

  @Test
  void aCorruptManifestHidesOnlyItsOwnBackup() throws Exception {
    var intact = store(source.request("a", "", 1));
    store.put("backups/manifests/" + BackupArn.id(2, 2) + ".json", new byte[] {'{'});

    assertEquals(1, discovery.run());
    assertEquals(List.of(intact), other.available());
  }

  @Test
  void onlyOldIncompleteDataOfThisClusterIsCollected() throws IOException {
    store(source.request("a", "", 1));
    var running = source.request("a", "", 2);
    var lost = source.request("a", "", 3);
    for (var backup : List.of(running, lost, other.request("a", "", 4))) {
      store.put(BackupObjects.dataPrefix(backup) + "chunk", new byte[1]);
    }

    assertEquals(List.of(), objects.deleteAbandoned("source", running.id()::equals, 0));
    assertEquals(
        List.of(lost.id()),
        objects.deleteAbandoned("source", running.id()::equals, Long.MAX_VALUE));
    assertEquals(3, store.list("backups/data/").size());
  }

  @Test
  void theCleanupOfABackupKeepsItsPagesAndTheirChunks() throws IOException {
    var backup = source.request("a", "", 1);
    String prefix = BackupObjects.dataPrefix(backup) + "base/";
    var builder = new BaseBuilder(store, FileKey.NONE, prefix, 1_100);
    for (int i = 0; i < 5; i++) {
      var range =
          new KeyRange(RelativeKeys.tokenStart(i), i == 4 ? null : RelativeKeys.tokenStart(i + 1L));
      store.put(prefix + i, new byte[1]);
      builder.add(
          new Base.Chunk(range, 1, new FileRef(prefix + i, 1, "", 0, Bytes.EMPTY, Bytes.EMPTY)), 0);
      builder.writePages();
    }
    var changes = new ChangeListBuilder(store, FileKey.NONE, prefix, 1);
    store.put(prefix + "changes", new byte[1]);
    changes.addAll(List.of(new FileRef(prefix + "changes", 1, "", 0, Bytes.EMPTY, Bytes.EMPTY)));
    var snapshot = changes.finish(backup.table(), ArchiveKey.NONE, builder.base(), 1);
    assertEquals(2, snapshot.format());
    objects.commit(objects.prepare(backup, snapshot, FileKey.NONE));
    var needed = store.list("backups/");
    store.put(prefix + "repeated", new byte[1]);
    var keys = new ArchiveKeys(Security.NONE, () -> ClusterImage.EMPTY);
    objects.deleteUnreferenced(backup, keys);
    assertEquals(needed, store.list("backups/"));
    assertEquals(5, objects.files(backup.id(), keys).next().rowFiles().size());
  }

  private BackupRecord store(BackupRecord backup) throws IOException {
    var snapshot = new Snapshot(backup.table(), ArchiveKey.NONE, new Base(List.of()), List.of(), 1);
    objects.commit(objects.prepare(backup, snapshot, FileKey.NONE));
    return backup.with(BackupRecord.Status.AVAILABLE);
  }
}
