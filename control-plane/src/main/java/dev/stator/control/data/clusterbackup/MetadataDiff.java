package dev.stator.control.data.clusterbackup;

import dev.stator.archive.json.ArchiveJson;
import dev.stator.control.core.metadata.Metadata;
import dev.stator.model.cluster.ClusterProperties;
import dev.stator.model.cluster.IndexProperties;
import dev.stator.model.cluster.PropertyFamily;
import dev.stator.model.cluster.TableDescriptor;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.encryption.EncryptionState;
import dev.stator.model.tablebackup.BackupSchedule;
import dev.stator.proto.trigger.TriggerCodec;
import dev.stator.runtime.security.KeyException;
import dev.stator.runtime.security.MasterKey;
import dev.stator.runtime.security.Security;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Turns the difference between two states of the metadata into entries of a {@link SavedMetadata}.
 * It decides which properties are saved.
 *
 * <p>Secrets are unsealed here, and are protected by the key of their pages instead. That key
 * survives the pruning of master key versions, and another cluster can import it.
 */
record MetadataDiff(Security security) {
  private static final Logger LOG = LoggerFactory.getLogger(MetadataDiff.class);

  /** Returns the entries lazily. */
  Stream<MetadataPages.Entry> between(Metadata before, Metadata after, long millis) {
    var old = before.image();
    var current = after.image();
    return Stream.of(
            new Part<>(
                old.tables(),
                current.tables(),
                key -> SavedMetadata.TABLE + key,
                (_, table) -> table(table)),
            new Part<>(
                old.properties(),
                current.properties(),
                key -> SavedMetadata.PROPERTY + key,
                this::property),
            new Part<>(
                triggers(before),
                triggers(after),
                id -> SavedMetadata.TRIGGER + id,
                (_, trigger) -> json(trigger)))
        .map(part -> part.changes(millis))
        .reduce(Stream.empty(), Stream::concat);
  }

  /** Returns null for a value that is not saved. */
  private interface Encoder<V> {
    @Nullable String encode(String key, V value);
  }

  private record Part<V>(
      Map<String, V> before, Map<String, V> after, UnaryOperator<String> name, Encoder<V> encoder) {
    @SuppressWarnings(
        "ReferenceEquality") // A map is the same object until one of its values changes.
    Stream<MetadataPages.Entry> changes(long millis) {
      if (before == after) {
        return Stream.empty();
      }
      var removed = before.keySet().stream().filter(key -> !after.containsKey(key));
      var changed =
          after.entrySet().stream()
              .filter(each -> !each.getValue().equals(before.get(each.getKey())))
              .map(Map.Entry::getKey);
      return Stream.concat(removed, changed)
          .mapMulti((key, entries) -> {
            String value = encode(after, key);
            if (!Objects.equals(value, encode(before, key))) {
              entries.accept(new MetadataPages.Entry(millis, name.apply(key), value));
            }
          });
    }

    private @Nullable String encode(Map<String, V> values, String key) {
      V value = values.get(key);
      return value == null ? null : encoder.encode(key, value);
    }
  }

  /** Whether a table has items of its own. A replica that is being filled or removed does not. */
  static boolean isSaved(TableRecord table) {
    var replica = table.schema().replica();
    return (table.status() == TableRecord.Status.ACTIVE
            || table.status() == TableRecord.Status.UPDATING)
        && (replica == null || replica.acceptsWrites());
  }

  /** An update that is in progress has been acknowledged, so its result is saved. */
  private static @Nullable String table(TableRecord table) {
    if (!isSaved(table)) {
      return null;
    }
    var indexPrefixes = new TreeMap<String, String>();
    table
        .schema()
        .globalIndexes()
        .forEach(index -> indexPrefixes.put(index.name(), IndexProperties.key(table, index, "")));
    var descriptor =
        new TableDescriptor(
            table.name(),
            table.account(),
            table.region(),
            table.tableUuid(),
            table.createdMillis(),
            table.schema().partitionKey(),
            table.schema().sortKey(),
            table.nextDefinition().isEmpty() ? table.definition() : table.nextDefinition());
    return json(
        new SavedMetadata.Table(
            descriptor, table.partitions(), ClusterProperties.tableKey(table, ""), indexPrefixes));
  }

  /**
   * Properties that describe one cluster's servers, past, data keys or paired regions are not
   * saved.
   */
  private static boolean isSaved(String key) {
    return switch (PropertyFamily.of(key)) {
      case RESOURCE_POLICIES, IDENTITIES, AUTO_SCALING, TABLE_OPTIONS, TRIGGER_CREDENTIALS -> true;
      case PITR -> key.startsWith(ClusterProperties.TABLE_PREFIX);
      case BACKUP_SCHEDULES -> key.startsWith(BackupSchedule.PREFIX);
      case KEYS -> key.startsWith(EncryptionState.CUSTOMER_PREFIX);
      case SETTINGS -> key.startsWith(SavedMetadata.SETTINGS);
      case CONSOLE_SESSIONS,
          SCALING_HISTORY,
          CAPACITY_PEAKS,
          DAX,
          GLOBAL_TABLES,
          TABLE_BACKUPS,
          CLUSTER_BACKUPS,
          DATA_JOBS,
          EXPORT_FILTERS,
          RESTORED_TABLES,
          MEMBERSHIP,
          RECOVERY,
          SCRUB ->
          false;
      case null -> false;
    };
  }

  private @Nullable String property(String key, String value) {
    if (!isSaved(key)) {
      return null;
    }
    if (!security.enabled() || MasterKey.versionOf(value) == null) {
      return SavedMetadata.TEXT + value;
    }
    try {
      return SavedMetadata.SECRET
          + Base64.getEncoder().encodeToString(security.masterKey().open(key, value));
    } catch (KeyException e) {
      // The sealed form works again in a cluster that has the missing version.
      LOG.warn("A secret is backed up in its sealed form: {}", e.getMessage());
      return SavedMetadata.TEXT + value;
    }
  }

  private static Map<String, SavedMetadata.Trigger> triggers(Metadata metadata) {
    var triggers = new TreeMap<String, SavedMetadata.Trigger>();
    metadata
        .triggers()
        .forEach((id, trigger) ->
            triggers.put(
                HexFormat.of().toHexDigits(id.longValue()),
                new SavedMetadata.Trigger(TriggerCodec.bytesOf(trigger.spec()), trigger.paused())));
    return triggers;
  }

  private static String json(Object value) {
    return new String(ArchiveJson.write(value), StandardCharsets.UTF_8);
  }
}
