package dev.stator.control.data.clusterbackup;

import dev.stator.archive.json.ArchiveJson;
import dev.stator.model.Bytes;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.TableDescriptor;
import dev.stator.model.definition.TableDefinition;
import dev.stator.model.trigger.TriggerSpec;
import dev.stator.proto.definition.TableDefinitionCodec;
import dev.stator.proto.trigger.TriggerCodec;
import dev.stator.runtime.security.Security;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a cluster restore brings back besides items: tables, properties and triggers, as text by
 * key. Nothing in it refers to nodes, partitions or data keys. {@link MetadataDiff} produces the
 * entries.
 */
public final class SavedMetadata {
  /** Starts the properties of users, groups, roles, policies and access keys. */
  public static final String IDENTITIES = "iam/";

  /** Starts the properties of the settings that an operator has made. */
  public static final String SETTINGS = "setting/";

  static final String TABLE = "t/";
  static final String PROPERTY = "p/";
  static final String TRIGGER = "r/";

  /** Marks a property's value as a secret in Base64, which the cluster had sealed. */
  static final String SECRET = "s";

  /** Marks any other value. */
  static final String TEXT = "v";

  private final NavigableMap<String, String> values;

  /**
   * A table and its definition.
   *
   * @param propertyPrefix starts the keys of its properties
   * @param indexPrefixes by the name of a global index, what starts the keys of its properties
   */
  public record Table(
      TableDescriptor descriptor,
      int partitions,
      String propertyPrefix,
      Map<String, String> indexPrefixes) {
    public String key() {
      return ClusterImage.tableKey(descriptor.account(), descriptor.region(), descriptor.name());
    }

    public Table named(String name) {
      var renamed =
          new TableDescriptor(
              name,
              descriptor.account(),
              descriptor.region(),
              descriptor.tableUuid(),
              descriptor.createdMillis(),
              descriptor.partitionKey(),
              descriptor.sortKey(),
              descriptor.definition());
      return new Table(renamed, partitions, propertyPrefix, indexPrefixes);
    }

    public TableDefinition definition() {
      return TableDefinitionCodec.decode(descriptor.definition());
    }
  }

  /** A trigger without its checkpoints, which refer to the shards of one cluster. */
  public record Trigger(Bytes encodedSpec, boolean paused) {
    public TriggerSpec spec() {
      return TriggerCodec.specOf(encodedSpec);
    }
  }

  /** The value of a property. A secret must be sealed again before it is stored. */
  public record Value(String text, boolean secret) {
    @Override
    public String toString() {
      return secret ? "(secret)" : text;
    }

    /** Returns the value as a cluster stores it under a key. */
    public String stored(Security security, String key) {
      return secret ? security.masterKey().seal(key, Base64.getDecoder().decode(text)) : text;
    }
  }

  SavedMetadata(NavigableMap<String, String> values) {
    this.values = values;
  }

  /** Returns metadata that has these tables and nothing else. */
  public static SavedMetadata of(Collection<Table> tables) {
    var values = new TreeMap<String, String>();
    tables.forEach(table ->
        values.put(
            TABLE + table.key(), new String(ArchiveJson.write(table), StandardCharsets.UTF_8)));
    return new SavedMetadata(values);
  }

  /** Returns the tables in the order of their keys. Each is decoded when it is needed. */
  public Stream<Table> tables() {
    return withPrefix(TABLE).values().stream().map(text -> decode(text, Table.class));
  }

  /** Returns the keys of the tables, in order. */
  public List<String> tableKeys() {
    return withPrefix(TABLE).keySet().stream().map(key -> key.substring(TABLE.length())).toList();
  }

  public Table table(String tableKey) {
    return decode(Objects.requireNonNull(values.get(TABLE + tableKey), tableKey), Table.class);
  }

  /** Returns the triggers, oldest first. */
  public List<Trigger> triggers() {
    return withPrefix(TRIGGER).values().stream().map(text -> decode(text, Trigger.class)).toList();
  }

  /** Returns the properties whose keys start with a prefix, by their whole keys. */
  public SortedMap<String, Value> properties(String prefix) {
    var found = new TreeMap<String, Value>();
    withPrefix(PROPERTY + prefix)
        .forEach((key, text) -> found.put(key.substring(PROPERTY.length()), value(text)));
    return found;
  }

  public @Nullable Value property(String key) {
    String text = values.get(PROPERTY + key);
    return text == null ? null : value(text);
  }

  private static Value value(String text) {
    return new Value(text.substring(1), text.startsWith(SECRET));
  }

  private NavigableMap<String, String> withPrefix(String prefix) {
    return values.subMap(prefix, true, prefix + Character.MAX_VALUE, true);
  }

  private static <T> T decode(String text, Class<T> type) {
    return ArchiveJson.read(text.getBytes(StandardCharsets.UTF_8), type);
  }
}
