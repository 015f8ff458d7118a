package dev.stator.proto.recovery;

import com.fasterxml.jackson.core.JsonProcessingException;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.ClusterProperties;
import dev.stator.model.cluster.PropertyChange;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.global.link.ReplicationState;
import dev.stator.model.key.KeyRange;
import dev.stator.model.load.LoadTarget;
import dev.stator.model.recovery.PartitionRecovery;
import dev.stator.model.recovery.Refill;
import dev.stator.proto.json.JsonMappers;
import dev.stator.proto.log.ReplicaCommand;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Records that a refill has left a key range of a global table empty, until every other region has
 * copied the table back. It is a cluster property, since cluster version 3.
 *
 * <p>While it exists, storage nodes refuse reads and writes of these keys. An update of a missing
 * item would otherwise replace the whole item in the other regions. The range is also not merged,
 * because it would get its neighbour's floor and then ignore the copies of older items.
 *
 * <p>A recovery from a survivor needs a record too if a metadata restore may have lowered the
 * {@link UsedVersions}. That record refuses only writes, and ends once all peers have adopted a new
 * generation. By then, the partitions have a minimum stamp above the peers' floors.
 *
 * @param term that of the refill or recovery
 * @param generation the replica's generation at some time after the loss, or null until a router
 *     has recorded it. Only the copies to a later generation count
 * @param fence the replica's fence when the generation was recorded, or 0 if it is unknown
 * @param percentByRegion the progress of the copies that are not complete; empty until it is known
 * @param floorsOnly whether the range has its items, and waits only for the floors of the peers
 */
public record CopyBack(
    LoadTarget table,
    int tableId,
    long partitionId,
    long term,
    KeyRange range,
    @Nullable Long generation,
    long fence,
    Map<String, Integer> percentByRegion,
    boolean floorsOnly) {
  public static final String PREFIX = "copy-back/";

  /** The cluster version that added {@link #floorsOnly}. */
  public static final int FLOORS_ONLY_SINCE_VERSION = 4;

  public CopyBack {
    percentByRegion = Map.copyOf(percentByRegion);
  }

  public static CopyBack of(TableRecord table, Refill refill) {
    return new CopyBack(
        LoadTarget.of(table),
        table.schema().tableId(),
        refill.partitionId(),
        refill.term(),
        refill.range(),
        null,
        0,
        Map.of(),
        /* floorsOnly= */ false);
  }

  public static CopyBack ofFloors(TableRecord table, PartitionRecovery recovery, KeyRange range) {
    return new CopyBack(
        LoadTarget.of(table),
        table.schema().tableId(),
        recovery.partitionId(),
        recovery.term(),
        range,
        null,
        0,
        Map.of(),
        /* floorsOnly= */ true);
  }

  public static List<CopyBack> all(ClusterProperties properties) {
    return decode(properties, PREFIX);
  }

  public static List<CopyBack> ofTable(ClusterProperties properties, TableRecord table) {
    return decode(properties, PREFIX + table.tableUuid() + "/");
  }

  /** Whether a table waits for a copy of some of its items. */
  public static boolean lacksItems(ClusterProperties properties, TableRecord table) {
    return ofTable(properties, table).stream().anyMatch(each -> !each.floorsOnly);
  }

  /** Whether any table waits for a copy of keys in a range. */
  public static boolean overlaps(ClusterProperties properties, KeyRange keys) {
    return all(properties).stream().anyMatch(each -> !each.floorsOnly && each.range.overlaps(keys));
  }

  private static List<CopyBack> decode(ClusterProperties properties, String prefix) {
    return properties.withPrefix(prefix).values().stream().map(CopyBack::decode).toList();
  }

  private static CopyBack decode(String text) {
    try {
      return JsonMappers.records().readValue(text, CopyBack.class);
    } catch (JsonProcessingException e) {
      throw new UncheckedIOException("The record of a global table's refill is not valid", e);
    }
  }

  public String property() {
    return PREFIX + table.tableUuid() + "/" + partitionId + "/" + term;
  }

  public PropertyChange put() {
    return PropertyChange.put(property(), JsonMappers.records().valueToTree(this).toString());
  }

  /** Whether the table is deleted or no longer global, so that no copy will come. */
  public boolean isObsolete(ClusterImage image) {
    var current = table.find(image);
    return current == null || current.schema().replica() == null;
  }

  /**
   * Whether another region's batch for these keys may have been admitted before the loss. The
   * partition has lost the floor and the fence that would keep it from restoring a deleted item.
   */
  public boolean isOutdated(ReplicaCommand.Replicate batch) {
    return !floorsOnly
        && batch.tableId() == tableId
        && (generation == null || batch.fence() <= fence)
        && batch.rows().stream().anyMatch(row -> range.contains(row.rowKey()));
  }

  /** Whether the replica must start a generation, so that its peers start their copies. */
  public boolean needsGeneration(ClusterImage image, ReplicationState state) {
    var recovery = PartitionRecovery.of(image.propertySet(), partitionId);
    // Before the partition serves, that would only stop the replication of the other partitions.
    return generation != null
        && state.self().generation() <= generation
        && (recovery == null || recovery.restored());
  }

  /**
   * Returns the next record, or null if all copies are complete.
   *
   * @param state at least as new as this record
   * @param peers the states of the peers that answer, by region
   */
  public @Nullable CopyBack advance(ReplicationState state, Map<String, ReplicationState> peers) {
    if (generation == null) {
      return with(state.self().generation(), state.fence(), Map.of());
    }
    if (state.self().generation() <= generation) {
      return this;
    }
    var incomplete = new HashMap<String, Integer>();
    for (var link : state.links()) {
      String region = link.peer().region();
      var peer = peers.get(region);
      var inbound = peer == null ? null : peer.link(state.self().region());
      if (inbound == null || !inbound.peer().equals(state.self())) {
        incomplete.put(region, 0);
      } else if (floorsOnly ? !state.hasJoined() : !inbound.isFollowing()) {
        incomplete.put(region, inbound.copiedPercent());
      }
    }
    return incomplete.isEmpty() ? null : with(generation, fence, incomplete);
  }

  private CopyBack with(long known, long knownFence, Map<String, Integer> progress) {
    return new CopyBack(
        table, tableId, partitionId, term, range, known, knownFence, progress, floorsOnly);
  }

  /** Returns the state and its consequences, for operators. */
  public String describe() {
    if (floorsOnly) {
      return "Partition %d was recovered after a metadata restore. Writes to its items are refused until these regions have answered: %s."
          .formatted(
              partitionId,
              percentByRegion.isEmpty()
                  ? "all others"
                  : String.join(", ", new TreeSet<>(percentByRegion.keySet())));
    }
    String progress =
        new TreeMap<>(percentByRegion)
            .entrySet().stream()
                .map(each -> each.getValue() + "% from " + each.getKey())
                .collect(Collectors.joining(", "));
    return "The items that partition %d lost are being copied back from other regions (%s). Until then, this region refuses to read or write them."
        .formatted(partitionId, progress.isEmpty() ? "not started" : progress);
  }
}
