package dev.stator.deploy.role.inherit;

import dev.stator.deploy.role.options.StartupSettings;
import dev.stator.deploy.settings.Settings;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.ClusterProperties;
import dev.stator.model.settings.ClusterSetting;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The settings that the control plane's leader records among its start-up values. Only a leader
 * that sets an inherited setting changes its recorded value, so a failover erases none.
 */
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

  static final List<String> OBJECT_STORE_SETTINGS =
      Stream.concat(Stream.of(OBJECT_STORE), OBJECT_STORE_OPTIONS.stream()).toList();

  /** The other start-up values are only compared, because omitting one is how it is turned off. */
  static final List<String> INHERITED =
      Stream.concat(
              Stream.of(ELECTION_TIMEOUT, "stream-retention-ms"), OBJECT_STORE_SETTINGS.stream())
          .toList();

  private LeaderRecord() {}

  /** Returns the start-up values that a member records when it leads, by name. */
  public static Map<String, String> toRecord(Settings settings) {
    var values = of(settings);
    if (isObjectStoreOff(settings)) {
      values.put(OBJECT_STORE, Settings.NONE);
    } else if (!settings.isSet(OBJECT_STORE)) {
      OBJECT_STORE_SETTINGS.forEach(values::remove);
    }
    return StartupSettings.of(settings, values);
  }

  /** Returns the names of the settings whose recorded values a member leaves as they are. */
  public static Set<String> unset(Settings settings) {
    boolean setsObjectStore = settings.isSet(OBJECT_STORE) || isObjectStoreOff(settings);
    return INHERITED.stream()
        .filter(
            name -> OBJECT_STORE_SETTINGS.contains(name) ? !setsObjectStore : !settings.isSet(name))
        .collect(Collectors.toSet());
  }

  private static boolean isObjectStoreOff(Settings settings) {
    return settings.text(OBJECT_STORE).filter(Settings.NONE::equals).isPresent();
  }

  /** Returns a role's values of the inherited settings, by name. */
  static Map<String, String> of(Settings settings) {
    var values = new TreeMap<String, String>();
    INHERITED.forEach(name -> settings.text(name).ifPresent(text -> values.put(name, text)));
    if (values.getOrDefault(OBJECT_STORE, Settings.NONE).equals(Settings.NONE)) {
      OBJECT_STORE_SETTINGS.forEach(values::remove);
    }
    return values;
  }

  /** False if no leader has set an object store or turned it off. */
  static boolean coversObjectStore(ClusterImage map) {
    return map.properties().containsKey(ClusterSetting.STARTUP_PREFIX + OBJECT_STORE);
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
    values.remove(OBJECT_STORE, Settings.NONE);
    return values.containsKey(ELECTION_TIMEOUT) ? values : Map.of();
  }
}
