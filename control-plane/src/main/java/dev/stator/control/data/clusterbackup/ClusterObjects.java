package dev.stator.control.data.clusterbackup;

import dev.stator.archive.cut.Snapshot;
import dev.stator.archive.file.ArchiveKey;
import dev.stator.archive.file.ArchiveKeys;
import dev.stator.archive.file.CorruptObjectException;
import dev.stator.archive.file.ManifestFiles;
import dev.stator.archive.store.ListedObject;
import dev.stator.archive.store.MissingObjectException;
import dev.stator.archive.store.ObjectStore;
import dev.stator.archive.tablebackup.DamageMarkers;
import dev.stator.archive.task.DataJobException;
import dev.stator.model.clusterbackup.ClusterBackup;
import dev.stator.model.error.ErrorCode;
import dev.stator.model.tablebackup.BackupArn;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The objects of cluster backups. Only the cluster in a name writes that object.
 *
 * <pre>
 * cluster-backups/manifests/ID.json                 a {@link Manifest}; the backup exists while it does
 * cluster-backups/damage/ID.json                    its entry in the {@link DamageMarkers}
 * cluster-backups/data/CLUSTER/ID/metadata-X/       {@link MetadataPages}
 * cluster-backups/data/CLUSTER/ID/state-X/          {@link StatePages}
 * cluster-backups/data/CLUSTER/ID/tables-X.json     the {@link StoredTable}s
 * cluster-backups/data/CLUSTER/ID/tables/UUID/      the files of one table
 * cluster-backups/clusters/CLUSTER/heartbeats/      the {@link Heartbeat}; heartbeat.json before version 4
 * cluster-backups/clusters/CLUSTER/history/         the {@link MetadataHistory}
 * </pre>
 */
public record ClusterObjects(ObjectStore store) {
  private static final String MANIFESTS = "cluster-backups/manifests/";
  private static final String DATA = "cluster-backups/data/";
  private static final String CLUSTERS = "cluster-backups/clusters/";
  private static final String JSON = ".json";
  private static final Pattern CLUSTER_ID = Pattern.compile("[A-Za-z0-9_-]+");

  /**
   * Describes a finished backup. It is written last, and is not encrypted.
   *
   * @param tables the object that lists the tables, encrypted with the metadata's key
   * @param state null if the backup was made before cluster version 4
   */
  public record Manifest(
      ClusterBackup backup, MetadataPages metadata, String tables, @Nullable StatePages state) {}

  /**
   * The result of one table's copy.
   *
   * @param snapshot the object that lists the table's files; empty if the copy has failed
   * @param failure why it has failed, or empty
   */
  public record StoredTable(
      ArchiveKey key, String snapshot, long items, long bytes, String failure) {
    static StoredTable failed(String why) {
      return new StoredTable(ArchiveKey.NONE, "", 0, 0, why);
    }

    public boolean isCopied() {
      return failure.isEmpty();
    }
  }

  /** The results by table UUID. */
  record StoredTables(Map<String, StoredTable> tables) {}

  /**
   * Shows that a cluster runs, and helps to tell clusters apart.
   *
   * @param locations each ACCOUNT/REGION that has tables
   */
  public record Heartbeat(long millis, int tables, List<String> locations) {}

  static String dataPrefix(String clusterId, String id) {
    return DATA + clusterId + "/" + id + "/";
  }

  static String historyPrefix(String clusterId) {
    return CLUSTERS + clusterId + "/history/";
  }

  DamageMarkers markers() {
    return new DamageMarkers(store, "cluster-backups/damage/");
  }

  /** Returns the error for a manifest that does not exist. */
  MissingObjectException missingManifest(String id) {
    return new MissingObjectException(store.describe(MANIFESTS + id + JSON));
  }

  /** Returns the IDs of all finished backups, oldest first. */
  public List<String> ids() throws IOException {
    return store.list(MANIFESTS).stream()
        .map(ListedObject::name)
        .filter(name -> name.endsWith(JSON))
        .map(name -> name.substring(MANIFESTS.length(), name.length() - JSON.length()))
        .filter(BackupArn::isId)
        .toList();
  }

  /** Returns null if there is no such backup. */
  public @Nullable Manifest find(String id) throws IOException {
    String name = MANIFESTS + id + JSON;
    var manifest = BackupArn.isId(id) ? ManifestFiles.find(store, name, Manifest.class) : null;
    // Deleting a backup deletes a prefix that is built from these fields.
    if (manifest != null
        && !(id.equals(manifest.backup().id())
            && CLUSTER_ID.matcher(manifest.backup().clusterId()).matches())) {
      throw new CorruptObjectException(store.describe(name), "it describes another backup");
    }
    return manifest;
  }

  /**
   * @throws DataJobException if there is no such backup
   */
  public Manifest manifest(String id) throws IOException {
    var manifest = find(id);
    if (manifest == null) {
      throw new DataJobException(
          ErrorCode.BACKUP_NOT_FOUND.wireName(),
          "The object store has no cluster backup " + id + ". See 'stator cluster backup list'.");
    }
    return manifest;
  }

  boolean exists(String id) throws IOException {
    return store.exists(MANIFESTS + id + JSON);
  }

  /** Returns the tables of a backup by UUID. */
  public Map<String, StoredTable> tables(Manifest manifest, ArchiveKeys keys) throws IOException {
    return ManifestFiles.read(
            store,
            manifest.tables(),
            StoredTables.class,
            keys.openAuthenticated(manifest.metadata().key()))
        .tables();
  }

  public Snapshot snapshot(StoredTable table, ArchiveKeys keys) throws IOException {
    return ManifestFiles.read(store, table.snapshot(), Snapshot.class, keys.open(table.key()));
  }

  /** Finishes a backup. If a former leader was first, its manifest stays. */
  void commit(Manifest manifest) throws IOException {
    var _ = ManifestFiles.writeIfAbsent(store, MANIFESTS + manifest.backup().id() + JSON, manifest);
  }

  /** Deletes the manifest first, so that no cluster finds a partial backup. Can be repeated. */
  void delete(String clusterId, String id) throws IOException {
    store.delete(MANIFESTS + id + JSON);
    markers().delete(id);
    store.deleteAll(dataPrefix(clusterId, id));
  }

  /** Returns the IDs of the backups for which a cluster has written data, oldest first. */
  public List<String> dataIds(String clusterId) throws IOException {
    return store.listDirectories(DATA + clusterId + "/").stream().filter(BackupArn::isId).toList();
  }

  /** Returns the IDs of a cluster's finished backups, oldest first. */
  public List<String> ids(String clusterId) throws IOException {
    var finished = Set.copyOf(ids());
    var ids = new ArrayList<String>();
    for (String id : dataIds(clusterId)) {
      // A listing that ends early must not make a restore choose an older backup.
      if (finished.contains(id) || exists(id)) {
        ids.add(id);
      }
    }
    return ids;
  }

  /** Returns the clusters that have a finished backup or a history of their metadata. */
  public List<String> clusterIds() throws IOException {
    var all = new TreeSet<>(store.listDirectories(DATA));
    all.addAll(store.listDirectories(CLUSTERS));
    var found = new ArrayList<String>();
    for (String clusterId : all) {
      if (!store.list(historyPrefix(clusterId), "", 1).isEmpty() || !ids(clusterId).isEmpty()) {
        found.add(clusterId);
      }
    }
    return found;
  }

  /** Returns a cluster's latest heartbeat, or null if there is none. */
  public @Nullable Heartbeat heartbeat(String clusterId) throws IOException {
    return heartbeats(clusterId).stream()
        .max(Comparator.comparingLong(Heartbeat::millis))
        .orElse(null);
  }

  /** Returns all stored heartbeats of a cluster. The result changes for as long as it runs. */
  public Set<Heartbeat> heartbeats(String clusterId) throws IOException {
    var names = new ArrayList<>(List.of(fixedHeartbeat(clusterId)));
    store.forEach(heartbeatPrefix(clusterId), object -> names.add(object.name()));
    var heartbeats = new HashSet<Heartbeat>();
    for (String name : names) {
      try {
        heartbeats.add(ManifestFiles.read(store, name, Heartbeat.class));
      } catch (MissingObjectException | CorruptObjectException e) {
        // A running cluster writes another one.
      }
    }
    return heartbeats;
  }

  static String heartbeatPrefix(String clusterId) {
    return CLUSTERS + clusterId + "/heartbeats/";
  }

  static String fixedHeartbeat(String clusterId) {
    return CLUSTERS + clusterId + "/heartbeat.json";
  }
}
