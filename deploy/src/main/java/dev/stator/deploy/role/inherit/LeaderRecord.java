package dev.stator.deploy.role.inherit;

import dev.stator.deploy.settings.Settings;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.ClusterProperties;
import dev.stator.model.settings.ClusterSetting;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The settings that the control plane's leader records among its start-up values. */
public final class LeaderRecord {
  static final String ELECTION_TIMEOUT = "election-timeout-ms";
  static final String OBJECT_STORE = "object-store";

  /** They apply only with {@link #OBJECT_STORE}. Credentials and CA files stay on each machine. */
  static final List<String> OBJECT_STORE_OPTIONS =
      List.of(
          "object-store-endpoint",
          "object-store-region",
          "object-store-path-style",
          "object-store-buckets");

  /** The other start-up values are only compared, because omitting one is how it is turned off. */
  static final List<String> INHERITED =
      Stream.concat(
              Stream.of(ELECTION_TIMEOUT, "stream-retention-ms", OBJECT_STORE),
              OBJECT_STORE_OPTIONS.stream())
          .toList();

  private LeaderRecord() {}

  /** Returns a role's values of the inherited settings, by name. */
  public static Map<String, String> of(Settings settings) {
    var values = new TreeMap<String, String>();
    INHERITED.forEach(name -> settings.text(name).ifPresent(text -> values.put(name, text)));
    if (values.getOrDefault(OBJECT_STORE, Settings.NONE).equals(Settings.NONE)) {
      values.remove(OBJECT_STORE);
      OBJECT_STORE_OPTIONS.forEach(values::remove);
    }
    return values;
  }

  /**
   * Returns all start-up values of the leader. Returns none if it records no inherited settings, as
   * in {@code stator local} and earlier releases.
   */
  static Map<String, String> read(ClusterImage map) {
    var values = new TreeMap<String, String>();
    ClusterProperties.withPrefix(map, ClusterSetting.STARTUP_PREFIX)
        .forEach((key, value) ->
            values.put(key.substring(ClusterSetting.STARTUP_PREFIX.length()), value));
    return values.containsKey(ELECTION_TIMEOUT) ? values : Map.of();
  }
}
