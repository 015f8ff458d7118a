package dev.stator.model.global;

import dev.stator.model.table.KeyAttribute;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The replicas and settings of a global table. Each region stores a copy and changes it without
 * coordination. {@link #merge} is commutative, associative and idempotent, so regions that have
 * exchanged their copies agree.
 *
 * <p>A setting replaces older overrides of the same key. It also replaces the older settings below
 * it, whose keys continue with a slash: a deleted index takes its capacity with it.
 *
 * @param id differs for a table that is deleted and created again
 * @param keys the partition key, followed by the sort key if there is one
 * @param replicas by region, including those that have left
 * @param settings the settings that all regions share
 */
public record GlobalTable(
    String id,
    String account,
    String name,
    long createdMillis,
    List<KeyAttribute> keys,
    NavigableMap<String, Replica> replicas,
    NavigableMap<String, Setting> settings) {

  /** Starts the key of the cluster property that holds a record. The ID follows. */
  public static final String PROPERTY_PREFIX = "global-table/";

  public GlobalTable {
    keys = List.copyOf(keys);
    var shared = settings;
    var current = new TreeMap<>(replicas);
    current.replaceAll((_, each) -> each.withOverrides(withoutReplaced(each.overrides(), shared)));
    replicas = Collections.unmodifiableNavigableMap(current);
    settings = Collections.unmodifiableNavigableMap(withoutReplaced(shared, shared));
  }

  private static NavigableMap<String, Setting> withoutReplaced(
      Map<String, Setting> candidates, Map<String, Setting> shared) {
    var kept = new TreeMap<>(candidates);
    kept.entrySet().removeIf(each -> isReplaced(each.getKey(), each.getValue(), shared));
    return kept;
  }

  private static boolean isReplaced(String key, Setting setting, Map<String, Setting> shared) {
    for (int end = key.length(); end > 0; end = key.lastIndexOf('/', end - 1)) {
      var other = shared.get(key.substring(0, end));
      if (other != null && setting.isOlderThan(other)) {
        return true;
      }
    }
    return false;
  }

  public @Nullable Replica replica(String region) {
    return replicas.get(region);
  }

  /** Returns the replicas that send and receive changes, ordered by region. */
  public List<Replica> members() {
    return replicas.values().stream().filter(each -> each.status().isMember()).toList();
  }

  /** Returns the members other than {@code region}. */
  public List<Replica> peersOf(String region) {
    return members().stream().filter(each -> !each.region().equals(region)).toList();
  }

  /** Returns the replica set: each member's incarnation by region. */
  public NavigableMap<String, Long> replicaSet() {
    var set = new TreeMap<String, Long>();
    members().forEach(each -> set.put(each.region(), each.incarnation()));
    return set;
  }

  /**
   * Returns the incarnation in the schema of a replica's table. The creation time distinguishes the
   * global tables that one table joins in turn.
   */
  public long schemaIncarnation(Replica replica) {
    return createdMillis + replica.incarnation();
  }

  /** Returns the settings that are in effect in a region. */
  public NavigableMap<String, String> settingsOf(String region) {
    var values = new TreeMap<String, String>();
    settings.forEach((key, setting) -> values.put(key, setting.value()));
    var replica = replicas.get(region);
    if (replica != null) {
      replica.overrides().forEach((key, setting) -> values.put(key, setting.value()));
    }
    return values;
  }

  /** Returns the clock of the latest setting that is in effect in a replica. */
  public long clockOf(Replica replica) {
    return Stream.concat(settings.values().stream(), replica.overrides().values().stream())
        .mapToLong(Setting::clock)
        .max()
        .orElse(0);
  }

  /** Returns a clock for new settings that is later than every clock in this record. */
  public long nextClock(long nowMillis) {
    return replicas.values().stream()
        .mapToLong(each -> Math.max(clockOf(each), each.appliedClock()) + 1)
        .reduce(nowMillis, Math::max);
  }

  public GlobalTable with(Replica replica) {
    var merged = new TreeMap<>(replicas);
    merged.merge(replica.region(), replica, Replica::merge);
    return new GlobalTable(id, account, name, createdMillis, keys, merged, settings);
  }

  /** Changes the entry of a region, which must have one. */
  public GlobalTable with(String region, UnaryOperator<Replica> change) {
    return with(change.apply(Objects.requireNonNull(replicas.get(region), region)));
  }

  public GlobalTable withSetting(String key, Setting setting) {
    var merged = new TreeMap<>(settings);
    merged.merge(key, setting, Setting::merge);
    return new GlobalTable(id, account, name, createdMillis, keys, replicas, merged);
  }

  public GlobalTable withOverride(String region, String key, Setting setting) {
    return with(region, replica -> replica.withOverrides(new TreeMap<>(Map.of(key, setting))));
  }

  /** Combines two copies of the same global table. */
  public GlobalTable merge(GlobalTable other) {
    if (!id.equals(other.id)) {
      throw new IllegalArgumentException("Cannot merge global tables " + id + " and " + other.id);
    }
    var allReplicas = new TreeMap<>(replicas);
    other.replicas.forEach((region, each) -> allReplicas.merge(region, each, Replica::merge));
    var allSettings = new TreeMap<>(settings);
    other.settings.forEach((key, each) -> allSettings.merge(key, each, Setting::merge));
    return new GlobalTable(id, account, name, createdMillis, keys, allReplicas, allSettings);
  }
}
