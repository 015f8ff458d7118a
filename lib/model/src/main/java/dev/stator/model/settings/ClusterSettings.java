package dev.stator.model.settings;

import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The list of all cluster settings. */
public final class ClusterSettings {
  public static final List<ClusterSetting<?>> ALL =
      Stream.of(
              BalancerSettings.ALL,
              CapacitySettings.ALL,
              CacheSettings.ALL,
              ScalingSettings.ALL,
              EncryptionSettings.ALL,
              ExportSettings.ALL,
              FeedSettings.ALL,
              StreamShardSettings.ALL,
              ReplicationSettings.ALL,
              BackupSettings.ALL,
              ScrubSettings.ALL,
              ClockSettings.ALL,
              RoutingSettings.ALL,
              SlowRequestSettings.ALL,
              AuditSettings.ALL)
          .flatMap(List::stream)
          .toList();

  private ClusterSettings() {}

  /**
   * Returns the setting with a name.
   *
   * @throws IllegalArgumentException with a sentence for the operator if there is none
   */
  public static ClusterSetting<?> named(String name) {
    for (var setting : ALL) {
      if (setting.name().equals(name)) {
        return setting;
      }
    }
    throw new IllegalArgumentException(
        "There is no cluster setting '"
            + name
            + "'. The settings are "
            + ALL.stream().map(ClusterSetting::name).collect(Collectors.joining(", "))
            + ".");
  }

  /** Parses {@code NAME=VALUE,...} into values by name. Throws like {@link #named}. */
  public static SortedMap<String, String> parse(String assignments) {
    var values = new TreeMap<String, String>();
    for (String assignment : assignments.split(",", -1)) {
      int equals = assignment.indexOf('=');
      if (equals < 0) {
        throw new IllegalArgumentException(
            "Write a cluster setting as NAME=VALUE, not '" + assignment + "'.");
      }
      var setting = named(assignment.substring(0, equals).strip());
      values.put(setting.name(), setting.normalize(assignment.substring(equals + 1)));
    }
    return values;
  }

  /** Returns text that {@link #parse} accepts. */
  public static String format(Map<String, String> values) {
    return new TreeMap<>(values)
        .entrySet().stream()
            .map(each -> each.getKey() + "=" + each.getValue())
            .collect(Collectors.joining(","));
  }
}
