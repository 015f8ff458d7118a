package dev.stator.archive.tablebackup;

import dev.stator.archive.cut.BaseBuilder;
import dev.stator.archive.cut.Snapshot;
import dev.stator.archive.file.ArchiveKeys;
import dev.stator.archive.file.CorruptObjectException;
import dev.stator.archive.file.FileKey;
import dev.stator.archive.file.ManifestFiles;
import dev.stator.archive.store.ListedObject;
import dev.stator.archive.store.MissingObjectException;
import dev.stator.archive.store.ObjectStore;
import dev.stator.archive.store.ObjectStoreException;
import dev.stator.model.tablebackup.BackupArn;
import dev.stator.model.tablebackup.BackupRecord;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * The objects of on-demand backups.
 *
 * <pre>
 * backups/manifests/ID.json     a {@link BackupManifest}; the backup exists while this does
 * backups/damage/ID.json        its entry in the {@link DamageMarkers}
 * backups/data/CLUSTER/ID/...   all its other objects, under the cluster that wrote them
 * </pre>
 */
public final class BackupObjects {
  private static final String MANIFESTS = "backups/manifests/";
  private static final String DATA = "backups/data/";
  private static final String JSON = ".json";
  private static final int HASH_BITS_PER_FILE = 1 << 10;
  private static final int HASH_BITS_MIN = 1 << 23;
  private static final int HASH_BITS_MAX = 1 << 27;
  private static final Pattern CLUSTER_ID = Pattern.compile("[A-Za-z0-9_-]+");

  private final ObjectStore store;

  public BackupObjects(ObjectStore store) {
    this.store = store;
  }

  public static String dataPrefix(BackupRecord backup) {
    return dataPrefix(backup.clusterId(), backup.id());
  }

  private static String dataPrefix(String clusterId, String id) {
    return DATA + clusterId + "/" + id + "/";
  }

  private static String manifestName(String id) {
    return MANIFESTS + id + JSON;
  }

  public DamageMarkers markers() {
    return new DamageMarkers(store, "backups/damage/");
  }

  /** Returns the IDs of all complete backups, oldest first. */
  public List<String> ids() throws IOException {
    return store.list(MANIFESTS).stream()
        .map(ListedObject::name)
        .filter(name -> name.endsWith(JSON))
        .map(name -> name.substring(MANIFESTS.length(), name.length() - JSON.length()))
        .filter(BackupArn::isId)
        .toList();
  }

  public boolean isComplete(String id) throws IOException {
    return store.exists(manifestName(id));
  }

  /** Returns the error for a manifest that does not exist. */
  public MissingObjectException missingManifest(String id) {
    return new MissingObjectException(store.describe(manifestName(id)));
  }

  /** Whether any object of a backup other than its manifest exists. */
  public boolean hasData(BackupRecord backup) throws IOException {
    return !store.list(dataPrefix(backup), "", 1).isEmpty();
  }

  /**
   * Reads a manifest. A missing or damaged one is an {@link ObjectStoreException} that names it.
   */
  public BackupManifest manifest(String id) throws IOException {
    var manifest = ManifestFiles.read(store, manifestName(id), BackupManifest.class);
    // Deleting a backup deletes a prefix that is built from these fields.
    if (!id.equals(manifest.id()) || !CLUSTER_ID.matcher(manifest.clusterId()).matches()) {
      throw new CorruptObjectException(
          store.describe(manifestName(id)), "it describes another backup");
    }
    return manifest;
  }

  /** Returns the contents of a backup for a restore. */
  public Snapshot snapshot(String id, ArchiveKeys keys) throws IOException {
    var manifest = manifest(id);
    return contents(manifest, keys.openAuthenticated(manifest.key()));
  }

  public FileBatches files(String id, ArchiveKeys keys) throws IOException {
    var manifest = manifest(id);
    return FileBatches.of(contents(manifest, keys.open(manifest.key())), store, keys);
  }

  private Snapshot contents(BackupManifest manifest, FileKey key) throws IOException {
    // The manifest is not authenticated, but the encryption of the contents covers their name.
    if (!manifest.contents().startsWith(dataPrefix(manifest.clusterId(), manifest.id()))) {
      throw new CorruptObjectException(
          store.describe(manifestName(manifest.id())), "it names the contents of another backup");
    }
    return ManifestFiles.read(store, manifest.contents(), Snapshot.class, key);
  }

  /** Stores the list of a backup's files under a new name, and returns the manifest for it. */
  public BackupManifest prepare(BackupRecord backup, Snapshot snapshot, FileKey key)
      throws IOException {
    String contents = dataPrefix(backup) + "contents-" + UUID.randomUUID() + JSON;
    ManifestFiles.write(store, contents, snapshot, key);
    return new BackupManifest(
        backup.id(),
        backup.name(),
        backup.createdMillis(),
        backup.clusterId(),
        backup.schedule(),
        backup.size(),
        backup.table(),
        snapshot.key(),
        contents);
  }

  /** Completes a backup. If a former leader was first, its manifest stays. */
  public void commit(BackupManifest manifest) throws IOException {
    var _ = ManifestFiles.writeIfAbsent(store, manifestName(manifest.id()), manifest);
  }

  /**
   * Deletes the checkpoints of a complete backup, and the files of tasks that were repeated. Unused
   * pages, and objects whose names have the hash of a needed file's name, stay until the backup is
   * deleted.
   */
  public void deleteUnreferenced(BackupRecord backup, ArchiveKeys keys) throws IOException {
    var manifest = manifest(backup.id());
    var snapshot = contents(manifest, keys.open(manifest.key()));
    // The names themselves would not fit in memory.
    int bits = Math.clamp(snapshot.fileCount() * HASH_BITS_PER_FILE, HASH_BITS_MIN, HASH_BITS_MAX);
    var needed = new BitSet(bits);
    var batches = new FileBatches(snapshot, store, keys);
    for (long batch = 0; batch < batches.count(); batch++) {
      batches
          .next()
          .files()
          .forEach(file -> needed.set(Math.floorMod(file.name().hashCode(), bits)));
    }
    store.forEach(
        dataPrefix(backup),
        object -> {
          String name = object.name();
          if (!needed.get(Math.floorMod(name.hashCode(), bits))
              && !name.equals(manifest.contents())
              && !BaseBuilder.isPage(name)
              && snapshot.changeLists().stream()
                  .noneMatch(list -> name.startsWith(list.prefix()))) {
            store.delete(name);
          }
        });
  }

  /** Deletes the manifest first, so that no cluster finds a partial backup. Can be repeated. */
  public void delete(BackupRecord backup) throws IOException {
    store.delete(manifestName(backup.id()));
    markers().delete(backup.id());
    store.deleteAll(dataPrefix(backup));
  }

  /**
   * Deletes the data that one cluster wrote for backups that were never completed or were deleted.
   *
   * @param isKnown whether the cluster has a record of a backup
   * @param beforeMillis data is kept if any of its objects was written since then
   * @return the IDs of the backups whose data was deleted
   */
  public List<String> deleteAbandoned(
      String clusterId, Predicate<String> isKnown, long beforeMillis) throws IOException {
    var deleted = new ArrayList<String>();
    for (String id : store.listDirectories(DATA + clusterId + "/")) {
      if (BackupArn.isId(id) && !isKnown.test(id) && !isComplete(id)) {
        var modified = new LongSummaryStatistics();
        store.forEach(
            dataPrefix(clusterId, id), object -> modified.accept(object.modifiedMillis()));
        if (modified.getCount() > 0 && modified.getMax() < beforeMillis) {
          store.deleteAll(dataPrefix(clusterId, id));
          deleted.add(id);
        }
      }
    }
    return deleted;
  }
}
