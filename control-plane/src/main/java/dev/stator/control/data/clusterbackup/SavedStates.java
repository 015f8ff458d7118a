package dev.stator.control.data.clusterbackup;

import dev.stator.archive.file.ArchiveKeys;
import dev.stator.archive.store.ObjectStore;
import dev.stator.archive.store.ObjectStoreException;
import java.io.IOException;
import java.io.OutputStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the {@link StatePages} of cluster backups. It needs neither a leader nor a cluster map. */
public record SavedStates(ObjectStore store, ArchiveKeys keys) {
  private static final Logger LOG = LoggerFactory.getLogger(SavedStates.class);

  /**
   * Writes a cluster's newest intact state, or nothing if none of its backups has a state.
   *
   * @throws IOException if the store is unavailable, or all states are unreadable
   */
  public void writeNewest(String clusterId, OutputStream out) throws IOException {
    var pages = newestIntact(clusterId);
    if (pages != null) {
      pages.read(store, keys, out);
    }
  }

  private @Nullable StatePages newestIntact(String clusterId) throws IOException {
    var objects = new ClusterObjects(store);
    ObjectStoreException firstFailure = null;
    for (String id : objects.ids(clusterId).reversed()) {
      try {
        var manifest = objects.find(id);
        if (manifest != null && manifest.state() != null) {
          verify(manifest);
          return manifest.state();
        }
      } catch (ObjectStoreException e) {
        LOG.warn("The metadata in cluster backup {} cannot be read. {}", id, e.getMessage());
        firstFailure = firstFailure == null ? e : firstFailure;
      }
    }
    if (firstFailure != null) {
      throw firstFailure;
    }
    return null;
  }

  /** Reads a backup's state, if it has one, and throws if a page is missing or corrupt. */
  void verify(ClusterObjects.Manifest manifest) throws IOException {
    var pages = manifest.state();
    if (pages != null) {
      pages.read(store, keys, OutputStream.nullOutputStream());
    }
  }
}
