package dev.stator.control.data.clusterbackup;

import java.util.Map;
import java.util.TreeMap;

/** Creates saved metadata for the tests of other packages. */
public final class SavedProperties {
  private SavedProperties() {}

  public static SavedMetadata of(String key, String text) {
    return new SavedMetadata(
        new TreeMap<>(Map.of(SavedMetadata.PROPERTY + key, SavedMetadata.TEXT + text)));
  }
}
