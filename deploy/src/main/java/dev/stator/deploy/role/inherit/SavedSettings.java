package dev.stator.deploy.role.inherit;

import dev.stator.runtime.file.MirroredFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * The file {@code inherited-settings} of a data directory, from which a role starts without the
 * control plane. It is a JSON object of strings.
 *
 * @param values the cluster's values when the role last saw them
 * @param pinned the account and region that the role has served with while it did not set them.
 *     They override {@code values}, so that an unchanged configuration serves the same tables
 * @param provisional whether a router has pinned them before the cluster's first table
 * @param ownObjectStore the last value of {@code object-store} that the role has set, or empty
 */
record SavedSettings(
    String clusterId,
    Map<String, String> values,
    Map<String, String> pinned,
    boolean provisional,
    String ownObjectStore) {
  static final SavedSettings NONE = new SavedSettings("", Map.of(), Map.of(), false, "");

  private static final String CLUSTER = "cluster";
  private static final String PINNED = "pinned.";
  private static final String PROVISIONAL = "provisional";
  private static final String OWN_OBJECT_STORE = "own.object-store";

  /** Returns the value that the role inherits, or null. */
  @Nullable String get(String name) {
    return pinned.containsKey(name) ? pinned.get(name) : values.get(name);
  }

  static SavedSettings read(Path directory) {
    var file = file(directory);
    if (!file.exists()) {
      return NONE;
    }
    try {
      var values = new TreeMap<>(RouterRecord.decode(file.readString()));
      var pinned = new TreeMap<String, String>();
      var pinnedEntries = values.subMap(PINNED, PINNED + Character.MAX_VALUE);
      pinnedEntries.forEach((key, value) -> pinned.put(key.substring(PINNED.length()), value));
      pinnedEntries.clear();
      String clusterId = values.remove(CLUSTER);
      boolean provisional = Boolean.parseBoolean(values.remove(PROVISIONAL));
      String ownObjectStore = Objects.requireNonNullElse(values.remove(OWN_OBJECT_STORE), "");
      return clusterId == null
          ? NONE
          : new SavedSettings(clusterId, values, pinned, provisional, ownObjectStore);
    } catch (IOException | UncheckedIOException e) {
      LoggerFactory.getLogger(SavedSettings.class)
          .warn("Cannot read {}; using the cluster map instead: {}", file, e.getMessage());
      return NONE;
    }
  }

  void write(Path directory) throws IOException {
    var entries = new TreeMap<>(values);
    entries.put(CLUSTER, clusterId);
    entries.put(PROVISIONAL, String.valueOf(provisional));
    entries.put(OWN_OBJECT_STORE, ownObjectStore);
    pinned.forEach((name, value) -> entries.put(PINNED + name, value));
    file(directory).write(RouterRecord.encode(entries) + "\n", /* fsync= */ true);
  }

  private static MirroredFile file(Path directory) {
    return MirroredFile.of(directory.resolve("inherited-settings"));
  }
}
