package dev.stator.deploy.role.inherit;

import static dev.stator.deploy.role.inherit.LeaderRecord.OBJECT_STORE;
import static dev.stator.deploy.role.inherit.RouterRecord.ACCOUNT;
import static dev.stator.deploy.role.inherit.RouterRecord.KINESIS_ENDPOINT;
import static dev.stator.deploy.role.inherit.RouterRecord.REGION;

import dev.stator.deploy.role.check.DataDirectory;
import dev.stator.deploy.settings.Settings;
import dev.stator.deploy.settings.SettingsSchema;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.settings.TableScope;
import dev.stator.runtime.security.ProcessRole;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives one role the cluster's value of each shared setting that it does not set itself. One thread
 * at a time may use it.
 *
 * <p>The account and region decide which tables a router serves, and a node's region is part of its
 * zone. A role therefore pins them once the cluster has partitions, and later changes of the
 * cluster's record do not affect it. This has two consequences. Removing a wrong setting restores
 * the earlier value, whatever was recorded in the meantime. And a directory of an earlier release,
 * whose map has no record, keeps the defaults that it has served with.
 *
 * <p>A router's pin from before the cluster's first table is provisional. If the first tables are
 * created under another account or region, the router inherits those.
 */
public final class SettingsInheritance {
  private static final Logger LOG = LoggerFactory.getLogger(SettingsInheritance.class);

  private final ProcessRole role;
  private final SettingsSchema schema;
  private final Settings given;
  private final Path data;
  private SavedSettings stored;
  private SavedSettings current;
  private Settings running;

  /**
   * @param given the settings from flags, variables and the config file
   * @param data the role's own directory
   */
  public SettingsInheritance(ProcessRole role, SettingsSchema schema, Settings given, Path data) {
    this.role = role;
    this.schema = schema;
    this.given = given;
    this.data = data;
    this.stored = SavedSettings.read(data);
    this.current = stored;
    this.running = given;
  }

  /**
   * Returns the settings that the role starts with.
   *
   * @param fetch asks the control plane for its map, if the directory knows no cluster
   */
  public Settings resolve(Supplier<ClusterImage> fetch) {
    if (current.clusterId().isEmpty()) {
      var cached = DataDirectory.cachedMap(data);
      learn(cached.clusterId().isEmpty() ? fetch.get() : cached);
    }
    running = given;
    for (var setting : schema.settings()) {
      String name = setting.name();
      String value = current.get(name);
      if (name.equals(OBJECT_STORE) && hasRemovedObjectStore()) {
        LOG.warn(
            "The {} runs without an object store, because object-store = {} was removed from its settings. To use the store, set it again.",
            role.id(),
            value);
        running = running.withInherited(setting, Settings.NONE);
      } else if (value != null && inherits(name) && !value.equals(given.text(name).orElse(null))) {
        LOG.info(
            "The {} inherits {} = {} from the cluster.{}", role.id(), name, value, advice(name));
        running = running.withInherited(setting, value);
      }
    }
    return running;
  }

  private String advice(String name) {
    return LeaderRecord.OBJECT_STORE_OPTIONS.contains(name)
        ? ""
        : " To use the default instead, set %s = %s."
            .formatted(name, given.text(name).orElse(Settings.NONE));
  }

  /** The options of the cluster's object store may not suit another one. */
  private boolean inherits(String name) {
    return !given.isSet(name)
        && !(LeaderRecord.OBJECT_STORE_OPTIONS.contains(name)
            && (given.isSet(OBJECT_STORE) || hasRemovedObjectStore()));
  }

  /**
   * If the role inherited that store, removing the setting from all servers would have no effect.
   */
  private boolean hasRemovedObjectStore() {
    return !given.isSet(OBJECT_STORE) && current.ownObjectStore().equals(current.get(OBJECT_STORE));
  }

  /** Takes the cluster's values from a map. They apply from the next start. */
  void learn(ClusterImage map) {
    if (map.clusterId().isEmpty()) {
      return;
    }
    var known = map.clusterId().equals(current.clusterId()) ? current : SavedSettings.NONE;
    var values = clusterValues(map, known);
    var pinned = new TreeMap<>(known.pinned());
    boolean provisional =
        pinned.isEmpty()
            ? role == ProcessRole.ROUTER && map.clusterVersion() >= RouterRecord.SINCE_VERSION
            : known.provisional();
    if (provisional && !map.tables().isEmpty()) {
      provisional = false;
      if (!new TableScope(served(ACCOUNT, known), served(REGION, known)).hasTables(map)) {
        pinned.clear();
      }
    }
    if (!map.partitions().isEmpty()) {
      for (String name : pinnedNames()) {
        if (!given.isSet(name)) {
          pinned.putIfAbsent(name, values.getOrDefault(name, givenText(name)));
        } else if (!map.tables().isEmpty()
            && givenText(name).equals(RouterRecord.read(map).get(name))) {
          pinned.remove(name); // The tables are stored under the value that is now set.
        }
      }
    }
    String ownObjectStore =
        given.isSet(OBJECT_STORE) ? givenText(OBJECT_STORE) : known.ownObjectStore();
    current = new SavedSettings(map.clusterId(), values, pinned, provisional, ownObjectStore);
  }

  private String served(String name, SavedSettings known) {
    return given.isSet(name) ? givenText(name) : known.pinned().getOrDefault(name, givenText(name));
  }

  private Map<String, String> clusterValues(ClusterImage map, SavedSettings known) {
    // A leader of an earlier release erases the record, so a missing value stays as it was.
    var values = new TreeMap<>(known.values());
    if (LeaderRecord.coversObjectStore(map)) {
      LeaderRecord.OBJECT_STORE_SETTINGS.forEach(values::remove);
    }
    values.putAll(LeaderRecord.read(map));
    values.keySet().retainAll(LeaderRecord.INHERITED);
    if (role == ProcessRole.ROUTER && map.clusterVersion() >= RouterRecord.SINCE_VERSION) {
      var ofRouters = RouterRecord.read(map);
      ofRouters.keySet().retainAll(List.of(ACCOUNT, REGION, KINESIS_ENDPOINT));
      values.putAll(ofRouters);
      if (given.isSet(ACCOUNT) != given.isSet(REGION)
          && new TableScope(givenText(ACCOUNT), givenText(REGION)).hasTables(map)) {
        // The router's tables are under the default of the setting that it omits.
        String omitted = given.isSet(ACCOUNT) ? REGION : ACCOUNT;
        values.put(omitted, givenText(omitted));
      }
    } else if (role == ProcessRole.STORAGE_NODE) {
      String nodeId = DataDirectory.recorded(data, "node-id").orElse("");
      String region = NodeRegion.inherited(map, nodeId, givenText("az"));
      if (region != null) {
        values.put(REGION, region);
      }
    }
    return values;
  }

  private List<String> pinnedNames() {
    return switch (role) {
      case ROUTER -> List.of(ACCOUNT, REGION);
      case STORAGE_NODE -> List.of(REGION);
      case CONTROL_PLANE, ADMIN, MONITOR -> List.of();
    };
  }

  /** Stores what the role has learned, if that has changed. Call it only while the role runs. */
  void save() throws IOException {
    if (!current.equals(stored)) {
      current.write(data);
      stored = current;
    }
  }

  /** Whether the role's account and region are set or pinned. */
  boolean isFinal() {
    return pinnedNames().stream().allMatch(this::isFinal);
  }

  boolean isFinal(String name) {
    return given.isSet(name) || current.pinned().containsKey(name);
  }

  /**
   * Returns the account and region that the role should have inherited, but has started without.
   */
  Map<String, String> missed() {
    var missed = new TreeMap<String, String>();
    for (String name : pinnedNames()) {
      String value = Objects.requireNonNullElse(current.get(name), givenText(name));
      if (!given.isSet(name) && !value.equals(running.text(name).orElse(null))) {
        missed.put(name, value);
      }
    }
    return missed;
  }

  private String givenText(String name) {
    return given.text(name).orElse("");
  }

  ProcessRole role() {
    return role;
  }

  Settings given() {
    return given;
  }

  /** Returns the result of {@link #resolve}. */
  Settings running() {
    return running;
  }
}
