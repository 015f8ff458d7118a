package dev.stator.control.data.clusterbackup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.archive.cut.Base;
import dev.stator.archive.cut.Snapshot;
import dev.stator.archive.file.ArchiveKey;
import dev.stator.archive.file.CorruptObjectException;
import dev.stator.archive.file.FileKey;
import dev.stator.archive.file.ManifestFiles;
import dev.stator.archive.store.ObjectStore;
import dev.stator.archive.store.ObjectStoreException;
import dev.stator.archive.tablebackup.BackupManifest;
import dev.stator.archive.tablebackup.BackupObjects;
import dev.stator.archive.task.DataJobException;
import dev.stator.control.core.metadata.Metadata;
import dev.stator.control.data.datajob.DataServices;
import dev.stator.control.data.datajob.FakeLeader;
import dev.stator.control.data.tablebackup.BackupResolver;
import dev.stator.model.cluster.TableDescriptor;
import dev.stator.model.clusterbackup.ClusterBackup;
import dev.stator.model.encryption.KeyNames;
import dev.stator.model.settings.BackupSettings;
import dev.stator.model.table.KeyAttribute;
import dev.stator.model.table.KeyType;
import dev.stator.model.tablebackup.BackupArn;
import dev.stator.model.tablebackup.BackupRecord;
import dev.stator.proto.tablebackup.BackupRecords;
import dev.stator.runtime.pki.SecurityDirectory;
import dev.stator.runtime.security.ProcessRole;
import dev.stator.runtime.security.Security;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A secure cluster restores nothing that was written to the object store without its keys. */
class ForgedBackupTest {
  private final DataServices services;
  private final ObjectStore store;
  private final BackupObjects objects;

  ForgedBackupTest(@TempDir Path directory) throws IOException {
    var security = SecurityDirectory.create(directory.resolve("security"));
    services =
        new FakeLeader()
            .services(
                Files.createDirectory(directory.resolve("store")),
                Security.open(security.path(), ProcessRole.CONTROL_PLANE));
    store = services.stores().archive();
    objects = new BackupObjects(store);
  }

  @Test
  void anUnencryptedTableBackupNeedsTheSetting() throws Exception {
    var backup = backUp(1, "Orders");
    assertEquals(backup.table(), resolve(backup).table());

    replaceManifest(objects.prepare(backup, snapshot(backup, ArchiveKey.NONE), FileKey.NONE));
    var refusal = assertThrows(ObjectStoreException.class, () -> resolve(backup));
    assertTrue(refusal.getMessage().contains("backup.restore-unencrypted"), refusal.getMessage());

    allowUnencrypted();
    assertEquals(ArchiveKey.NONE, resolve(backup).key());
  }

  @Test
  void anUnencryptedListOfFilesCannotNameTheRealKey() throws Exception {
    var backup = backUp(1, "Orders");
    var real = objects.manifest(backup.id());
    var forged = objects.prepare(backup, snapshot(backup, real.key()), FileKey.NONE);
    replaceManifest(manifest(backup, ArchiveKey.NONE, forged.contents()));
    assertThrows(ObjectStoreException.class, () -> resolve(backup));
  }

  @Test
  void aManifestCannotNameTheContentsOfAnotherBackup() throws Exception {
    var earlier = objects.manifest(backUp(1, "Orders").id());
    var backup = backUp(2, "Orders");
    replaceManifest(manifest(backup, earlier.key(), earlier.contents()));
    assertThrows(CorruptObjectException.class, () -> resolve(backup));
  }

  /** Permissions are checked for the table in the record, which a cluster reads from the store. */
  @Test
  void aBackupCannotBeListedUnderAnotherTable() throws Exception {
    var backup = backUp(1, "Salaries");
    services.change(List.of(BackupRecords.put(services.image(), record(1, "Public"))));
    assertThrows(DataJobException.class, () -> resolve(backup));
  }

  @Test
  void theTablesOfAnUnencryptedClusterBackupAreRefused() throws IOException {
    ManifestFiles.write(store, "tables.json", new ClusterObjects.StoredTables(Map.of()));
    var backup =
        new ClusterBackup(
            "id", "cluster", "", 1, 0, 0, 0, 0, "", List.of(), false, BackupRecord.Check.NONE);
    var manifest =
        new ClusterObjects.Manifest(
            backup, MetadataPages.empty("", ArchiveKey.NONE), "tables.json", null);
    assertThrows(
        ObjectStoreException.class,
        () -> new ClusterObjects(store).tables(manifest, services.keys()));
  }

  @Test
  void unencryptedMetadataIsRefusedInSpiteOfTheSetting() throws Exception {
    allowUnencrypted();
    var keys = services.keys();
    var entries = new MetadataDiff(Security.NONE).between(Metadata.EMPTY, Metadata.EMPTY, 0);
    var pages = MetadataPages.empty("metadata/", ArchiveKey.NONE).append(store, keys, entries);
    assertThrows(DataJobException.class, () -> pages.read(store, keys, Long.MAX_VALUE));

    var state = new StatePages("state/", ArchiveKey.NONE);
    state.write(store, keys, out -> out.write(1));
    assertThrows(
        CorruptObjectException.class,
        () -> state.read(store, keys, OutputStream.nullOutputStream()));
  }

  private void allowUnencrypted() throws Exception {
    services.change(List.of(BackupSettings.RESTORE_UNENCRYPTED.set("true")));
  }

  private BackupRecord backUp(long millis, String table) throws Exception {
    var backup = record(millis, table);
    var key = services.keys().create(KeyNames.MASTER);
    objects.commit(objects.prepare(backup, snapshot(backup, key), services.keys().open(key)));
    services.change(List.of(BackupRecords.put(services.image(), backup)));
    return backup;
  }

  private Snapshot resolve(BackupRecord backup) throws Exception {
    return new BackupResolver(services, "work/").resolve(backup.id());
  }

  private void replaceManifest(BackupManifest manifest) throws IOException {
    ManifestFiles.write(store, "backups/manifests/" + manifest.id() + ".json", manifest);
  }

  private static BackupManifest manifest(BackupRecord backup, ArchiveKey key, String contents) {
    return new BackupManifest(
        backup.id(), "name", 1, "cluster", "", backup.size(), backup.table(), key, contents);
  }

  private static Snapshot snapshot(BackupRecord backup, ArchiveKey key) {
    return new Snapshot(backup.table(), key, new Base(List.of()), List.of(), 1);
  }

  private static BackupRecord record(long millis, String table) {
    return new BackupRecord(
        BackupArn.id(millis, 0),
        "name",
        BackupRecord.Type.USER,
        new TableDescriptor(table, "0", "r", table, 0, new KeyAttribute("k", KeyType.S), null, ""),
        millis,
        0,
        "cluster",
        "",
        BackupRecord.Status.AVAILABLE,
        BackupRecord.Size.NONE,
        BackupRecord.Pins.NONE);
  }
}
