package dev.stator.control.data.replacement;

import dev.stator.archive.file.CorruptObjectException;
import dev.stator.archive.file.ManifestFiles;
import dev.stator.archive.store.MissingObjectException;
import dev.stator.archive.store.ObjectStore;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * The object that a restore with {@code --replace} leaves for the old cluster. Its existence stops
 * that cluster, whatever its contents.
 *
 * @param replacedBy the ID of the new cluster
 */
public record ReplacementMarker(String replacedBy, long millis) {
  /** It is outside the old cluster's prefixes, which an operator may delete. */
  static String name(String clusterId) {
    return "cluster-backups/replaced/" + clusterId + ".json";
  }

  public void write(ObjectStore store, String oldClusterId) throws IOException {
    ManifestFiles.write(store, name(oldClusterId), this);
  }

  /** Returns null if there is no marker, or if it is corrupt. */
  static @Nullable ReplacementMarker find(ObjectStore store, String clusterId) throws IOException {
    try {
      return ManifestFiles.find(store, name(clusterId), ReplacementMarker.class);
    } catch (CorruptObjectException e) {
      return null;
    }
  }

  static boolean exists(ObjectStore store, String clusterId) throws IOException {
    try (var _ = store.get(name(clusterId))) {
      return true;
    } catch (MissingObjectException e) {
      return false;
    }
  }
}
