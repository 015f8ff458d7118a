package dev.stator.control.service;

import dev.stator.control.core.metadata.Metadata;
import dev.stator.control.core.metadata.MetadataCommand;
import dev.stator.control.core.metadata.MetadataCommand.ChangeProperties;
import dev.stator.control.core.metadata.MetadataCommand.ChangeReplicas;
import dev.stator.control.core.metadata.MetadataCommand.CreateTable;
import dev.stator.control.core.metadata.MetadataResult;
import dev.stator.control.core.metadata.apply.PropertyRules;
import dev.stator.model.Bytes;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.ClusterProperties;
import dev.stator.model.cluster.PropertyChange;
import dev.stator.model.cluster.PropertyFamily;
import dev.stator.model.encryption.EncryptionState;
import dev.stator.model.recovery.PartitionRecovery;
import dev.stator.proto.tablebackup.ClusterBackupRecords;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Enforces the quota of each {@link PropertyFamily} on the commands that the leader proposes.
 * Thread-safe.
 *
 * <p>The limit depends on the command's {@link Origin}. A command that is proposed but not yet
 * applied counts with its growth, so concurrent requests cannot exceed a quota together.
 *
 * <p>No quota applies while all properties together fit into the single limit of cluster version 2,
 * so every change that it accepted is still accepted. This takes no space from other families.
 */
final class PropertyQuotas {
  private static final int RESERVE_DIVISOR = 8;

  /** In cluster version 2, state can use half of the 8 MB that apply reserves for keys. */
  private static final long VERSION_2_BYTES_MAX = 20 << 20;

  private final Supplier<Metadata> metadata;
  private final List<Growth> proposed = new ArrayList<>();

  private enum Origin {
    /** A request with an ID. It stops at the quota. */
    CLIENT,
    /** It can use an eighth more, to complete requests that were accepted. */
    CONTROL_PLANE,
    /**
     * One command of the PITR loop has the records of all tables, including the system backups of
     * deleted ones, so a refusal would stop PITR for every table. These records are bounded,
     * because no client can enable PITR while the family is full.
     */
    PITR,
    /** A cluster restore brings back what its source had, even if that was over a quota. */
    RESTORE
  }

  /** Puts a command into the log and waits until it is applied. */
  interface Log {
    MetadataResult append(MetadataCommand command) throws InterruptedException;
  }

  /**
   * The effect of one command.
   *
   * @param bytes only for the families that become larger
   * @param withNewKeys the families that gain a key
   */
  private record Growth(Map<PropertyFamily, Long> bytes, Set<PropertyFamily> withNewKeys) {
    long total() {
      return bytes.values().stream().mapToLong(Long::longValue).sum();
    }
  }

  PropertyQuotas(Supplier<Metadata> metadata) {
    this.metadata = metadata;
  }

  /**
   * Appends the command if its properties fit, and otherwise returns a refusal.
   *
   * @throws IllegalArgumentException if the command sets a key that belongs to no family
   */
  MetadataResult propose(Bytes requestId, MetadataCommand command, Log log)
      throws InterruptedException {
    var now = metadata.get();
    var changes = changes(now.image(), command);
    if (changes.isEmpty()
        || now.remembered().containsKey(requestId)
        || isRecovery(now.image(), command)) {
      return log.append(command);
    }
    var growth = growth(now.image().propertySet(), changes);
    var full = reserve(growth, origin(now.image(), requestId, changes));
    if (full != null) {
      return new MetadataResult.Refused(full.refusal());
    }
    try {
      var result = log.append(command);
      return result.equals(PropertyRules.FULL) && mayExceedVersion2Total(growth)
          ? log.append(withKeyRevision(command))
          : result;
    } finally {
      release(growth);
    }
  }

  private static Origin origin(ClusterImage image, Bytes requestId, List<PropertyChange> changes) {
    if (!requestId.isEmpty()) {
      return Origin.CLIENT;
    }
    var restore = ClusterBackupRecords.restore(image);
    if (restore != null && ClusterBackupRecords.runningJob(image, restore) != null) {
      return Origin.RESTORE;
    }
    return changes.stream().anyMatch(each -> PropertyFamily.of(each.key()) == PropertyFamily.PITR)
        ? Origin.PITR
        : Origin.CONTROL_PLANE;
  }

  /**
   * The jobs that fill a family may be waiting for a lost partition, so they must not keep its
   * recovery from starting. A recovery adds a few records for each partition.
   */
  private static boolean isRecovery(ClusterImage image, MetadataCommand command) {
    return command instanceof ChangeReplicas
        && image.clusterVersion() >= PartitionRecovery.REFILL_SINCE_VERSION;
  }

  private static List<PropertyChange> changes(ClusterImage image, MetadataCommand command) {
    return switch (command) {
      case ChangeProperties(var changes) -> changes;
      case ChangeReplicas replicas -> replicas.properties();
      case CreateTable table -> changes(image, table);
      default -> List.of();
    };
  }

  private static List<PropertyChange> changes(ClusterImage image, CreateTable table) {
    String tableKey = ClusterImage.tableKey(table.account(), table.region(), table.schema().name());
    if (image.tables().containsKey(tableKey)) {
      return List.of();
    }
    return table.properties().entrySet().stream()
        .map(each ->
            PropertyChange.put(
                ClusterProperties.keyOfNewTable(tableKey, table.tableUuid(), each.getKey()),
                each.getValue()))
        .toList();
  }

  private static Growth growth(ClusterProperties before, List<PropertyChange> changes) {
    var after = before;
    var withNewKeys = EnumSet.noneOf(PropertyFamily.class);
    for (var change : changes) {
      after = after.with(change.key(), change.value());
      if (change.value() != null && !before.values().containsKey(change.key())) {
        var family = PropertyFamily.of(change.key());
        if (family == null) {
          throw new IllegalArgumentException(
              "The property " + change.key() + " belongs to no PropertyFamily.");
        }
        withNewKeys.add(family);
      }
    }
    var bytes = new EnumMap<PropertyFamily, Long>(PropertyFamily.class);
    for (var family : PropertyFamily.values()) {
      if (after.heapBytes(family) > before.heapBytes(family)) {
        bytes.put(family, after.heapBytes(family) - before.heapBytes(family));
      }
    }
    return new Growth(bytes, withNewKeys);
  }

  /** Returns a family that has no room, or null if the growth is now reserved. */
  private synchronized @Nullable PropertyFamily reserve(Growth growth, Origin origin) {
    var stored = metadata.get().image().propertySet();
    long total =
        stored.heapBytes() + growth.total() + proposed.stream().mapToLong(Growth::total).sum();
    var full = total <= PropertyRules.TOTAL_BYTES_MAX ? null : fullFamily(stored, growth, origin);
    if (full == null) {
      proposed.add(growth);
    }
    return full;
  }

  private @Nullable PropertyFamily fullFamily(
      ClusterProperties stored, Growth growth, Origin origin) {
    for (var each : growth.bytes().entrySet()) {
      var family = each.getKey();
      long bytes = stored.heapBytes(family) + each.getValue();
      for (var other : proposed) {
        bytes += other.bytes().getOrDefault(family, 0L);
      }
      long quota = family.quotaBytes(metadata.get().image());
      boolean limited =
          isDocuments(family) || (origin != Origin.PITR && growth.withNewKeys().contains(family));
      if (limited
          && origin != Origin.RESTORE
          && bytes > (origin == Origin.CLIENT ? quota : quota + quota / RESERVE_DIVISOR)) {
        return family;
      }
    }
    return null;
  }

  private synchronized void release(Growth growth) {
    proposed.remove(growth);
  }

  private static boolean isDocuments(PropertyFamily family) {
    return family.content() == PropertyFamily.Content.DOCUMENTS;
  }

  /**
   * A cluster of version 2 may be full of policies, and cannot be upgraded while a node is lost. It
   * must still be able to back up and recover.
   */
  private boolean mayExceedVersion2Total(Growth growth) {
    return growth.bytes().keySet().stream().noneMatch(PropertyQuotas::isDocuments)
        && metadata.get().image().propertySet().heapBytes() + growth.total() <= VERSION_2_BYTES_MAX;
  }

  /**
   * Version 2 applies its higher limit to a command that changes the revision of the keys. A new
   * revision only makes a concurrent change of keys try again.
   */
  private static MetadataCommand withKeyRevision(MetadataCommand command) {
    String revision = UUID.randomUUID().toString();
    return switch (command) {
      case ChangeProperties(var changes) ->
          new ChangeProperties(withKeyRevision(changes, revision));
      case ChangeReplicas(var partitions, var changes) ->
          new ChangeReplicas(partitions, withKeyRevision(changes, revision));
      case CreateTable table -> {
        var properties = new HashMap<>(table.properties());
        properties.put(ClusterProperties.ABSOLUTE + EncryptionState.REVISION, revision);
        yield new CreateTable(
            table.account(),
            table.region(),
            table.schema(),
            table.tableUuid(),
            table.definition(),
            table.partitions(),
            properties);
      }
      default -> command;
    };
  }

  private static List<PropertyChange> withKeyRevision(
      List<PropertyChange> changes, String revision) {
    var all = new ArrayList<>(changes);
    all.add(PropertyChange.put(EncryptionState.REVISION, revision));
    return all;
  }
}
