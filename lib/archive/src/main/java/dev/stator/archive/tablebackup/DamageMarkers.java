package dev.stator.archive.tablebackup;

import dev.stator.archive.file.CorruptObjectException;
import dev.stator.archive.file.ManifestFiles;
import dev.stator.archive.store.ObjectStore;
import dev.stator.model.tablebackup.BackupRecord.Check;
import java.io.IOException;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One object for each damaged backup, so that the damage is still known after the cluster that
 * found it is lost. A marker is a copy of a record in the cluster map.
 */
public record DamageMarkers(ObjectStore store, String prefix) {
  private static final String JSON = ".json";

  /** The stored object. */
  record Marker(String problem, long foundMillis) {}

  /** Returns the IDs of the backups that have a marker. */
  public Set<String> ids() throws IOException {
    return store.list(prefix).stream()
        .map(object -> object.name().substring(prefix.length()).replace(JSON, ""))
        .collect(Collectors.toSet());
  }

  /**
   * Combines a backup's marker with what this cluster knows. A later verification overrides the
   * marker. Damage that only a marker has reported ends when the marker is deleted.
   */
  public Check merge(String id, Check known) throws IOException {
    var marker = find(id);
    if (known.verifiedMillis() != 0 && known.hasProblem()) {
      return known;
    }
    if (marker != null && marker.foundMillis() > known.verifiedMillis()) {
      return new Check(0, marker.problem(), marker.foundMillis());
    }
    return known.hasProblem() ? Check.NONE : known;
  }

  /** Returns the result of a verification that overrides the marker, whatever the clocks show. */
  public Check intact(String id, long nowMillis) throws IOException {
    var marker = find(id);
    return new Check(marker == null ? nowMillis : Math.max(nowMillis, marker.foundMillis()), "", 0);
  }

  /** Writes or deletes the marker to match a verification by this cluster, if there was one. */
  public void publish(String id, Check check) throws IOException {
    var marker = new Marker(check.problem(), check.foundMillis());
    if (check.verifiedMillis() == 0) {
      return;
    }
    if (!check.hasProblem()) {
      delete(id);
    } else if (!marker.equals(find(id))) {
      ManifestFiles.write(store, prefix + id + JSON, marker);
    }
  }

  public void delete(String id) throws IOException {
    store.delete(prefix + id + JSON);
  }

  /** A corrupt marker is ignored, because a restore or a verification finds the damage again. */
  private @Nullable Marker find(String id) throws IOException {
    try {
      return ManifestFiles.find(store, prefix + id + JSON, Marker.class);
    } catch (CorruptObjectException e) {
      return null;
    }
  }
}
