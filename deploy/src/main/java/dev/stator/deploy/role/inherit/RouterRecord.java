package dev.stator.deploy.role.inherit;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.PropertyChange;
import dev.stator.model.settings.TableScope;
import dev.stator.proto.json.JsonText;
import dev.stator.proto.json.JsonTree;
import dev.stator.router.RouterConfig;
import java.io.UncheckedIOException;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The cluster property in which routers record their settings, as a JSON object of strings.
 *
 * <p>A router records its values once after its start. The exception is the account and region of a
 * cluster with tables: they stay as long as any table is stored under them, so no setting can make
 * other routers inherit a scope without tables.
 */
final class RouterRecord {
  static final String KEY = "router-settings";
  static final int SINCE_VERSION = 5;

  static final String ACCOUNT = "account";
  static final String REGION = "region";
  static final String KINESIS_ENDPOINT = "kinesis-endpoint";

  /** It is only compared: it grants access, and names files of the router's machine. */
  static final String WEB_IDENTITY = "web-identity";

  static final TableScope DEFAULT_SCOPE =
      new TableScope(RouterConfig.DEFAULT_ACCOUNT, RouterConfig.DEFAULT_REGION);

  private RouterRecord() {}

  /** Returns the cluster's values by name. Its tables override the stored account and region. */
  static Map<String, String> read(ClusterImage map) {
    var values = stored(map);
    if (!map.tables().isEmpty() && !scope(values).hasTables(map)) {
      var scope =
          DEFAULT_SCOPE.hasTables(map)
              ? DEFAULT_SCOPE
              : Collections.max(
                      TableScope.countTables(map).entrySet(), Map.Entry.comparingByValue())
                  .getKey();
      values.put(ACCOUNT, scope.account());
      values.put(REGION, scope.region());
    } else if (!map.tables().isEmpty()) {
      values.putIfAbsent(ACCOUNT, DEFAULT_SCOPE.account());
      values.putIfAbsent(REGION, DEFAULT_SCOPE.region());
    }
    return values;
  }

  static TableScope scope(Map<String, String> values) {
    return new TableScope(
        values.getOrDefault(ACCOUNT, DEFAULT_SCOPE.account()),
        values.getOrDefault(REGION, DEFAULT_SCOPE.region()));
  }

  /**
   * Returns the change that records a router's values, or null if none is needed.
   *
   * @param own an empty value removes the setting
   */
  static @Nullable PropertyChange change(ClusterImage map, Map<String, String> own) {
    var values = read(map);
    own.forEach((name, value) -> {
      if (map.tables().isEmpty() || !(name.equals(ACCOUNT) || name.equals(REGION))) {
        values.put(name, value);
      }
    });
    values.values().removeIf(String::isEmpty);
    return values.equals(stored(map))
        ? null
        : PropertyChange.replace(KEY, map.properties().get(KEY), encode(values));
  }

  private static Map<String, String> stored(ClusterImage map) {
    try {
      return decode(map.properties().getOrDefault(KEY, "{}"));
    } catch (UncheckedIOException e) {
      return new TreeMap<>(); // The next change replaces a value that is not JSON.
    }
  }

  static String encode(Map<String, String> values) {
    return JsonText.object(json -> {
      for (var entry : new TreeMap<>(values).entrySet()) {
        json.writeStringField(entry.getKey(), entry.getValue());
      }
    });
  }

  static Map<String, String> decode(String text) {
    var json = JsonTree.read(text);
    var values = new TreeMap<String, String>();
    json.names().forEach(name -> values.put(name, json.text(name, "")));
    return values;
  }
}
