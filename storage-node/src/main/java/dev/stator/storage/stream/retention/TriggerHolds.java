package dev.stator.storage.stream.retention;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.EndedStream;
import dev.stator.model.key.KeyRange;
import dev.stator.model.stream.SequenceNumber;
import dev.stator.model.stream.ShardId;
import dev.stator.model.trigger.TriggerRecord;
import dev.stator.replication.DiskNotice;
import dev.stator.storage.stream.StoredShard;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The stream records that triggers still need, according to their saved checkpoints. Checkpoints
 * only move forwards, so an outdated list of triggers keeps too much, and never too little.
 */
final class TriggerHolds {
  /** The first cluster version whose control plane lists the triggers for storage nodes. */
  static final int SINCE_VERSION = 6;

  private final Map<Integer, List<TriggerRecord>> byTableId;

  TriggerHolds(Map<Integer, List<TriggerRecord>> byTableId) {
    this.byTableId = byTableId;
  }

  /** A disabled stream or that of a deleted table is held until it leaves the cluster map. */
  static TriggerHolds of(List<TriggerRecord> triggers, ClusterImage map) {
    var byTableId = new HashMap<Integer, List<TriggerRecord>>();
    for (var trigger : triggers) {
      var spec = trigger.spec();
      var ended =
          map.endedStreams()
              .get(
                  EndedStream.key(spec.account(), spec.region(), spec.table(), spec.streamLabel()));
      var table = ended != null ? ended.table() : map.tables().get(spec.tableKey());
      var stream = table == null ? null : table.schema().stream();
      if (table != null && stream != null && stream.label().equals(spec.streamLabel())) {
        byTableId.computeIfAbsent(table.schema().tableId(), _ -> new ArrayList<>()).add(trigger);
      }
    }
    return new TriggerHolds(byTableId);
  }

  /** Whether one of a partition's disks makes the table's writes fail, which ends its holds. */
  static boolean needsSpace(List<DiskNotice> disks, int tableId) {
    return disks.stream()
        .anyMatch(
            disk -> disk.level() != DiskNotice.Level.ENOUGH || disk.heldIds().contains(tableId));
  }

  /**
   * Returns the first position of a shard that a trigger needs, or {@link SequenceNumber#LAST}.
   *
   * @param range the keys of the partition that stores the shard
   * @param shards all shards of that partition
   */
  SequenceNumber firstNeeded(StoredShard shard, KeyRange range, Map<ShardId, StoredShard> shards) {
    var first = SequenceNumber.LAST;
    for (var trigger : byTableId.getOrDefault(shard.tableId(), List.of())) {
      if (!trigger.spec().streamLabel().equals(shard.label())) {
        continue;
      }
      var place = trigger.places().get(shard.id());
      if (place == null && isAhead(trigger, shard, range, shards)) {
        return SequenceNumber.FIRST;
      }
      if (place != null && !place.done() && place.next().compareTo(first) < 0) {
        first = place.next();
      }
    }
    return first;
  }

  /**
   * Whether the trigger has yet to reach a shard for which it has no checkpoint. Otherwise it has
   * finished the shard, and dropped the checkpoint once no partition listed the shard. That can
   * happen only if a split has moved the shard's keys away from its records.
   */
  private static boolean isAhead(
      TriggerRecord trigger, StoredShard shard, KeyRange range, Map<ShardId, StoredShard> shards) {
    if (!trigger.begun() || range.overlaps(shard.range())) {
      return true;
    }
    for (var each = shard;
        each != null && each.parent() != null;
        each = shards.get(each.parent())) {
      if (trigger.places().containsKey(each.parent())) {
        return true;
      }
    }
    return false;
  }
}
