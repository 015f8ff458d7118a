package dev.stator.control.core.reconcile;

import dev.stator.control.core.metadata.Metadata;
import dev.stator.control.core.metadata.MetadataCommand;
import dev.stator.control.core.metadata.MetadataResult;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.ClusterProperties;
import dev.stator.model.cluster.PropertyChange;
import dev.stator.model.settings.ClusterSetting;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Records the cluster settings that the leader was started with in the cluster map. */
public final class StartupSettingsReconciler implements Reconciler {
  private final Map<String, String> wanted = new TreeMap<>();
  private final Set<String> unsetKeys = new HashSet<>();

  /**
   * @param settings values by setting name
   * @param unset the names of the settings whose recorded values stay as they are
   */
  public StartupSettingsReconciler(Map<String, String> settings, Set<String> unset) {
    settings.forEach((name, value) -> wanted.put(ClusterSetting.STARTUP_PREFIX + name, value));
    unset.forEach(name -> unsetKeys.add(ClusterSetting.STARTUP_PREFIX + name));
  }

  @Override
  public List<Work> due(Metadata metadata) {
    var changes = changes(metadata.image());
    if (changes.isEmpty()) {
      return List.of();
    }
    var command = new MetadataCommand.ChangeProperties(changes);
    return List.of(
        new Work(
            "startup-settings",
            context -> context.propose(command) instanceof MetadataResult.Done));
  }

  /** Returns the changes that a map needs. */
  public List<PropertyChange> changes(ClusterImage image) {
    var recorded = ClusterProperties.withPrefix(image, ClusterSetting.STARTUP_PREFIX);
    var values = new TreeMap<>(wanted);
    recorded.forEach((key, value) -> {
      if (unsetKeys.contains(key)) {
        values.put(key, value);
      }
    });
    if (image.clusterVersion() < ClusterProperties.SINCE_VERSION || values.equals(recorded)) {
      return List.of();
    }
    var changes = new ArrayList<PropertyChange>();
    recorded.keySet().forEach(key -> changes.add(PropertyChange.remove(key)));
    values.forEach((key, value) -> changes.add(PropertyChange.put(key, value)));
    return List.copyOf(changes);
  }
}
