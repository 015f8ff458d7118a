package dev.stator.router.delivery.global.settings;

import dev.stator.model.global.GlobalTable;
import dev.stator.model.scaling.ScalableResource.Access;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The keys of a global table's settings. They are stored and exchanged, so they must not change.
 * Where a key takes an index name, null stands for the table itself.
 */
public final class SettingKeys {
  public static final String BILLING = "billing";
  public static final String TABLE_CLASS = "class";

  /** The attribute name, or empty if time to live is disabled. */
  public static final String TIME_TO_LIVE = "ttl";

  /** The stream's view type. It never changes. */
  public static final String STREAM = "stream";

  public static final String DEFAULT_STREAM_VIEW = "NEW_AND_OLD_IMAGES";

  /** The name of an {@link Encryption}. */
  public static final String ENCRYPTION = "encryption";

  /** The ARN of a customer key. Each region has its own, as an override. */
  public static final String KEY_ARN = ENCRYPTION + "/key";

  /** In strict mode, an override whose region and clock say where and when a replica was added. */
  public static final String SOURCE = "source";

  /** The GlobalTableVersion. */
  public static final String VERSION = "version";

  public static final String CURRENT_VERSION = "2019.11.21";
  public static final String LEGACY_VERSION = "2017.11.29";

  /** Replaces the older settings of all global indexes. See {@link DeletedIndexes}. */
  static final String ALL_INDEXES = "index";

  static final String GLOBAL_INDEX = ALL_INDEXES + "/";
  static final String LOCAL_INDEX = "local-index/";
  private static final String SCALING = "-scaling";
  private static final String VECTOR = "/vector";

  private SettingKeys() {}

  /** The kinds of encryption key. */
  public enum Encryption {
    OWNED,
    MANAGED,
    CUSTOMER
  }

  /** Returns the key of a global index's definition. Its value is empty after a deletion. */
  public static String index(String name) {
    return GLOBAL_INDEX + name;
  }

  /**
   * Returns the key of a vector index's definition. It is below {@link #index}, which is empty for
   * a vector index. A newer value of that key therefore deletes the vector index, or replaces it
   * with a global index. Earlier releases ignore the key.
   */
  static String vectorIndex(String name) {
    return index(name) + VECTOR;
  }

  static boolean isVectorIndex(String key) {
    var index = indexOf(key);
    return index != null && key.equals(index + VECTOR);
  }

  /** Returns the names of the vector indexes that exist. */
  public static List<String> vectorIndexNames(Map<String, String> settings) {
    return settings.entrySet().stream()
        .filter(each -> isVectorIndex(each.getKey()) && !each.getValue().isEmpty())
        .map(Map.Entry::getKey)
        .map(key -> key.substring(GLOBAL_INDEX.length(), key.length() - VECTOR.length()))
        .sorted()
        .toList();
  }

  /** Returns the key of the provisioned units. */
  public static String units(@Nullable String index, Access access) {
    return scope(index) + access.lowerCase();
  }

  /** Returns the key of the on-demand maximum. Its value is 0 if there is none. */
  public static String maximum(@Nullable String index, Access access) {
    return scope(index) + "max-" + access.lowerCase();
  }

  /** Returns the key of the warm throughput. */
  public static String warm(@Nullable String index, Access access) {
    return scope(index) + "warm-" + access.lowerCase();
  }

  /** Returns the key of the auto scaling target. Its value is empty if there is none. */
  public static String scaling(@Nullable String index, Access access) {
    return units(index, access) + SCALING;
  }

  private static String scope(@Nullable String index) {
    return (index == null ? "table" : index(index)) + "/";
  }

  /** Whether the key names provisioned units that auto scaling adjusts. */
  static boolean isAutoScaled(String key, Map<String, String> settings) {
    return !settings.getOrDefault(key + SCALING, "").isEmpty();
  }

  /** Returns the key of the global index to which a setting belongs, or null. */
  static @Nullable String indexOf(String key) {
    if (!key.startsWith(GLOBAL_INDEX)) {
      return null;
    }
    int end = key.indexOf('/', GLOBAL_INDEX.length());
    return end < 0 ? key : key.substring(0, end);
  }

  /** Returns the names of the global indexes that exist. */
  public static List<String> indexNames(Map<String, String> settings) {
    return settings.entrySet().stream()
        .filter(each -> each.getKey().equals(indexOf(each.getKey())) && !each.getValue().isEmpty())
        .map(each -> each.getKey().substring(GLOBAL_INDEX.length()))
        .sorted()
        .toList();
  }

  /** Returns a numeric setting, or {@code otherwise} if it is absent. */
  public static long number(Map<String, String> settings, String key, long otherwise) {
    var value = settings.get(key);
    return value == null ? otherwise : Long.parseLong(value);
  }

  /** Returns a shared setting, or the empty string if it is absent. */
  public static String shared(GlobalTable global, String key) {
    var setting = global.settings().get(key);
    return setting == null ? "" : setting.value();
  }

  /** Whether CreateGlobalTable created the table. Such a global table can have a single replica. */
  public static boolean isLegacy(GlobalTable global) {
    return shared(global, VERSION).equals(LEGACY_VERSION);
  }
}
